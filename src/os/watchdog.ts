import { performance } from "node:perf_hooks";
import process from "node:process";
import v8 from "node:v8";

/** The CPU time that one step of a program may take, unless a simulation has its own limit. */
export const STEP_LIMIT_MS = 5000;
/** The factor by which the first step's time limit is longer, because that step loads all modules. */
const BOOT_FACTOR = 3;
/**
 * The number of bytes by which a step may grow the heap under the default time limit. Without this limit, an endless
 * loop could crash the worker.
 */
const GROWTH_MAX_BYTES = Math.min(2 ** 30, v8.getHeapStatistics().heap_size_limit / 3);

/**
 * The number of function calls and loop iterations (calls of `$$tick`) that a program makes between two checks by the
 * watchdog that detects endless loops.
 */
export const POLL_TICKS = 64;
/**
 * The minimum real time between two readings of the CPU time by the watchdog that detects endless loops. The interval
 * exists because a reading takes several microseconds.
 */
const READING_MS = 5;
/**
 * The most CPU time that the watchdog counts towards a step's time limit between two of its readings. This keeps a long
 * native call that does return from being mistaken for an endless loop.
 */
const READING_MAX_MS = 250;

/**
 * The shortened CPU time limit after which the watchdog ends a step that is in a loop already known to be endless. The
 * limit is this value, or SLOWEST_FACTOR times the slowest step that returned if that is longer.
 */
const KNOWN_LOOP_LIMIT_MS = 30;
const SLOWEST_FACTOR = 10;
/**
 * The CPU time for which the watchdog inspects every function call and loop iteration, to locate the endless loop in a
 * step that has reached its full time limit. `SHORT_SEARCH_MS` applies instead if the heap has grown too much, or if
 * the watchdog looks for a known endless loop.
 */
const SEARCH_MS = 300;
const SHORT_SEARCH_MS = 20;

/** A step that does not return. */
export interface Stall<Site> {
  /** The stack frames of the stalled step, from the outermost loop that keeps running out to its callers. */
  readonly sites: readonly Site[];
  /**
   * Whether the endless loop reads the clock. If so, it may be waiting for a time that never comes, because virtual
   * time does not advance during a step.
   */
  readonly readsClock: boolean;
}

/** The watchdog's measurements of one program in this thread, kept across runs. */
interface History {
  /**
   * The loops that have hit a step's time limit before, each identified by the number that the instrumentation passes
   * to `$$tick` in its body.
   */
  readonly endless: Set<number>;
  /** The CPU time of the slowest boot, and of the slowest other step, that returned. */
  readonly slowestMs: { boot: number; step: number };
}

const histories = new Map<string, History>();

/** The state of the search for the endless loop, which starts when a step reaches a limit. */
interface Search<Site> {
  /** Whether this search ends the step only if it finds a loop that is already known to be endless. */
  readonly isForKnown: boolean;
  readonly untilMs: number;
  readonly clockReads: number;
  /**
   * The call stack at the first execution of each function or loop during the search for the endless loop. The key is
   * the number that the instrumentation gave that function or loop.
   */
  readonly stacks: Map<number, readonly Site[]>;
}

/**
 * Detects that a step of a program does not return. It measures this thread's CPU time, so load on the machine makes no
 * difference. Instrumented programs call it from their functions and loops: see `instrument/ticks.ts`, and
 * `wasm/instrument.ts` for Go. For machines and conditions, `endless-calls` calls it from interrupts.
 */
export class Watchdog<Site> {
  stall: Stall<Site> | null = null;
  readonly #history: History;
  readonly #captureStack: () => readonly Site[];
  readonly #limitMs: number;
  /** The kind of the step that is running. Null between steps. */
  #kind: "boot" | "step" | null = null;
  #usedMs = 0;
  #startMs = 0;
  /** The real time and the CPU time at the last reading. NaN if there has been no reading in this step. */
  #wallMs = Number.NaN;
  #cpuMs = Number.NaN;
  #heapBytes = 0;
  #search: Search<Site> | null = null;
  #hasSearchedKnown = false;

  /** @param program the program's main file */
  constructor(program: string, captureStack: () => readonly Site[], limitMs = STEP_LIMIT_MS) {
    const key = `${limitMs} ${program}`;
    this.#history = histories.getOrInsert(key, { endless: new Set(), slowestMs: { boot: 0, step: 0 } });
    this.#captureStack = captureStack;
    this.#limitMs = limitMs;
  }

  begin(kind: "boot" | "step"): void {
    this.#kind = kind;
    this.#usedMs = 0;
    this.#wallMs = this.#cpuMs = Number.NaN;
    this.#search = null;
    this.#hasSearchedKnown = false;
  }

