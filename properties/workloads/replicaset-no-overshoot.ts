import type { ReplicaSet } from "../../models/machinery/kinds/index.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { isDeleting } from "../cluster/objects.ts";
import { eachSession } from "../controllers/leaders.ts";
import { sizeOf } from "./apps/replicasets.ts";
import { checkCreations } from "./known-pods.ts";

/**
 * Checks that a ReplicaSet's controller requests no pod beyond the replicas, according to its own view: the set with
 * which its sync began, its cache of pods (while that is less than 5 min behind), and the pods that it has requested
 * itself.
 */
export const replicaSetNoOvershoot: ClusterProperty = {
  id: "workloads/replicaset-no-overshoot",
  kind: "always",
  components: ["replicaset"],
  summary: "A ReplicaSet's controller requests no pod beyond the replicas, and none for a set that is being deleted.",
  source:
    'kubernetes pkg/controller/replicaset/replica_set.go, manageReplicas, and controller_utils.go, ControllerExpectations: "the controller will not act before its expectations are met or expired"; kubernetes#41675, #57191',
  monitor: eachSession((session) =>
    checkCreations<ReplicaSet>(session, "replicaset", ({ owner }, known) => {
      if (isDeleting(owner)) return ", which it knows is being deleted";
      return known.length < sizeOf(owner)
        ? null
        : `, though it knows of ${known.length}, and the set wants only ${sizeOf(owner)}`;
    }),
  ),
};
