import { copyOfStore, INITIAL_STORE } from "./state.ts";
import type { StoreState } from "./types.ts";

/**
 * Returns the store's content after a restart from its on-disk database, with the current revision recomputed (etcd,
 * mvcc.store.restore). The database does not hold that revision: it is that of the last change or, if a compaction has
 * removed that change, that of the compaction. Without this rule the revision would go back (etcd#17780).
 */
export function restore(content: StoreState): StoreState {
  const { events, eventsFrom, compactRevision } = content;
  const lastChange = events.length === 0 ? 0 : eventsFrom + events.length - 1;
  const store = copyOfStore(content);
  store.revision = Math.max(INITIAL_STORE.revision, lastChange, compactRevision);
  return store;
}
