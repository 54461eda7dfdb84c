import { watchSituation } from "./from-ledgers.ts";

/**
 * A coverage goal that is reached when a watch stream starts at a past revision: it gets events from before it was
 * opened, and then later ones.
 */
export const watchFromThePast = watchSituation(
  "watch-from-the-past",
  "etcd, mvcc, watchableStore.syncWatchers",
  (reach) => {
    const brought = new Set<string>();
    return {
      taken({ id, openedAt }, { events }) {
        if (events.length === 0) return;
        if (events[0]!.kv.modRevision <= openedAt) brought.add(id);
        if (brought.has(id) && events.at(-1)!.kv.modRevision > openedAt) reach();
      },
    };
  },
);
