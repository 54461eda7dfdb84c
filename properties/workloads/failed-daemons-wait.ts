import type { Pod } from "../../models/machinery/kinds/index.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { isDeleting, uidOf } from "../cluster/objects.ts";
import { eachSession } from "../controllers/leaders.ts";
import { checkCreations } from "./known-pods.ts";
import { nodeOf } from "./one-daemon-pod-on-a-node.ts";

/**
 * The maximum number of failed pods that may remain on a node when a DaemonSet creates another. An old pod and a new
 * one may fail together, and the sync that replaces them also deletes them.
 */
const FAILED_MAX = 2;

/**
 * Checks that a DaemonSet does not pile up failed pods on a node. If pods fail there again and again, the controller
 * waits longer each time before it deletes and replaces them.
 */
export const failedDaemonsWait: ClusterProperty = {
  id: "workloads/failed-daemons-wait",
  kind: "always",
  components: "cluster",
  summary: "A DaemonSet's controller creates no pod on a node where more than two failed ones are left.",
  source:
    'kubernetes pkg/controller/daemon/daemon_controller.go, podsShouldBeOnNode: "We need to avoid hot looping and backoff"; kubernetes#65240, kubernetes#124388',
  monitor: eachSession((session) =>
    checkCreations(session, "daemonset", ({ owner }, _known, pod) => {
      const failed = session.view
        .controlledBy<Pod>("pods", uidOf(owner))
        .filter((one) => nodeOf(one) === nodeOf(pod) && one.status?.phase === "Failed" && !isDeleting(one));
      return failed.length > FAILED_MAX ? ` on ${nodeOf(pod)}, where ${failed.length} failed pods are left` : null;
    }),
  ),
};
