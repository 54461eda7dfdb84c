/**
 * Finds the pods that must be deleted to make room for another one (kubernetes
 * pkg/scheduler/framework/preemption/preemption.go and plugins/defaultpreemption/default_preemption.go).
 */
import type { PodDisruptionBudget } from "../../machinery/kinds/index.ts";
import { matchesLabels, selectorOf } from "../../machinery/selectors.ts";
import { type ActiveFilter, type Filtered, type Nominations, rejectionOf, withPodCounted } from "./filtering.ts";
import { fitError } from "./fit-error.ts";
import { type NodeInfo, withPodAdded, withPodRemoved } from "./node-info.ts";
import type { Cycle } from "./plugin.ts";
import { isTerminating, type PodInfo, startTimeOf } from "./pod-info.ts";
import type { PreemptionArgs } from "./profile.ts";
import { isEmptySelector } from "./selectors.ts";
import { nodeNamed, nodesOf } from "./snapshot.ts";
import { type Status, unresolvable } from "./status.ts";

/** A node that can take the pod after the victims are deleted. */
export interface Candidate {
  readonly info: NodeInfo;
  /** The pods to delete, the most important one first. */
  readonly victims: readonly PodInfo[];
  /** How many deletions would violate a disruption budget. */
  readonly violations: number;
}

export type Preemption =
  | { readonly kind: "nomination"; readonly candidate: Candidate; readonly candidates: readonly Candidate[] }
  /**
   * No node was found. `message` goes into the pod's condition. `isEligible` says whether the pod was allowed to
   * preempt, so that candidates were searched for.
   */
  | { readonly kind: "none"; readonly message: string; readonly isEligible: boolean };

/** The filtering results of a cycle that found no feasible node. */
export interface Failure extends Pick<Filtered, "rejections" | "absent"> {
  readonly filters: readonly ActiveFilter[];
}

const NO_VICTIMS = unresolvable("No preemption victims found for incoming pod");
const NOT_HELPFUL = unresolvable("Preemption is not helpful for scheduling");

/**
 * Chooses a node and victims (preemption.go, Preempt).
 *
 * @param offset the index at which the search for candidates begins; the real scheduler picks it at random
 */
export function preempt(
  cycle: Cycle,
  args: PreemptionArgs,
  failure: Failure,
  nominations: Nominations,
  offset = 0,
): Preemption {
  const ineligible = ineligibility(cycle, failure);
  if (ineligible !== null) return { kind: "none", message: `preemption: ${ineligible}`, isEligible: false };
  const nodes = helpfulNodes(cycle, failure);
  const { candidates, statuses } = dryRun(cycle, args, failure.filters, nodes, nominations, offset);
  const best = bestCandidate(candidates);
  if (best !== null) return { kind: "nomination", candidate: best, candidates };
  const message = fitError({
    nodes: cycle.snapshot.nodes.length,
    statuses,
    absent: NOT_HELPFUL,
    preFilter: null,
    postFilter: null,
  });
  return { kind: "none", message: `preemption: ${message}`, isEligible: true };
}

/** Why the pod may not preempt others, or null (default_preemption.go, PodEligibleToPreemptOthers). */
function ineligibility({ pod, snapshot }: Cycle, { rejections, absent }: Failure): string | null {
  if (pod.pod.spec.preemptionPolicy === "Never") return "not eligible due to preemptionPolicy=Never.";
  const nominated = pod.pod.status?.nominatedNodeName ?? "";
  if (nominated === "") return null;
  // No deletion can help on the nominated node, so the pod may look for another one.
  const status = rejections.find(({ info }) => info.name === nominated)?.status ?? absent;
  if (status?.code === "UnschedulableAndUnresolvable") return null;
  const leaving = nodeNamed(snapshot, nominated)?.pods.some(
    (other) => other.priority < pod.priority && isTerminating(other.pod) && isPreempted(other),
  );
  return leaving === true ? "not eligible due to a terminating pod on the nominated node." : null;
}

function isPreempted({ pod }: PodInfo): boolean {
  return (pod.status?.conditions ?? []).some(
    ({ type, status, reason }) =>
      type === "DisruptionTarget" && status === "True" && reason === "PreemptionByScheduler",
  );
}

/** The nodes on which deleting pods may help (preemption.go, findCandidates, NodesForStatusCode(Unschedulable)). */
function helpfulNodes({ snapshot }: Cycle, { rejections, absent }: Failure): readonly NodeInfo[] {
  const rejected = new Map(rejections.map(({ info, status }) => [info.name, status]));
  return nodesOf(snapshot).filter(({ name }) => (rejected.get(name) ?? absent)?.code === "Unschedulable");
}

function candidatesWanted(nodes: number, args: PreemptionArgs): number {
  const { minCandidateNodesPercentage, minCandidateNodesAbsolute } = args;
  const share = Math.trunc((nodes * minCandidateNodesPercentage) / 100);
  return Math.min(nodes, Math.max(share, minCandidateNodesAbsolute));
}

/**
 * Tries one node after the other until there are enough candidates, one of which violates no budget (preemption.go,
 * DryRunPreemption).
 */
