/** A Go program inside the process of a model. */
import type { ClockReading, Micros, Step } from "../../../../models/kernel/index.ts";
import { CALENDAR_START_MS } from "../../../programs/sandbox/calendar.ts";
import type { GoProgram } from "../../../programs/sandbox/go/build/index.ts";
import { GoProcess } from "../../../programs/sandbox/go/process.ts";
import {
  firstUnsupportedCallOrStall,
  type ProgramConfig,
  type ProgramTypes,
} from "../../../programs/sandbox/node/machine.ts";
import type { ApiCall } from "../../cluster/http/index.ts";
import { fixesMessage, HOLD_WORKERS, parseReport, RELEASE_HANDLERS, RELEASE_WORKERS, type Report } from "./protocol.ts";

/** The name of the peer to which the program connects. */
const SIMULATOR = "simulator";
/** The first step of a thread compiles the program's functions, which takes far longer than a later step. */
const STEP_LIMIT_MS = 60_000;

/** Returns the sandbox's settings for the program of one process. */
export function programConfig({ file, root }: GoProgram, id: string, seed: number): ProgramConfig {
  const limits = { stepLimitMs: STEP_LIMIT_MS, delaysGoroutines: false };
  return { id, program: file, root, seed, peers: [id, SIMULATOR], env: {}, ...limits };
}

/** The messages for one step of the program. */
export interface ProgramInput extends ClockReading {
  /** The program applies these to its caches while nothing else runs. */
  readonly changes: string;
  readonly messages: string;
  /** The program gets this message once it has nothing else to do. It must be the same in all steps. */
  readonly last?: string;
}

export interface ProgramOutput {
  readonly reports: readonly Report[];
  /** The time of the program's next timer, or null if it has none. */
  readonly dueAt: Micros | null;
  /** Says how the program has crashed, or that it does not return from the step. Null if it still runs. */
  readonly crash: string | null;
}

export interface RunSettings {
  /** The ids of the known findings whose fixes the program has, and of those that the run applies. */
  readonly fixes: readonly string[];
  readonly applied: readonly string[];
  /**
   * Whether the run compares the program with the models. Its workers then wait for its event handlers, as the syncs of
   * a model do.
   */
  readonly isCompared: boolean;
}

const CRASH_LINES_MAX = 40;

/**
 * One start of a program, with all its steps so far. A step that is taken again returns its recorded output, so the
 * machine around the program is pure for stories and for the comparison with fixes, which repeat steps.
 */
export class RecordedProgram {
  /** The calls of the program, by the ids of their requests. */
  readonly calls = new Map<string, ApiCall>();
  readonly #config: ProgramConfig;
  readonly #steps: (readonly [ProgramInput, ProgramOutput])[] = [];
  #process: GoProcess | null = null;
  #applied: readonly string[] = [];
  #connection = "";
  #clock: ClockReading = { now: 0, wall: 0 };
  #dueAt: Micros | null = null;
  #crash: string | null = null;
  /** Describes an exit without output, by the last error that the program has logged. */
  #exit = "it exits";
  #reports: Report[] = [];

  constructor(config: ProgramConfig) {
    this.#config = config;
  }

  /**
   * Returns the output of a step. The first one starts the program.
   *
   * @param index the number of steps before this one
   * @throws Error if an earlier step is taken again in a way that would change its output, or the program has used
   *   something that the sandbox lacks
   */
  step(index: number, input: ProgramInput, settings: RunSettings): ProgramOutput {
    if (index === this.#steps.length) this.#steps.push([input, this.#run(input, settings)]);
    const [recorded, output] = this.#steps[index]!;
    const isChanged = (id: string) => settings.applied.includes(id) !== this.#applied.includes(id);
    const differs =
      recorded.now !== input.now ||
      recorded.changes !== input.changes ||
      recorded.messages !== input.messages ||
      output.reports.some((report) => report.kind === "reached" && isChanged(report.finding));
    if (differs) throw new Error("a real program cannot take an earlier step in another way");
    return output;
  }

  #run({ now, wall, changes, messages, last }: ProgramInput, settings: RunSettings): ProgramOutput {
    this.#reports = [];
    const clock = { now, wall: wall + CALENDAR_START_MS * 1000 };
    const isFirst = this.#process === null;
    if (isFirst) this.#start(clock, settings, messages);
    // The clocks stand still while the caches change, so that no timer starts a sync.
    if (changes !== "") this.#send(changes);
    this.#clock = clock;
    const isInTurns = changes !== "" && settings.isCompared;
    if (isInTurns) this.#send(HOLD_WORKERS + RELEASE_HANDLERS);
    const rest = (changes === "" ? "" : isInTurns ? RELEASE_WORKERS : RELEASE_HANDLERS) + (isFirst ? "" : messages);
    if (rest !== "") this.#send(rest);
    else if (!isFirst) {
      this.#dueAt = null;
      this.#take("timer");
    }
    if (last !== undefined) this.#send(last);
    return { reports: this.#reports, dueAt: this.#dueAt, crash: this.#crash };
  }

  #start(clock: ClockReading, { fixes, applied }: RunSettings, messages: string): void {
    this.#clock = clock;
    this.#applied = applied;
    this.#process = new GoProcess(this.#config, clock, { records: [], hostBoots: 1 });
    this.#read(this.#process.boot());
    this.#take("receive", { kind: "accept", connection: this.#connection, side: "client" });
    this.#send(fixesMessage(fixes, applied) + messages);
  }

  #send(text: string): void {
    this.#take("receive", { kind: "data", connection: this.#connection, side: "client", text });
  }

  #take(kind: "receive" | "timer", message?: ProgramTypes["message"]): void {
    if (this.#crash === null) this.#read(this.#process!.take(kind, this.#clock, SIMULATOR, message));
  }

  #read({ state, effects }: Step<ProgramTypes>): void {
    for (const effect of effects) {
      if (effect.kind === "setTimer") this.#dueAt = this.#clock.now + effect.minUs;
      else if (effect.kind === "cancelTimer") this.#dueAt = null;
      else if (effect.kind === "send") this.#receive(effect.message);
    }
    if (state.exitCode !== null) this.#crash = state.printed.slice(0, CRASH_LINES_MAX).join("\n") || this.#exit;
    const blocker = firstUnsupportedCallOrStall(this.#config);
    if (blocker === null) return;
    const place = blocker.stack.join(", called from ");
    if (blocker.kind === "gap") throw new Error(`the sandbox lacks ${blocker.name}, which is used at ${place}`);
    this.#crash = `a loop does not end at ${place}`;
  }

  /** The program writes each line at once, so a segment is one line. */
  #receive({ kind, connection = "", text = "" }: ProgramTypes["message"]): void {
    this.#connection = connection;
    if (kind !== "data") return;
    const report = parseReport(text.slice(0, -1));
    if (report.kind === "request") this.calls.set(report.id, report.call);
    if (report.kind === "error") this.#exit = `it exits after the error "${report.text}"`;
    this.#reports.push(report);
  }
}
