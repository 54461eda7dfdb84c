import type {
  Key,
  KeyRange,
  KeyValue,
  PutRequest,
  RangeRequest,
  Revision,
  StoreResponse,
  TxnRequest,
} from "../../store/types.ts";

/** Builds a request that reads the latest value of one key. */
export function getKey(key: Key): RangeRequest {
  return readRange({ key, rangeEnd: "" }, 0, 0);
}

/**
 * Builds a request that reads a range of keys. A `revision` of 0 means the current revision, and a `limit` of 0 means
 * no limit.
 */
export function readRange(
  { key, rangeEnd }: KeyRange,
  revision: Revision,
  limit: number,
  keysOnly = false,
): RangeRequest {
  return {
    kind: "range",
    key,
    rangeEnd,
    limit,
    revision,
    serializable: false,
    keysOnly,
    countOnly: false,
  };
}

/** Asks for the current revision of the store (etcd3/store.go, GetCurrentResourceVersion). */
export function currentRevision(range: KeyRange): RangeRequest {
  return readRange(range, 0, 1, true);
}

function put(key: Key, value: string): PutRequest {
  return { kind: "put", key, value, lease: 0, prevKv: false };
}

/** Puts a key if it does not exist; else reads it (etcd3/store.go, Create). */
export function createIfAbsent(key: Key, value: string): TxnRequest {
  return writeIfAt(key, 0, value);
}

/** Puts a key if it is still at a revision; else reads it (etcd3/store.go, GuaranteedUpdate). */
export function writeIfAt(key: Key, revision: Revision, value: string): TxnRequest {
  return {
    kind: "txn",
    compare: [{ key, target: "mod", result: "equal", operand: revision }],
    success: [put(key, value)],
    failure: [getKey(key)],
  };
}

/** Deletes a key if it is still at a revision; else reads it (etcd3/store.go, conditionalDelete). */
export function deleteIfAt(key: Key, revision: Revision): TxnRequest {
  return {
    kind: "txn",
    compare: [{ key, target: "mod", result: "equal", operand: revision }],
    success: [{ kind: "deleteRange", key, rangeEnd: "", prevKv: false }],
    failure: [getKey(key)],
  };
}

/**
 * Returns the key-value pair that a conditional write has read because its condition failed, or undefined if the key
 * does not exist.
 */
export function valueInstead({ responses }: Extract<StoreResponse, { readonly kind: "txn" }>): KeyValue | undefined {
  const [read] = responses;
  return read?.kind === "range" ? read.kvs[0] : undefined;
}
