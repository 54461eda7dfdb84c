import { readFileSync } from "node:fs";
import vm from "node:vm";
import type { ClockReading, Effect, Input, Machine, Micros, ProcessId, Step } from "../../../../models/kernel/index.ts";
import type { KernelVariations } from "../../../api/kernel-variations.ts";
import type { Frame } from "../../../engine/narration/frames.ts";
import type { BatchingDiskFormat } from "../../../engine/simulator/disk.ts";
import { hashText } from "../../../engine/simulator/hash.ts";
import { fixLocale } from "../../../engine/simulator/scope/region.ts";
import { shareCounters } from "../../../instrumentation/counters.ts";
import { POLL_TICKS, type Stall, Watchdog } from "../../../os/watchdog.ts";
import type { GrpcMethods } from "../grpc/wire.ts";
import { MISSING_ANSWER } from "../missing-answers.ts";
import { callAddon } from "./addons.ts";
import { compileScript, programOf } from "./bundle.ts";
import { CallOrigins } from "./call-origins.ts";
import { CodeLog } from "./code-log.ts";
import { diskStateOf } from "./disk-state.ts";
import { parseExports, withoutListMarks } from "./exports.ts";
import type { HttpAnswer, HttpRequest, HttpResponse, StreamControl, StreamStart } from "./http.ts";
import { gapOfMissingPackage } from "./modules/missing-package.ts";
import { NEEDS_COMPILER } from "./modules/node-rules.ts";
import { ModuleFunctions, type Program } from "./modules/program.ts";
import { findShipped } from "./modules/project.ts";
import { type Gap, withheldGap } from "./modules/withheld.ts";
import { HOST_SERVICES, nodeLibrary } from "./platform.ts";
import { newProcessId } from "./program-config.ts";
import type { Duration } from "./realm/durations.ts";
import type { Callback, Host } from "./realm/host.ts";
import type { createKernel } from "./realm/kernel.ts";
import type { ProgramStatus } from "./realm/lifecycle.ts";
import type { ConnectionEnd } from "./realm/segments.ts";
import type { SocketPeers } from "./realm/sockets.ts";
import type { VariationEffects } from "./realm/variations.ts";
import { callerLine, captureCallSites, describeFrames, listCallSites, locateStackLine } from "./stack-frames.ts";
import { withoutWarnings } from "./surface.ts";

export { isProgramConfig } from "./program-config.ts";

export type { HttpAnswer, HttpRequest };

/** The observable state of a program. */
export interface ProgramView {
  /**
   * The exports of the program's main module, as plain data. A Map becomes a list of its entries. It is an error to read
   * or compare a part that cannot be copied, such as a function or a private field.
   */
  // biome-ignore lint/suspicious/noExplicitAny: like the result of JSON.parse
  readonly exports: any;
  /**
   * The program's answer to the last probe, which is the HTTP request that reads its state for the properties. Null if
   * there has been no probe.
   */
  readonly seen: HttpAnswer | null;
  /** The program's exit code, or null while it is running. */
  readonly exitCode: number | null;
  /** The lines that the program printed in its last step. */
  readonly printed: readonly string[];
}

export interface ProgramConfig {
  readonly id: ProcessId;
  /**
   * The path of the program's main file (see `bundleProgram`), or of the WebAssembly module that was built from a Go
   * package.
   */
  readonly program: string;
  /** The program's command-line arguments, after the main file. */
  readonly args?: readonly string[];
  /** The project directory in which the program is installed. The program sees it as `/app`. */
  readonly root: string;
  readonly seed: number;
  readonly peers: readonly ProcessId[];
  readonly env: Readonly<Record<string, string>>;
  /**
   * Called at each start of the process. The program can access the returned value as `$resident`: see `resident.ts`.
   */
  readonly resident?: () => unknown;
  /** Names that stand for several processes, as a service of Kubernetes does. Each connection goes to one of them. */
  readonly services?: Readonly<Record<string, readonly ProcessId[]>>;
  /**
   * The processes that receive connections to all other names and addresses. Each connection goes to one of them, and
   * its first packet has the requested name or address in `host`. If omitted, other names and addresses are
   * unreachable.
   */
  readonly gateway?: readonly ProcessId[];
  /**
   * The peers that run Go programs. Only Go programs use real TLS with each other. All other TLS connections skip the
   * encryption.
   */
  readonly goPeers?: readonly ProcessId[];
  readonly socketPeers?: SocketPeers;
  /** The kernel variations of the run. */
  readonly variations?: KernelVariations;
  /** If false, goroutines still run in a seeded order, but none loses virtual time at a lock or a channel. */
  readonly delaysGoroutines?: boolean;
  /** The texts of files that are on the host from its start, by their paths. */
  readonly files?: Readonly<Record<string, string>>;
  /** The port to which the requests of clients are sent. Defaults to the first port on which the program listens. */
  readonly port?: number;
  /** Whether the scenario turns off `maelstromClients` or `followerReads`. */
  readonly hasLenientClients?: boolean;
  /** Whether a Node program exits once its event loop is empty. A script that has finished stays instead. */
  readonly exitsWhenIdle?: boolean;
  /** Set if the program exchanges messages as lines: on its standard streams, or through the host of a Node library. */
  readonly channel?: "maelstrom" | "library";
  /** The default timeout of the calls of a library's member, if it is not the host's usual one. */
  readonly callTimeoutMs?: number;
  /** The gRPC methods that clients may call, if the program is written in Go. */
  readonly grpcMethods?: GrpcMethods;
  /** The CPU time after which a step is treated as stalled, that is, as never returning: see `watchdog.ts`. */
  readonly stepLimitMs?: number;
  /** The names of unsupported calls that only fail with an error, instead of also making the run undecided. */
  readonly allowUnsupported?: readonly string[];
}

