import { mapEach } from "../../models/kernel/index.ts";
import type { StoreState } from "../../models/store/types.ts";
import { takesPart } from "../raft/quorum.ts";
import { membersOf, type StoreProperty } from "./store-property.ts";

/**
 * Checks that every member eventually removes the history that a compaction has made unreachable. Each key keeps the
 * version that was current at the compaction, and deletions at exactly that revision stay.
 */
export const historyIsRemoved: StoreProperty = {
  id: "store/history-is-removed",
  kind: "eventually",
  summary: "After a compaction, every member removes all versions and events that no request can ask for.",
  source:
    'etcd, rpc.proto, Compact: "compacts the event history in the etcd key-value store. The key-value store should be periodically compacted or the event history will continue to grow indefinitely"',
  monitor(context) {
    /** For each member, by process index, the latest content in which no compacted history was left to remove. */
    const clean: (StoreState | undefined)[] = [];
    function pending(): string | null {
      for (const member of membersOf(context.processes)) {
        if (!takesPart(member)) continue;
        const content = member.state.raft.application;
        const known = clean[member.index];
        if (known?.compactRevision === content.compactRevision && known.eventsFrom === content.eventsFrom) continue;
        const left = leftOver(content);
        if (left !== null)
          return `${member.id} still has ${left}, after a compaction to revision ${content.compactRevision}`;
        clean[member.index] = content;
      }
      return null;
    }
    return { pending, pendingBeforeProbes: pending };
  },
};

function leftOver({ keys, eventsFrom, compactRevision }: StoreState): string | null {
  if (eventsFrom < compactRevision) return `the events of revision ${eventsFrom}`;
  let found: string | null = null;
  mapEach(keys, "", null, ([oldest, next], key) => {
    if (oldest === undefined || oldest.modRevision >= compactRevision) return;
    if (oldest.version === 0 || (next !== undefined && next.modRevision <= compactRevision))
      found ??= `revision ${oldest.modRevision} of ${key}`;
  });
  return found;
}
