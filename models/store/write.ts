import { append, mapGet, mapSet } from "../kernel/index.ts";
import { attach, detach, isAttachable, NO_LEASE } from "./attachments.ts";
import { eachLive } from "./key-range.ts";
import { errorResponse, type StoreDraft } from "./state.ts";
import type {
  DeleteRangeRequest,
  DeleteRangeResponse,
  ErrorResponse,
  Key,
  KeyRange,
  KeyValue,
  LeaseId,
  PutRequest,
  PutResponse,
  Revision,
} from "./types.ts";
import { latest, withVersion } from "./versions.ts";

const NO_KVS: readonly KeyValue[] = [];

/**
 * A write transaction in progress: all of its writes get the same revision (etcd, mvcc.storeTxnWrite). The store keeps
 * its old revision until the transaction ends.
 */
export interface Writing {
  readonly store: StoreDraft;
  /**
   * The key versions that the transaction has written so far, in the order of writing, or null if it has written none.
   */
  changes: KeyValue[] | null;
}

export function beginWriting(store: StoreDraft): Writing {
  return { store, changes: null };
}

/**
 * Returns the store's revision as an operation inside a write transaction sees it: the current revision until the
 * transaction's first write, and the next one from then on.
 */
export function revisionWithin({ store, changes }: Writing): Revision {
  return changes === null ? store.revision : store.revision + 1;
}

/** Ends the writes. The revision grows by one if anything was written. */
export function endWriting({ store, changes }: Writing): void {
  if (changes === null) return;
  store.revision++;
  store.events = append(store.events, changes);
}

/** A put outside a transaction. */
export function applyPut(store: StoreDraft, request: PutRequest): PutResponse | ErrorResponse {
  if (!isAttachable(store.leases, request.lease)) return errorResponse("leaseNotFound");
  const writing = beginWriting(store);
  const response = put(writing, request);
  endWriting(writing);
  return response;
}

/** A deletion outside a transaction. */
export function applyDeleteRange(store: StoreDraft, request: DeleteRangeRequest): DeleteRangeResponse {
  const writing = beginWriting(store);
  const response = deleteRange(writing, request);
  endWriting(writing);
  return response;
}

/**
 * etcd, storeTxnWrite.put: a key that exists keeps its create revision, gets the next version, and moves from its old
 * lease to that of the request. The caller has checked that the lease exists.
 */
export function put(writing: Writing, request: PutRequest): PutResponse {
  const { key, lease } = request;
  const revision = writing.store.revision + 1;
  const versions = mapGet(writing.store.keys, key);
  const before = latest(versions);
  const kv: KeyValue = {
    key,
    value: request.value,
    createRevision: before === null ? revision : before.createRevision,
    modRevision: revision,
    version: before === null ? 1 : before.version + 1,
    lease,
  };
  change(writing, versions, kv, before === null ? NO_LEASE : before.lease);
  return { kind: "put", revision, prevKv: request.prevKv ? before : null };
}

/** etcd, storeTxnWrite.deleteRange: writes a tombstone for each key of the range that exists. */
export function deleteRange(writing: Writing, request: DeleteRangeRequest): DeleteRangeResponse {
  const deleted = deleteKeys(writing, request);
  return {
    kind: "deleteRange",
    revision: revisionWithin(writing),
    deleted: deleted.length,
    prevKvs: request.prevKv ? deleted : NO_KVS,
  };
}

/** Deletes the keys of a range. @returns their last versions */
export function deleteKeys(writing: Writing, keys: KeyRange): readonly KeyValue[] {
  const { store } = writing;
  const deleted: KeyValue[] = [];
  eachLive(store.keys, keys, revisionWithin(writing), (kv) => {
    deleted.push(kv);
  });
  for (const { key, lease } of deleted)
    change(writing, mapGet(store.keys, key), tombstone(key, store.revision + 1), lease);
  return deleted;
}

function tombstone(key: Key, modRevision: Revision): KeyValue {
  return { key, value: "", createRevision: 0, modRevision, version: 0, lease: NO_LEASE };
}

function change(writing: Writing, versions: readonly KeyValue[] | undefined, kv: KeyValue, leaseBefore: LeaseId): void {
  const { store } = writing;
  store.keys = mapSet(store.keys, kv.key, versions === undefined ? [kv] : withVersion(versions, kv));
  // Most commands write one key. The literal has room for one version, but a first `push` makes room for 17.
  if (writing.changes === null) writing.changes = [kv];
  else writing.changes.push(kv);
  if (leaseBefore !== kv.lease) store.leases = attach(detach(store.leases, leaseBefore, kv.key), kv.lease, kv.key);
}