/** Gets each HTTP request of a Node program, with the frames of its own code that have led to it, innermost first. */
type RequestListener = (method: string, path: string, frames: readonly Frame[]) => void;

const requestListeners = new WeakMap<ProgramConfig, RequestListener>();

/** Listens to the requests of a process from its next start on. That slows it down, but does not change its run. */
export function listenToRequests(config: ProgramConfig, listener: RequestListener): void {
  requestListeners.set(config, listener);
}

/**
 * A call that the sandbox does not support (kind `gap`), or a step that does not return. After either, the rest of the
 * run proves nothing.
 */
export type UnsupportedCallOrStall = {
  readonly host: ProcessId;
  /** The program's own frames, innermost first. */
  readonly stack: readonly string[];
} & (
  | ({ readonly kind: "gap" } & Gap)
  /**
   * A step that does not return. `busyWait` means that its loop reads the clock, so it might return in real Node.
   * `spinWait` means that its loop may be waiting for the clock or for another goroutine, so it might return in native
   * Go.
   */
  | { readonly kind: "stall" | "busyWait" | "spinWait" }
);

const blockers = new WeakMap<ProgramConfig, UnsupportedCallOrStall>();

/**
 * Returns the first unsupported call or stall of a process, across all its restarts, or null if it had none. The config
 * identifies the process, because each run has its own config objects.
 */
export function firstUnsupportedCallOrStall(config: ProgramConfig): UnsupportedCallOrStall | null {
  return blockers.get(config) ?? null;
}

/** Records an unsupported call or stall of a process, unless one is already recorded for that process. */
export function reportUnsupported(config: ProgramConfig, what: UnsupportedCallOrStall): void {
  blockers.getOrInsert(config, what);
}

/** The contents of a process's disk at startup, and the number of times that its host has booted. */
export interface BootDisk {
  readonly records: readonly unknown[];
  readonly hostBoots: number;
}

/** A running program in any language, from one start until it ends. */
export type RunningProgram = Pick<Realm, "exports" | "status" | "durations" | "connections" | "take"> &
  Partial<Pick<Realm, "logCode" | "takeVariationEffects">>;

/**
 * The key under which a program's machine state holds the running program and the state's digest. It is a symbol, so
 * that this part of the state is omitted from JSON.
 */
const HIDDEN = Symbol("hidden");

/**
 * The types of state, messages, requests and disk records with which a Node or Go program runs as a state machine of
 * the simulator. The state also holds the running program, so only its observable part (`ProgramView`) is plain data.
 */
export interface ProgramTypes {
  readonly state: ProgramView & { readonly [HIDDEN]: { readonly realm: RunningProgram; readonly digest: number } };
  readonly message: {
    readonly kind: string;
    readonly connection?: string;
    readonly side?: string;
    readonly text?: string;
    readonly host?: string;
  };
  readonly request: HttpRequest | { readonly look: HttpRequest } | StreamStart | StreamControl;
  readonly response: HttpAnswer;
  readonly record: { readonly op: string; readonly call?: string };
  readonly durable: readonly ProgramTypes["record"][];
  readonly config: ProgramConfig;
  /**
   * The types of the HTTP requests and responses in the recorded history of the clients' calls. That history contains
   * neither failed connections nor probes, the requests that read a program's state for the properties.
   */
  readonly client: { readonly request: HttpRequest; readonly answer: HttpResponse };
}

