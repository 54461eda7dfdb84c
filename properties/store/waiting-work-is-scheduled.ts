import { auditMembers, type MemberStep, unacknowledged } from "./steps.ts";
import type { StoreProperty } from "./store-property.ts";

/**
 * Checks that a member will go on with its waiting reads and watchers by itself. No liveness property can show such a
 * stall, because the client repairs it: it repeats a read that has timed out, and opens a silent watch again.
 */
export const waitingWorkIsScheduled: StoreProperty = {
  id: "store/waiting-work-is-scheduled",
  kind: "always",
  summary: "A watcher that is behind has a timer to catch up, and reads wait only for a batch that is under way.",
  source:
    'etcd, watchableStore: "syncWatchersLoop syncs the watcher in the unsynced map every 100ms"; linearizableReadLoop',
  monitor: (context) => auditMembers(context, "all", check),
};

function check({ before, after }: MemberStep): string | null {
  if (before.server === after.server) return null;
  const { reads, watchers, timers } = after.server;
  if (reads.asked === null && reads.waiting.length > 0) return `lets read ${reads.waiting[0]!.id} wait for no batch`;
  for (const watcher of watchers) {
    // A full stream goes on when its client acknowledges a response.
    const canCatchUp = !watcher.synced && unacknowledged(watcher) < after.config.watchWindow;
    if (canCatchUp && !timers.includes("watchSync"))
      return `has no timer for stream ${watcher.watchId}, which is behind`;
  }
  return null;
}
