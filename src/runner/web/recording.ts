import type { Draft, MachineTypes, Micros, ProcessId } from "../../../models/kernel/index.ts";
import { type RunResult, runInSlices, runScenario } from "../../engine/harness/run/run.ts";
import type { Scenario } from "../../engine/harness/suite/scenario.ts";
import type { AnySuite } from "../../engine/harness/suite/suite.ts";
import { CausalityTracker } from "../../engine/narration/causes.ts";
import { describeFaultStart } from "../../engine/narration/faults.ts";
import type { NarratedLine, Narrator } from "../../engine/narration/narrator.ts";
import { PlainNarrator } from "../../engine/narration/plain.ts";
import { narrationOf } from "../../engine/narration/trace-lines.ts";
import { countUpTo } from "../../engine/simulator/collections.ts";
import { noticeKindOf, type TraceEntry } from "../../engine/simulator/trace.ts";
import type { StoryLine } from "../story/story.ts";
import type { Probes } from "./code/calls.ts";
import { type LineOrigin, StepLog } from "./code/steps.ts";

/** A line of a run, as the page shows it. */
export interface Row extends Pick<NarratedLine, "who" | "what" | "weight" | "about"> {
  readonly whom?: ProcessId | undefined;
  readonly target?: ProcessId | undefined;
  readonly role?: NarratedLine["role"] | undefined;
  readonly source?: NarratedLine["source"] | undefined;
  readonly event: number;
  /** The row's moment, if that differs from its event. See {@link momentOf}. */
  readonly moment?: number | undefined;
  readonly atUs: Micros;
  /** For the arrival of a message: the event in which `who` sent it. */
  readonly sentEvent?: number | undefined;
  /** The step that produced the row. Only a page with an instrumented script knows it. */
  readonly origin?: LineOrigin | null | undefined;
  /** For a row of the story: its lines there, which are all about one step. */
  readonly told?: readonly StoryLine[];
}

/** The events during which a fault was active. */
export interface FaultInterval {
  /** The processes that the fault affected. */
  readonly targets: readonly ProcessId[];
  readonly fromEvent: number;
  readonly toEvent: number;
  /** The fault's index among the faults of the scenario, or -1 if the suite injected it. */
  readonly index: number;
  /** The text of the trace line that describes the start of the fault. */
  readonly text: string;
}

/** The state of a process from some moment on; null while it is down. */
export interface ProcessSnapshot {
  readonly moment: number;
  readonly state: unknown;
}

export type RunSummary = Pick<RunResult, "verdict" | "events" | "virtualUs" | "faultCounts" | "hash">;

/** Everything that the page shows of a run. */
export interface Recording {
  readonly processes: readonly ProcessId[];
  readonly rows: readonly Row[];
  readonly faults: readonly FaultInterval[];
  /** The states of each process, in order. They are immutable, and share what did not change. */
  readonly states: ReadonlyMap<ProcessId, readonly ProcessSnapshot[]>;
  /** The rolling trace hash after each event. Two runs diverge at the first event whose hashes differ. */
  readonly hashes: readonly number[];
  /** The time of each event. */
  readonly times: readonly Micros[];
  readonly result: RunSummary;
  /** The probes that were executed just before the violation. They show which statement of the property failed. */
  readonly violationProbes?: Int32Array | null;
}

/** A scenario with its run. */
export interface DisplayedRun {
  readonly scenario: Scenario;
  readonly recording: Recording;
}

/** Runs a scenario, and returns a recording of the whole run. */
export function recordRun(suite: AnySuite, scenario: Scenario, probes: Probes | null = null): Recording {
  const recorder = new Recorder(suite, scenario, probes);
  const run = () => runScenario(suite, scenario, { trace: recorder });
  return recorder.end(recorder.narrator.recordPage?.(run) ?? run());
}

/** The number of events that the page simulates before the browser may respond to the reader again. */
const SLICE_EVENTS = 1000;

/** Runs and records a scenario like `recordRun`, but in slices. Yields the virtual time after each slice. */
export function* recordInSlices(
  suite: AnySuite,
  scenario: Scenario,
  probes: Probes | null,
): Generator<Micros, Recording> {
  const recorder = new Recorder(suite, scenario, probes);
  return recorder.end(yield* runInSlices(suite, scenario, { trace: recorder }, SLICE_EVENTS));
}

export function summaryOf({ verdict, events, virtualUs, faultCounts, hash }: RunResult): RunSummary {
  return { verdict, events, virtualUs, faultCounts, hash };
}

class Recorder {
  readonly narrator: Narrator<MachineTypes>;
  readonly #narrate: (entry: TraceEntry) => readonly NarratedLine[];
  readonly #causes = new CausalityTracker();
  readonly #rows: Row[] = [];
  readonly #faults: Draft<FaultInterval>[] = [];
  readonly #active = new Map<unknown, Draft<FaultInterval>>();
  readonly #states = new Map<ProcessId, ProcessSnapshot[]>();
  readonly #hashes: number[] = [];
  readonly #times: Micros[] = [];
  readonly #scenario: Scenario;
  readonly #steps: StepLog | null;
  #violationProbes: Int32Array | null = null;
  #moment = 0;

