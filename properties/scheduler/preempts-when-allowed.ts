import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { type Decided, decisionsOf, evidenceOf } from "./decisions.ts";
import { choiceOn, mayPreempt } from "./victims.ts";

export const preemptsWhenAllowed: ClusterProperty = {
  id: "scheduler/preempts-when-allowed",
  kind: "always",
  components: ["scheduler", "first-decisions"],
  summary: "A pod preempts if that makes room, unless its policy is Never or its last victims are still terminating.",
  source:
    "kubernetes concepts, Pod Priority and Preemption: Non-preempting PriorityClass; pkg/scheduler/framework/plugins/defaultpreemption/default_preemption.go, PodEligibleToPreemptOthers",
  monitor(context) {
    const decisions = decisionsOf(context);
    decisions.listen((decided) => {
      if (decided.decision.node !== "" || decided.isError) return;
      const wrong = whatIsWrong(decided);
      if (wrong !== null) context.violate(`${decided.name} ${wrong}`, evidenceOf(decided));
    });
    return decisions.with();
  },
};

function whatIsWrong(decided: Decided): string | null {
  const { preemptor: pod, known, decision } = decided;
  const isAllowed = mayPreempt(decided);
  if (decision.nominated !== "") {
    if (isAllowed !== false) return null;
    const why =
      pod.spec.preemptionPolicy === "Never"
        ? "its preemptionPolicy is Never"
        : `its victims on ${pod.status?.nominatedNodeName} are still terminating`;
    return `preempts pods on ${decision.nominated}, although ${why}`;
  }
  if (isAllowed !== true || decision.changedPod !== undefined) return null;
  const node = known.cluster.nodes.find((one) => choiceOn(known, pod, one, []) !== null);
  return node === undefined ? null : `preempts no pods, although that would make room on ${node.metadata.name}`;
}
