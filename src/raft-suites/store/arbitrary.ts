import {
  chaosDuration,
  clockDriftMax,
  inTimeOrder,
  merged,
  mostly,
  raftConfig,
  weighted,
} from "../../engine/generators/arbitrary.ts";
import {
  CLOCK_RATES_OF_LEASES,
  type EffectPoint,
  type FaultContext,
  RAFT_POINTS,
} from "../../engine/generators/fault-arbitrary.ts";
import { type Arbitrary, fc } from "../../engine/harness/suite/fast-check.ts";
import type { Profile } from "../../engine/harness/suite/suite.ts";
import { sumBy } from "../../engine/simulator/collections.ts";
import { FAULT_KINDS, type Fault } from "../../engine/simulator/faults.ts";
import { hashPair } from "../members/raft-members.ts";
import { withQuietEnding } from "../shared/quiet-endings.ts";
import { paced, type RaftSwarm, scenarioOnRaft, sometimesAt } from "../shared/raft-scenario.ts";
import { EPISODE_KINDS, type EpisodeKind, storeEpisodeArbitrary } from "./episodes.ts";
import { OPERATION_KINDS, type OperationKind, storeOperation } from "./operation-arbitrary.ts";
import { initialBalances, OperationMaker, type WorkloadScope, withUniqueValues } from "./operation-maker.ts";
import { clientIdsOf, memberIdsOf, type StoreOperation, type StoreScenario, type StoreSystemSpec } from "./scenario.ts";

/**
 * The kinds of fault in the store suite. The kinds from `terminate` on are for programs, which handle SIGTERM and have
 * TCP connections. New kinds are appended, so they do not change this suite's runs.
 */
export const STORE_FAULTS = FAULT_KINDS.slice(0, FAULT_KINDS.indexOf("terminate"));

/** The subset of features that one run uses (swarm testing), so that runs differ in kind and not only in detail. */
interface Swarm extends RaftSwarm<StoreSystemSpec> {
  readonly operations: readonly OperationKind[];
  readonly episodes: readonly EpisodeKind[];
  readonly keys: number;
}

/**
 * The length below which the store suite does not shorten the fault phase of a cluster with fast heartbeats. Leases and
 * locks need this time to be granted, to be renewed and to expire.
 */
const LEASES_MS = 6000;

/**
 * The names of the observations (notes) that a store member emits in the middle of a transition, such as an election or
 * a lease's expiry. Some generated calls wait for one of these notes, so that they arrive at such a moment.
 */
const MOMENTS = [
  "election/won",
  "election/leader-stepped-down",
  "transfer/started",
  "store/state-installed",
  "store/compaction/compacted",
  "store/lease/expired",
  "store/lease/checkpointed",
  "store/watch/fell-behind",
];

/** Random scenarios for a store and its clients. */
export function storeScenario(profile: Profile): Arbitrary<StoreScenario> {
  return withQuietEnding(swarm(profile).chain((drawn) => scenarioIn(paced(drawn, LEASES_MS), profile)));
}

/** The same for other members than the models. `fit` changes each system before its workload and faults are drawn. */
export function storeScenarioWith(
  profile: Profile,
  fit: (system: StoreSystemSpec) => Arbitrary<StoreSystemSpec>,
): Arbitrary<StoreScenario> {
  return swarm(profile, systemSpec.chain(fit)).chain((drawn) => scenarioIn(drawn, profile));
}

function swarm(profile: Profile, system = systemSpec): Arbitrary<Swarm> {
  return fc.noBias(
    fc.record({
      faults: fc.subarray(STORE_FAULTS, { minLength: 0 }),
      operations: fc.subarray([...OPERATION_KINDS], { minLength: 0 }),
      episodes: fc.subarray([...EPISODE_KINDS], { minLength: 1 }),
      chaosMs: chaosDuration(3000, profile),
      system,
      keys: fc.integer({ min: 2, max: 6 }),
      driftMax: clockDriftMax,
    }),
  );
}

