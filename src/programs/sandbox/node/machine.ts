import { readFileSync } from "node:fs";
import vm from "node:vm";
import type { ClockReading, Effect, Machine, Micros, ProcessId, Step } from "../../../../models/kernel/index.ts";
import { hashText } from "../../../engine/simulator/hash.ts";
import { shareCounters } from "../../../instrumentation/counters.ts";
import { callAddon } from "./addons.ts";
import { compileScript, programOf } from "./bundle.ts";
import type { HttpAnswer, HttpRequest, HttpResponse } from "./http.ts";
import { ModuleFunctions } from "./modules/program.ts";
import { findShipped } from "./modules/project.ts";
import { withheldGap } from "./modules/withheld.ts";
import { HOST_SERVICES, NODE_LIBRARY } from "./platform.ts";
import type { Duration } from "./realm/durations.ts";
import type { Callback, Host } from "./realm/host.ts";
import type { createKernel } from "./realm/kernel.ts";
import type { ProgramStatus } from "./realm/lifecycle.ts";
import { captureCallSites, describeFrames, locateStackLine } from "./stack-frames.ts";
import { withoutWarnings } from "./surface.ts";
import { POLL_TICKS, type Stall, Watchdog } from "./watchdog.ts";

export { isProgramConfig } from "./program-config.ts";

export type { HttpAnswer, HttpRequest };

/** The observable state of a program. */
export interface ProgramView {
  /** The exports of its main module, as plain data: a map is a list of its entries. Functions are left out. */
  // biome-ignore lint/suspicious/noExplicitAny: like the result of JSON.parse
  readonly exports: any;
  /** Its answer to the last probe; null: there was none. */
  readonly seen: HttpAnswer | null;
  /** Null while it runs. */
  readonly exitCode: number | null;
  /** The lines that it printed in its last step. */
  readonly printed: readonly string[];
}

export interface ProgramConfig {
  readonly id: ProcessId;
  /** Its main file (see `bundleProgram`), or the module that was built from a Go package. */
  readonly program: string;
  /** Its command line, after the main file. */
  readonly args?: readonly string[];
  /** The directory of its installation, which it sees as `/app`. */
  readonly root: string;
  readonly seed: number;
  readonly peers: readonly ProcessId[];
  readonly env: Readonly<Record<string, string>>;
  /** Called at each start. The program finds what it returns as `$resident`: see `resident.ts`. */
  readonly resident?: () => unknown;
  /** Names that stand for several processes, as a service of Kubernetes does. Each connection goes to one of them. */
  readonly services?: Readonly<Record<string, readonly ProcessId[]>>;
  /**
   * The processes that answer for all other names and addresses. Each connection goes to one of them, and its first
   * packet has the name or address in `host`. Left out: nothing else can be reached.
   */
  readonly gateway?: readonly ProcessId[];
  /** The peers that run Go programs. Only these speak real TLS with each other; all other TLS is left out. */
  readonly goPeers?: readonly ProcessId[];
  /** The texts of files that are on the host from its start, by their paths. */
  readonly files?: Readonly<Record<string, string>>;
  /** The port for the requests of clients. Left out: the first on which the program listens. */
  readonly port?: number;
  /** The CPU time after which a step counts as one that does not return: see `watchdog.ts`. */
  readonly stepLimitMs?: number;
  /** Names of gaps that only throw their error, and do not leave the run undecided. */
  readonly allowUnsupported?: readonly string[];
}

/** A call that the sandbox lacks (a gap), or a step that does not return. The rest of the run proves nothing. */
export type UnsupportedCallOrStall = {
  readonly host: ProcessId;
  /** The program's own frames, innermost first. */
  readonly stack: readonly string[];
} & (
  | { readonly kind: "gap"; readonly name: string }
  /**
   * A step does not return. `busyWait`: its loop reads the clock, and so it may return in Node. `spinWait`: its loop
   * may wait for the clock or for another goroutine, and so it may return in Go.
   */
  | { readonly kind: "stall" | "busyWait" | "spinWait" }
);

const blockers = new WeakMap<ProgramConfig, UnsupportedCallOrStall>();

/** The first one that a process has met, in any of its starts; null: none. Each run has configs of its own. */
export function firstUnsupportedCallOrStall(config: ProgramConfig): UnsupportedCallOrStall | null {
  return blockers.get(config) ?? null;
}

/** Records one, unless the process has met another before. */
export function reportUnsupported(config: ProgramConfig, what: UnsupportedCallOrStall): void {
  if (!blockers.has(config)) blockers.set(config, what);
}

/** What a process finds on its disk when it starts. */
export interface BootDisk {
  readonly records: readonly unknown[];
  readonly hostBoots: number;
}

/** One start of a program, in any language. */
export type RunningProgram = Pick<Realm, "exports" | "status" | "durations" | "take">;

/** The key of the part of a state that JSON does not show. */
const HIDDEN = Symbol("hidden");

