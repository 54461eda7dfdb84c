import type { DaemonSetConfig } from "../../../models/controllers/daemonset/types.ts";
import type { ApiRequest } from "../../../models/machinery/api.ts";
import type { DaemonSet, Pod } from "../../../models/machinery/kinds/index.ts";
import { isSuccess } from "../../../models/machinery/status.ts";
import type { ClusterProperty } from "../../cluster/cluster-property.ts";
import { isActive, isDeleting, isTerminal } from "../../cluster/objects.ts";
import type { Moment, Sync } from "../../controllers/sync.ts";
import { nodeOf } from "../one-daemon-pod-on-a-node.ts";
import { count } from "./counts.ts";
import { byPlacements, changesPods, eligibilityAt, isSurplus, type Placements, updateBoundsOf } from "./daemonsets.ts";
import { afterFailedBatch } from "./replicaset-changes-are-justified.ts";
import { hasRevision, unlessClaimingRevisions, updateRevisionIn } from "./revisions.ts";
import { checkRequests, createdBy, deletedBy } from "./workload-syncs.ts";

export const daemonSetChangesAreJustified: ClusterProperty = {
  id: "workloads/apps/daemonset-changes-are-justified",
  kind: "always",
  components: ["daemonset"],
  summary:
    "A DaemonSet creates pods only on eligible nodes that need one. It deletes only pods that have ended, are misplaced or surplus, or are due for a rolling update.",
  source:
    "kubernetes pkg/controller/daemon/daemon_controller.go, podsShouldBeOnNode, NodeShouldRunDaemonPod, syncNodes",
  monitor: (context) =>
    checkRequests(context, { daemonset: unlessClaimingRevisions(byPlacements(changesPods, checkRequest)) }),
};

function checkRequest(
  placements: Placements,
  sync: Sync<DaemonSet>,
  request: ApiRequest,
  moment: Moment,
): string | null {
  const { owner: set } = sync;
  if (isDeleting(set)) return "changes pods, but the set is being deleted";
  // Missing pods and the update each have a burst and a slow start of their own.
  const { burstReplicas } = sync.config as DaemonSetConfig;
  const earlier = sync.exchanges.filter((one) => one.request.resource === "pods" && one.request.verb === request.verb);
  if (count(earlier, ({ response }) => isSuccess(response)) >= 2 * burstReplicas) return "goes beyond its burst";
  const { isRolling, surges } = updateBoundsOf(set, placements);
  const update = updateRevisionIn(sync);
  const created = createdBy<Pod>(request, "pods");
  if (created !== null) {
    const does = `creates a pod for node ${nodeOf(created)}`;
    const { eligibility, pods = [] } = placements.get(nodeOf(created)) ?? {};
    const isSurge = surges && pods.some((pod) => !isDeleting(pod));
    if ((isSurge ? eligibilityAt(moment, set, nodeOf(created)) : eligibility) !== "wanted")
      return `${does}, which is not eligible`;
    if (!surges && afterFailedBatch(sync)) return `${does} although its last batch had a failure`;
    if (!surges && earlier.some((one) => nodeOf(createdBy<Pod>(one.request, "pods")!) === nodeOf(created)))
      return `${does} twice`;
    const there = surges ? pods.find((pod) => isActive(pod) && hasRevision(set, pod, update)) : pods[0];
    return there === undefined ? null : `${does}, which has ${there.metadata.name}`;
  }
  const name = deletedBy(request, "pods");
  const pod = [...placements.values()].flatMap(({ pods }) => pods).find(({ metadata }) => metadata.name === name);
  if (pod === undefined || isDeleting(pod)) return `deletes pod ${name}, which is being deleted or is not its own`;
  if (isTerminal(pod) || isSurplus(set, placements, pod, update)) return null;
  if (hasRevision(set, pod, update)) return `deletes pod ${name}, which is wanted and up to date`;
  return isRolling ? null : `updates pod ${name}, but its strategy is OnDelete`;
}
