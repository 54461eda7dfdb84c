import type { Pod } from "../../models/machinery/kinds/index.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { clusterLedgerOf } from "../cluster/ledger.ts";
import { contestedExemption, contestedPods, waitsForNode } from "./feasible.ts";

/**
 * Ignores pods that anti-affinity keeps out of a whole zone: the pods in their way may be created again on another node
 * of the zone, and be preempted again.
 */
export const nominationsEnd: ClusterProperty = {
  id: "scheduler/nominations-end",
  kind: "eventually",
  summary: "A pod for which others were preempted is bound, or loses its nomination.",
  source:
    "kubernetes concepts, Pod Priority and Preemption: nominatedNodeName; pkg/scheduler/framework/preemption/preemption.go, Preempt: cleared where preemption cannot help; kubernetes#72124, #93505; concepts, Pod Priority and Preemption, Cross node preemption",
  monitor(context) {
    const ledger = clusterLedgerOf(context);
    return ledger.with({
      pending() {
        const contested = contestedPods(ledger);
        for (const { key, object: pod } of ledger.all<Pod>("pods").values()) {
          const node = pod.status?.nominatedNodeName ?? "";
          if (node !== "" && waitsForNode(pod) && !contested.includes(pod))
            return `pod ${key} is nominated to ${node}, but neither bound nor released`;
        }
        return null;
      },
      exemptions: () => contestedPods(ledger).map(contestedExemption),
    });
  },
};
