import type { Pod, ReplicaSet } from "../../../models/machinery/kinds/index.ts";
import type { ClusterProperty } from "../../cluster/cluster-property.ts";
import { isActive, isReady, isTrue } from "../../cluster/objects.ts";
import { count, END_OF_TIME, wrongCount } from "./counts.ts";
import { checkIdle, type Idle, lateAvailability, unclaimed } from "./idle.ts";
import { replicaSetCounts, sizeOf } from "./replicasets.ts";

export const idleReplicaSetsAreDone: ClusterProperty = {
  id: "workloads/apps/idle-replicasets-are-done",
  kind: "always",
  components: ["replicaset"],
  summary:
    "A ReplicaSet for which no work is planned has its number of pods, nothing to adopt or release, a right status, and a timer for the next pod that becomes available.",
  source: "kubernetes pkg/controller/replicaset/replica_set.go, syncReplicaSet and its event handlers",
  monitor: (context) => checkIdle(context, "replicaset", ["pods"], workLeft),
};

function workLeft(idle: Idle<ReplicaSet>): string | null {
  const { owner: set, view, wakeAt } = idle;
  const pods = view.membersOf<Pod>("pods", set);
  const active = count(pods, isActive);
  if (active !== sizeOf(set)) return `it has ${active} of ${sizeOf(set)} pods`;
  if (isTrue(set.status?.conditions, "ReplicaFailure")) return "its status still has ReplicaFailure";
  const { availableReplicas = 0, ...counts } = replicaSetCounts(set, pods, END_OF_TIME);
  return (
    unclaimed(idle, "pods", isActive) ??
    wrongCount(set.status, wakeAt === null ? { ...counts, availableReplicas } : counts) ??
    lateAvailability(idle, pods.filter(isActive).filter(isReady), set.status?.availableReplicas)
  );
}
