import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { checkDecisions } from "./decisions.ts";
import { naiveRefusals } from "./feasible.ts";

/**
 * Checks that the node chosen for a pod passes every filter, based on what the scheduler knew: the nodes and pods of
 * its snapshot, assumed and nominated pods, claims and volumes.
 */
export const boundPodsPassedFilters: ClusterProperty = {
  id: "scheduler/bound-pods-passed-filters",
  kind: "always",
  components: ["scheduler"],
  summary: "The node that a pod gets passes every filter, with assumed and nominated pods counted.",
  source: "kubernetes pkg/scheduler/schedule_one.go, findNodesThatPassFilters; kubernetes#72013",
  monitor: (context) =>
    checkDecisions(context, (decided) => {
      const { known, pod, decision, name } = decided;
      if (decision.node === "") return null;
      const against =
        decided.node === undefined ? ["the node does not exist"] : naiveRefusals(known, pod, decided.node);
      return against.length === 0 ? null : `${name} gets ${decision.node}, although it must not: ${against.join(", ")}`;
    }),
};
