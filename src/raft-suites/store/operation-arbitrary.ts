import { merged, ofKind, weighted } from "../../engine/generators/arbitrary.ts";
import { type Arbitrary, fc } from "../../engine/harness/suite/fast-check.ts";
import { operationTime } from "../shared/raft-scenario.ts";
import { ACCOUNTS, PLACEHOLDER_VALUE, type WorkloadScope } from "./operation-maker.ts";
import type { RevisionSpec, StoreOperation, TxnOpSpec } from "./scenario.ts";

/** The kinds of operation that a run may have beside puts. */
export const OPERATION_KINDS = [
  "get",
  "delete",
  "txn",
  "increment",
  "transfer",
  "set",
  "queue",
  "lock",
  "leaseHold",
  "lease",
  "watch",
  "compact",
  "defragment",
  "moveLeader",
] as const;

export type OperationKind = (typeof OPERATION_KINDS)[number];

const COUNTERS = ["counter/1", "counter/2"] as const;
const LOCKS = ["lock/a", "lock/a", "lock/b"] as const;
/** The lease ids that operations choose from. There are few, so that clients often use the same lease. */
const LEASES = [1, 2, 3] as const;

/** Generates a random store operation, either a put or one of the given kinds, at a random time of the fault phase. */
export function storeOperation(
  kinds: readonly OperationKind[],
  scope: WorkloadScope,
  chaosMs: number,
  electionTimeoutMs = 0,
): Arbitrary<StoreOperation> {
  const of = operationsOf(scope, operationTime(chaosMs, electionTimeoutMs), kinds.includes("lease"));
  return fc.oneof(
    { weight: 3, arbitrary: of.put },
    ...kinds.map((kind) => ({ weight: kind === "defragment" || kind === "moveLeader" ? 1 : 2, arbitrary: of[kind] })),
  );
}

function operationsOf(
  scope: WorkloadScope,
  atMs: Arbitrary<number>,
  leases: boolean,
): Record<OperationKind | "put", Arbitrary<StoreOperation>> {
  const member = fc.constantFrom(...scope.members);
  const session = fc.record({
    atMs,
    client: fc.constantFrom(...scope.clients),
    session: fc.integer({ min: 0, max: scope.sessions - 1 }),
  });
  // Most operations go to whichever member the client asks next, and some to a chosen one.
  const to = fc.oneof(
    { weight: 6, arbitrary: fc.constant(null) },
    { weight: 2, arbitrary: fc.constantFrom("leader", "staleLeader", "follower") },
    { weight: 1, arbitrary: member },
  );
  const call = fc.tuple(session, to).map(([base, name]) => (name === null ? base : { ...base, to: name }));
  const is = <K extends string>(kind: K) => fc.constant(kind);
  // Members refuse the empty key.
  const key = fc.noBias(
    fc.oneof({ weight: 40, arbitrary: fc.constantFrom(...scope.keys) }, { weight: 1, arbitrary: fc.constant("") }),
  );
  const count = weighted([3, 1], [1, 3], [1, 8]);
  const lease = fc.constantFrom(...LEASES);
  const ttlMs = fc.constantFrom(500, 1000, 2000, 5000, 100);
  const { put, get, remove, ranged } = txnOps(key, leases ? fc.constantFrom(0, 0, 0, ...LEASES) : fc.constant(0));
  const txnOp = fc.oneof<Arbitrary<TxnOpSpec>[]>(put, put, get, remove);
  const holding = { name: fc.constantFrom(...LOCKS), ttlMs, holdMs: fc.constantFrom(0, 200, 1000, 3000) };
  return {
    put: merged(call, merged(put, fc.record({ count }))),
    get: merged(call, get),
    delete: merged(call, remove),
    txn: ofKind("txn", call, {
      compare: mostlyShort(compare(key), 2),
      success: mostlyShort(txnOp, 4),
      failure: mostlyShort(txnOp, 2),
    }),
    increment: ofKind("increment", session, { key: fc.constantFrom(...COUNTERS), count }),
    transfer: ofKind("transfer", session, {
      fromKey: fc.constantFrom(...ACCOUNTS),
      toKey: fc.constantFrom(...ACCOUNTS),
      amount: fc.constantFrom(1, 30, 120),
    }),
    set: fc.oneof(
      ofKind("setAdd", session, { set: is("set"), element: is(PLACEHOLDER_VALUE), count }),
      ofKind("setRead", session, { set: is("set") }),
    ),
    queue: fc.oneof(
      ofKind("enqueue", session, { queue: is("queue"), value: is(PLACEHOLDER_VALUE), count }),
      ofKind("dequeue", session, { queue: is("queue"), count }),
    ),
    lock: fc.oneof(
      ofKind("lock", session, holding),
      ofKind("campaign", session, { value: is(PLACEHOLDER_VALUE), ...holding }),
    ),
    leaseHold: ofKind("leaseHold", session, {
      keys: fc.subarray([...scope.keys], { minLength: 1, maxLength: 2 }),
      ttlMs,
      keepMs: fc.constantFrom(0, 1000, 4000),
    }),
    lease: fc.oneof(
      { weight: 4, arbitrary: ofKind("grant", call, { lease, ttlMs }) },
      { weight: 2, arbitrary: ofKind("revoke", call, { lease }) },
      { weight: 3, arbitrary: ofKind("keepAlive", call, { lease }) },
      { weight: 2, arbitrary: ofKind("timeToLive", call, { lease }) },
    ),
    watch: merged(
      session,
      ofKind("watch", ranged, {
        startRevision: fc.constantFrom<RevisionSpec>(0, 0, 1, 5, "seen-3", "seen+1", "seen+3"),
        prevKv: fc.boolean(),
        filters: fc.constantFrom<("noPut" | "noDelete")[][]>(
          [],
          [],
          [],
          ["noPut"],
          ["noDelete"],
          [],
          ["noPut", "noDelete"],
        ),
        progressNotify: fc.boolean(),
        fragment: fc.boolean(),
        forMs: fc.constantFrom(0, 0, 3000, 200),
      }),
    ),
    compact: fc.oneof(
      ofKind("compactTo", session, { keep: fc.integer({ min: 0, max: 6 }) }),
      ofKind("compact", call, { revision: fc.constantFrom<RevisionSpec>("seen", "seen-2", "seen+1", 3, 1, 0) }),
    ),
    defragment: fc.record({
      kind: is("defragment"),
      atMs,
      to: fc.oneof(member, fc.constantFrom("leader", "follower")),
    }),
    moveLeader: fc.record({
      kind: is("moveLeader"),
      atMs,
      to: weighted([5, "leader"], [1, "follower"]),
      target: member,
    }),
  };
}

