import type { ReplicaSetConfig } from "../../../models/controllers/replicaset/types.ts";
import type { ApiRequest } from "../../../models/machinery/api.ts";
import type { Pod, ReplicaSet } from "../../../models/machinery/kinds/index.ts";
import { isNamespaceTerminating, isSuccess } from "../../../models/machinery/status.ts";
import type { ClusterProperty } from "../../cluster/cluster-property.ts";
import { isActive, isDeleting } from "../../cluster/objects.ts";
import type { Sync } from "../../controllers/sync.ts";
import { sizeOf } from "./replicasets.ts";
import { checkRequests, createdBy, deletedBy, membersIn } from "./workload-syncs.ts";

export const replicaSetChangesAreJustified: ClusterProperty = {
  id: "workloads/apps/replicaset-changes-are-justified",
  kind: "always",
  components: ["replicaset"],
  summary:
    "A sync of a ReplicaSet creates only missing pods and deletes only surplus ones, within its burst, and begins no batch after a failed one.",
  source: "kubernetes pkg/controller/replicaset/replica_set.go, manageReplicas and slowStartBatch",
  monitor: (context) => checkRequests(context, { replicaset: checkRequest }),
};

function checkRequest(sync: Sync<ReplicaSet>, request: ApiRequest): string | null {
  const deleted = deletedBy(request, "pods");
  if (deleted === null && createdBy(request, "pods") === null) return null;
  const does = deleted === null ? "creates a pod" : `deletes pod ${deleted}`;
  if (isDeleting(sync.owner)) return `${does}, but the set is being deleted`;
  const active = membersIn<Pod>(sync, "pods").filter(isActive);
  const earlier = sync.exchanges.filter((one) => one.request.resource === "pods" && one.request.verb === request.verb);
  const due = (sizeOf(sync.owner) - active.length) * (deleted === null ? 1 : -1);
  if (earlier.length >= due)
    return `${does} after ${earlier.length} others, but it saw ${active.length} active pods and wants ${sizeOf(sync.owner)}`;
  const { burstReplicas } = sync.config as ReplicaSetConfig;
  if (earlier.length >= burstReplicas) return `${does} beyond its burst of ${burstReplicas}`;
  if (deleted === null) return afterFailedBatch(sync) ? `${does} although its last batch had a failure` : null;
  return active.some(({ metadata }) => metadata.name === deleted) ? null : `${does}, which is no active pod of the set`;
}

/**
 * Whether a sync's next pod creation would begin another slow-start batch (of 1, 2, 4, … pods) although a creation in
 * an earlier batch has failed. The controller must stop instead.
 */
export function afterFailedBatch({ exchanges }: Sync): boolean {
  const creations = exchanges.filter(({ request }) => createdBy(request, "pods") !== null);
  const failed = creations.findIndex(({ response }) => !isSuccess(response) && !isNamespaceTerminating(response));
  const batchOf = (index: number) => 31 - Math.clz32(index + 1);
  return failed >= 0 && batchOf(creations.length) > batchOf(failed);
}
