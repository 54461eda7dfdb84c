import type { ApiRequest } from "../../models/machinery/api.ts";
import type { StatefulSet, StatefulSetStatus } from "../../models/machinery/kinds/index.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { isDeleting } from "../cluster/objects.ts";
import type { Sync } from "../controllers/sync.ts";
import { sizeOf } from "./apps/replicasets.ts";
import { revisionsIn } from "./apps/revisions.ts";
import { checkRequests, updatedBy } from "./apps/workload-syncs.ts";

/**
 * Checks that a StatefulSet reports an update as done exactly when all of its pods are updated and available, whatever
 * its strategy; ready pods are not enough. A status reports the end of an update by making the new revision the current
 * one.
 */
export const updatesEndAvailable: ClusterProperty = {
  id: "workloads/updates-end-available",
  kind: "always",
  components: "cluster",
  summary: "A StatefulSet reports an update as done exactly when all of its pods are updated and available.",
  source:
    'kubernetes concepts, StatefulSet, minReadySeconds: "This is used to check progression of a rollout"; API, StatefulSetStatus: currentRevision; kubernetes#136831, kubernetes#73492',
  monitor: (context) => checkRequests(context, { statefulset: checkRequest }),
};

function checkRequest(sync: Sync<StatefulSet>, request: ApiRequest): string | null {
  const status = updatedBy<StatefulSet>(request, "statefulsets")?.status;
  if (status === undefined || isDeleting(sync.owner)) return null;
  return endsTooLate(sync.owner, status) ?? endsTooSoon(sync, status);
}

function endsTooLate(set: StatefulSet, status: StatefulSetStatus): string | null {
  const { replicas, updatedReplicas, availableReplicas, currentRevision, updateRevision } = status;
  const isDone = [replicas, updatedReplicas, availableReplicas].every((number = 0) => number === sizeOf(set));
  if (!isDone || currentRevision === updateRevision) return null;
  return `writes that its update is not done, but all pods are updated and available: the current revision is still ${currentRevision}`;
}

function endsTooSoon(sync: Sync<StatefulSet>, status: StatefulSetStatus): string | null {
  const before = sync.owner.status?.currentRevision;
  if (status.currentRevision === before) return null;
  // If the sync does not find the current revision, the new one replaces it without an update.
  if (!revisionsIn(sync).some(({ metadata }) => metadata.name === before)) return null;
  const { availableReplicas = 0, replicas, currentRevision, updateRevision } = status;
  if (currentRevision !== updateRevision || availableReplicas >= replicas) return null;
  return `writes that its update is done, but only ${availableReplicas} of ${replicas} pods are available`;
}
