import type { RequireModule } from "./host.ts";

/** A timeout, interval or expiry that a program or a service uses. */
export interface Duration {
  readonly ms: number;
  /** A description of the duration, such as "an expiry in Redis". Omitted for an ordinary timer. */
  readonly what?: string;
}

/**
 * A node of the circular list in which Node keeps the timers that have the same duration: either the list head or a
 * timer.
 */
interface TimerNode {
  readonly _idleNext: TimerNode;
  readonly _onTimeout?: unknown;
}

/**
 * The maximum number of reported durations to keep. A limit is needed because absolute expiry times keep producing new
 * durations.
 */
const REPORTED_MAX = 200;

/** Returns whether a callback belongs to one of the internal timers that every Node HTTP server runs. */
export function isHousekeeping(fn: unknown): boolean {
  return typeof fn === "function" && (fn.name === "bound checkConnections" || fn.name === "resetCache");
}

/**
 * Defines the global `$duration(ms, what)`, with which a service reports a duration that it tracks without a timer.
 * Returns a function that lists the reported durations and the durations of the pending timers.
 */
export function trackDurations(requireModule: RequireModule): () => readonly Duration[] {
  const reported = new Map<string, Duration>();
  Object.defineProperty(globalThis, "$duration", {
    value(ms: number, what: string) {
      if (reported.size < REPORTED_MAX) reported.set(`${ms} ${what}`, { ms, what });
    },
  });
  return () => {
    const { timerListMap } = requireModule("internal/timers") as object as { timerListMap: Record<string, TimerNode> };
    const timers = Object.entries(timerListMap).filter(([, list]) => {
      for (let timer = list._idleNext; timer !== list; timer = timer._idleNext)
        if (!isHousekeeping(timer._onTimeout)) return true;
      return false;
    });
    return [...reported.values(), ...timers.map(([ms]) => ({ ms: Number(ms) }))];
  };
}