/** The types of an ordinary program. Its state holds a realm, and so it is no plain data: only the view is. */
export interface ProgramTypes {
  readonly state: ProgramView & { readonly [HIDDEN]: { readonly realm: RunningProgram; readonly digest: number } };
  readonly message: {
    readonly kind: string;
    readonly connection?: string;
    readonly side?: string;
    readonly text?: string;
    readonly host?: string;
  };
  readonly request: HttpRequest | { readonly look: HttpRequest };
  readonly response: HttpAnswer;
  readonly record: { readonly op: string; readonly dropped?: readonly number[] };
  readonly durable: readonly ProgramTypes["record"][];
  readonly config: ProgramConfig;
  /** The requests and answers in the history of the clients, which has neither probes nor failed connections. */
  readonly client: { readonly request: HttpRequest; readonly answer: HttpResponse };
}

type Kernel = ReturnType<typeof createKernel>;

let kernelScript: vm.Script | undefined;

/** The folder `realm` as one script, whose value is `createKernel`. */
function compileKernel(): vm.Script {
  const file = compileScript("realm/kernel", ['((module) => { "use strict";', "return createKernel; })({})"]);
  return new vm.Script(readFileSync(file, "utf8"), { filename: "seatrial:realm" });
}

/** Evaluating anything settles the promises of a realm. */
const DRAIN = new vm.Script("0");
const CALL = new vm.Script("$call()");

type Stepped = Step<ProgramTypes>;

/** One start of a process: a JavaScript realm with time, randomness, network and disk of its own. */
export class Realm {
  /** Its global object is an ordinary one. That of other contexts asks the host at each access to a global. */
  readonly #context = vm.createContext(vm.constants.DONT_CONTEXTIFY, { microtaskMode: "afterEvaluate" });
  readonly #kernel: Kernel;
  readonly #config: ProgramConfig;
  readonly #watchdog: Watchdog<NodeJS.CallSite>;
  #exports: unknown;
  #armedUs: Micros | null = null;
  #state: ProgramTypes["state"] | null = null;
  /** The state as JSON. */
  #seen = "";

