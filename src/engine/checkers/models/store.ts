import {
  append,
  at,
  copyWith,
  emptyOrderedMap,
  emptyVector,
  mapDelete,
  mapDifference,
  mapEach,
  mapGet,
  mapHas,
  mapSet,
  type OrderedMap,
  unreachable,
  type Vector,
} from "../../../../models/kernel/index.ts";
import type {
  Compare,
  ErrorCode,
  KeyRange,
  KeyValue,
  RangeRequest,
  Revision,
  StoreResponse,
  TxnOp,
  TxnOpResponse,
  WriteRequest,
} from "../../../../models/store/types.ts";
import type { SequentialModel } from "../history.ts";
import { samePlainData } from "../plain-data.ts";

/** The requests that the model supports. */
export type StoreModelRequest = WriteRequest | RangeRequest;

/** A request to the store and its response. `response` is null if it is unknown. */
export interface StoreOp {
  readonly request: StoreModelRequest;
  readonly response: StoreResponse | null;
}

/** A key-value store as one object, with all its revisions. */
export interface StoreModelState {
  readonly revision: Revision;
  readonly compactRevision: Revision;
  /** The keys and their values at this revision. */
  readonly kvs: OrderedMap<KeyValue>;
  /** The content of the store at each revision up to this one: `history[i]` is revision `i + 1`. */
  readonly history: Vector<OrderedMap<KeyValue>>;
  /** The set of existing leases, keyed by the lease id as a string. */
  readonly leases: OrderedMap<true>;
  /** Two checksums of all changes up to this revision, and one of the leases. They identify the state. */
  readonly changesSum: number;
  readonly changesSumOther: number;
  readonly leasesSum: number;
}

/**
 * The error codes that follow from the store's content, and that the model can therefore check. Other codes only mean
 * that a member could not answer.
 */
const ANSWERS: readonly ErrorCode[] = [
  "compacted",
  "futureRevision",
  "leaseNotFound",
  "leaseExists",
  "leaseTtlTooLarge",
];

/** The maximum TTL of a lease: 9,000,000,000 seconds (etcd, lease.MaxLeaseTTL). */
const LEASE_TTL_MAX_US = 9e15;

/**
 * Whether a response depends on the store's content, as opposed to an error that only means that the member could not
 * answer.
 */
export function isAnswer(response: StoreResponse): boolean {
  return response.kind !== "error" || ANSWERS.includes(response.code);
}

/** Whether a request never changes anything. */
export function isReadRequest(request: StoreModelRequest): boolean {
  if (request.kind === "txn") return request.success.every(isRange) && request.failure.every(isRange);
  return request.kind === "range";
}

function isRange({ kind }: TxnOp): boolean {
  return kind === "range";
}

function isPut({ kind }: TxnOp): boolean {
  return kind === "put";
}

const INITIAL: StoreModelState = {
  revision: 1,
  compactRevision: 0,
  kvs: emptyOrderedMap(),
  history: append(emptyVector<OrderedMap<KeyValue>>(), emptyOrderedMap<KeyValue>()),
  leases: emptyOrderedMap(),
  changesSum: 0,
  changesSumOther: 0,
  leasesSum: 0,
};

/**
 * etcd's store as a sequential object: put, range, deleteRange, txn, compact, and the effect of leases on keys. Answers
 * include revisions, which leaves little to search.
 *
 * Two states count as equal if two 32-bit checksums of all their changes are equal.
 */
