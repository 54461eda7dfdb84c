import type { PodWorker } from "../../models/kubelet/types.ts";
import { MEMORY_PRESSURE_TAINT } from "../../models/machinery/well-known.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { tolerates } from "../cluster/desired.ts";
import { isActive } from "../cluster/objects.ts";
import { wantsNode } from "../scheduler/naive/filter.ts";
import { isCritical, podText } from "./kubelet/pods.ts";
import type { KubeletView } from "./kubelet/view.ts";
import { watchKubelets } from "./kubelet/watch.ts";

/**
 * Checks a kubelet's admission by node selector, affinity, taints and memory pressure. `node/refusals-are-due` and
 * `node/admitted-pods-fit` check admission by resources.
 */
export const admissionFollowsTheNode: ClusterProperty = {
  id: "node/admission-follows-the-node",
  kind: "always",
  components: ["kubelet"],
  summary:
    "A kubelet refuses exactly the pods whose node selector, node affinity or tolerations do not match, and under memory pressure those of class BestEffort.",
  source:
    "kubernetes pkg/kubelet/lifecycle/predicate.go, generalFilter; pkg/kubelet/eviction/eviction_manager.go, Admit",
  monitor: (context) =>
    watchKubelets(context, (kubelet) => ({
      changed(worker, old) {
        if (old !== undefined || worker.isRemoved || !isActive(worker.pod)) return;
        const reasons = reasonsAgainst(kubelet, worker);
        if (worker.cause === "rejected") {
          const reason = worker.verdict?.reason ?? "";
          if (reasons[reason] === false)
            kubelet.violate(`refuses ${podText(worker)} as ${reason} without cause`, worker);
          return;
        }
        const reason = Object.keys(reasons).find((one) => reasons[one] === true);
        if (reason !== undefined)
          kubelet.violate(`admits ${podText(worker)} instead of refusing it as ${reason}`, worker);
      },
    })),
};

/** Returns, for each reason with which a kubelet can reject a pod, whether it applies to this pod. */
function reasonsAgainst({ node, state, config }: KubeletView, { pod }: PodWorker): Record<string, boolean> {
  const { tolerations = [] } = pod.spec;
  const metadata = { name: config.node, labels: node?.metadata.labels ?? config.labels };
  const isSpared = isCritical(pod) || tolerates(tolerations, { key: MEMORY_PRESSURE_TAINT, effect: "NoSchedule" });
  return {
    NodeAffinity: !wantsNode(pod, { apiVersion: "v1", kind: "Node", metadata }),
    TaintToleration: (node?.spec?.taints ?? []).some(
      (one) => one.effect === "NoExecute" && !tolerates(tolerations, one),
    ),
    Evicted: state.node.memoryPressure && pod.status?.qosClass === "BestEffort" && !isSpared,
  };
}
