import type { ClusterProperty } from "../../cluster/cluster-property.ts";
import { leadersOf } from "../../controllers/leaders.ts";
import { type Exchange, failsWith, isAccepted, statusWritten } from "../../controllers/sync.ts";

const CONTROLLERS = ["job", "cronjob", "ttl-after-finished", "disruption", "replicaset", "daemonset"];

/**
 * Checks that a controller queues a key again if a request of its sync has failed. A failed request causes no event, so
 * only the retry brings the controller back to its work.
 */
export const failedSyncsAreRetried: ClusterProperty = {
  id: "workloads/batch/failed-syncs-are-retried",
  kind: "always",
  summary:
    "The controllers of Jobs, CronJobs, budgets, ReplicaSets and DaemonSets queue a key again if a request of its sync has failed.",
  source:
    "kubernetes pkg/controller/{job,cronjob,ttlafterfinished,disruption,replicaset,daemon}, processNextWorkItem: AddRateLimited after an error",
  monitor(context) {
    const leaders = leadersOf(context);
    for (const controller of CONTROLLERS)
      leaders.listen(controller, {
        ended({ leader, key, sent }, isRetried) {
          if (isRetried) return;
          const failed = sent.find((one, at) => {
            // The real controller only logs that it could not trim a history (cronjob_controllerv2.go, deleteJob).
            if (controller === "cronjob" && one.request.verb === "delete") return false;
            return mayPass(one) && !isMadeGood(one, sent.slice(at + 1));
          });
          if (failed === undefined) return;
          const { verb, resource } = failed.request;
          context.violate(`${leader.id} does not retry ${controller} ${key} after it failed to ${verb} ${resource}`);
        },
      });
    return leaders.with();
  },
};

/** Whether a request has failed for a reason that may be temporary. */
function mayPass(exchange: Exchange): boolean {
  const { response } = exchange;
  if (response === null) return true;
  if (response.kind !== "status" || failsWith(exchange, "NamespaceTerminating")) return false;
  return response.status.code >= 429 || failsWith(exchange, "Conflict") || failsWith(exchange, "Forbidden");
}

/**
 * Whether a failed status write was made up for by a later successful one in the same sync. A status write replaces the
 * whole earlier status, so no retry is needed then.
 */
function isMadeGood(failed: Exchange, later: readonly Exchange[]): boolean {
  return statusWritten(failed) !== null && later.some((one) => statusWritten(one) !== null && isAccepted(one));
}