const memberConfig = fc.record({
  forwardProposals: mostly(true),
  requestTimeoutMs: fc.constantFrom(200, 700, 1500, 7000),
  readRetryIntervalMs: fc.constantFrom(30, 100, 500),
  backendBatchIntervalMs: fc.constantFrom(20, 100, 100, 1000),
  backendBatchLimit: fc.constantFrom(1, 2, 5, 100, 100),
  scrubDelayMs: fc.constantFrom(0, 50, 500),
  leaseCheckIntervalMs: fc.constantFrom(100, 500),
  leaseCheckpointIntervalMs: fc.constantFrom(0, 300, 2000),
  leaseTtlMinMs: fc.constantFrom(500, 1500),
  watchProgressIntervalMs: fc.constantFrom(300, 2000),
  watchWindow: fc.constantFrom(1, 2, 8),
  watchFragmentEvents: fc.constantFrom(1, 2, 3),
  watchStreamTimeoutMs: fc.constantFrom(400, 1000, 5000),
  txnOpsMax: fc.constantFrom(3, 4, 128, 128),
});

const clientConfig = fc.record({
  sessions: fc.constantFrom(1, 3, 3, 5),
  requestTimeoutMs: fc.constantFrom(500, 1500, 3000),
  backoffMs: fc.constantFrom(10, 25),
  backoffMaxMs: fc.constantFrom(100, 500),
  attemptsMax: weighted([1, 2], [3, 4], [4, 12]),
  watchSilenceMs: fc.constantFrom(500, 2000),
});

/** How fast a watcher that is behind catches up: the revisions of a batch, and the milliseconds between batches. */
const watchSyncRate = fc.constantFrom<[number, number][]>([1, 10], [2, 20], [3, 50], [10, 20], [10, 100]);

/**
 * An estimate of the highest number of revisions that a typical run creates. It is used to make the clients' watch
 * timeout long enough for a watcher to catch up on all revisions.
 */
const REVISIONS = 400;

/**
 * Generates the members' read mode. It is mostly `readIndex`, because etcd's members always check their quorum and
 * never use lease reads. The raft suite covers the other settings.
 */
const readMode = weighted<"readIndex" | "lease">([6, "readIndex"], [1, "lease"]);

/**
 * Generates the configurations of members and clients, with a `watchSilenceMs` that is long enough for a watcher to
 * catch up. A client reopens its stream after it has heard nothing for twice that time, and a watcher that is behind
 * may have no events for it meanwhile. With too short a time, the client would start over endlessly.
 */
const configs = fc
  .tuple(raftConfig, readMode, memberConfig, clientConfig, watchSyncRate)
  .map(([raft, readMode, member, client, [max, ms]]) => ({
    config: { ...raft, checkQuorum: true, readMode, ...member, watchBatchRevisionsMax: max, watchSyncIntervalMs: ms },
    client: { ...client, watchSilenceMs: Math.max(client.watchSilenceMs, Math.ceil(((REVISIONS / max) * ms) / 2)) },
  }));

const systemSpec: Arbitrary<StoreSystemSpec> = merged(
  fc.record({
    members: weighted([1, 1], [1, 2], [8, 3], [1, 4], [4, 5]),
    clients: weighted([1, 1], [3, 2], [5, 3], [2, 5], [1, 10]),
  }),
  configs,
);

function scenarioIn(drawn: Swarm, profile: Profile): Arbitrary<StoreScenario> {
  const { system, chaosMs } = drawn;
  const scope: WorkloadScope = {
    members: memberIdsOf(system),
    clients: clientIdsOf(system),
    sessions: system.client.sessions,
    keys: Array.from({ length: drawn.keys }, (_, i) => `k${i + 1}`),
  };
  const { electionTimeoutMs } = system.config;
  const doing = new OperationMaker(scope);
  const generators = {
    voters: scope.members,
    operation: sometimesAt(MOMENTS, storeOperation(drawn.operations, scope, chaosMs, electionTimeoutMs)),
    episode: storeEpisodeArbitrary(drawn.episodes, {
      ...scope,
      chaosMs,
      electionTimeoutMs,
      doing,
      asking: doing.asking(),
    }),
    faultContext: faultContext(drawn, scope),
  };
  return scenarioOnRaft("store", drawn, generators, profile).map((scenario) => ({
    ...scenario,
    workload: workloadOf(scenario.workload, drawn),
    faults: scenario.faults.map((fault) => withClients(fault, scope.clients)),
    phases: { ...scenario.phases, settleMs: settleMsFor(scenario.phases.settleMs, scenario.workload) },
  }));
}

