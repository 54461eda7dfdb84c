import { type Arbitrary, fc } from "../../../engine/harness/suite/fast-check.ts";
import type { StoreOperation } from "../scenario.ts";
import { episodeStart, type StoreEpisode, type StoreEpisodeContext } from "./context.ts";

const CALLS = [
  "attach",
  "attach",
  "detach",
  "delete",
  "keepAlive",
  "keepAlive",
  "timeToLive",
  "timeToLive",
  "revoke",
  "grant",
] as const;

/** Clients make every kind of call about one lease, while it lives, around its expiry, and after it. */
export function leaseLifecycle(context: StoreEpisodeContext): Arbitrary<StoreEpisode> {
  const { doing } = context;
  const call = fc.record({ kind: fc.constantFrom(...CALLS), percentOfTtl: fc.integer({ min: 1, max: 150 }) });
  return fc
    .record({
      atMs: episodeStart(context, 3000),
      lease: fc.constantFrom(1, 2, 3),
      ttlMs: fc.constantFrom(500, 1500, 2000),
      calls: fc.noBias(fc.array(call, { minLength: 4, maxLength: 12 })),
    })
    .map(({ atMs, lease, ttlMs, calls }) => {
      const operation = (kind: (typeof CALLS)[number], at: number): StoreOperation => {
        if (kind === "attach" || kind === "detach") return doing.put(at, undefined, 1, kind === "attach" ? lease : 0);
        if (kind === "delete") return doing.remove(at);
        const common = { atMs: at, ...doing.place(at), lease };
        return kind === "grant" ? { kind, ...common, ttlMs } : { kind, ...common };
      };
      const later = calls.map(({ kind, percentOfTtl }) => operation(kind, atMs + (ttlMs * percentOfTtl) / 100));
      return { faults: [], workload: [operation("grant", atMs), ...later] };
    });
}