  constructor(config: ProgramConfig, seed: number) {
    const {
      id,
      program: file,
      root,
      args = [],
      peers,
      env,
      services = {},
      files = {},
      seed: seedOfRun,
      resident,
    } = config;
    const evaluate = <T>(script: vm.Script): T => script.runInContext(this.#context);
    const library = evaluate<Host["library"]>(NODE_LIBRARY);
    const program = programOf(file, root);
    const functions = new ModuleFunctions(program, this.#context);
    const watchdog = new Watchdog(file, captureCallSites, config.stepLimitMs);
    this.#config = config;
    this.#watchdog = watchdog;
    const host: Host = {
      ...HOST_SERVICES,
      ...{
        id,
        seed,
        peers,
        services,
        gateway: config.gateway,
        port: config.port,
        env,
        library,
        args,
        main: program.main,
      },
      timerSlackMs: seedOfRun % 4 === 0 ? 16 : 1,
      drain: () => void evaluate(DRAIN),
      shippedFile: (path) => findShipped(files, program.project, path, host.reportGap),
      resolveModule(request, from, kind) {
        const found = program.resolve(request, from, kind);
        const withheld = found === null ? program.project.withheldModule(request, from) : null;
        if (withheld !== null) host.reportGap(withheldGap(withheld));
        return found;
      },
      loadModule: (path) => (program.isLoaded(path) ? program.load(path) : watchdog.without(() => program.load(path))),
      functionOf: (module) => functions.functionOf(module) as Callback,
      callAddon: (from, ...call) => watchdog.without(() => callAddon(program.realFile(from), ...call)),
      locateFrame: (script, line, column) => locateStackLine(file, root, script, line, column),
      pollTicks: POLL_TICKS,
      poll: (tick, clockReads) => this.#watchdog.poll(tick, clockReads),
      reportGap: (name, sites) => {
        if (!config.allowUnsupported?.includes(name)) this.#report({ kind: "gap", name }, sites ?? captureCallSites());
      },
    };
    kernelScript ??= compileKernel();
    this.#kernel = evaluate<typeof createKernel>(kernelScript)(host);
    shareCounters(this.#context);
    if (resident !== undefined) this.#context.$resident = resident();
  }

  /** The exports of the main module themselves, not a copy. */
  get exports(): unknown {
    return this.#exports;
  }

  /** What a supervisor and the generator of faults need to know. It is no part of the trace hash. */
  get status(): ProgramStatus {
    return JSON.parse(this.#kernel.status());
  }

  /** The durations of its pending timers, and those that it has reported with `$duration`. */
  get durations(): readonly Duration[] {
    return JSON.parse(this.#kernel.durations());
  }

  /** Starts the program. */
  boot(reading: ClockReading, disk: BootDisk): Stepped {
    return this.take("boot", reading, "", disk, () => {
      this.#exports = (this.#kernel.requireModule("module") as { runMain(): unknown }).runMain();
      return this.#exports;
    });
  }

  /** @param body plain data that comes with the input */
  take(kind: string, reading: ClockReading, from = "", body?: unknown, main?: () => void): Stepped {
    const watchdog = this.#watchdog;
    // A process that is stuck in a step takes nothing any more.
    if (watchdog.stall !== null) return this.#standStill([]);
    watchdog.begin(kind === "boot" ? "boot" : "step");
    try {
      // Modules that a realm shares with the host, such as url, would warn in seatrial's own output.
      const step = withoutWarnings(() => this.#step(kind, reading, from, body, main));
      if (watchdog.stall === null) return step;
    } catch (error) {
      if (watchdog.stall === null) throw error;
    } finally {
      watchdog.end();
    }
    const { sites, readsClock }: Stall<NodeJS.CallSite> = watchdog.stall;
    this.#report({ kind: readsClock ? "busyWait" : "stall" }, sites);
    // The next realm that takes a step must not get them.
    HOST_SERVICES.unhandledRejections();
    return this.#standStill(JSON.parse(this.#kernel.printedBeforeStall()));
  }

  #report(what: { kind: "gap"; name: string } | { kind: "stall" | "busyWait" }, sites: readonly NodeJS.CallSite[]) {
    const config = this.#config;
    if (blockers.has(config)) return;
    blockers.set(config, { ...what, host: config.id, stack: describeFrames(config.program, config.root, sites) });
  }

  /** How far a stalled step got depends on the machine. So it has no effects, and the state is that before it. */
  #standStill(printed: readonly string[]): Stepped {
    const { exports = null, seen = null } = this.#state ?? {};
    return { state: { exports, seen, exitCode: null, printed, [HIDDEN]: { realm: this, digest: 0 } }, effects: [] };
  }

  #step(kind: string, { now, wall }: ClockReading, from: string, body: unknown, main?: () => void): Stepped {
    const kernel = this.#kernel;
    const text = body === undefined ? undefined : JSON.stringify(body);
    this.#context.$call = () => kernel.take(kind, now, wall, from, text, main);
    CALL.runInContext(this.#context);
    if (this.#watchdog.stall !== null) return this.#standStill([]);
    const made: string = kernel.effects();
    const effects: Effect<ProgramTypes>[] = made === "" ? [] : JSON.parse(made);
    const dueUs: Micros | null = kernel.dueUs();
    const armedUs = dueUs === null ? null : now + dueUs;
    if (dueUs !== null && (armedUs !== this.#armedUs || kind === "timer"))
      effects.push({ kind: "setTimer", name: "wake", minUs: dueUs, maxUs: dueUs });
    else if (armedUs === null && this.#armedUs !== null) effects.push({ kind: "cancelTimer", name: "wake" });
    this.#armedUs = armedUs;
    return { state: this.#observe(), effects };
  }

  /** The state is the same object as long as nothing can be seen to have changed. */
  #observe(): ProgramTypes["state"] {
    const text: string = this.#kernel.view();
    if (this.#state !== null && this.#seen === text) return this.#state;
    const [exports, seen, exitCode, printed] = JSON.parse(text);
    this.#seen = text;
    this.#state = createProgramState({ exports, seen, exitCode, printed }, this, text);
    return this.#state;
  }
}

/** @param json the view as JSON */
export function createProgramState(view: ProgramView, realm: RunningProgram, json: string): ProgramTypes["state"] {
  const { exports, seen, exitCode, printed } = view;
  return { exports, seen, exitCode, printed, [HIDDEN]: { realm, digest: hashText(json) } };
}

/** 32 bits of everything that can be seen of a program. */
export function digestProgram(state: ProgramTypes["state"]): number {
  return state[HIDDEN].digest;
}

export function realmOfState(state: ProgramTypes["state"]): RunningProgram {
  return state[HIDDEN].realm;
}

/** An ordinary Node program as a machine of the simulator. Each start of the process has a realm of its own. */
export const nodeProgram: Machine<ProgramTypes> = {
  boot(records, config, { now, wall, hostBoots }) {
    let seed = config.seed * 31 + hostBoots * 7919 + now;
    for (let i = 0; i < config.id.length; i++) seed = Math.imul(seed, 31) + config.id.charCodeAt(i);
    return new Realm(config, seed).boot({ now, wall }, { records, hostBoots });
  },
  step(state, input) {
    const { kind } = input;
    const realm = realmOfState(state);
    // A program that has ended takes nothing any more.
    if (state.exitCode !== null) return { state: { ...state, printed: [] }, effects: [] };
    if (kind === "receive") return realm.take(kind, input, input.from, input.message);
    if (kind === "request") return realm.take(kind, input, input.id, input.body);
    return realm.take(kind, input);
  },
  disk: {
    empty: [],
    write(records, record) {
      const dropped = new Set(record.dropped ?? []);
      return [...(dropped.size === 0 ? records : records.filter((_, i) => !dropped.has(i))), record];
    },
    pieces: (record) => [record],
  },
};

/** The answer of a kernel to a packet for a program that does not run. */
export function connectionRefusal({ kind, connection, side }: ProgramTypes["message"]): ProgramTypes["message"] | null {
  if (connection === undefined || kind === "reset") return null;
  return { kind: "refused", connection, side: side === "client" ? "server" : "client" };
}
