import type { Node } from "../../models/machinery/kinds/index.ts";
import { NOT_READY_TAINT, UNREACHABLE_TAINT } from "../../models/machinery/well-known.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { clusterLedgerOf } from "../cluster/ledger.ts";
import { isTrue } from "../cluster/objects.ts";

/** The taints of nodes that are not ready, or are unknown. */
export const LIFECYCLE_TAINTS: readonly string[] = [NOT_READY_TAINT, UNREACHABLE_TAINT];

/**
 * Checks that a node whose kubelet is up eventually becomes ready and loses its not-ready and unreachable taints.
 * Pending evictions are cancelled together with the taints. If a late eviction still deletes a pod, the pod's owner
 * replaces it.
 */
export const recoveredNodesAreUntainted: ClusterProperty = {
  id: "workloads/recovered-nodes-are-untainted",
  kind: "eventually",
  components: "cluster",
  summary: "A node whose kubelet is up is ready, and has no taint left from when it was not.",
  source:
    "kubernetes pkg/controller/nodelifecycle/node_lifecycle_controller.go, processTaintBaseEviction, markNodeAsReachable; pkg/controller/tainteviction",
  monitor(context) {
    const ledger = clusterLedgerOf(context);
    return ledger.with({
      pending() {
        const up = new Set<string>();
        for (const { config, status } of context.processes)
          if (config.kind === "kubelet" && status === "up") up.add(config.node);
        for (const { key, object: node } of ledger.all<Node>("nodes").values()) {
          if (!up.has(key)) continue;
          if (!isTrue(node.status?.conditions, "Ready")) return `node ${key} is not ready, but its kubelet is up`;
          const taint = node.spec?.taints?.find((one) => LIFECYCLE_TAINTS.includes(one.key));
          if (taint !== undefined) return `node ${key} is ready, but still has the taint ${taint.key}:${taint.effect}`;
        }
        return null;
      },
    });
  },
};