  constructor(suite: AnySuite, scenario: Scenario, probes: Probes | null) {
    this.#scenario = scenario;
    this.#steps = probes === null ? null : new StepLog(probes);
    this.narrator = suite.narrator?.() ?? new PlainNarrator();
    this.#narrate = narrationOf(this.narrator);
  }

  tell(entry: TraceEntry): void {
    const { event, atUs, hash, process } = entry;
    this.#hashes[event] = hash;
    this.#times[event] = atUs;
    this.#moment = Math.max(event, this.#moment) + (event > 0 && noticeKindOf(entry.what) === "boot" ? INSTANT : 0);
    if (noticeKindOf(entry.what) === "violation") this.#violationProbes = this.#steps?.probes() ?? null;
    this.#followFaults(entry);
    this.#followStates(entry);
    const lines = this.#narrate(entry);
    const origins = this.#steps?.take(entry, lines);
    const cause = this.#causes.take(entry)?.step.cause;
    const sent = entry.what.kind === "step" && entry.what.input.kind === "receive" ? cause : null;
    for (const [i, { who, whom, what, weight, about, role, source, target }] of lines.entries()) {
      const sentEvent = whom === process?.id && who === sent?.step.process.id ? sent.event : undefined;
      this.#rows.push({
        event,
        moment: this.#moment === event ? undefined : this.#moment,
        atUs,
        who,
        whom,
        what,
        weight,
        about,
        role,
        source,
        target,
        sentEvent,
        origin: origins?.[i],
      });
    }
  }

  end(result: RunResult): Recording {
    for (const fault of this.#active.values()) fault.toEvent = this.#times.length - 1;
    // A property sees a sent message just before the trace does.
    this.#rows.sort((a, b) => a.event - b.event || Number(isViolationRow(a)) - Number(isViolationRow(b)));
    return {
      processes: [...this.#states.keys()],
      rows: this.#rows,
      faults: this.#faults,
      states: this.#states,
      hashes: this.#hashes,
      times: this.#times,
      result: summaryOf(result),
      violationProbes: this.#violationProbes,
    };
  }

  #followFaults({ event, what }: TraceEntry): void {
    if (what.kind === "fault") {
      const index = this.#scenario.faults.indexOf(what.fault);
      const fault = { targets: what.targets, fromEvent: event, toEvent: event, index, text: describeFaultStart(what) };
      this.#faults.push(fault);
      this.#active.set(what.fault, fault);
    } else if (what.kind === "faultEnds" && this.#active.has(what.fault)) {
      this.#active.get(what.fault)!.toEvent = event;
      this.#active.delete(what.fault);
    }
  }

  #followStates({ process, what }: TraceEntry): void {
    if (process === null) return;
    const { id, state, status } = process;
    if (what.kind === "step" || noticeKindOf(what) === "boot" || noticeKindOf(what) === "stepResult") {
      const parts = state && this.narrator.statesOnPage?.(state);
      if (parts) for (const [name, part] of Object.entries(parts)) this.#remember(name, part);
      else this.#remember(id, (state && this.narrator.shownState?.(state)) ?? state);
    } else if (what.kind === "words" && status !== "up") this.#remember(id, null);
  }

  #remember(id: ProcessId, state: unknown): void {
    const known = this.#states.getOrInsert(id, []);
    if (known.at(-1)?.state !== state || known.length === 0) known.push({ moment: this.#moment, state });
  }
}

/** Whether a row is the violation itself. */
export function isViolationRow({ role }: Pick<Row, "role">): boolean {
  return role === "violation";
}

export function isFaultRow({ role }: Pick<Row, "role">): boolean {
  return role === "fault" || role === "networkFault";
}

/** The distance between two moments of one event. Sums with it have no rounding error. */
export const INSTANT = 2 ** -20;

/**
 * Returns the position of a row among the states. That is the number of its event, and one {@link INSTANT} for each
 * restart in that event so far: a restart at the end of the fault phase has the number of the preceding event.
 */
export function momentOf({ event, moment = event }: Row): number {
  return moment;
}

/**
 * Returns a process's state at a moment (`now`), and its state before that moment. A state is null if the process was
 * not running. At a restart, `before` is the state in which the process stopped.
 */
export function stateAfter(
  { states }: Pick<Recording, "states">,
  id: ProcessId,
  moment: number,
): { readonly now: unknown; readonly before: unknown } {
  const snapshots = states.get(id) ?? [];
  const countAt = (last: number) => countUpTo(snapshots, last, (snapshot) => snapshot.moment);
  const now = snapshots[countAt(moment) - 1]?.state ?? null;
  const earlier = countAt(moment - INSTANT);
  return { now, before: snapshots[earlier - 1]?.state ?? snapshots[earlier - 2]?.state ?? null };
}