export const storeModel: SequentialModel<StoreModelState, StoreOp> = {
  name: "store",
  initial: INITIAL,
  step(state, { request, response }) {
    if (response === null) return isReadRequest(request) ? state : applyRequest(state, request).state;
    if (response.kind !== "error") {
      const { revision } = response;
      if (revision !== state.revision && (revision !== state.revision + 1 || isReadRequest(request))) return undefined;
    }
    // A compaction to revision 0 removes nothing. etcd accepts it until its first compaction, and again if a restart has
    // interrupted one to revision 0 (mvcc.store.restore). So it may succeed or be refused while all history exists.
    if (request.kind === "compact" && request.revision === 0 && response.kind === "compact")
      return state.compactRevision === 0 && response.revision === state.revision ? state : undefined;
    const done = applyRequest(state, request);
    if (matchesResponse(done.response, response)) return done.state;
    // If several operations of a transaction are invalid, etcd 3.5 reports a put first, and later releases the first one.
    if (request.kind !== "txn" || response.kind !== "error" || response.code !== "leaseNotFound") return undefined;
    const onlyPuts = { ...request, success: request.success.filter(isPut), failure: request.failure.filter(isPut) };
    return matchesResponse(applyRequest(state, onlyPuts).response, response) ? state : undefined;
  },
  identity: ({ revision, compactRevision, changesSum, changesSumOther, leasesSum }) =>
    `${revision} ${compactRevision} ${changesSum} ${changesSumOther} ${leasesSum}`,
  equals: (one, two) =>
    one.revision === two.revision &&
    one.compactRevision === two.compactRevision &&
    one.changesSum === two.changesSum &&
    one.changesSumOther === two.changesSumOther &&
    one.leasesSum === two.leasesSum,
  effect({ request, response }) {
    if (isReadRequest(request)) return "reads";
    if (response === null) return "total";
    return response.kind === "error" || (response.kind === "deleteRange" && response.deleted === 0) ? "reads" : "other";
  },
  opIdentity: (op) => JSON.stringify(op),
  describe: ({ request, response }) =>
    `${JSON.stringify(request)} = ${response === null ? "?" : JSON.stringify(response)}`,
  describeState({ revision, kvs }) {
    const held: string[] = [];
    mapEach(kvs, "", null, ({ value, modRevision }, key) => {
      held.push(`${key}=${JSON.stringify(value)}@${modRevision}`);
    });
    return `revision ${revision}: ${held.join(", ")}`;
  },
};

/**
 * Applies a request to the model, and returns the new state and the response. Properties also use this to find the
 * expected response.
 */
export function applyRequest(
  state: StoreModelState,
  request: StoreModelRequest,
): { readonly state: StoreModelState; readonly response: StoreResponse } {
  switch (request.kind) {
    case "range": {
      const refusal = rangeRefusal(state, request);
      if (refusal !== null) return refuse(state, refusal);
      return { state, response: readRange(state.kvs, state, state.revision, request) };
    }
    case "put":
    case "deleteRange": {
      const done = applyAll(state, [request]);
      if (done.kind === "refused") return refuse(state, done.code);
      return { state: done.state, response: done.responses[0]! };
    }
    case "txn": {
      const succeeded = request.compare.every((compare) => holds(mapGet(state.kvs, compare.key), compare));
      const done = applyAll(state, succeeded ? request.success : request.failure);
      if (done.kind === "refused") return refuse(state, done.code);
      const { revision } = done.state;
      return { state: done.state, response: { kind: "txn", revision, succeeded, responses: done.responses } };
    }
    case "compact": {
      const { revision } = state;
      if (request.revision <= state.compactRevision) return refuse(state, "compacted");
      if (request.revision > revision) return refuse(state, "futureRevision");
      return { state: copyWith(state, { compactRevision: request.revision }), response: { kind: "compact", revision } };
    }
    case "leaseGrant": {
      const { id, ttlUs } = request;
      const key = String(id);
      if (ttlUs > LEASE_TTL_MAX_US) return refuse(state, "leaseTtlTooLarge");
      if (mapHas(state.leases, key)) return refuse(state, "leaseExists");
      const leases = mapSet<true>(state.leases, key, true);
      const after = copyWith(state, { leases, leasesSum: state.leasesSum ^ hashText(0, key) });
      return { state: after, response: { kind: "leaseGrant", revision: state.revision, id, ttlUs } };
    }
    case "leaseRevoke":
      return revokeLease(state, request.id);
    default:
      return unreachable(request);
  }
}

