import { environmentProfiles, inTimeOrder, schedule, weighted } from "../../engine/generators/arbitrary.ts";
import type { Episode } from "../../engine/generators/episode.ts";
import { type FaultContext, faultListArbitrary } from "../../engine/generators/fault-arbitrary.ts";
import { type Arbitrary, fc } from "../../engine/harness/suite/fast-check.ts";
import type { Operation } from "../../engine/harness/suite/scenario.ts";
import type { Profile } from "../../engine/harness/suite/suite.ts";
import type { Fault } from "../../engine/simulator/faults.ts";

/**
 * The random choices that are made once per run, before its operations and faults are generated (swarm testing): the
 * enabled kinds of fault, the length of the fault phase, the system, and the maximum clock drift.
 */
export interface RaftSwarm<System> {
  readonly faults: readonly Fault["kind"][];
  readonly chaosMs: number;
  readonly system: System;
  readonly driftMax: number;
}

interface Generators<Op extends Operation> {
  /** The ids of the voters. At most a minority of them is lost permanently. */
  readonly voters: readonly string[];
  readonly operation: Arbitrary<Op>;
  readonly episode: Arbitrary<Episode<Op>>;
  readonly faultContext: FaultContext;
}

/**
 * The reference heartbeat interval. With this interval the chaos phase keeps its drawn duration; with a shorter one it
 * is shortened in proportion.
 */
const HEARTBEAT_INTERVAL_MS = 100;

/**
 * Shortens the chaos phase of a cluster with fast heartbeats, but not below `minMs`. The cost of a run is proportional
 * to its number of heartbeats, and this gives every run the same number of operations and faults per heartbeat.
 */
export function paced<Swarm extends RaftSwarm<{ readonly config: { readonly heartbeatIntervalMs: number } }>>(
  swarm: Swarm,
  minMs: number,
): Swarm {
  const scaledMs = (swarm.chaosMs * swarm.system.config.heartbeatIntervalMs) / HEARTBEAT_INTERVAL_MS;
  return { ...swarm, chaosMs: Math.min(swarm.chaosMs, Math.max(minMs, Math.round(scaledMs / 100) * 100)) };
}

/** The time of an operation: mostly after the first election, and evenly spread. */
export function operationTime(chaosMs: number, electionTimeoutMs: number): Arbitrary<number> {
  const elected = fc.integer({ min: Math.min(electionTimeoutMs * 2, Math.floor(chaosMs / 2)), max: chaosMs });
  return fc.noBias(fc.oneof({ weight: 9, arbitrary: elected }, { weight: 1, arbitrary: fc.nat(chaosMs) }));
}

/**
 * Makes one generated operation in five wait until a member emits one of the named observations (notes), such as
 * `election/won`. If such an operation is addressed to a member, it goes to the member that emitted the note.
 */
export function sometimesAt<Op extends Operation>(notes: readonly string[], operation: Arbitrary<Op>): Arbitrary<Op> {
  const note = fc.noBias(
    fc.oneof({ weight: 4, arbitrary: fc.constant(null) }, { weight: 1, arbitrary: fc.constantFrom(...notes) }),
  );
  return fc.tuple(operation, note).map(([op, detail]) => {
    if (detail === null) return op;
    const on = { effect: "note", detail, nth: 1, edge: "after" } as const;
    // Start waiting at half of the operation's time, so that more of these notes are still to come.
    return { ...op, atMs: Math.floor(op.atMs / 2), on, ...("to" in op ? { to: "self" } : {}) };
  });
}

/** Generates scenarios for a system that is built on Raft. Their workloads are not sorted yet. */
export function scenarioOnRaft<const Suite extends string, System, Op extends Operation>(
  suite: Suite,
  { faults: kinds, chaosMs, system, driftMax }: RaftSwarm<System>,
  { voters, operation, episode, faultContext }: Generators<Op>,
  profile: Profile,
) {
  const minority = Math.ceil(voters.length / 2) - 1;
  return fc
    .record({
      ...environmentProfiles,
      workload: fc.array(operation, { maxLength: profile.operationsMax, size: "max" }),
      faults: fc.noBias(faultListArbitrary(kinds, faultContext, profile.faultsMax)),
      episodes: fc.array(episode, { maxLength: profile.episodesMax, size: "max" }),
      stayDown: weighted([3, 0], [1, 1], [1, 2]),
      stayApart: weighted([4, 0], [1, 1], [1, 2]),
      schedule,
    })
    .map(({ network, disk, skewMaxUs, workload, faults, episodes, stayDown, stayApart, schedule }) => ({
      suite,
      seed: 0,
      schedule,
      system,
      network,
      disk,
      clock: { driftMax, skewMaxUs },
      workload: [...workload, ...episodes.flatMap((part) => part.workload)],
      faults: inTimeOrder([...faults, ...episodes.flatMap((part) => part.faults)], chaosMs),
      phases: {
        chaosMs,
        settleMs: 60_000,
        stayDown: voters.slice(0, Math.min(stayDown, minority)),
        stayApart: voters.slice(stayDown, Math.min(stayDown + stayApart, minority)),
      },
    }));
}
