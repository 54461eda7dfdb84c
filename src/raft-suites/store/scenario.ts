import * as Schema from "effect/Schema";
import { numberedIds } from "../../../models/kernel/index.ts";
import { PointSchema, phasesWithPartition, scenarioFields } from "../../engine/harness/suite/scenario.ts";
import { integer, Milliseconds, numberIn, withDefault } from "../../engine/harness/suite/schema.ts";
import { raftConfigFields } from "../members/raft-config.ts";

/** The members' settings apart from Raft's. The fields are those of MemberConfig, with durations in milliseconds. */
const memberConfigFields = {
  forwardProposals: withDefault(Schema.Boolean, true),
  requestTimeoutMs: withDefault(numberIn(1, 600_000), 7000),
  readRetryIntervalMs: withDefault(numberIn(1, 600_000), 500),
  backendBatchIntervalMs: withDefault(numberIn(1, 600_000), 100),
  backendBatchLimit: withDefault(integer(1, 1_000_000), 100),
  scrubDelayMs: withDefault(numberIn(0, 600_000), 50),
  leaseCheckIntervalMs: withDefault(numberIn(1, 600_000), 500),
  leaseCheckpointIntervalMs: withDefault(numberIn(0, 600_000), 0),
  leaseTtlMinMs: withDefault(numberIn(1, 600_000), 1500),
  watchSyncIntervalMs: withDefault(numberIn(1, 600_000), 100),
  watchProgressIntervalMs: withDefault(numberIn(1, 600_000), 2000),
  watchWindow: withDefault(integer(1, 1_000_000), 128),
  watchBatchRevisionsMax: withDefault(integer(1, 1_000_000), 10),
  watchFragmentEvents: withDefault(integer(1, 1_000_000), 3),
  watchStreamTimeoutMs: withDefault(numberIn(1, 600_000), 5000),
  txnOpsMax: withDefault(integer(1, 1_000_000), 128),
} as const;

/** The clients' configuration. The fields are those of ClientConfig, with durations in milliseconds. */
const clientConfigFields = {
  sessions: withDefault(integer(1, 20), 3),
  requestTimeoutMs: withDefault(numberIn(1, 600_000), 3000),
  backoffMs: withDefault(numberIn(1, 600_000), 25),
  backoffMaxMs: withDefault(numberIn(1, 600_000), 500),
  attemptsMax: withDefault(integer(1, 1_000_000), 12),
  watchSilenceMs: withDefault(numberIn(1, 600_000), 2000),
} as const;

/** The limits of a real member's watches. The defaults are etcd's. */
const WatchLimitsSchema = Schema.Struct({
  /** The number of responses that wait for a full connection before the watcher is blocked. */
  channelResponses: withDefault(integer(1, 128), 128),
  /** The maximum number of revisions in a response to a watcher that is behind. */
  batchRevisions: withDefault(integer(1, 1000), 1000),
  /** The size from which a response is split, if its watch allows fragments. */
  fragmentBytes: withDefault(integer(1, 2_097_152), 2_097_152),
});

export const CLIENTS_MAX = 10;

/**
 * A cluster and its clients: members m1, m2, …, all of them voters, and clients c1, c2, …. A client asks the members in
 * turn: the first client begins at m1, the second at m2, and so on.
 */
export const SystemSchema = Schema.Struct({
  members: integer(1, 9),
  clients: withDefault(integer(1, CLIENTS_MAX), 3),
  config: withDefault(Schema.Struct({ ...raftConfigFields, ...memberConfigFields }), {}),
  client: withDefault(Schema.Struct(clientConfigFields), {}),
  /** Whether the scenario begins at the first start of real members, not after their election. Models always do. */
  coldStart: Schema.optionalKey(Schema.Boolean),
  /** Only for real members: the number of hosts s1, s2, …, each of which starts etcd once `addMember` has added it. */
  spares: Schema.optionalKey(integer(1, 4)),
  /** Only for real members. With this field, each response with events also fills the connection of its watch. */
  watchLimits: Schema.optionalKey(WatchLimitsSchema),
});

const trigger = { atMs: withDefault(Milliseconds, 0), on: Schema.optionalKey(PointSchema) };
/**
 * The fields of an operation that a client performs. `client` is a client's id, or `self` for the client that reached
 * the fault point in `on`.
 */
const byClient = { ...trigger, client: withDefault(Schema.String, "c1"), session: withDefault(integer(0, 19), 0) };
/**
 * The fields of a single call by a client. `to` is a member's id, a role such as `leader`, or `self`. Without `to`, the
 * client calls the next member.
 */