type Kernel = ReturnType<typeof createKernel>;

let kernelScript: vm.Script | undefined;

/** Compiles the `realm` folder into one script, which evaluates to the function `createKernel`. */
function compileKernel(): vm.Script {
  const file = compileScript("realm/kernel", ['((module) => { "use strict";', "return createKernel; })({})"]);
  return new vm.Script(readFileSync(file, "utf8"), { filename: "seatrial:realm" });
}

/** A script that does nothing. Running it drains a realm's microtask queue, as evaluating any script does. */
const DRAIN = new vm.Script("0");
const CALL = new vm.Script("$call()");

/** The processes whose code is recorded. */
const logged = new WeakSet<ProgramConfig>();

type Stepped = Step<ProgramTypes>;

/** A Node process from one start until it ends: a JavaScript realm with its own time, randomness, network and disk. */
export class Realm {
  /**
   * The realm's V8 context. `DONT_CONTEXTIFY` gives it an ordinary global object. Without that, each access to a global
   * would call into the host.
   */
  readonly #context = vm.createContext(vm.constants.DONT_CONTEXTIFY, { microtaskMode: "afterEvaluate" });
  readonly #kernel: Kernel;
  readonly #config: ProgramConfig;
  readonly #program: Program;
  readonly #watchdog: Watchdog<NodeJS.CallSite>;
  readonly #origins: CallOrigins | null;
  #exports: unknown;
  #log: CodeLog | undefined;
  #armedUs: Micros | null = null;
  #state: ProgramTypes["state"] | null = null;
  /** The last observed exports, and the rest of that state, as JSON. */
  #exportsJson = "";
  #restJson = "";

