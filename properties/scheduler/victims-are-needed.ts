import type { Node, Pod, PodDisruptionBudget } from "../../models/machinery/kinds/index.ts";
import { describeMismatch } from "../../src/engine/checkers/mismatch.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { keyOf } from "../cluster/objects.ts";
import { checkDecisions, type Decided, informed } from "./decisions.ts";
import { priorityOf } from "./feasible.ts";
import { podsOn } from "./naive/filter.ts";
import { requested } from "./naive/requests.ts";
import { type Choice, choiceOn, countsAgainst, decidingCriterion, isBetter } from "./victims.ts";

export const victimsAreNeeded: ClusterProperty = {
  id: "scheduler/victims-are-needed",
  kind: "always",
  components: ["scheduler", "first-decisions"],
  summary: "Preempted pods are less important, none of them could have stayed, and no other node would have cost less.",
  source:
    "kubernetes pkg/scheduler/framework/plugins/defaultpreemption/default_preemption.go, SelectVictimsOnNode; pkg/scheduler/framework/preemption/preemption.go, pickOneNodeForPreemption",
  monitor: (context) => checkDecisions(context, whatIsWrong),
};

function whatIsWrong(decided: Decided): string | null {
  const { preemptor: pod, decision, known, name } = decided;
  const { nominated } = decision;
  if (nominated === "") return null;
  const victims = decision.victims.map((info) => info.pod);
  const equal = victims.find((victim) => priorityOf(victim) >= priorityOf(pod));
  if (equal !== undefined)
    return `${equal.metadata.name} of priority ${priorityOf(equal)} is preempted for ${name} of priority ${priorityOf(pod)}`;
  // The search for victims has mixed the filters' state of the earlier pod with the later one.
  if (decision.changedPod !== undefined) return null;
  const budgets = informed<PodDisruptionBudget>(decided.state, "poddisruptionbudgets").map(([, budget]) => budget);
  const node = known.cluster.nodes.find(({ metadata }) => metadata.name === nominated);
  const usual = node === undefined ? null : choiceOn(known, pod, node, budgets);
  if (usual === null) return `${name} is nominated to ${nominated}, but does not fit there whatever is preempted`;
  const named = (list: readonly Pod[]) =>
    list
      .map(({ metadata }) => metadata.name)
      .sort()
      .join(", ");
  const taken = victims.map(keyOf);
  const isTaken = (choice: Choice) =>
    choice.victims.length === taken.length && choice.victims.every((one) => taken.includes(keyOf(one)));
  // The real scheduler takes pods of the same importance in any order, and a pod that has not started as starting now.
  const choicesOn = (on: Node, orders: Iterable<readonly string[]>) =>
    Iterator.from(orders).map((order) => {
      const byTie = (one: Pod, two: Pod) => order.indexOf(keyOf(one)) - order.indexOf(keyOf(two));
      return choiceOn(known, pod, on, budgets, { wall: decided.wall, byTie })!;
    });
  const lowerOn = (on: Node) => podsOn(known.cluster, on).filter((one) => priorityOf(one) < priorityOf(pod));
  const spared = lowerOn(node!)
    .map(keyOf)
    .filter((key) => !taken.includes(key));
  const ownChoices = () =>
    [ordersOf(spared, taken), ordersOfTies(lowerOn(node!))]
      .values()
      .flatMap((orders) => choicesOn(node!, orders))
      .filter(isTaken);
  const own = ownChoices().next().value ?? usual;
  if (own.victims.length === 0 && victims.length > 0)
    return `${named(victims)} on ${nominated} are preempted for ${name}, but it fits there without a victim`;
  if (!isTaken(own))
    return `the preemption for ${name} on ${nominated} has the wrong ${describeMismatch("victims", own.victims.map(keyOf).sort(), taken.toSorted())}${describeBudgets(budgets, [...victims, ...own.victims])}`;
  for (const other of known.cluster.nodes) {
    const choice = other === node ? null : choiceOn(known, pod, other, budgets);
    if (choice === null || !isBetter(choice, isTaken(usual) ? usual : own)) continue;
    // The costs of both nodes may depend on the order of their pods of the same importance.
    const cheapest = ownChoices().reduce((best, one) => (isBetter(one, best) ? one : best), own);
    if (!choicesOn(other, ordersOfTies(lowerOn(other))).every((one) => isBetter(one, cheapest))) continue;
    const better =
      choice.victims.length === 0
        ? `it fits on ${other.metadata.name} without a victim`
        : `${named(choice.victims)} on ${other.metadata.name} would cost less, by the ${decidingCriterion(choice, isTaken(usual) ? usual : own)}${describeBudgets(budgets, [...victims, ...choice.victims])}`;
    return `${named(victims)} on ${nominated} are preempted for ${name}, but ${better}`;
  }
  return null;
}

/**
 * Returns a clause about the budgets that bear on a choice among some pods. It also names budgets that protect none of
 * them, because the scheduler may have wrongly applied one. Shrinking removes the budgets that do not matter.
 */
function describeBudgets(budgets: readonly PodDisruptionBudget[], pods: readonly Pod[]): string {
  if (budgets.length === 0) return "";
  const covered = pods.filter((pod) => budgets.some((budget) => countsAgainst(pod, budget)));
  const names = budgets.map(
    (budget) => `${keyOf(budget)} disruptionsAllowed=${budget.status?.disruptionsAllowed ?? 0}`,
  );
  return `; the PodDisruptionBudgets (${names.join(", ")}) cover ${[...new Set(covered.map(keyOf))].join(", ") || "none of these pods"}`;
}

/**
 * Yields orders of a node's pods that may lead to these victims. Usually the victims come last. Some or all of them may
 * come earlier, because the last pods in the order violate a budget, and are therefore spared first.
 */
export function* ordersOf(spared: readonly string[], victims: readonly string[]): Generator<readonly string[]> {
  for (let early = 0; early <= victims.length; early++)
    for (let place = spared.length; place >= 0; place--)
      yield [...victims.slice(0, early), ...spared.slice(0, place), ...victims.slice(early), ...spared.slice(place)];
}

/** The number of pods whose subsets {@link ordersOfTies} tries. Each further one doubles the number of orders. */
const TIED_MAX = 8;

/**
 * Yields orders of the pods that share their priority and start time with another one. Each subset comes first once,
 * with the smallest pods first and with the largest first. For up to four pods, these are all orders.
 */
function* ordersOfTies(pods: readonly Pod[]): Generator<readonly string[]> {
  const groups = Map.groupBy(pods, (pod) => `${priorityOf(pod)} ${pod.status?.startTime}`);
  const tied = [...groups.values()].filter(({ length }) => length > 1).flat();
  const keys = tied.toSorted((one, two) => requested(one, "cpu") - requested(two, "cpu")).map(keyOf);
  for (let subset = 0; subset < 2 ** Math.min(keys.length, TIED_MAX); subset++) {
    const first = keys.filter((_, i) => i < TIED_MAX && (subset & (1 << i)) !== 0);
    const order = [...first, ...keys.filter((key) => !first.includes(key))];
    yield order;
    yield order.toReversed();
  }
}
