/**
 * Generates random scenarios for a Raft cluster, with fast-check.
 *
 * Each scenario is drawn in two steps. The first chooses a cluster, and the kinds of fault and operation that the run may
 * use (swarm testing). The second fills the run with those, and with episodes: groups of faults and operations that are
 * timed to provoke one situation, such as an isolated leader.
 */
import { chaosDuration, clockDriftMax, inTimeOrder, raftConfig, weighted } from "../../engine/generators/arbitrary.ts";
import {
  CLOCK_RATES,
  CLOCK_RATES_OF_LEASES,
  type FaultContext,
  RAFT_POINTS,
} from "../../engine/generators/fault-arbitrary.ts";
import { type Arbitrary, fc } from "../../engine/harness/suite/fast-check.ts";
import type { Profile } from "../../engine/harness/suite/suite.ts";
import { FAULT_KINDS, type Fault } from "../../engine/simulator/faults.ts";
import { withQuietEnding } from "../shared/quiet-endings.ts";
import { operationTime, paced, type RaftSwarm, scenarioOnRaft, sometimesAt } from "../shared/raft-scenario.ts";
import { raftEpisodeArbitrary } from "./episodes.ts";
import { memberIdsOf, type RaftOperation, type RaftScenario, type RaftSystemSpec } from "./scenario.ts";

/** The kinds of operation that a run may have beside proposals, which every run has. */
const OPERATION_KINDS = ["read", "changeMembership", "leaveJoint", "transferLeadership"] as const;

/** The kinds of fault that would test nothing new in a Raft member. */
const UNFIT_FAULTS: readonly Fault["kind"][] = [
  // Members send datagrams, and have no connections.
  "refuse",
  "reset",
  "halfOpen",
  // Members wait for each fsync, so they never have unsynced writes in two files.
  "crashByFile",
  // Only a program handles signals and the errors of file calls.
  "terminate",
  "rollingRestart",
  "diskError",
];

/** The kinds of fault in the Raft suite. A new kind of the simulator is among them, unless it is listed as unfit. */
export const RAFT_FAULTS: readonly Fault["kind"][] = FAULT_KINDS.filter((kind) => !UNFIT_FAULTS.includes(kind));

/**
 * The names of the observations (notes) that a Raft member emits in the middle of a transition, such as an election.
 * Some generated requests wait for one of these notes, so that they arrive at such a moment.
 */
const MOMENTS = [
  "election/started",
  "election/won",
  "election/leader-stepped-down",
  "append/conflict-truncated",
  "snapshot/sent",
  "snapshot/installed",
  "configuration/joint-entered",
  "configuration/simple-applied",
  "configuration/auto-left",
  "transfer/started",
  "transfer/timeout-now-sent",
  "read/round-started",
];

/** The shortest fault phase that is drawn. It leaves time for an election and a few requests. */
const CHAOS_MS_MIN = 2000;

/** The subset of features that one run uses, so that runs differ in kind and not only in detail. */
interface Swarm extends RaftSwarm<RaftSystemSpec> {
  readonly operations: readonly (typeof OPERATION_KINDS)[number][];
}

/** Random scenarios for a Raft cluster. The weights make sure that leaders are elected, deposed and replaced. */
export function raftScenario(profile: Profile): Arbitrary<RaftScenario> {
  const scenarios = anySwarm(profile).chain((swarm) => anyScenarioIn(paced(swarm, CHAOS_MS_MIN), profile));
  return withQuietEnding(scenarios);
}

function anySwarm(profile: Profile): Arbitrary<Swarm> {
  return fc.noBias(
    fc.record({
      faults: fc.subarray([...RAFT_FAULTS], { minLength: 0 }),
      operations: fc.subarray([...OPERATION_KINDS], { minLength: 0 }),
      chaosMs: chaosDuration(CHAOS_MS_MIN, profile),
      system: anyCluster,
      driftMax: clockDriftMax,
    }),
  );
}

