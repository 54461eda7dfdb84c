import type { ClusterTypes } from "../../models/cluster/types.ts";
import type { Namespace, Node, Pod } from "../../models/machinery/kinds/index.ts";
import type { ProcessView } from "../engine/simulator/system.ts";
import { isNodeReady } from "../kubernetes/cluster/driver/nodes.ts";
import { podHealth } from "../kubernetes/cluster/driver/status.ts";
import { cachedObjects } from "../kubernetes/cluster/system/objects.ts";

/**
 * Whether the cluster has converged, so that only client requests and the passing of wall-clock time can change
 * anything.
 */
export function isSettled(processes: readonly ProcessView<ClusterTypes>[]): boolean {
  return (
    cachedObjects<Node>(processes, "nodes").every(isNodeReady) &&
    cachedObjects<Namespace>(processes, "namespaces").every(({ status }) => status?.phase !== "Terminating") &&
    cachedObjects<Pod>(processes, "pods").every(
      (pod) =>
        pod.metadata.deletionTimestamp === undefined &&
        // A task that runs will end.
        (podHealth(pod) === "ready" ? pod.spec.restartPolicy === "Always" : podHealth(pod) !== "unready"),
    )
  );
}
