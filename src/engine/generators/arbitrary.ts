import { type Arbitrary, fc } from "../harness/suite/fast-check.ts";
import type { Scenario } from "../harness/suite/scenario.ts";
import type { Profile } from "../harness/suite/suite.ts";

/** Generates one of several values, with probabilities proportional to their weights. */
export function weighted<T>(...choices: readonly (readonly [weight: number, value: T])[]): Arbitrary<T> {
  return fc.oneof(...choices.map(([weight, value]) => ({ weight, arbitrary: fc.constant(value) })));
}

/** Generates `value` in three cases out of four, and its negation otherwise. */
export function mostly(value: boolean): Arbitrary<boolean> {
  return weighted([3, value], [1, !value]);
}

/** Sorts actions by time, and removes those after the end of the chaos. */
export function inTimeOrder<T extends { readonly atMs: number }>(actions: readonly T[], chaosMs: number): T[] {
  return actions.filter(({ atMs }) => atMs <= chaosMs).sort((a, b) => a.atMs - b.atMs);
}

/** Configurations of Raft members. Their clock drift bound is larger than any drift that runs with leases have. */
export const raftConfig = fc.noBias(
  fc
    .record({
      heartbeatIntervalMs: fc.constantFrom(20, 50, 100),
      electionFactor: fc.constantFrom(3, 5, 5, 10, 10),
      electionSpread: fc.constantFrom(2, 2, 2, 1.5),
      preVote: weighted([3, true], [2, false]),
      checkQuorum: mostly(true),
      readMode: fc.constantFrom("readIndex", "lease"),
      pipelining: mostly(true),
      inflightAppendsMax: fc.constantFrom(1, 2, 8, 64, 64),
      entriesPerAppendMax: fc.constantFrom(1, 1, 2, 4, 16, 64),
      fastBackup: mostly(true),
      snapshotEntries: fc.constantFrom(0, 1, 2, 3, 5, 10, 50),
      snapshotCatchUpEntries: fc.constantFrom(0, 0, 0, 1, 3, 10),
      pendingProposalsMax: weighted([1, 1], [1, 2], [2, 4], [8, 256]),
      promotionLagMax: fc.constantFrom(0, 1, 3, 10),
      clockDriftBound: fc.constantFrom(1.1, 1.1, 1.1, 1.5),
      forwardReads: mostly(true),
      autoLeave: weighted([3, true], [2, false]),
    })
    .map(({ electionFactor, electionSpread, readMode, checkQuorum, ...rest }) => {
      const electionTimeoutMs = rest.heartbeatIntervalMs * electionFactor;
      return {
        ...rest,
        checkQuorum,
        readMode: checkQuorum ? readMode : ("readIndex" as const),
        electionTimeoutMs,
        electionTimeoutMaxMs: electionTimeoutMs * electionSpread,
      };
    }),
);

/** Network, disks and clocks while there are no faults. */
export const environmentProfiles = {
  network: fc.record({
    latencyMinUs: fc.constantFrom(100, 200, 1000, 3000),
    latencyJitterUs: fc.constantFrom(50, 300, 1000),
    tailDoublingsMax: fc.constantFrom(0, 4, 6),
    loss: fc.constantFrom(0, 0, 0, 0.01, 0.05, 0.2),
    duplicate: fc.constantFrom(0, 0, 0.02, 0.1),
    reorder: fc.constantFrom(0, 0, 0.05, 0.5),
  }),
  disk: fc.record({
    syncMinUs: fc.constantFrom(0, 50, 500, 2000),
    syncJitterUs: fc.constantFrom(0, 100, 1000),
    tailDoublingsMax: fc.constantFrom(0, 6),
  }),
  skewMaxUs: fc.constantFrom(0, 1_000_000),
};

/** The maximum drift of clocks, within the limit that leases allow. */
export const clockDriftMax = fc.constantFrom(0, 0, 0.01, 0.04);

export const schedule = weighted<Scenario["schedule"]>(
  [14, { kind: "timed" }],
  [1, { kind: "pct", depth: 3, windowMs: 20, steps: 5000 }],
  [1, { kind: "random", windowMs: 20 }],
);

/** Draws from both arbitraries, and merges the fields. */
export function merged<A extends object, B extends object>(
  a: Arbitrary<A>,
  b: Arbitrary<B>,
  ...more: Arbitrary<object>[]
): Arbitrary<A & B> {
  return fc.tuple(a, b, ...more).map((parts) => Object.assign({}, ...parts));
}

/** Generates faults or operations of one kind. They have the fields of `base`, the kind, and `fields`. */
export function ofKind<const Kind extends string, Base extends object, Fields>(
  kind: Kind,
  base: Arbitrary<Base>,
  fields: { readonly [Name in keyof Fields]: Arbitrary<Fields[Name]> },
): Arbitrary<Base & Fields & { kind: Kind }> {
  return merged(base, fc.record({ kind: fc.constant(kind), ...fields }) as Arbitrary<Fields & { kind: Kind }>);
}

/** The duration of the chaos phase: a multiple of 100 ms, up to the profile's limit. */
export function chaosDuration(minMs: number, { chaosMsMax }: Profile): Arbitrary<number> {
  return fc.integer({ min: minMs / 100, max: chaosMsMax / 100 }).map((n) => n * 100);
}
