import { auditMembers, isTimer, type MemberStep, TOPIC, unacknowledged, watcherOf, watchResponses } from "./steps.ts";
import type { StoreProperty } from "./store-property.ts";

/**
 * Checks that a watcher gets progress notifications when it asks for them, and periodically with `progressNotify`. A
 * keepalive waits while the watcher is behind or its stream is full, and is answered even before the start revision.
 */
export const watchProgressOnRequest: StoreProperty = {
  id: "store/watch-progress-on-request",
  kind: "always",
  summary: "From its start on, a watcher is told of progress on request, and with `progressNotify` while it is idle.",
  source:
    'etcd, rpc.proto, WatchCreateRequest.progress_notify: "the etcd server will periodically send a WatchResponse with no events"; WatchProgressRequest: "Requests the a watch stream progress status be sent in the watch response stream as soon as possible"',
  monitor: (context) => auditMembers(context, ["watchProgress", "watchAck", "timer"], check, TOPIC.watchers),
};

function check(step: MemberStep): string | null {
  const { before, after, input } = step;
  const request = input.kind === "receive" && input.message.kind === "watchProgress" ? input.message : null;
  for (const was of before.server.watchers) {
    const { watchId, create } = was;
    const is = watcherOf(after, watchId);
    if (is === undefined) continue;
    const asks = request?.watchId === watchId;
    const isWanted = (asks && request.keepalive) || was.progressWanted;
    const isPeriodic = create.progressNotify && isTimer(step, "watchProgress");
    if (isPeriodic && is.skipsProgress) return `skips the next notification of stream ${watchId} without new events`;
    const hasStarted = after.raft.application.revision >= create.startRevision;
    const isDue = isWanted || (hasStarted && (asks || (isPeriodic && !was.skipsProgress)));
    const isTold = step.sent.length > 0 && watchResponses(step, watchId).some(({ events }) => events.length === 0);
    if (isTold && !isDue)
      return `tells stream ${watchId} of progress, which has not ${hasStarted ? "asked" : "started"}`;
    if (!isTold && isDue && is.synced && unacknowledged(is) < after.config.watchWindow)
      return `does not tell stream ${watchId} of progress`;
    if (is.progressWanted !== (isWanted && !isTold))
      return `${is.progressWanted ? "keeps" : "forgets"} the request of stream ${watchId} for progress`;
  }
  return null;
}
