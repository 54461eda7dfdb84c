import type { Micros, RequestId } from "../../models/kernel/index.ts";
import type { Revision } from "../../models/store/types.ts";
import { type Client, isClient, isMember, type StoreContext, type StoreProperty } from "./store-property.ts";
import { type WatchLedger, watchLedgerOf } from "./watch-ledger.ts";

/**
 * Checks that every open watch eventually receives all committed events in its range. New events may always be in
 * flight, so the property has a target: the latest revision at some moment. When all watches have reached it, the
 * target moves on. The property is pending until the first target is met, and whenever a later one is not met within
 * the grace time.
 */
export const watchesCatchUp: StoreProperty = {
  id: "store/watches-catch-up",
  kind: "eventually",
  summary: "Every open watch is told of everything that was committed in its range.",
  source:
    'etcd, API guarantees, Watch APIs: "Reliable"; watchableStore: a watcher that is behind "catches up" with the store',
  monitor(context) {
    const ledger = watchLedgerOf(context);
    const grace = graceUs(context);
    let target: Revision = -1;
    let setAt: Micros = 0;
    let met = false;
    /** The watches that applications have asked for and that have not been answered, with their clients. */
    const asked = new Map<RequestId, Client>();
    return ledger.feed.with({
      onRequest(process, id, body) {
        if (body.kind === "watch" && isClient(process)) asked.set(id, process);
      },
      onRequestLost: (_process, id) => void asked.delete(id),
      onReply: (_process, id) => void asked.delete(id),
      onCrash(process) {
        for (const [id, client] of asked) if (client === process) asked.delete(id);
      },
      pending() {
        const forgotten = firstForgotten(asked);
        if (forgotten !== null) return forgotten;
        const { latest } = ledger.history.events;
        if (target < 0) target = latest;
        const behind = firstBehind(context, ledger, target);
        if (behind === null) {
          if (target < latest) setAt = context.now();
          target = latest;
          met = true;
          return null;
        }
        return met && context.now() - setAt <= grace ? null : behind;
      },
      // etcd's syncWatchersLoop runs on a timer, so a watcher that is behind needs no further write.
      pendingBeforeProbes: () => firstForgotten(asked) ?? firstBehind(context, ledger, ledger.history.events.latest),
    });
  },
};

function firstForgotten(asked: ReadonlyMap<RequestId, Client>): string | null {
  for (const [id, client] of asked)
    if (client.status === "up" && !client.state.watches.some(({ work }) => work === id))
      return `${client.id} neither serves watch ${id} nor has ended it`;
  return null;
}

function firstBehind(context: StoreContext, ledger: WatchLedger, target: Revision): string | null {
  for (const process of context.processes) {
    if (process.status !== "up" || !isClient(process)) continue;
    const { id, state } = process;
    for (const { work, endpoint } of state.watches) {
      const audit = ledger.work(work)?.audit;
      if (audit === undefined) continue;
      const revision = audit.firstUntold(target);
      if (revision > 0) return `watch ${work} of ${id}, now at ${endpoint}, has not been told of revision ${revision}`;
    }
  }
  return null;
}

/**
 * Returns how long a watch may take to catch up. A client may first have to notice that its stream is dead, and then
 * the same for a stream at the next member. A member that closed the stream may first have to learn of a new leader.
 */
function graceUs({ processes }: StoreContext): Micros {
  let client = 0;
  let member = 0;
  for (const process of processes)
    if (isMember(process)) {
      const { raft, watchSyncIntervalUs } = process.config;
      member = Math.max(member, 2 * raft.electionTimeoutMaxUs + 10 * watchSyncIntervalUs);
    } else if (isClient(process)) client = Math.max(client, 2 * process.config.watchSilenceUs);
  return client + member;
}