/**
 * Returns the time limit for converging after the heal, extended by the time for which the workload holds locks and
 * leases. A session does one thing at a time, and contenders for a lock take turns, so new calls may have to wait until
 * all locks and leases have been held one after another. Half of the usual limit remains after that.
 */
function settleMsFor(usualMs: number, workload: readonly StoreOperation[]): number {
  const holdingMs = sumBy(workload, (one) => ("holdMs" in one ? one.holdMs : "keepMs" in one ? one.keepMs : 0));
  return Math.max(usualMs, usualMs / 2 + holdingMs);
}

function workloadOf(drawn: readonly StoreOperation[], { system, chaosMs }: Swarm): StoreOperation[] {
  // The first attempt may come before there is a leader. Later ones change nothing once the accounts are filled.
  const fillings = [2, 5].flatMap((timeouts) =>
    initialBalances(drawn, Math.min(system.config.electionTimeoutMs * timeouts, chaosMs)),
  );
  return withUniqueValues(inTimeOrder([...fillings, ...drawn], chaosMs));
}

/**
 * Adds about half of the clients to the cut-off side of two thirds of the partitions, because only clients on that side
 * see what a stale leader says. The partition's time determines which clients, as in {@link OperationMaker}.
 */
function withClients(fault: Fault, clients: readonly string[]): Fault {
  if (fault.kind !== "partition" || hashPair(fault.atMs, 11) % 3 === 0) return fault;
  if (fault.side.some((id) => clients.includes(id) || id === "self" || id === "holder")) return fault;
  return { ...fault, side: [...fault.side, ...clients.filter((_, i) => hashPair(fault.atMs, 12 + i) % 2 === 0)] };
}

/**
 * The moments at which a generated fault may be triggered to interrupt the work of a store member or client. Each is an
 * action of the process, such as a backend commit or the sending of an answer.
 */
export const STORE_POINTS: readonly EffectPoint[] = [
  { effect: "persist", detail: "backend" },
  { effect: "send", detail: "forward" },
  { effect: "send", detail: "answer" },
  { effect: "send", detail: "watchResponse" },
  { effect: "send", detail: "call" },
  { effect: "note", detail: "store/compaction/compacted" },
  { effect: "note", detail: "store/compaction/history-removed" },
  { effect: "note", detail: "store/lease/promoted" },
  { effect: "note", detail: "store/lease/expired" },
];

function faultContext({ system, chaosMs }: Swarm, { members, clients }: WorkloadScope): FaultContext {
  const leader = fc.constant("leader");
  const member = fc.constantFrom(...members);
  return {
    chaosMs,
    electionTimeoutMs: system.config.electionTimeoutMs,
    processes: [...members, ...clients],
    members,
    connecting: fc.record({ from: fc.constantFrom(...clients), to: fc.oneof(leader, member) }),
    target: fc.oneof(
      { weight: 3, arbitrary: leader },
      { weight: 5, arbitrary: member },
      { weight: 2, arbitrary: fc.constantFrom(...clients, "holder") },
    ),
    diskTarget: fc.oneof({ weight: 1, arbitrary: leader }, { weight: 2, arbitrary: member }),
    points: [...RAFT_POINTS, ...STORE_POINTS],
    // Leases depend on clocks in every run.
    clockRates: CLOCK_RATES_OF_LEASES,
  };
}