/** Most clusters have three or five voters. In some, one member has other settings than the rest. */
const anyCluster: Arbitrary<RaftSystemSpec> = fc
  .record({
    voters: weighted([2, 1], [9, 3], [5, 5], [1, 7], [1, 2], [1, 4]),
    learners: weighted([4, 0], [1, 1], [1, 2]),
    spares: weighted([3, 0], [1, 1], [1, 2]),
    config: raftConfig,
    override: weighted<RaftSystemSpec["overrides"][string] | null>(
      [12, null],
      [1, { preVote: false }],
      [1, { preVote: true }],
      [1, { checkQuorum: false }],
      [1, { checkQuorum: true }],
    ),
  })
  .map(({ override, ...system }) => {
    // Leases need every member to ignore votes.
    const isUnsafe = system.config.readMode === "lease" && override?.checkQuorum === false;
    return { ...system, overrides: override === null || isUnsafe ? {} : { m1: override } };
  });

function anyScenarioIn(swarm: Swarm, profile: Profile): Arbitrary<RaftScenario> {
  const { system, chaosMs, operations } = swarm;
  const { electionTimeoutMs } = system.config;
  const members = memberIdsOf(system);
  const voters = members.slice(0, system.voters);
  const generators = {
    voters,
    operation: sometimesAt(MOMENTS, anyOperation(swarm, members)),
    episode: raftEpisodeArbitrary({ members, voters, chaosMs, electionTimeoutMs }, operations),
    faultContext: faultContextOf(swarm, members),
  };
  return scenarioOnRaft("raft", swarm, generators, profile).map((scenario) => ({
    ...scenario,
    workload: inTimeOrder(scenario.workload, chaosMs).map(withUniqueCommand),
  }));
}

/** Numbers the command of a proposal, so that the properties can tell all entries apart. */
function withUniqueCommand(operation: RaftOperation, index: number): RaftOperation {
  return operation.kind === "propose" ? { ...operation, command: `c${index}` } : operation;
}

function anyOperation({ operations, chaosMs, system }: Swarm, members: readonly string[]): Arbitrary<RaftOperation> {
  const member = fc.constantFrom(...members);
  // Most requests go to the leader.
  const to = fc.oneof({ weight: 4, arbitrary: fc.constant("leader") }, { weight: 1, arbitrary: member });
  const common = { atMs: operationTime(chaosMs, system.config.electionTimeoutMs), to };
  const change = fc.record({
    kind: fc.constantFrom("addVoter", "addLearner", "promoteLearner", "demoteVoter", "removeMember"),
    member,
  });
  const kinds: Record<(typeof OPERATION_KINDS)[number], Arbitrary<RaftOperation>> = {
    read: fc.record({
      kind: fc.constant("read"),
      atMs: common.atMs,
      to: fc.oneof({ weight: 1, arbitrary: to }, { weight: 1, arbitrary: member }),
    }),
    changeMembership: fc.record({
      kind: fc.constant("changeMembership"),
      ...common,
      changes: fc.oneof(
        { weight: 3, arbitrary: fc.array(change, { minLength: 1, maxLength: 1 }) },
        { weight: 1, arbitrary: fc.array(change, { minLength: 2, maxLength: 3 }) },
      ),
      joint: fc.boolean(),
    }),
    leaveJoint: fc.record({ kind: fc.constant("leaveJoint"), ...common }),
    transferLeadership: fc.record({ kind: fc.constant("transferLeadership"), ...common, target: member }),
  };
  const propose = fc.record({
    kind: fc.constant("propose"),
    ...common,
    command: fc.constant("c"),
    count: weighted([3, 1], [1, 3], [1, 20]),
  });
  return fc.oneof(
    { weight: 3, arbitrary: propose },
    ...operations.map((kind) => ({ weight: 1, arbitrary: kinds[kind] })),
  );
}

/** Describes the targets of the faults, and the points in a step of a member at which they may be injected. */
function faultContextOf({ system, chaosMs }: Swarm, members: readonly string[]): FaultContext {
  const { electionTimeoutMs, readMode } = system.config;
  const target = fc.oneof(
    { weight: 1, arbitrary: fc.constant("leader") },
    { weight: 2, arbitrary: fc.constantFrom(...members) },
  );
  return {
    chaosMs,
    electionTimeoutMs,
    processes: members,
    target,
    diskTarget: target,
    points: [...RAFT_POINTS, { effect: "reply", detail: "committed" }],
    clockRates: readMode === "lease" ? CLOCK_RATES_OF_LEASES : CLOCK_RATES,
  };
}