const call = { ...byClient, to: Schema.optionalKey(Schema.String) };
/** The fields of a request that an operator sends directly to the member `to`. */
const byOperator = { ...trigger, to: withDefault(Schema.String, "leader") };
/** The fields of a change of the membership. `member` is an id or a role. */
const change = { ...byOperator, member: Schema.String };
/** The field `count`, which repeats an operation. The repetitions write `x`, `x.1`, `x.2` and so on. */
const counted = { count: withDefault(integer(1, 1000), 1) };

const RelativeRevisionSchema = Schema.String.check(
  Schema.isPattern(/^seen([+-]\d{1,6})?$/, { expected: 'an integer, or "seen", "seen-3", "seen+1"' }),
);

/**
 * A revision: a number, or one relative to the latest that the client has seen by then (`seen`, `seen-3`, `seen+1`). 0
 * is the current one.
 */
const RevisionSchema = Schema.Union([integer(0, 1_000_000_000), RelativeRevisionSchema]);

/** The revision of a read. etcd's API takes a negative one for the current one too (rpc.proto, RangeRequest). */
const ReadRevisionSchema = Schema.Union([integer(-1_000_000_000, 1_000_000_000), RelativeRevisionSchema]);

/**
 * The fields that select keys: the single `key`; all keys that begin with `key`, if `prefix` is set; or the keys from
 * `key` up to but not including `rangeEnd`.
 */
const ranged = {
  key: Schema.String,
  prefix: withDefault(Schema.Boolean, false),
  rangeEnd: withDefault(Schema.String, ""),
};
const lease = integer(1, 1_000_000);

const put = {
  kind: Schema.Literal("put"),
  key: Schema.String,
  value: Schema.String,
  lease: withDefault(integer(0, 1_000_000), 0),
  prevKv: withDefault(Schema.Boolean, false),
};
const get = {
  kind: Schema.Literal("get"),
  ...ranged,
  revision: withDefault(ReadRevisionSchema, 0),
  /** The maximum number of keys in the response. 0 and negative numbers mean no limit. */
  limit: withDefault(integer(-1_000_000, 1_000_000), 0),
  /** If true, the member answers from its local state, which may be stale. */
  serializable: withDefault(Schema.Boolean, false),
  keysOnly: withDefault(Schema.Boolean, false),
  countOnly: withDefault(Schema.Boolean, false),
};
const remove = { kind: Schema.Literal("delete"), ...ranged, prevKv: withDefault(Schema.Boolean, false) };

export const TxnOpSchema = Schema.Union([Schema.Struct(put), Schema.Struct(get), Schema.Struct(remove)]);

const CompareSchema = Schema.Struct({
  key: Schema.String,
  target: withDefault(Schema.Literals(["version", "create", "mod", "value", "lease"]), "value"),
  result: withDefault(Schema.Literals(["equal", "notEqual", "greater", "less"]), "equal"),
  /**
   * The value that a transaction's comparison tests against: a string if it compares the key's value, and otherwise a
   * number, such as a revision.
   */
  operand: Schema.Union([Schema.String, Schema.Int]),
});

const lock = { ttlMs: withDefault(Milliseconds, 2000), holdMs: withDefault(Milliseconds, 1000) };

