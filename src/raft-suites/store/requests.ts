import type { ClientRequest, StoreWorldTypes } from "../../../models/client/types.ts";
import { assert, unreachable } from "../../../models/kernel/index.ts";
import type { KeyRange, Revision, StoreRequest, TxnOp } from "../../../models/store/types.ts";
import { requestId } from "../../engine/harness/run/run.ts";
import type { World } from "../../engine/simulator/world.ts";
import { msToUs } from "../members/raft-config.ts";
import {
  changesMembership,
  isClientId,
  type MembershipOperation,
  type RevisionSpec,
  type StoreOperation,
  type TxnOpSpec,
} from "./scenario.ts";

/** All keys (etcd: `WithFromKey` on the first possible key). */
export const ALL_KEYS: KeyRange = { key: "\0", rangeEnd: "\0" };

/** An operation that goes to a client, not to a member. */
export type ClientOperation = Exclude<StoreOperation, { kind: "defragment" | "moveLeader" } | MembershipOperation>;

/**
 * Carries out an operation of the workload. It does nothing if the operation names a process that is missing or of the
 * wrong kind.
 */
export function performOperation(
  world: World<StoreWorldTypes>,
  operation: StoreOperation,
  index: number,
  self: string | null,
): void {
  assert(!changesMembership(operation), "modelled members have a fixed membership");
  const missing =
    operation.kind === "defragment" || operation.kind === "moveLeader"
      ? performAtMember(world, operation, index, self)
      : performByClient(world, operation, index, self);
  if (missing !== null) world.skipOperation(index, `there is no ${missing} for it`);
}

/**
 * Sends an operator's request, such as a defragmentation, directly to a member.
 *
 * @returns a name in the operation that resolves to no process, or null on success
 */
function performAtMember(
  world: World<StoreWorldTypes>,
  operation: Exclude<StoreOperation, ClientOperation | MembershipOperation>,
  index: number,
  self: string | null,
): string | null {
  const member = resolveMember(world, operation.to, self);
  if (member === null) return operation.to;
  if (operation.kind === "defragment") {
    world.request(member, requestId(index, 0), { kind: "defragment" });
    return null;
  }
  const to = resolveMember(world, operation.target, self);
  if (to === null) return operation.target;
  world.request(member, requestId(index, 0), { kind: "moveLeader", to });
  return null;
}

/**
 * Submits an operation to the client that it names.
 *
 * @returns a name in the operation that resolves to no process, or null on success
 */
function performByClient(
  world: World<StoreWorldTypes>,
  operation: ClientOperation,
  index: number,
  self: string | null,
): string | null {
  const client = resolveProcess(world, operation.client, self);
  if (client === null || !isClientId(client)) return operation.client;
  const to = "to" in operation ? operation.to : undefined;
  const endpoint = to === undefined ? null : resolveMember(world, to, self);
  if (to !== undefined && endpoint === null) return to;
  const { state } = world.process(client);
  const seen = state?.kind === "client" ? state.seenRevision : 0;
  const count = "count" in operation ? operation.count : 1;
  for (let number = 0; number < count; number++)
    world.request(client, requestId(index, number), clientRequest(operation, { number, seen, endpoint }));
  return null;
}

/**
 * Resolves a name or role to the id of a member, or to null if it is not one. `self` is the member that reached the
 * fault point for which the operation waited.
 */
export function resolveMember(world: World<StoreWorldTypes>, name: string, self: string | null): string | null {
  const id = resolveProcess(world, name, self);
  return id === null || isClientId(id) ? null : id;
}

function resolveProcess(world: World<StoreWorldTypes>, name: string, self: string | null): string | null {
  return name === "self" ? self : (world.resolve(name)?.id ?? null);
}

/**
 * The values, apart from the workload operation itself, that are needed to build a store client's request: its
 * repetition number, the latest revision that the client has seen, and the member to ask.
 */
interface RequestContext {
  /** The position of this request among the repetitions of its workload operation, counting from 0. */
  readonly number: number;
  readonly seen: Revision;
  /** The member that the client must ask; null: any. */
  readonly endpoint: string | null;
}

