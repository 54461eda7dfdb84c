import { updateRequest } from "../../../models/machinery/client/requests.ts";
import type { DaemonSet, Deployment, ReplicaSet, StatefulSet } from "../../../models/machinery/kinds/index.ts";
import { isAlreadyExists, isNamespaceTerminating, isSuccess } from "../../../models/machinery/status.ts";
import type { ClusterProperty } from "../../cluster/cluster-property.ts";
import { conditionOf } from "../../cluster/objects.ts";
import { leadersOf } from "../../controllers/leaders.ts";
import { type Exchange, resourceOf, type Sync } from "../../controllers/sync.ts";
import { afterFailedClaim } from "./adoptions-are-justified.ts";
import { wrongCount } from "./counts.ts";
import { CREATE_ERROR, hasDeadline } from "./deployment-progress-is-reported.ts";
import { deploymentCounts, scalesDownInRollout, setsIn } from "./deployments.ts";
import { claimsRevisions } from "./revisions.ts";
import { STATUS_CHECKS } from "./statuses-match-the-view.ts";
import {
  type ControllerName,
  createdBy,
  followSyncs,
  type RequestCheck,
  reportSync,
  type Subjects,
} from "./workload-syncs.ts";

/**
 * Checks the status of a workload whose syncs fail, for example at a quota. Its controller keeps retrying and is never
 * idle, so `idle-*-are-done` does not look at it.
 */
export const failedSyncsWriteTheirStatus: ClusterProperty = {
  id: "workloads/apps/failed-syncs-write-their-status",
  kind: "always",
  components: ["replicaset", "deployment", "statefulset", "daemonset"],
  summary:
    "A sync that fails to create or delete a pod, a claim or a ReplicaSet, or to scale down in a rolling update, still updates the status of its workload.",
  source:
    "kubernetes pkg/controller: syncReplicaSet; statefulset, performUpdate; syncDaemonSet; deployment, getNewReplicaSet, rolloutRolling; kubernetes#113787",
  monitor(context) {
    const watch = <C extends ControllerName>(controller: C, outdated: (sync: Sync<Subjects[C]>) => string | null) =>
      followSyncs(context, controller, (sync, request) => {
        if (request !== null) return;
        const at = sync.exchanges.findIndex(isFailedChange);
        const writesStatus = (one: Exchange) => one.request.resource === resourceOf(controller);
        if (at < 0 || sync.exchanges.slice(at).some(writesStatus)) return;
        const why = outdated(sync);
        const { verb, resource } = sync.exchanges[at]!.request;
        if (why !== null)
          reportSync(context, sync, `fails to ${verb} ${resource}, and then leaves a status that is outdated: ${why}`);
      });
    watch("replicaset", (sync) => outdatedBy(STATUS_CHECKS.replicaset, sync));
    watch("statefulset", (sync) => outdatedBy(STATUS_CHECKS.statefulset, sync));
    watch("daemonset", (sync) => outdatedBy(STATUS_CHECKS.daemonset, sync));
    watch("deployment", (sync) => unreportedCreation(sync) ?? outdatedRollout(sync));
    return leadersOf(context).with();
  },
};

const CHANGED = ["pods", "persistentvolumeclaims", "replicasets"];

function isFailedChange({ request, response }: Exchange): boolean {
  const { verb, resource } = request;
  const scales = verb === "update" && resource === "replicasets" && request.subresource !== "status";
  return (verb === "create" || verb === "delete" || scales) && CHANGED.includes(resource) && !isSuccess(response);
}

/** Describes why a sync could not have written the status that its owner already has, or returns null if it could. */
function outdatedBy<O extends ReplicaSet | StatefulSet | DaemonSet>(check: RequestCheck<O>, sync: Sync<O>) {
  const { owner, moments } = sync;
  // A DaemonSet claims its pods again before it counts them (daemon_controller.go, updateDaemonSetStatus).
  if (claimsRevisions(sync) || afterFailedClaim(sync)) return null;
  const unchanged = updateRequest({ ...owner, status: owner.status ?? {} } as O, "status");
  const reasons = moments.map((moment) => check(sync, unchanged, moment));
  const observed = { observedGeneration: owner.metadata.generation ?? 0 };
  return wrongCount(owner.status, observed) ?? (reasons.includes(null) ? null : reasons[0]!);
}

/** A rolling update writes its status after it has failed to scale an old set down. Other failures may end the sync. */
function outdatedRollout(sync: Sync<Deployment>): string | null {
  const { owner, exchanges } = sync;
  const goesOn = scalesDownInRollout(sync, exchanges.findLast(isFailedChange)!.request);
  return goesOn ? wrongCount(owner.status, deploymentCounts(owner, setsIn(sync))) : null;
}

function unreportedCreation({ owner, exchanges }: Sync<Deployment>): string | null {
  const { request, response } = exchanges.find(isFailedChange)!;
  if (createdBy(request, "replicasets") === null || isAlreadyExists(response) || isNamespaceTerminating(response))
    return null;
  const isReported = conditionOf(owner.status?.conditions, "Progressing")?.reason === CREATE_ERROR;
  return isReported || !hasDeadline(owner) ? null : `Progressing does not have the reason ${CREATE_ERROR}`;
}
