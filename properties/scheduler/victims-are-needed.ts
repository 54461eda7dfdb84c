import type { Pod, PodDisruptionBudget } from "../../models/machinery/kinds/index.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { keyOf } from "../cluster/objects.ts";
import { type Decided, decisionsOf, evidenceOf, informed } from "./decisions.ts";
import { priorityOf } from "./feasible.ts";
import { podsOn } from "./naive/filter.ts";
import { requested } from "./naive/requests.ts";
import { type Choice, choiceOn, isBetter } from "./victims.ts";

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
  const usual = node === undefined ? null : choiceOn(known, pod, node, budgets);
  if (usual === null) return `${name} is nominated to ${nominated}, but does not fit there whatever is preempted`;
  const named = (list: readonly Pod[]) =>
    list
      .map(({ metadata }) => metadata.name)
      .sort()
      .join(", ");
  // The real scheduler takes pods of the same importance in any order, and a pod that has not started as starting now.
  const { wall } = decided;
  const spared = podsOn(known.cluster, node!)
    .map(keyOf)
    .filter((key) => !victims.some((victim) => keyOf(victim) === key));
  // Usually the victims come last. They may also come earlier, because pods that would violate a budget are spared first.
  let real: Choice | null = null;
  for (let place = spared.length; place >= 0 && real === null; place--) {
    const rank = (one: Pod) => (spared.includes(keyOf(one)) ? spared.indexOf(keyOf(one)) : place - 0.5);
    const choice = choiceOn(known, pod, node!, budgets, { wall, byTie: (one, two) => rank(one) - rank(two) })!;
    if (named(choice.victims) === named(victims)) real = choice;
  }
  const own = real ?? usual;
  if (own.victims.length === 0 && victims.length > 0)
    return `${named(victims)} on ${nominated} are preempted for ${name}, but it fits there without a victim`;
  if (named(own.victims) !== named(victims))
    return `${named(victims)} on ${nominated} are preempted for ${name}, but ${named(own.victims)} would be enough`;
  for (const other of known.cluster.nodes) {
    const choice = other === node ? null : choiceOn(known, pod, other, budgets);
    if (choice === null || !isBetter(choice, usual)) continue;
    // The cost of that node may depend on the order of its pods of the same importance.
    const bySize = (one: Pod, two: Pod) => requested(one, "cpu") - requested(two, "cpu");
    const orders = [bySize, (one: Pod, two: Pod) => bySize(two, one)];
    if (!orders.every((byTie) => isBetter(choiceOn(known, pod, other, budgets, { wall, byTie })!, own))) continue;
    const better =
      choice.victims.length === 0
        ? `it fits on ${other.metadata.name} without a victim`
        : `${named(choice.victims)} on ${other.metadata.name} would cost less`;
    return `${named(victims)} on ${nominated} are preempted for ${name}, but ${better}`;
  }
  return null;
}
