import type { Compare, Key, KeyValue, LeaseId, PutRequest, RangeRequest, TxnOp, TxnRequest } from "../store/types.ts";

/** A linearizable read of one key. */
export function rangeOf(key: Key): RangeRequest {
  return range(key, "");
}

/** A linearizable read of all keys `name/…`. */
export function rangeUnder(name: Key): RangeRequest {
  // "0" follows "/".
  return range(`${name}/`, `${name}0`);
}

function range(key: Key, rangeEnd: Key): RangeRequest {
  return {
    kind: "range",
    key,
    rangeEnd,
    limit: 0,
    revision: 0,
    serializable: false,
    keysOnly: false,
    countOnly: false,
  };
}

export function put(key: Key, value: string, lease: LeaseId): PutRequest {
  return { kind: "put", key, value, lease, prevKv: false };
}

export function reads(ops: readonly TxnOp[]): TxnRequest {
  return { kind: "txn", compare: [], success: ops, failure: [] };
}

/** A transaction that does nothing unless all compares hold. */
export function writeIf(compare: readonly Compare[], ops: readonly TxnOp[]): TxnRequest {
  return { kind: "txn", compare, success: ops, failure: [] };
}

/**
 * Returns a transaction condition that holds if the key's mod revision is still `modRevision`. With 0, it holds if the
 * key does not exist.
 */
export function unchanged(key: Key, modRevision: number): Compare {
  return { key, target: "mod", result: "equal", operand: modRevision };
}

/**
 * Returns a transaction condition that holds if the key was created at `createRevision` and not deleted since. With 0,
 * it holds if the key does not exist.
 */
export function createdAt(key: Key, createRevision: number): Compare {
  return { key, target: "create", result: "equal", operand: createRevision };
}

/** The key that was created first. */
export function oldest(kvs: readonly KeyValue[]): KeyValue | undefined {
  let found: KeyValue | undefined;
  for (const kv of kvs) if (found === undefined || kv.createRevision < found.createRevision) found = kv;
  return found;
}

/** Parses the key's value as an integer. Returns 0 if the key is missing, and null if the value is not an integer. */
export function numberOf(kv: KeyValue | undefined): number | null {
  if (kv === undefined) return 0;
  return /^-?\d{1,15}$/.test(kv.value) ? Number(kv.value) : null;
}
