import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { isDeleting } from "../cluster/objects.ts";
import { watchCountedCreations } from "./apps/counted-creations.ts";
import { sizeOf } from "./apps/replicasets.ts";

/**
 * Checks that a ReplicaSet's controller requests no pod beyond the replicas, according to its own view: the set with
 * which its sync began, its cache of pods (while that is less than 5 min behind), and the pods that it has requested
 * itself.
 */
export const replicaSetNoOvershoot: ClusterProperty = {
  id: "workloads/replicaset-no-overshoot",
  kind: "always",
  summary: "A ReplicaSet's controller requests no pod beyond the replicas, and none for a set that is being deleted.",
  source:
    'kubernetes pkg/controller/replicaset/replica_set.go, manageReplicas, and controller_utils.go, ControllerExpectations: "the controller will not act before its expectations are met or expired"; kubernetes#41675, #57191',
  monitor: (context) =>
    watchCountedCreations(context, "replicaset", ({ process, owner, known, seen }, set) => {
      const made = known.length - seen;
      if (known.length >= sizeOf(set))
        context.violate(
          `${process.id} creates another pod for ReplicaSet ${owner.name}, though it has seen ${seen}${made === 0 ? "" : ` and has just created ${made}`}, and the set wants only ${sizeOf(set)}`,
          { uid: owner.uid, pods: known.map(({ metadata }) => metadata.name) },
        );
      else if (isDeleting(set))
        context.violate(`${process.id} creates a pod for ReplicaSet ${owner.name}, which it knows is being deleted`, {
          uid: owner.uid,
        });
    }),
};