/** Converts an operation of the scenario's workload into the request that tells a simulated store client what to do. */
export function clientRequest(operation: ClientOperation, context: RequestContext): ClientRequest {
  const { session } = operation;
  const { number, seen } = context;
  switch (operation.kind) {
    case "increment":
      return { kind: "increment", session, key: operation.key };
    case "transfer":
      return { kind: "transfer", session, from: operation.fromKey, to: operation.toKey, amount: operation.amount };
    case "setAdd":
      return { kind: "setAdd", session, set: operation.set, element: numbered(operation.element, number) };
    case "setRead":
      return { kind: "setRead", session, set: operation.set };
    case "enqueue":
      return { kind: "enqueue", session, queue: operation.queue, value: numbered(operation.value, number) };
    case "dequeue":
      return { kind: "dequeue", session, queue: operation.queue };
    case "lock":
    case "campaign":
      return {
        kind: "lock",
        session,
        name: operation.name,
        ttlUs: msToUs(operation.ttlMs),
        holdUs: msToUs(operation.holdMs),
        proclaim: operation.kind === "campaign" ? operation.value : null,
      };
    case "leaseHold":
      return {
        kind: "leaseHold",
        session,
        ttlUs: msToUs(operation.ttlMs),
        keys: operation.keys,
        keepUs: msToUs(operation.keepMs),
      };
    case "watch": {
      const { prevKv, filters, progressNotify, fragment } = operation;
      const startRevision = revisionOf(operation.startRevision, seen);
      const create = { ...rangeOf(operation), startRevision, prevKv, filters, progressNotify, fragment };
      const { endpoint } = context;
      return { kind: "watch", session, create, forUs: msToUs(operation.forMs), ...(endpoint !== null && { endpoint }) };
    }
    case "compactTo":
      return { kind: "compactTo", session, keep: operation.keep };
    default:
      return { kind: "call", session, request: storeRequest(operation, context), endpoint: context.endpoint };
  }
}

type Call = Extract<
  ClientOperation,
  { kind: "put" | "get" | "delete" | "txn" | "grant" | "revoke" | "keepAlive" | "timeToLive" | "compact" }
>;

function storeRequest(operation: Call, { number, seen }: RequestContext): StoreRequest {
  switch (operation.kind) {
    case "put":
    case "get":
    case "delete":
      return txnOp(operation, seen, number);
    case "txn":
      return {
        kind: "txn",
        compare: operation.compare,
        success: operation.success.map((op) => txnOp(op, seen, 0)),
        failure: operation.failure.map((op) => txnOp(op, seen, 0)),
      };
    case "grant":
      return { kind: "leaseGrant", id: operation.lease, ttlUs: msToUs(operation.ttlMs) };
    case "revoke":
      return { kind: "leaseRevoke", id: operation.lease };
    case "keepAlive":
      return { kind: "leaseKeepAlive", id: operation.lease };
    case "timeToLive":
      return { kind: "leaseTimeToLive", id: operation.lease };
    case "compact":
      return { kind: "compact", revision: revisionOf(operation.revision, seen) };
    default:
      return unreachable(operation);
  }
}

function txnOp(op: TxnOpSpec, seen: Revision, number: number): TxnOp {
  switch (op.kind) {
    case "put":
      return { kind: "put", key: op.key, value: numbered(op.value, number), lease: op.lease, prevKv: op.prevKv };
    case "get": {
      const { limit, serializable, keysOnly, countOnly } = op;
      const revision = revisionOf(op.revision, seen);
      return { kind: "range", ...rangeOf(op), limit, revision, serializable, keysOnly, countOnly };
    }
    case "delete":
      return { kind: "deleteRange", ...rangeOf(op), prevKv: op.prevKv };
    default:
      return unreachable(op);
  }
}

/** Appends `.number` to the text, except for number 0: `x`, `x.1`, `x.2`. */
function numbered(text: string, number: number): string {
  return number === 0 ? text : `${text}.${number}`;
}

/**
 * Resolves a revision in a scenario to a number. A revision relative to `seen` is at least 1, because 0 stands for the
 * current revision.
 */
export function revisionOf(spec: RevisionSpec, seen: Revision): Revision {
  if (typeof spec === "number") return spec;
  return Math.max(1, seen + Number(spec.slice("seen".length)));
}

/**
 * Returns the key range of an operation. For a prefix, the range ends at the first key after all keys with that prefix
 * (etcd, clientv3.GetPrefixRangeEnd).
 */
export function rangeOf({ key, prefix, rangeEnd }: { key: string; prefix: boolean; rangeEnd: string }): KeyRange {
  if (!prefix) return { key, rangeEnd };
  for (let i = key.length - 1; i >= 0; i--) {
    const unit = key.charCodeAt(i);
    if (unit < 0xffff) return { key, rangeEnd: key.slice(0, i) + String.fromCharCode(unit + 1) };
  }
  return key === "" ? ALL_KEYS : { key, rangeEnd: "\0" };
}