/** The operations of clients, and of the cluster's operators. */
export const OperationSchema = Schema.Union([
  Schema.Struct({ ...call, ...put, ...counted }),
  Schema.Struct({ ...call, ...get }),
  Schema.Struct({ ...call, ...remove }),
  /** Carries out `success` if all compares hold, else `failure`. */
  Schema.Struct({
    kind: Schema.Literal("txn"),
    ...call,
    compare: withDefault(Schema.Array(CompareSchema), []),
    success: withDefault(Schema.Array(TxnOpSchema), []),
    failure: withDefault(Schema.Array(TxnOpSchema), []),
  }),
  Schema.Struct({ kind: Schema.Literal("increment"), ...byClient, key: Schema.String, ...counted }),
  Schema.Struct({
    kind: Schema.Literal("transfer"),
    ...byClient,
    fromKey: Schema.String,
    toKey: Schema.String,
    amount: integer(0, 1_000_000),
  }),
  Schema.Struct({
    kind: Schema.Literal("setAdd"),
    ...byClient,
    set: Schema.String,
    element: Schema.String,
    ...counted,
  }),
  Schema.Struct({ kind: Schema.Literal("setRead"), ...byClient, set: Schema.String }),
  Schema.Struct({
    kind: Schema.Literal("enqueue"),
    ...byClient,
    queue: Schema.String,
    value: Schema.String,
    ...counted,
  }),
  Schema.Struct({ kind: Schema.Literal("dequeue"), ...byClient, queue: Schema.String, ...counted }),
  /** Takes a lock, holds it for a while, and releases it. */
  Schema.Struct({ kind: Schema.Literal("lock"), ...byClient, name: Schema.String, ...lock }),
  /** Takes a lock, as a candidate for leadership does, and proclaims a value while it holds the lock. */
  Schema.Struct({ kind: Schema.Literal("campaign"), ...byClient, name: Schema.String, value: Schema.String, ...lock }),
  /** Asks for a lease, attaches keys to it, keeps it alive for a while, and leaves it to expire. */
  Schema.Struct({
    kind: Schema.Literal("leaseHold"),
    ...byClient,
    keys: Schema.Array(Schema.String),
    ttlMs: withDefault(Milliseconds, 2000),
    keepMs: withDefault(Milliseconds, 2000),
  }),
  Schema.Struct({ kind: Schema.Literal("grant"), ...call, lease, ttlMs: withDefault(Milliseconds, 2000) }),
  Schema.Struct({ kind: Schema.Literal("revoke"), ...call, lease }),
  Schema.Struct({ kind: Schema.Literal("keepAlive"), ...call, lease }),
  Schema.Struct({ kind: Schema.Literal("timeToLive"), ...call, lease }),
  Schema.Struct({
    kind: Schema.Literal("watch"),
    ...call,
    ...ranged,
    startRevision: withDefault(RevisionSchema, 0),
    prevKv: withDefault(Schema.Boolean, false),
    filters: withDefault(Schema.Array(Schema.Literals(["noPut", "noDelete"])), []),
    progressNotify: withDefault(Schema.Boolean, false),
    fragment: withDefault(Schema.Boolean, false),
    /** How long the watch lasts. 0 means until the end of the run. */
    forMs: withDefault(Milliseconds, 0),
  }),
  /** Compacts all revisions that the client has seen, except the latest `keep`. */
  Schema.Struct({ kind: Schema.Literal("compactTo"), ...byClient, keep: withDefault(integer(0, 1_000_000), 0) }),
  Schema.Struct({ kind: Schema.Literal("compact"), ...call, revision: RevisionSchema }),
  Schema.Struct({ kind: Schema.Literal("defragment"), ...byOperator }),
  /** Asks the leader to hand leadership over to a member, given by its id or a role. */
  Schema.Struct({ kind: Schema.Literal("moveLeader"), ...byOperator, target: Schema.String }),
  // Only real members can change their membership.
  Schema.Struct({ kind: Schema.Literal("addMember"), ...change, learner: withDefault(Schema.Boolean, false) }),
  Schema.Struct({ kind: Schema.Literal("promoteMember"), ...change }),
  Schema.Struct({ kind: Schema.Literal("removeMember"), ...change }),
]);

export const StoreScenarioSchema = Schema.Struct({
  ...scenarioFields,
  suite: Schema.Literal("store"),
  phases: phasesWithPartition(60_000),
  system: SystemSchema,
  workload: withDefault(Schema.Array(OperationSchema), []),
});

export type StoreSystemSpec = typeof SystemSchema.Type;
export type StoreOperation = typeof OperationSchema.Type;
export type MembershipOperation = Extract<StoreOperation, { readonly member: string }>;
export type StoreScenario = typeof StoreScenarioSchema.Type;
export type TxnOpSpec = typeof TxnOpSchema.Type;
export type RevisionSpec = typeof RevisionSchema.Type;

export function memberIdsOf({ members }: Pick<StoreSystemSpec, "members">): string[] {
  return numberedIds("m", members);
}

export function spareIdsOf({ spares = 0 }: Pick<StoreSystemSpec, "spares">): string[] {
  return numberedIds("s", spares);
}

/** Returns the ids of the founding members and of the spares. */
export function serverIdsOf(system: StoreSystemSpec): string[] {
  return [...memberIdsOf(system), ...spareIdsOf(system)];
}

export function changesMembership(operation: StoreOperation): operation is MembershipOperation {
  return "member" in operation;
}

export function clientIdsOf({ clients }: Pick<StoreSystemSpec, "clients">): string[] {
  return numberedIds("c", clients);
}

export function isClientId(id: string): boolean {
  return /^c\d/.test(id);
}
