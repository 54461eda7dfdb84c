/** Facts about the code that a Go process runs. They are kept across its restarts, and never affect a run. */
import type { ProgramConfig } from "../node/machine.ts";
import { culpritsOf, type GoFrame, isOfDependency, shortNameOf } from "./output/stack.ts";

/** Called when a goroutine begins an HTTP request. `frames` returns its stack, and works only during the call. */
export type RequestListener = (method: string, path: string, frames: () => readonly GoFrame[]) => void;

/**
 * A step is sampled only after this many ticks, which take about 20 ms. Shorter steps are ordinary work, and sampling
 * them would only slow them down.
 */
const LONG_STEP_TICKS = 1024;
const SAMPLE_TICKS = 128;
/** A function is named only if it takes at least this many ticks of a run, which is about half a second. */
const HOT_TICKS_MIN = 25_000;

export class Observations {
  onRequest: RequestListener | null = null;
  /** The functions whose loops poll without blocking, and are therefore suspended. */
  readonly busyLoops = new Set<string>();
  #ticks = 0;
  readonly #ticksByCall = new Map<string, number>();

  /**
   * Counts one tick, which is a fixed number of calls and jumps. Unlike CPU time, ticks are the same on every machine.
   *
   * @param nth the number of the tick in its step
   */
  countTick(nth: number, frames: () => readonly GoFrame[]): void {
    this.#ticks++;
    if (nth < LONG_STEP_TICKS || nth % SAMPLE_TICKS !== 0) return;
    const call = describeCall(frames());
    const ticks = nth === LONG_STEP_TICKS ? nth : SAMPLE_TICKS;
    if (call !== null) this.#ticksByCall.set(call, (this.#ticksByCall.get(call) ?? 0) + ticks);
  }

  addBusyLoop(frames: readonly GoFrame[]): void {
    const caller = callerIn(frames);
    this.busyLoops.add(caller === undefined ? "a goroutine" : `${shortNameOf(caller)} in ${caller.file}`);
  }

  /** The call that has taken more than half of the program's computation, or null if there is none or little of it. */
  get hotCall(): string | null {
    return [...this.#ticksByCall].find(([, ticks]) => ticks >= HOT_TICKS_MIN && 2 * ticks > this.#ticks)?.[0] ?? null;
  }
}

function callerIn(frames: readonly GoFrame[]): GoFrame | undefined {
  const culprits = culpritsOf(frames);
  return culprits.find((frame) => !isOfDependency(frame)) ?? culprits[0];
}

/** Names the innermost function of the program's own module, or the library function that it has called. */
function describeCall(frames: readonly GoFrame[]): string | null {
  const caller = callerIn(frames);
  if (caller === undefined) return null;
  const callee = frames[frames.indexOf(caller) - 1];
  return callee === undefined || callee.function.startsWith("runtime.")
    ? `${shortNameOf(caller)} in ${caller.file}`
    : `${callee.function}, called at ${caller.file}:${caller.line}`;
}

const byProcess = new WeakMap<ProgramConfig, Observations>();

/** The config identifies the process, because each run has its own config objects. */
export function observationsOf(config: ProgramConfig): Observations {
  return byProcess.getOrInsertComputed(config, () => new Observations());
}
