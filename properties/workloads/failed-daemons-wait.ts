import type { Pod } from "../../models/machinery/kinds/index.ts";
import { callLedgerOf } from "../cluster/calls.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { controllerOf, isDeleting } from "../cluster/objects.ts";
import { openCallOf } from "../controllers/manager-steps.ts";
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
  summary: "A DaemonSet's controller creates no pod on a node where more than two failed ones are left.",
  source:
    'kubernetes pkg/controller/daemon/daemon_controller.go, podsShouldBeOnNode: "We need to avoid hot looping and backoff"; kubernetes#65240, kubernetes#124388',
  monitor(context) {
    const calls = callLedgerOf(context);
    calls.listen({
      resources: ["pods"],
      called({ id, request }, process) {
        if (request.verb !== "create" || request.resource !== "pods" || request.subresource !== "") return;
        const owner = controllerOf(request.object);
        if (owner?.kind !== "DaemonSet") return;
        const view = openCallOf(process.state, id)?.view;
        if (view === undefined) return;
        const node = nodeOf(request.object as Pod);
        const failed = view
          .controlledBy<Pod>("pods", owner.uid)
          .filter((pod) => nodeOf(pod) === node && pod.status?.phase === "Failed" && !isDeleting(pod));
        if (failed.length > FAILED_MAX)
          context.violate(
            `${process.id} creates another pod for DaemonSet ${owner.name} on ${node}, where ${failed.length} failed pods are left`,
          );
      },
    });
    return calls.with();
  },
};
