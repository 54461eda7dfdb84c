import { HOST_SERVICES } from "./platform.ts";

/** The time and the randomness that code outside the sandbox sees while it takes part in a run. */
export interface VirtualSurroundings {
  readonly nowMs: number;
  readonly random: () => number;
}

/**
 * Calls `begin`, and then runs all promise jobs of this thread's own realm, with a virtual `Date` and `Math.random`.
 *
 * @returns the reasons of unhandled rejections, or null if the caller is itself in a promise job, where V8 runs no
 *   other jobs
 */
export function settlePromises(begin: () => void, { nowMs, random }: VirtualSurroundings): readonly unknown[] | null {
  let canSettle = false;
  void Promise.resolve().then(() => {
    canSettle = true;
  });
  // Jobs that are due already are not the caller's.
  HOST_SERVICES.unhandledRejections();
  if (!canSettle) return null;
  const real = { Date, random: Math.random };
  const now = () => Math.floor(nowMs);
  globalThis.Date = new Proxy(Date, {
    construct: (target, args, made) => Reflect.construct(target, args.length === 0 ? [now()] : args, made),
    get: (target, key) => (key === "now" ? now : Reflect.get(target, key)),
  });
  Math.random = random;
  try {
    begin();
    return HOST_SERVICES.unhandledRejections().map(({ reason }) => reason);
  } finally {
    globalThis.Date = real.Date;
    Math.random = real.random;
  }
}
