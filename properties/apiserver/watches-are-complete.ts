import type { ResourceName, WatchEvent, WatchId } from "../../models/machinery/api.ts";
import type { Revision } from "../../models/store/types.ts";
import type { ClusterProperty, ClusterState } from "../cluster/cluster-property.ts";
import { type Change, type ClusterLedger, clusterLedgerOf } from "../cluster/ledger.ts";
import { type Filter, filterOf, remember } from "./history.ts";

interface Watch {
  readonly resource: ResourceName;
  readonly filter: Filter;
  /** It has been told of everything up to this revision. */
  revision: Revision;
}

/** A watch that begins with the existing objects names no version to compare with, and is left out. */
export const watchesAreComplete: ClusterProperty = {
  id: "apiserver/watches-are-complete",
  kind: "always",
  summary:
    "A watch gets every change that it selects, once, in order and with the right type, and no bookmark skips one. It expires only if changes may be gone.",
  source:
    "kubernetes api-concepts, Efficient detection of changes, Watch bookmarks; apiserver storage/cacher/cache_watcher.go, convertToWatchEvent",
  monitor(context) {
    const ledger = clusterLedgerOf(context);
    const watches = new Map<WatchId, Watch>();
    return ledger.with({
      concerns: { changes: [], messages: ["apiWatch", "apiWatchEvents", "apiWatchEnd"], notes: [] },
      onSend({ id, state }, client, message) {
        if (message.kind === "apiWatchEvents") {
          const watch = watches.get(message.watchId);
          if (watch === undefined) return;
          for (const event of message.events) {
            const why = whyWrong(ledger, watch, event);
            if (why !== null) context.violate(`${id} sends ${client} ${event.type} for ${watch.resource} ${why}`);
          }
        } else if (message.kind === "apiWatch") {
          const { request, watchId } = message;
          const [filter, revision] = [filterOf(request), Number(request.resourceVersion)];
          if (filter !== null && revision > 0 && request.sendInitialEvents !== true)
            remember(watches, watchId, { resource: request.resource, filter, revision });
        } else if (message.kind === "apiWatchEnd") {
          const watch = watches.get(message.watchId);
          watches.delete(message.watchId);
          if (watch !== undefined && message.status?.code === 410 && hasAllSince(ledger, state, watch))
            context.violate(
              `${id} tells ${client} that version ${watch.revision} of ${watch.resource} has expired, although it must have all later changes`,
            );
        }
      },
    });
  },
};

/** A server has the changes since its own list, up to the least capacity of its cache. */
function hasAllSince(ledger: ClusterLedger, server: ClusterState, { resource, revision }: Watch): boolean {
  if (server.kind !== "apiServer" || revision < Math.max(server.reflector.listRevision, ledger.knownFrom)) return false;
  return ledger.changesBetween(resource, revision, server.reflector.revision).length < server.config.ringEventsMin;
}

function whyWrong(ledger: ClusterLedger, watch: Watch, { type, object }: WatchEvent): string | null {
  const [from, to] = [watch.revision, Number(object.metadata.resourceVersion)];
  watch.revision = to;
  if (type === "BOOKMARK" ? to < from : to <= from) return `at version ${to}, after version ${from}`;
  if (from < ledger.knownFrom - 1) return null;
  let due: WatchEvent["type"] | null = null;
  for (const change of ledger.changesBetween(watch.resource, from, to)) {
    due = typeOf(watch.filter, change);
    if (due !== null && (change.revision < to || type === "BOOKMARK"))
      return `at version ${to}, and skips the change of ${change.key} at version ${change.revision}`;
  }
  return type === "BOOKMARK" || type === due ? null : `at version ${to}, where ${due ?? "no event"} is due`;
}

/** An object that begins to pass the filter is added, and one that stops is deleted. */
function typeOf(filter: Filter, { before, after }: Change): WatchEvent["type"] | null {
  const passed = before !== null && filter(before);
  if (after !== null && filter(after)) return passed ? "MODIFIED" : "ADDED";
  return passed ? "DELETED" : null;
}