  constructor(config: ProgramConfig, seed: number, pid = 1) {
    const { id, args = [], peers, env, services = {}, files = {}, resident } = config;
    const evaluate = <T>(script: vm.Script): T => script.runInContext(this.#context);
    const library = evaluate<Host["library"]>(nodeLibrary());
    const program = programOf(config.program, config.root);
    const functions = new ModuleFunctions(program, this.#context);
    const watchdog = new Watchdog(config.program, captureCallSites, config.stepLimitMs);
    this.#config = config;
    this.#program = program;
    this.#watchdog = watchdog;
    const onRequest = requestListeners.get(config);
    const origins = onRequest === undefined ? null : new CallOrigins(program);
    this.#origins = origins;
    const reportGap = (gap: Gap, sites?: readonly NodeJS.CallSite[]) => {
      if (!config.allowUnsupported?.includes(gap.name))
        this.#report({ kind: "gap", ...gap }, sites ?? captureCallSites());
    };
    const host: Host = {
      ...HOST_SERVICES,
      id,
      seed,
      peers,
      services,
      gateway: config.gateway,
      socketPeers: config.socketPeers,
      port: config.port,
      channel: config.channel,
      exitsWhenIdle: config.exitsWhenIdle === true,
      env,
      library,
      args,
      main: program.main,
      pid,
      variations: config.variations ?? {},
      timerSlackMs: config.seed % 4 === 0 ? 16 : 1,
      drain: () => void evaluate(DRAIN),
      shippedFile: (path) => findShipped(files, program.project, path, reportGap),
      diskMonitor: diskStateOf(config).monitor(() => watchdog.without(() => callerLine(program))),
      resolveModule(request, from, kind) {
        const found = program.resolve(request, from, kind);
        const withheld = found === null ? program.project.withheldModule(request, from) : null;
        if (withheld !== null) reportGap(withheldGap(withheld));
        return found;
      },
      loadModule(path) {
        const loaded = program.isLoaded(path) ? program.load(path) : watchdog.without(() => program.load(path));
        if (loaded.kind === "code" && loaded.refusal !== null)
          reportGap({ name: NEEDS_COMPILER, refusal: `${path} ${loaded.refusal}` }, []);
        return loaded;
      },
      functionOf: (module) => functions.functionOf(module) as Callback,
      callAddon: (from, ...call) => watchdog.without(() => callAddon(program.realFile(from), ...call)),
      locateFrame: (script, line, column) => locateStackLine(program, script, line, column),
      listCallSites: () => listCallSites(program),
      origins,
      onRequest: origins && ((method, path) => onRequest!(method, path, origins.current())),
      pollTicks: POLL_TICKS,
      poll: (tick, clockReads) => this.#watchdog.poll(tick, clockReads),
      reportGap: (name, sites) => reportGap({ name }, sites),
    };
    fixLocale(() => vm.runInContext("globalThis", this.#context));
    kernelScript ??= compileKernel();
    this.#kernel = evaluate<typeof createKernel>(kernelScript)(host);
    shareCounters(this.#context);
    if (resident !== undefined) this.#context.$resident = resident();
    if (logged.has(config)) this.logCode();
  }

  /** The exports of the main module themselves, not a copy. */
  get exports(): unknown {
    return this.#exports;
  }

  /**
   * The process's status, such as whether it is listening or has crashed, which a supervisor and the fault generator
   * need. The status is not part of the trace hash.
   */
  get status(): ProgramStatus {
    return JSON.parse(this.#kernel.status());
  }

  get connections(): readonly ConnectionEnd[] {
    return JSON.parse(this.#kernel.connections());
  }

  /** The durations of the program's pending timers, and the durations that it has reported with `$duration`. */
  get durations(): readonly Duration[] {
    return JSON.parse(this.#kernel.durations());
  }

  /** Returns the effects of the kernel variations. The first call returns no splits. */
  takeVariationEffects(): VariationEffects {
    return JSON.parse(this.#kernel.takeVariationEffects());
  }

  /** Starts to record which of the program's own functions run. Later starts of the process record their start-up too. */
  logCode(): CodeLog {
    if (this.#log !== undefined) return this.#log;
    const log = new CodeLog(this.#program);
    this.#log = log;
    logged.add(this.#config);
    this.#kernel.watchCode((tick) => log.add(tick));
    return log;
  }

  /** Starts the program. */
  boot(reading: ClockReading, disk: BootDisk): Stepped {
    return this.take("boot", reading, "", disk, () => {
      this.#exports = (this.#kernel.requireModule("module") as { runMain(): unknown }).runMain();
      return this.#exports;
    });
  }

  /**
   * Runs one step of the process for an input, and returns the new state and the effects.
   *
   * @param body plain data that comes with the input
   */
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

  #report(what: ({ kind: "gap" } & Gap) | { kind: "stall" | "busyWait" }, sites: readonly NodeJS.CallSite[]) {
    const config = this.#config;
    if (blockers.has(config)) return;
    blockers.set(config, { ...what, host: config.id, stack: describeFrames(this.#program, sites) });
  }

  /**
   * Returns the result of a stalled step: no effects, and the state from before the step. How far such a step got
   * depends on the real machine, so its work is discarded.
   */
  #standStill(printed: readonly string[]): Stepped {
    const { exports = null, seen = null } = this.#state ?? {};
    return { state: { exports, seen, exitCode: null, printed, [HIDDEN]: { realm: this, digest: 0 } }, effects: [] };
  }

  #step(kind: string, { now, wall }: ClockReading, from: string, body: unknown, main?: () => void): Stepped {
    const kernel = this.#kernel;
    const text = body === undefined ? undefined : JSON.stringify(body);
    this.#context.$call = () => kernel.take(kind, now, wall, from, text, main);
    const call = () => CALL.runInContext(this.#context);
    if (this.#origins === null) call();
    else this.#origins.during(call);
    if (this.#watchdog.stall !== null) return this.#standStill([]);
    const made: string = kernel.effects();
    const effects: Effect<ProgramTypes>[] = made === "" ? [] : JSON.parse(made);
    const dueUs: Micros | null = kernel.dueUs();
    const armedUs = dueUs === null ? null : now + dueUs;
    if (dueUs !== null && (armedUs !== this.#armedUs || kind === "timer"))
      effects.push({ kind: "setTimer", name: "wake", minUs: dueUs, maxUs: dueUs });
    else if (armedUs === null && this.#armedUs !== null) effects.push({ kind: "cancelTimer", name: "wake" });
    this.#armedUs = armedUs;
    const state = this.#observe();
    // The rejections that a program leaves at its exit would otherwise reach the next realm, or the real process.
    if (state.exitCode !== null) HOST_SERVICES.unhandledRejections();
    const gap = state.exitCode ? gapOfMissingPackage(state.printed) : null;
    if (gap !== null && !this.#config.allowUnsupported?.includes(gap.name)) this.#report({ kind: "gap", ...gap }, []);
    return { state, effects };
  }

  /**
   * Returns the observable state of the process. Returns the previous state object if nothing observable has changed.
   */
  #observe(): ProgramTypes["state"] {
    const exportsJson = this.#kernel.changedExports() ?? this.#exportsJson;
    const restJson = this.#kernel.view();
    const hasSameExports = exportsJson === this.#exportsJson;
    if (hasSameExports && restJson === this.#restJson) return this.#state!;
    const exports = hasSameExports ? this.#state!.exports : parseExports(exportsJson);
    const [seen, exitCode, printed] = JSON.parse(restJson);
    this.#exportsJson = exportsJson;
    this.#restJson = restJson;
    this.#state = createProgramState(
      { exports, seen, exitCode, printed },
      this,
      `[${withoutListMarks(exportsJson)},${restJson.slice(1)}`,
    );
    return this.#state;
  }
}

/**
 * Creates the state that the simulator keeps for a program's process: the observable data in `view`, plus a hidden
 * reference to the running program (`realm`).
 *
 * @param json the view as JSON, from which the state's digest is computed
 */
export function createProgramState(view: ProgramView, realm: RunningProgram, json: string): ProgramTypes["state"] {
  const { exports, seen, exitCode, printed } = view;
  const first = seen === null ? Object.defineProperty({ exports }, "seen", MISSING_ANSWER) : { exports, seen };
  return Object.assign(first as ProgramView, { exitCode, printed, [HIDDEN]: { realm, digest: hashText(json) } });
}

/** Returns a 32-bit hash of a program's observable state. */
export function digestProgram(state: ProgramTypes["state"]): number {
  return state[HIDDEN].digest;
}

export function realmOfState(state: ProgramTypes["state"]): RunningProgram {
  return state[HIDDEN].realm;
}

/** Returns the status of a program. A model, and a container that has not started, have an empty one. */
export function statusOf(state: Partial<ProgramTypes["state"]> | null): Partial<ProgramStatus> {
  return state?.[HIDDEN]?.realm.status ?? {};
}

/** Starts to record the code of a Node program. Returns undefined for Go, and for a container that has not started. */
export function logCodeOf(state: Partial<ProgramTypes["state"]>): CodeLog | undefined {
  return state[HIDDEN]?.realm.logCode?.();
}

/** Calls {@link Realm.takeVariationEffects}. A container that has not started has none. */
export function takeVariationEffectsOf(state: Partial<ProgramTypes["state"]>): VariationEffects {
  return state[HIDDEN]?.realm.takeVariationEffects?.() ?? { splits: [], used: [] };
}

/** Returns the ends of a program's connections. A container that has not started has none. */
export function connectionEndsOf(state: Partial<ProgramTypes["state"]>): readonly ConnectionEnd[] {
  return state[HIDDEN]?.realm.connections ?? [];
}

/** The disk of a Node or Go program is the list of all its records. */
const RECORD_LIST: BatchingDiskFormat<ProgramTypes> = {
  empty: [],
  write: (records, record) => [...records, record],
  writeAll: (records, more) => records.concat(more),
  // `System.storage` tears the writes of programs.
  pieces: (record) => [record],
};

/** An ordinary Node program as a machine of the simulator. Each start of the process has a realm of its own. */
export const nodeProgram: Machine<ProgramTypes> = {
  boot(records, config, { now, wall, hostBoots }) {
    let seed = config.seed * 31 + hostBoots * 7919 + now;
    for (let i = 0; i < config.id.length; i++) seed = Math.imul(seed, 31) + config.id.charCodeAt(i);
    return new Realm(config, seed, newProcessId(config, now)).boot({ now, wall }, { records, hostBoots });
  },
  step(state, input) {
    const { kind } = input;
    const realm = realmOfState(state);
    // A program that has ended takes nothing any more, but its host still refuses packets.
    if (state.exitCode !== null) return { state: { ...state, printed: [] }, effects: refusalsOf(input) };
    if (kind === "receive") return realm.take(kind, input, input.from, input.message);
    if (kind === "request") return realm.take(kind, input, input.id, input.body);
    return realm.take(kind, input);
  },
  disk: RECORD_LIST,
};

/**
 * Returns the refusal that a host's kernel sends in reply to a packet for a program that is not running, or null if the
 * packet needs no reply.
 */
export function connectionRefusal({ kind, connection, side }: ProgramTypes["message"]): ProgramTypes["message"] | null {
  if (connection === undefined || kind === "reset" || kind === "window") return null;
  return { kind: "refused", connection, side: side === "client" ? "server" : "client" };
}

/** Returns the effects with which a host answers an input for a program that is not running. */
export function refusalsOf(input: Input<ProgramTypes>): readonly Effect<ProgramTypes>[] {
  if (input.kind !== "receive" || ["end", "refused", "break"].includes(input.message.kind)) return [];
  const message = connectionRefusal(input.message);
  return message === null ? [] : [{ kind: "send", to: input.from, message }];
}
