import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { checkDecisions, type Decided } from "./decisions.ts";
import { choiceOn, mayPreempt } from "./victims.ts";

export const preemptsWhenAllowed: ClusterProperty = {
  id: "scheduler/preempts-when-allowed",
  kind: "always",
  components: ["scheduler", "first-decisions"],
  summary: "A pod preempts if that makes room, unless its policy is Never or its last victims are still terminating.",
  source:
    "kubernetes concepts, Pod Priority and Preemption: Non-preempting PriorityClass; pkg/scheduler/framework/plugins/defaultpreemption/default_preemption.go, PodEligibleToPreemptOthers",
  monitor: (context) => checkDecisions(context, whatIsWrong),
};

function whatIsWrong(decided: Decided): string | null {
  const { preemptor: pod, known, decision, name } = decided;
  if (decision.node !== "" || decided.isError) return null;
  const isAllowed = mayPreempt(decided);
  if (decision.nominated !== "") {
    if (isAllowed !== false) return null;
    const why =
      pod.spec.preemptionPolicy === "Never"
        ? "its preemptionPolicy is Never"
        : `its victims on ${pod.status?.nominatedNodeName} are still terminating`;
    return `${name} preempts pods on ${decision.nominated}, although ${why}`;
  }
  if (isAllowed !== true || decision.changedPod !== undefined) return null;
  const node = known.cluster.nodes.find((one) => choiceOn(known, pod, one, []) !== null);
  return node === undefined ? null : `${name} preempts no pods, although that would make room on ${node.metadata.name}`;
}