/**
 * Generates a list of up to `maxLength` items for a transaction. Occasionally the list is instead just within or just
 * beyond the smallest generated limit on a transaction's operations (`txnOpsMax`).
 */
function mostlyShort<T>(item: Arbitrary<T>, maxLength: number): Arbitrary<T[]> {
  return fc.noBias(
    fc.oneof(
      { weight: 5, arbitrary: fc.array(item, { maxLength }) },
      { weight: 1, arbitrary: fc.array(item, { minLength: 3, maxLength: 5 }) },
    ),
  );
}

/** Operations that may occur in a transaction or alone. */
function txnOps(key: Arbitrary<string>, lease: Arbitrary<number>) {
  const rest = { prefix: fc.constant(false), rangeEnd: fc.constant("") };
  const ranged = fc.oneof(
    { weight: 4, arbitrary: fc.record({ key, ...rest }) },
    { weight: 2, arbitrary: fc.record({ key: fc.constantFrom("", "k"), ...rest, prefix: fc.constant(true) }) },
    { weight: 1, arbitrary: fc.record({ key, ...rest, rangeEnd: fc.constantFrom("k3", "k9", "\0", "k1", "k2") }) },
  );
  const put = fc.record({
    kind: fc.constant("put"),
    key,
    value: fc.constant(PLACEHOLDER_VALUE),
    lease,
    prevKv: fc.boolean(),
  });
  const get = ofKind("get", ranged, {
    revision: fc.constantFrom<RevisionSpec>(0, 0, -1, -2, "seen", "seen-2", "seen-5", "seen+1", 1),
    limit: fc.constantFrom(0, 0, -1, 1, 2, 3),
    serializable: weighted([3, false], [1, true]),
    keysOnly: weighted([5, false], [1, true]),
    countOnly: weighted([5, false], [1, true]),
  });
  const remove = ofKind("delete", ranged, { prevKv: fc.boolean() });
  return { put, get, remove, ranged };
}

function compare(key: Arbitrary<string>) {
  const result = fc.constantFrom("equal", "notEqual", "greater", "less");
  return fc.oneof(
    fc.record({ key, target: fc.constant("value"), result, operand: fc.constantFrom("v0", "v5", "v1", "") }),
    fc.record({
      key,
      target: fc.constantFrom("version", "create", "mod", "lease"),
      result,
      operand: fc.integer({ min: 0, max: 4 }),
    }),
  );
}