function dryRun(
  cycle: Cycle,
  args: PreemptionArgs,
  filters: readonly ActiveFilter[],
  nodes: readonly NodeInfo[],
  nominations: Nominations,
  offset: number,
): { readonly candidates: readonly Candidate[]; readonly statuses: readonly Status[] } {
  const budgets = cycle.listers.budgets.list();
  const wanted = candidatesWanted(nodes.length, args);
  const kept: Candidate[] = [];
  const violating: Candidate[] = [];
  const statuses: Status[] = [];
  for (let i = 0; i < nodes.length; i++) {
    const result = victimsOn(cycle, filters, nodes[(offset + i) % nodes.length]!, budgets, nominations);
    if ("code" in result) statuses.push(result);
    else if (result.violations === 0) kept.push(result);
    // No more candidates that violate budgets are kept than are wanted (candidateList).
    else if (violating.length < wanted) violating.push(result);
    if (kept.length > 0 && kept.length + violating.length >= wanted) break;
  }
  return { candidates: [...kept, ...violating], statuses };
}

/**
 * Selects the victims on a node, or returns the status that says why preemption does not help there
 * (default_preemption.go, SelectVictimsOnNode). The pod must fit once all pods of lower priority are removed. Then as
 * many of these as possible are spared: first those whose deletion would violate a disruption budget, and the most
 * important ones first.
 */
function victimsOn(
  cycle: Cycle,
  filters: readonly ActiveFilter[],
  info: NodeInfo,
  budgets: readonly PodDisruptionBudget[],
  nominations: Nominations,
): Candidate | Status {
  const lower = info.pods.filter(({ priority }) => priority < cycle.pod.priority);
  if (lower.length === 0) return NO_VICTIMS;
  let there = info;
  let counted = filters;
  const move = (pod: PodInfo, change: 1 | -1) => {
    there = change === 1 ? withPodAdded(there, pod) : withPodRemoved(there, pod.id);
    counted = withPodCounted(cycle, counted, pod, there, change);
  };
  for (const pod of lower) move(pod, -1);
  const rejection = rejectionOf(cycle, counted, there, nominations);
  if (rejection !== null) return rejection.status;
  const { violating, others } = byBudgets(lower.toSorted(moreImportant), budgets);
  const victims: PodInfo[] = [];
  const isReprieved = (pod: PodInfo): boolean => {
    move(pod, 1);
    if (rejectionOf(cycle, counted, there, nominations) === null) return true;
    move(pod, -1);
    victims.push(pod);
    return false;
  };
  const violations = violating.filter((pod) => !isReprieved(pod)).length;
  for (const pod of others) isReprieved(pod);
  return { info, victims: victims.toSorted(moreImportant), violations };
}

/** Compares pods by priority, then by how long they have run (pkg/scheduler/util, MoreImportantPod). */
export function moreImportant(one: PodInfo, two: PodInfo): number {
  return two.priority - one.priority || startTimeOf(one.pod) - startTimeOf(two.pod);
}

/**
 * Splits the pods into those whose deletion violates a budget, and the others (default_preemption.go,
 * filterPodsWithPDBViolation). Each pod in turn uses up the budgets that select it.
 */
function byBudgets(pods: readonly PodInfo[], budgets: readonly PodDisruptionBudget[]) {
  const allowed = budgets.map(({ status }) => status?.disruptionsAllowed ?? 0);
  const selectors = budgets.map(({ spec }) => selectorOf(spec.selector));
  const violating: PodInfo[] = [];
  const others: PodInfo[] = [];
  for (const pod of pods) {
    const { name, labels } = pod.pod.metadata;
    let isViolated = false;
    for (const [i, { metadata, status }] of budgets.entries()) {
      if (labels === undefined || Object.keys(labels).length === 0) break;
      const selector = selectors[i]!;
      if (metadata.namespace !== pod.namespace || isEmptySelector(selector) || !matchesLabels(selector, labels))
        continue;
      // The pod was already evicted, and its budget already counts it as disrupted.
      if (status?.disruptedPods !== undefined && Object.hasOwn(status.disruptedPods, name)) continue;
      allowed[i]!--;
      if (allowed[i]! < 0) isViolated = true;
    }
    (isViolated ? violating : others).push(pod);
  }
  return { violating, others };
}

/**
 * The offset that is added to each victim's priority, so that no term of their sum is negative (preemption.go,
 * pickOneNodeForPreemption).
 */
const PRIORITY_OFFSET = 2 ** 31;

/**
 * The criteria for choosing the node on which to preempt pods, the most important one first. Each gives a candidate
 * node a number, and the lower number wins (preemption.go, pickOneNodeForPreemption).
 */
const RULES: readonly ((candidate: Candidate) => number)[] = [
  ({ violations }) => violations,
  ({ victims }) => victims[0]?.priority ?? 0,
  ({ victims }) => victims.reduce((sum, { priority }) => sum + priority + PRIORITY_OFFSET, 0),
  ({ victims }) => victims.length,
  ({ victims }) => -earliestStart(victims),
];

/**
 * Chooses the node on which to preempt, among candidate nodes with their victims. Of several equally good candidates,
 * returns the first; returns null if there is none (preemption.go, SelectCandidate).
 */
function bestCandidate(candidates: readonly Candidate[]): Candidate | null {
  let left = candidates;
  for (const rule of RULES) {
    if (left.length <= 1) break;
    const least = Math.min(...left.map(rule));
    left = left.filter((candidate) => rule(candidate) === least);
  }
  return left[0] ?? null;
}

/** The earliest start of the victims with the highest priority (pkg/scheduler/util, GetEarliestPodStartTime). */
function earliestStart(victims: readonly PodInfo[]): number {
  const highest = Math.max(...victims.map(({ priority }) => priority));
  return Math.min(...victims.filter(({ priority }) => priority === highest).map(({ pod }) => startTimeOf(pod)));
}
