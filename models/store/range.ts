import { copyWith, mapGet, type OrderedMap } from "../kernel/index.ts";
import { eachLive } from "./key-range.ts";
import { errorResponse } from "./state.ts";
import type { ErrorCode, ErrorResponse, KeyValue, RangeRequest, RangeResponse, Revision, StoreState } from "./types.ts";
import { liveAt } from "./versions.ts";

const NO_KVS: readonly KeyValue[] = [];

/** Reads the keys of a range at the revision that the request names. */
export function range(state: StoreState, request: RangeRequest): RangeResponse | ErrorResponse {
  const refusal = rangeRefusal(state, request.revision);
  return refusal === null ? readRange(state.keys, state.revision, request) : errorResponse(refusal);
}

/**
 * Returns the error for a read at a compacted or future revision, or null if the read is allowed (etcd, mvcc rangeKeys
 * and txn checkRange). The check uses `compactRevision`, on which all members agree, and not the history that this
 * member has actually removed. Otherwise members could execute the same transaction differently (etcd#18667).
 */
export function rangeRefusal(state: StoreState, revision: Revision): ErrorCode | null {
  if (revision <= 0) return null;
  if (revision > state.revision) return "futureRevision";
  return revision < state.compactRevision ? "compacted" : null;
}

/**
 * Reads a range. The caller has checked the revision.
 *
 * @param current the store's revision, for a request of revision 0 and for the response
 */
export function readRange(
  keys: OrderedMap<readonly KeyValue[]>,
  current: Revision,
  request: RangeRequest,
): RangeResponse {
  const revision = request.revision <= 0 ? current : request.revision;
  if (request.rangeEnd === "") return readKey(keys, current, revision, request);
  const { limit, countOnly, keysOnly } = request;
  const kvs: KeyValue[] = [];
  let count = 0;
  eachLive(keys, request, revision, (kv) => {
    count++;
    if (!countOnly && (limit <= 0 || count <= limit)) kvs.push(keysOnly ? withoutValue(kv) : kv);
  });
  return { kind: "range", revision: current, kvs, count, more: !countOnly && count > kvs.length };
}

function readKey(
  keys: OrderedMap<readonly KeyValue[]>,
  current: Revision,
  revision: Revision,
  { key, countOnly, keysOnly }: RangeRequest,
): RangeResponse {
  const kv = liveAt(mapGet(keys, key), revision);
  const kvs = kv === null || countOnly ? NO_KVS : [keysOnly ? withoutValue(kv) : kv];
  return { kind: "range", revision: current, kvs, count: kv === null ? 0 : 1, more: false };
}

function withoutValue(kv: KeyValue): KeyValue {
  return copyWith(kv, { value: "" });
}
