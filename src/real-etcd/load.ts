/** The calls with which clients put real members under load. Their weights favour the states that etcd's published bugs need. */
import type { Period } from "../api/generator/busy-runs.ts";
import type { Load, PeriodPlan, Work } from "../api/generator/load-runs.ts";
import { mostly, weighted } from "../engine/generators/arbitrary.ts";
import { type Arbitrary, fc } from "../engine/harness/suite/fast-check.ts";
import { anySession } from "../raft-suites/store/episodes/context.ts";
import { type OperationKind, storeOperation } from "../raft-suites/store/operation-arbitrary.ts";
import { OperationMaker, type WorkloadScope, withUniqueValues } from "../raft-suites/store/operation-maker.ts";
import {
  clientIdsOf,
  memberIdsOf,
  type RevisionSpec,
  type StoreOperation,
  type StoreScenario,
} from "../raft-suites/store/scenario.ts";

/** The features that one run uses. A bug in a common feature would otherwise hide the bugs that it can cause too. */
interface Features {
  readonly kinds: readonly OperationKind[];
  /** The silence after which a client asks for the progress of a watch, or null if it wants none. */
  readonly progressAfterMs: number | null;
}

const features: Arbitrary<Features> = fc.record({
  // The recipes are left out, because a session that holds a lock or a lease makes no other call.
  kinds: fc.subarray<OperationKind>(["get", "delete", "txn", "lease", "watch", "compact"], { minLength: 1 }),
  progressAfterMs: weighted<number | null>([1, 40], [1, 500], [4, null]),
});

/** The functions that take the store's main locks, in all releases. */
const STORE_PARTS = ["(*store).Write", "(*store).Read", "(*batchTx).", "(*watchableStore).", "(*lessor)."];

/** A client gives a call up after this time, so that a member that is cut off cannot hold all sessions. */
const CALL_TIMEOUT_MS = 400;
/** A silence that is longer than the watches of a period. */
const LONG_SILENCE_MS = 4000;

/** Generates the calls that replace the fault phase of a scenario. */
export function callsFor(scenario: StoreScenario): Arbitrary<Omit<Load<StoreScenario>, "scope">> {
  const scope = busyScopeOf(scenario.system);
  return features.map((drawn) => ({
    clients: scope.clients,
    lockingFunctions: STORE_PARTS,
    work: anyWork(scope, drawn),
    callsIn: (period) => callsIn(scope, drawn, period),
    scenarioWith: (period) => fc.constant(withPeriod(scenario, period, drawn.progressAfterMs ?? undefined)),
  }));
}

/** Returns the clients and keys of busy periods. Each client has one more session, which makes no random calls. */
export function busyScopeOf(system: StoreScenario["system"]): WorkloadScope {
  const clients = clientIdsOf({ ...system, clients: Math.max(3, system.members) });
  return { members: memberIdsOf(system), clients, sessions: 3, keys: ["k1", "k2", "k3"] };
}

/** Replaces the fault phase of a scenario, and gives it the clients of {@link busyScopeOf}. */
export function withPeriod(
  scenario: StoreScenario,
  { durationMs, workload, faults }: Period<StoreOperation>,
  watchSilenceMs = LONG_SILENCE_MS,
): StoreScenario {
  const { system } = scenario;
  const { clients, sessions } = busyScopeOf(system);
  return {
    ...scenario,
    system: {
      ...system,
      clients: clients.length,
      client: { ...system.client, sessions: sessions + 1, watchSilenceMs, requestTimeoutMs: CALL_TIMEOUT_MS },
    },
    // A lost message would keep its session waiting for most of a period.
    network: { ...scenario.network, loss: 0, duplicate: 0, reorder: 0 },
    workload: withUniqueValues(workload),
    faults,
    phases: { ...scenario.phases, chaosMs: durationMs, stayDown: [], stayApart: [] },
  };
}

