import type { Pod, PodDisruptionBudget } from "../../models/machinery/kinds/index.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { type Decided, decisionsOf, evidenceOf, informed } from "./decisions.ts";
import { priorityOf } from "./feasible.ts";
import { choiceOn, isBetter } from "./victims.ts";

export const victimsAreNeeded: ClusterProperty = {
  id: "scheduler/victims-are-needed",
  kind: "always",
  summary: "Preempted pods are less important, none of them could have stayed, and no other node would have cost less.",
  source:
    "kubernetes pkg/scheduler/framework/plugins/defaultpreemption/default_preemption.go, SelectVictimsOnNode; pkg/scheduler/framework/preemption/preemption.go, pickOneNodeForPreemption",
  monitor(context) {
    const decisions = decisionsOf(context);
    decisions.listen((decided) => {
      if (decided.decision.nominated === "") return;
      const wrong = whatIsWrong(decided);
      if (wrong !== null) context.violate(wrong, evidenceOf(decided));
    });
    return decisions.with();
  },
};

function whatIsWrong(decided: Decided): string | null {
  const { pod, decision, known, name } = decided;
  const { nominated } = decision;
  const victims = decision.victims.map((info) => info.pod);
  const equal = victims.find((victim) => priorityOf(victim) >= priorityOf(pod));
  if (equal !== undefined)
    return `${equal.metadata.name} of priority ${priorityOf(equal)} is preempted for ${name} of priority ${priorityOf(pod)}`;
  const budgets = informed(decided.state, "poddisruptionbudgets").map(([, object]) => object as PodDisruptionBudget);
  const node = known.cluster.nodes.find(({ metadata }) => metadata.name === nominated);
  const own = node === undefined ? null : choiceOn(known, pod, node, budgets);
  if (own === null) return `${name} is nominated to ${nominated}, but does not fit there whatever is preempted`;
  const named = (list: readonly Pod[]) =>
    list
      .map(({ metadata }) => metadata.name)
      .sort()
      .join(", ");
  if (own.victims.length === 0 && victims.length > 0)
    return `${named(victims)} on ${nominated} are preempted for ${name}, but it fits there without a victim`;
  if (named(own.victims) !== named(victims))
    return `${named(victims)} on ${nominated} are preempted for ${name}, but ${named(own.victims)} would be enough`;
  for (const other of known.cluster.nodes) {
    const choice = other === node ? null : choiceOn(known, pod, other, budgets);
    if (choice === null || !isBetter(choice, own)) continue;
    const better =
      choice.victims.length === 0
        ? `it fits on ${other.metadata.name} without a victim`
        : `${named(choice.victims)} on ${other.metadata.name} would cost less`;
    return `${named(victims)} on ${nominated} are preempted for ${name}, but ${better}`;
  }
  return null;
}
