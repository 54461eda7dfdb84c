import { drop, mapDelete, mapGet, mapSet, type OrderedMap, slice } from "../kernel/index.ts";
import { copyOfStore, errorResponse, type StoreDraft } from "./state.ts";
import type { CompactRequest, Key, KeyValue, Revision, StoreResponse, StoreState } from "./types.ts";
import { isTombstone, positionAt } from "./versions.ts";

/**
 * Applies a compaction: from now on the store rejects requests for older revisions (etcd, mvcc.store.updateCompactRev).
 * {@link scrub} removes the history later.
 */
export function applyCompact(store: StoreDraft, { revision }: CompactRequest): StoreResponse {
  if (revision <= store.compactRevision) return errorResponse("compacted");
  if (revision > store.revision) return errorResponse("futureRevision");
  store.compactRevision = revision;
  return { kind: "compact", revision: store.revision };
}

/**
 * Removes the history below `compactRevision` (etcd, mvcc scheduleCompaction). No request that the store accepts can
 * tell the difference.
 *
 * Each key keeps its newest version at or below the revision, unless that is a tombstone older than the revision. The
 * tombstones and the events at the revision itself stay, because a watch from it must still see them (etcd#18089,
 * #19179).
 */
export function scrub(state: StoreState): StoreState {
  const { compactRevision, scrubbedRevision, eventsFrom } = state;
  if (scrubbedRevision >= compactRevision) return state;
  const kept = Math.max(eventsFrom, compactRevision);
  const store = copyOfStore(state);
  store.scrubbedRevision = compactRevision;
  store.keys = withoutHistory(state.keys, changedKeys(state, compactRevision), compactRevision);
  store.events = drop(state.events, kept - eventsFrom);
  store.eventsFrom = kept;
  return store;
}

/**
 * Returns the keys whose old versions a compaction at `compactRevision` may have to remove: those that changed since
 * the revision up to which history was last removed. Changes at that revision itself count, because its tombstones were
 * kept.
 */
function changedKeys({ events, eventsFrom }: StoreState, compactRevision: Revision): ReadonlySet<Key> {
  const keys = new Set<Key>();
  for (const changes of slice(events, 0, compactRevision - eventsFrom + 1))
    for (const { key } of changes) keys.add(key);
  return keys;
}

function withoutHistory(
  keys: OrderedMap<readonly KeyValue[]>,
  changed: ReadonlySet<Key>,
  compactRevision: Revision,
): OrderedMap<readonly KeyValue[]> {
  let left = keys;
  for (const key of changed) {
    const versions = mapGet(left, key);
    if (versions === undefined) continue;
    const first = firstKept(versions, compactRevision);
    if (first === versions.length) left = mapDelete(left, key);
    else if (first > 0) left = mapSet(left, key, versions.slice(first));
  }
  return left;
}

/**
 * Returns the index of the oldest of a key's versions that must be kept after a compaction at `compactRevision`,
 * because a request can still ask for it (etcd, keyIndex.compact and keep).
 */
function firstKept(versions: readonly KeyValue[], compactRevision: Revision): number {
  const position = positionAt(versions, compactRevision);
  if (position < 0) return 0;
  const newest = versions[position]!;
  return isTombstone(newest) && newest.modRevision < compactRevision ? position + 1 : position;
}