function callsIn(scope: WorkloadScope, features: Features, period: PeriodPlan): Arbitrary<readonly StoreOperation[]> {
  const { target, busyMs, outlastsElection } = period;
  // A member gets the first write before it is cut off. The others let the leader discard the entries that it needs.
  const writer = freeSession(scope, 0);
  const writes = outlastsElection ? [writer.put(150, "leader"), writer.put(busyMs - 400, "leader", 12)] : [];
  return fc
    .tuple(
      fc.array(watch(scope, features, target, busyMs), { minLength: outlastsElection ? 2 : 0, maxLength: 3 }),
      fc.array(storeOperation(features.kinds, scope, busyMs), { minLength: 10, maxLength: 25 }),
    )
    .map(([watches, calls]) => [...watches, ...calls, ...writes, ...finalCalls(scope, period)]);
}

/** A watch of all keys that lasts beyond the period. */
function watch(
  scope: WorkloadScope,
  { progressAfterMs }: Features,
  to: string,
  busyMs: number,
): Arbitrary<StoreOperation> {
  const from = fc.constantFrom<RevisionSpec>(0, 0, 1, "seen", "seen+5", "seen+20", "seen+100");
  return fc
    .tuple(fc.oneof(fc.nat(20), fc.nat(busyMs / 4), fc.nat(busyMs)), anySession(scope), from)
    .map(([atMs, caller, from]) => {
      const session = new OperationMaker(scope, caller);
      const options = { to, forMs: busyMs + 1500, ...(progressAfterMs === null && { progressNotify: false }) };
      return { ...session.watch(atMs, from), ...options };
    });
}

/** One session writes a key, mostly deletes it, and then begins some more writes, a defragmentation or a compaction. */
function anyWork(scope: WorkloadScope, { kinds }: Features): Arbitrary<Work<StoreOperation>> {
  const session = freeSession(scope, 1);
  const afterWrites = (last: (to: string, atMs: number) => Arbitrary<StoreOperation>) => (to: string, atMs: number) =>
    fc
      .tuple(fc.integer({ min: atMs - 40, max: atMs }), mostly(true), last(to, atMs))
      .map(([writeMs, deletes, call]) => [session.put(writeMs), ...(deletes ? [session.remove(writeMs)] : []), call]);
  const write: Work<StoreOperation> = {
    isMaintenance: false,
    end: { effect: "send", detail: "answer" },
    begin: afterWrites((_to, atMs) => fc.constant(session.put(atMs, undefined, 3))),
  };
  const defragmentation: Work<StoreOperation> = {
    isMaintenance: true,
    end: { effect: "note", detail: "store/defragmented" },
    begin: afterWrites((to, atMs) => fc.constant({ kind: "defragment", atMs, to })),
  };
  const compaction: Work<StoreOperation> = {
    isMaintenance: true,
    end: { effect: "note", detail: "store/compaction/history-removed" },
    begin: afterWrites((_to, atMs) => weighted([3, 0], [1, 2]).map((keep) => session.compactTo(atMs, keep))),
  };
  return weighted([3, write], [1, defragmentation], [kinds.includes("compact") ? 4 : 0, compaction]);
}

/** Reads the content of each member, and the history from its oldest revision on. A write then tests the watches. */
function finalCalls(scope: WorkloadScope, { durationMs: atMs, calmMs }: PeriodPlan): readonly StoreOperation[] {
  const reads = scope.members.flatMap((to, i) => {
    const session = freeSession(scope, i);
    return [session.get(atMs, { to, all: true, serializable: true }), { ...session.watch(atMs, 1), to, forMs: 1000 }];
  });
  return [...reads, freeSession(scope, 0).put(atMs + calmMs / 2)];
}

/** Returns the session of a client that makes no random calls, behind which its calls would have to wait. */
function freeSession(scope: WorkloadScope, client: number): OperationMaker {
  return new OperationMaker(scope, { client: scope.clients[client]!, session: scope.sessions });
}
