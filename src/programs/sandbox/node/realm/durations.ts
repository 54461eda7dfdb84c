import type { RequireModule } from "./host.ts";

/** A time after which something happens in a program or a service. */
export interface Duration {
  readonly ms: number;
  /** What it is, such as "an expiry in Redis". Left out: a timer. */
  readonly what?: string;
}

/** A list of Node's timers that have one duration, or one of its members. The list is a ring. */
interface TimerNode {
  readonly _idleNext: TimerNode;
  readonly _onTimeout?: unknown;
}

/** Absolute expiries give ever new durations. */
const REPORTED_MAX = 200;

/** Whether a callback is that of a timer which every http server has. */
export function isHousekeeping(fn: unknown): boolean {
  return typeof fn === "function" && (fn.name === "bound checkConnections" || fn.name === "resetCache");
}

/**
 * Defines the global `$duration(ms, what)`, with which a service reports a duration that it keeps without a timer.
 * Returns a function that lists these, and the durations of the pending timers.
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