function refuse(state: StoreModelState, code: ErrorCode): { state: StoreModelState; response: StoreResponse } {
  return { state, response: { kind: "error", code, leaderHint: null } };
}

/**
 * Whether the response that a client got matches the one that the model expects. A granted lease may have a longer TTL
 * than requested.
 */
export function matchesResponse(expected: StoreResponse, actual: StoreResponse): boolean {
  if (expected.kind === "error") return actual.kind === "error" && actual.code === expected.code;
  if (expected.kind === "leaseGrant")
    return (
      actual.kind === "leaseGrant" &&
      actual.id === expected.id &&
      actual.revision === expected.revision &&
      actual.ttlUs >= expected.ttlUs
    );
  return samePlainData(expected, actual);
}

type Done =
  | { readonly kind: "done"; readonly state: StoreModelState; readonly responses: readonly TxnOpResponse[] }
  | { readonly kind: "refused"; readonly code: ErrorCode };

/**
 * Applies the operations of a transaction to the model of the store, in order and at a single revision. If one is
 * refused, none is applied.
 */
function applyAll(state: StoreModelState, ops: readonly TxnOp[]): Done {
  for (const op of ops) {
    if (op.kind === "range") {
      const refusal = rangeRefusal(state, op);
      if (refusal !== null) return { kind: "refused", code: refusal };
    } else if (op.kind === "put" && op.lease !== 0 && !mapHas(state.leases, String(op.lease)))
      return { kind: "refused", code: "leaseNotFound" };
  }
  const revision = state.revision + 1;
  let { kvs } = state;
  const responses = ops.map((op): TxnOpResponse => {
    switch (op.kind) {
      case "range":
        return readRange(kvs, state, kvs === state.kvs ? state.revision : revision, op);
      case "put": {
        const prev = mapGet(kvs, op.key) ?? null;
        kvs = mapSet(kvs, op.key, {
          key: op.key,
          value: op.value,
          createRevision: prev?.createRevision ?? revision,
          modRevision: revision,
          version: (prev?.version ?? 0) + 1,
          lease: op.lease,
        });
        return { kind: "put", revision, prevKv: op.prevKv ? prev : null };
      }
      case "deleteRange": {
        const found = kvsIn(kvs, op);
        for (const { key } of found) kvs = mapDelete(kvs, key);
        const seen = kvs === state.kvs ? state.revision : revision;
        return { kind: "deleteRange", revision: seen, deleted: found.length, prevKvs: op.prevKv ? found : [] };
      }
      default:
        return unreachable(op);
    }
  });
  return { kind: "done", state: withKvs(state, kvs), responses };
}

function revokeLease(state: StoreModelState, id: number): { state: StoreModelState; response: StoreResponse } {
  const lease = String(id);
  if (!mapHas(state.leases, lease)) return refuse(state, "leaseNotFound");
  let { kvs } = state;
  mapEach(state.kvs, "", null, (kv, key) => {
    if (kv.lease === id) kvs = mapDelete(kvs, key);
  });
  const after = withKvs(state, kvs);
  const leases = mapDelete(state.leases, lease);
  return {
    state: copyWith(after, { leases, leasesSum: state.leasesSum ^ hashText(0, lease) }),
    response: { kind: "leaseRevoke", revision: after.revision },
  };
}

/** Returns the state with `kvs` as its content. Advances to the next revision if the content changed. */
function withKvs(state: StoreModelState, kvs: OrderedMap<KeyValue>): StoreModelState {
  if (kvs === state.kvs) return state;
  let sum = Math.imul(state.changesSum, 0x9e3779b1) + 1;
  let other = Math.imul(state.changesSumOther, 0x85ebca6b) + 1;
  mapDifference(state.kvs, kvs, (key, _before, kv) => {
    const change = hashText(hashText(0, key), kv === undefined ? "" : kv.value);
    const kind = kv === undefined ? -1 : kv.lease;
    sum = Math.imul(sum ^ change, 0xc2b2ae35) + kind;
    other = Math.imul(other + change, 0x27d4eb2f) ^ kind;
  });
  return {
    revision: state.revision + 1,
    compactRevision: state.compactRevision,
    kvs,
    history: append(state.history, kvs),
    leases: state.leases,
    changesSum: sum | 0,
    changesSumOther: other | 0,
    leasesSum: state.leasesSum,
  };
}