  end(): void {
    const { slowestMs } = this.#history;
    if (this.stall === null && this.#usedMs > slowestMs[this.#kind!]) slowestMs[this.#kind!] = this.#usedMs;
    this.#kind = null;
  }

  /**
   * Runs `work` without counting its time towards the step's limit. This is for the simulator's own work, such as
   * compiling a module.
   */
  without<T>(work: () => T): T {
    if (Number.isNaN(this.#cpuMs)) return work();
    const cpuMs = readCpuMs();
    const heapBytes = v8.getHeapStatistics().used_heap_size;
    try {
      return work();
    } finally {
      this.#cpuMs += readCpuMs() - cpuMs;
      this.#heapBytes += v8.getHeapStatistics().used_heap_size - heapBytes;
    }
  }

  /**
   * Checks whether the current step has run for too long. The instrumented program calls this from its functions and
   * loops.
   *
   * @param tick the number of the calling function or loop
   * @param clockReads the number of times that the program has read the clock since it started
   * @returns the number of function calls and loop iterations until the next check, or 0 if the step has to end
   */
  poll(tick: number, clockReads: number): number {
    if (this.stall !== null) return 0;
    if (this.#kind === null) return POLL_TICKS;
    if (this.#measure()) this.#search ??= this.#searchIfDue(this.#kind, clockReads);
    const search = this.#search;
    if (search === null) return POLL_TICKS;
    this.note(tick);
    if (this.#usedMs < search.untilMs) return 1;
    this.#search = null;
    const [loop, sites] = [...search.stacks].reduce((best, one) => (isOuter(one, best) ? one : best));
    if (search.isForKnown && !this.#history.endless.has(loop)) return POLL_TICKS;
    this.#history.endless.add(loop);
    this.stall = { sites, readsClock: clockReads !== search.clockReads };
    return 0;
  }

  /** Whether the watchdog is searching for the endless loop, and so needs to know all code that runs. */
  get isSearching(): boolean {
    return this.#search !== null;
  }

  /** Tells the search that a function or a loop is running. */
  note(tick: number): void {
    if (this.#search?.stacks.has(tick) === false) this.#search.stacks.set(tick, this.#captureStack());
  }

  /**
   * Adds the CPU time since the last reading to the step's total. Returns false if it is too early for another reading.
   */
  #measure(): boolean {
    const wallMs = readWallMs();
    if (Number.isNaN(this.#wallMs)) this.#startMs = this.#wallMs = wallMs;
    if (wallMs - this.#wallMs < READING_MS) return false;
    const cpuMs = readCpuMs();
    if (Number.isNaN(this.#cpuMs)) this.#heapBytes = v8.getHeapStatistics().used_heap_size;
    else this.#usedMs += Math.min(cpuMs - this.#cpuMs, READING_MAX_MS);
    // The CPU time may be that of all threads.
    this.#usedMs = Math.min(this.#usedMs, wallMs - this.#startMs);
    this.#wallMs = wallMs;
    this.#cpuMs = cpuMs;
    return true;
  }

  #searchIfDue(kind: "boot" | "step", clockReads: number): Search<Site> | null {
    const usedMs = this.#usedMs;
    const search = (forMs: number, isForKnown: boolean): Search<Site> => {
      return { isForKnown, untilMs: usedMs + forMs, clockReads, stacks: new Map() };
    };
    if (usedMs >= this.#limitMs * (kind === "boot" ? BOOT_FACTOR : 1)) return search(SEARCH_MS, false);
    const growthBytes = v8.getHeapStatistics().used_heap_size - this.#heapBytes;
    if (growthBytes > GROWTH_MAX_BYTES * Math.max(1, this.#limitMs / STEP_LIMIT_MS))
      return search(SHORT_SEARCH_MS, false);
    // Shrinking and later runs meet the same loop again and again.
    const { endless, slowestMs } = this.#history;
    if (endless.size === 0 || this.#hasSearchedKnown) return null;
    if (usedMs < Math.max(KNOWN_LOOP_LIMIT_MS, SLOWEST_FACTOR * slowestMs[kind])) return null;
    this.#hasSearchedKnown = true;
    return search(SHORT_SEARCH_MS, true);
  }
}

type TickStack = readonly [tick: number, stack: readonly unknown[]];

/**
 * Compares two functions or loops of a stalled step, each given by its instrumentation number (tick) and call stack.
 * Returns whether the first is further out in the call stack or loop nesting. The watchdog reports the outermost one,
 * because that does not depend on when the time limit was reached.
 */
function isOuter([tick, stack]: TickStack, [otherTick, otherStack]: TickStack): boolean {
  // The scheduler of Go has no stack of the program.
  if (stack.length === 0 || otherStack.length === 0) return stack.length > otherStack.length;
  return stack.length === otherStack.length ? tick < otherTick : stack.length < otherStack.length;
}

/** The guard of a machine replaces `performance.now`, and so do fake timers. */
const readWallMs: () => number = Object.getPrototypeOf(performance).now.bind(performance);

/** Returns the CPU time of this thread. */
function readCpuMs(): number {
  const { user, system } = process.threadCpuUsage();
  return (user + system) / 1000;
}
