/**
 * An independent implementation of how the scheduler chooses preemption victims, against which its decisions are
 * checked.
 */
import type { Micros } from "../../models/kernel/index.ts";
import type { Node, Pod, PodDisruptionBudget } from "../../models/machinery/kinds/index.ts";
import { conditionOf, isDeleting, microsOf, selects } from "../cluster/objects.ts";
import type { Decided } from "./decisions.ts";
import { fitsOn, type Known, naiveRefusals, priorityOf } from "./feasible.ts";
import { podsOn } from "./naive/filter.ts";

/** Whether a pod has the condition that a scheduler gives its victims. */
export function isMarkedAsVictim({ status }: Pod): boolean {
  const condition = conditionOf(status?.conditions, "DisruptionTarget");
  return condition?.status === "True" && condition.reason === "PreemptionByScheduler";
}

/** The plugins whose refusal of a node no preemption can change. */
const UNRESOLVABLE = ["NodeUnschedulable", "NodeName", "TaintToleration", "NodeAffinity"];

/**
 * Whether a pod that fits nowhere looks for victims (default_preemption.go, PodEligibleToPreemptOthers). It does not
 * while victims are terminating on its nominated node, unless that node has become useless for it. Null if that
 * depends on which of several filters is asked first.
 */
export function mayPreempt({ preemptor: pod, known }: Decided): boolean | null {
  if (pod.spec.preemptionPolicy === "Never") return false;
  const node = known.cluster.nodes.find(({ metadata }) => metadata.name === pod.status?.nominatedNodeName);
  if (node === undefined) return true;
  const isLeaving = (other: Pod) => priorityOf(other) < priorityOf(pod) && isDeleting(other) && isMarkedAsVictim(other);
  if (!podsOn(known.cluster, node).some(isLeaving)) return true;
  if (choiceOn(known, pod, node, []) !== null) return false;
  return naiveRefusals(known, pod, node).some((plugin) => UNRESOLVABLE.includes(plugin)) ? true : null;
}

export interface Choice {
  readonly victims: readonly Pod[];
  /**
   * The costs of this choice of victims, one for each criterion and the most important first. Lower values are better.
   */
  readonly costs: readonly number[];
}

/** The parts of the order of importance that the rules leave open. */
export interface VictimOrder {
  /** Orders pods of the same priority and start time. */
  readonly byTie: (one: Pod, two: Pod) => number;
  /** The start time of a pod that has not started. */
  readonly wall: Micros;
}

const USUAL_ORDER: VictimOrder = { byTie: () => 0, wall: Number.MAX_SAFE_INTEGER };

/**
 * Returns the victims to preempt on a node, or null if there are none or deleting pods does not help.
 */
export function choiceOn(
  known: Known,
  pod: Pod,
  node: Node,
  budgets: readonly PodDisruptionBudget[],
  { byTie, wall }: VictimOrder = USUAL_ORDER,
): Choice | null {
  const startOf = ({ status }: Pod) => (status?.startTime === undefined ? wall : microsOf(status.startTime));
  const { pods } = known.cluster;
  const isThere = ({ spec }: Pod) => spec.nodeName === node.metadata.name;
  const lower = pods.filter((one) => isThere(one) && priorityOf(one) < priorityOf(pod));
  if (lower.length === 0) return null;
  const fits = (gone: ReadonlySet<Pod>) =>
    fitsOn({ ...known, cluster: { ...known.cluster, pods: pods.filter((one) => !gone.has(one)) } }, pod, node);
  const gone = new Set(lower);
  if (!fits(gone)) return null;
  const ordered = lower.toSorted(
    (one, two) => priorityOf(two) - priorityOf(one) || startOf(one) - startOf(two) || byTie(one, two),
  );
  const guarded = violatingOf(ordered, budgets);
  let violations = 0;
  for (const one of [...ordered.filter((each) => guarded.has(each)), ...ordered.filter((each) => !guarded.has(each))]) {
    gone.delete(one);
    if (fits(gone)) continue;
    gone.add(one);
    if (guarded.has(one)) violations++;
  }
  const victims = ordered.filter((one) => gone.has(one));
  const highest = Math.max(...victims.map(priorityOf));
  const earliest = Math.min(...victims.filter((one) => priorityOf(one) === highest).map(startOf));
  const sum = victims.reduce((total, one) => total + priorityOf(one) + 2 ** 31, 0);
  return { victims, costs: [violations, highest, sum, victims.length, -earliest] };
}

/**
 * Returns the pods whose deletion would violate a PodDisruptionBudget, if the given pods were deleted one after another
 * in this order.
 */
function violatingOf(pods: readonly Pod[], budgets: readonly PodDisruptionBudget[]): ReadonlySet<Pod> {
  const left = new Map(budgets.map((budget) => [budget, budget.status?.disruptionsAllowed ?? 0]));
  const violating = new Set<Pod>();
  for (const pod of pods)
    for (const budget of budgets) {
      if (!countsAgainst(pod, budget)) continue;
      left.set(budget, left.get(budget)! - 1);
      if (left.get(budget)! < 0) violating.add(pod);
    }
  return violating;
}

/**
 * Whether the preemption of a pod uses up one of the disruptions that a budget allows. "An empty ({}) selector will
 * select all pods within the namespace" (API, PodDisruptionBudgetSpec).
 */
export function countsAgainst(pod: Pod, budget: PodDisruptionBudget): boolean {
  const { namespace, labels = {}, name } = pod.metadata;
  const { selector } = budget.spec;
  if (budget.metadata.namespace !== namespace || !selects(selector, labels)) return false;
  return budget.status?.disruptedPods?.[name] === undefined;
}

/** The names of {@link Choice.costs}. */
const CRITERIA = [
  "violations of disruption budgets",
  "highest priority",
  "sum of priorities",
  "number of victims",
  "start time",
];

/** Returns the name of the criterion that decides between two choices of different costs. */
export function decidingCriterion({ costs }: Choice, other: Choice): string {
  return CRITERIA[costs.findIndex((cost, i) => cost !== other.costs[i])]!;
}

export function isBetter({ costs }: Choice, other: Choice): boolean {
  const at = costs.findIndex((cost, i) => cost !== other.costs[i]);
  return at >= 0 && costs[at]! < other.costs[at]!;
}
