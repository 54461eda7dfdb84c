import type { Pod } from "../../models/machinery/kinds/index.ts";
import type { ClusterContext, ClusterProperty } from "../cluster/cluster-property.ts";
import { type ClusterLedger, clusterLedgerOf } from "../cluster/ledger.ts";
import { isDeleting, keyOf } from "../cluster/objects.ts";
import { contestedExemption, priorityOf, waitsForNode } from "./feasible.ts";
import { stillContestedPods } from "./repeated-preemptions.ts";

/**
 * Checks that a nominated pod is eventually bound, or loses its nomination. The property ignores pods whose victims may
 * be created again, block them, and be preempted again, and pods whose victims cannot terminate.
 */
export const nominationsEnd: ClusterProperty = {
  id: "scheduler/nominations-end",
  kind: "eventually",
  components: "cluster",
  summary: "A pod for which others were preempted is bound, or loses its nomination.",
  source:
    "kubernetes concepts, Pod Priority and Preemption: nominatedNodeName; pkg/scheduler/framework/preemption/preemption.go, Preempt: cleared where preemption cannot help; kubernetes#72124, #93505; concepts, Pod Priority and Preemption, Cross node preemption",
  monitor(context) {
    const ledger = clusterLedgerOf(context);
    return ledger.with({
      pending() {
        const exempt = [...stillContestedPods(ledger, context.now()), ...stalledPods(context, ledger)];
        for (const { key, object: pod } of ledger.all<Pod>("pods").values()) {
          const node = pod.status?.nominatedNodeName ?? "";
          if (node !== "" && waitsForNode(pod) && !exempt.includes(pod))
            return `pod ${key} is nominated to ${node}, but neither bound nor released`;
        }
        return null;
      },
      exemptions: () => [
        ...stillContestedPods(ledger, context.now()).map(contestedExemption),
        ...stalledPods(context, ledger).map((pod) => ({
          object: `Pod ${keyOf(pod)}`,
          reason: "no kubelet completes the deletion of a victim",
        })),
      ],
    });
  },
};

/**
 * The pods that are nominated to a node without a kubelet, on which a less important pod is being deleted. Even without
 * a grace period that pod stays, if its deletion was interrupted. A scheduler does not delete it again.
 */
function stalledPods({ processes }: ClusterContext, ledger: ClusterLedger): readonly Pod[] {
  const pods = ledger.objects<Pod>("pods");
  return pods.filter((pod) => {
    const node = pod.status?.nominatedNodeName ?? "";
    if (node === "" || !waitsForNode(pod)) return false;
    if (processes.some(({ config }) => config.kind === "kubelet" && config.node === node)) return false;
    return pods.some((one) => one.spec.nodeName === node && isDeleting(one) && priorityOf(one) < priorityOf(pod));
  });
}