function hashText(start: number, text: string): number {
  let hash = start ^ text.length;
  for (let i = 0; i < text.length; i++) {
    hash = Math.imul(hash ^ text.charCodeAt(i), 0x01000193);
    hash ^= hash >>> 15;
  }
  return hash;
}

function rangeRefusal(state: StoreModelState, { revision }: RangeRequest): ErrorCode | null {
  if (revision <= 0) return null;
  if (revision > state.revision) return "futureRevision";
  return revision < state.compactRevision ? "compacted" : null;
}

/** Computes the response to a range request, when the store is at revision `seen` and has the content `kvs`. */
function readRange(
  kvs: OrderedMap<KeyValue>,
  { history }: StoreModelState,
  seen: Revision,
  request: RangeRequest,
): Extract<StoreResponse, { kind: "range" }> {
  const there = request.revision > 0 && request.revision < seen ? at(history, request.revision - 1)! : kvs;
  const found = kvsIn(there, request);
  const { limit, keysOnly, countOnly } = request;
  const limited = countOnly ? [] : limit > 0 ? found.slice(0, limit) : found;
  return {
    kind: "range",
    revision: seen,
    kvs: keysOnly ? limited.map((kv) => ({ ...kv, value: "" })) : limited,
    count: found.length,
    more: !countOnly && limited.length < found.length,
  };
}

/**
 * Returns the store's state at an earlier revision, ignoring compaction. Returns undefined if there was no such
 * revision.
 */
export function stateAtRevision(state: StoreModelState, revision: Revision): StoreModelState | undefined {
  const kvs = at(state.history, revision - 1);
  return kvs === undefined ? undefined : copyWith(state, { revision, kvs, compactRevision: 0 });
}

/**
 * Whether a read has returned something else than the store had at the revision that the answer names, or was refused
 * as compacted although it names no compacted revision.
 */
export function isWrongRead(state: StoreModelState, { request, response }: StoreOp): boolean {
  if (response === null || !isReadRequest(request)) return false;
  if (response.kind === "error") {
    const ops = request.kind === "txn" ? [...request.success, ...request.failure] : [request];
    const isCompacted = ops.some((op) => op.kind === "range" && rangeRefusal(state, op) === "compacted");
    return response.code === "compacted" && !isCompacted;
  }
  const earlier = stateAtRevision(state, response.revision);
  return earlier !== undefined && !matchesResponse(applyRequest(earlier, request).response, response);
}

function kvsIn(kvs: OrderedMap<KeyValue>, { key, rangeEnd }: KeyRange): readonly KeyValue[] {
  if (rangeEnd === "") {
    const found = mapGet(kvs, key);
    return found === undefined ? [] : [found];
  }
  const found: KeyValue[] = [];
  mapEach(kvs, key, rangeEnd === "\0" ? null : rangeEnd, (kv) => {
    found.push(kv);
  });
  return found;
}

const COMPARED_FIELDS = {
  version: "version",
  create: "createRevision",
  mod: "modRevision",
  value: "value",
  lease: "lease",
} as const;

/** Whether a comparison holds. For a missing key all numbers are 0, and comparisons of its value fail. */
function holds(kv: KeyValue | undefined, { target, result, operand }: Compare): boolean {
  if (target === "value" && kv === undefined) return false;
  const found = kv === undefined ? 0 : kv[COMPARED_FIELDS[target]];
  switch (result) {
    case "equal":
      return found === operand;
    case "notEqual":
      return found !== operand;
    case "greater":
      return found > operand;
    case "less":
      return found < operand;
    default:
      return unreachable(result);
  }
}
