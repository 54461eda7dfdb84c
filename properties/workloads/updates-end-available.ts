import type { ApiRequest } from "../../models/machinery/api.ts";
import type { StatefulSet } from "../../models/machinery/kinds/index.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { isDeleting } from "../cluster/objects.ts";
import type { Sync } from "../controllers/sync.ts";
import { revisionsIn } from "./apps/revisions.ts";
import { checkRequests, updatedBy } from "./apps/workload-syncs.ts";

/**
 * Checks that a StatefulSet reports an update as done only when all of its pods are available; ready pods are not
 * enough. A status reports the end of an update by making the new revision the current one.
 */
export const updatesEndAvailable: ClusterProperty = {
  id: "workloads/updates-end-available",
  kind: "always",
  summary: "A StatefulSet reports an update as done only when all of its pods are available.",
  source:
    'kubernetes concepts, StatefulSet, minReadySeconds: "This is used to check progression of a rollout"; kubernetes#136831',
  monitor: (context) => checkRequests(context, { statefulset: checkRequest }),
};

function checkRequest(sync: Sync<StatefulSet>, request: ApiRequest): string | null {
  const status = updatedBy<StatefulSet>(request, "statefulsets")?.status;
  const before = sync.owner.status?.currentRevision;
  if (status === undefined || status.currentRevision === before || isDeleting(sync.owner)) return null;
  // If the sync does not find the current revision, the new one replaces it without an update.
  if (!revisionsIn(sync).some(({ metadata }) => metadata.name === before)) return null;
  const { availableReplicas = 0, replicas, currentRevision, updateRevision } = status;
  if (currentRevision !== updateRevision || availableReplicas >= replicas) return null;
  return `writes that its update is done, but only ${availableReplicas} of ${replicas} pods are available`;
}
