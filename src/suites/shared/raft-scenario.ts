import { type Arbitrary, fc } from "../../harness/fast-check.ts";
import type { Operation } from "../../harness/scenario.ts";
import type { Profile } from "../../harness/suite.ts";
import type { Fault } from "../../simulator/faults.ts";
import { environmentProfiles, inTimeOrder, schedule, weighted } from "./arbitrary.ts";
import type { Episode } from "./episode.ts";
import { type FaultContext, faultListArbitrary } from "./fault-arbitrary.ts";

/** The choices of one run that its operations, faults and episodes depend on. */
export interface RaftSwarm<System> {
  readonly faults: readonly Fault["kind"][];
  readonly chaosMs: number;
  readonly system: System;
  readonly driftMax: number;
}

interface Generators<Op extends Operation> {
  /** At most a minority of them is lost permanently. */
  readonly voters: readonly string[];
  readonly operation: Arbitrary<Op>;
  readonly episode: Arbitrary<Episode<Op>>;
  readonly faultContext: FaultContext;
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
      faults: faultListArbitrary(kinds, faultContext, profile.faultsMax),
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
