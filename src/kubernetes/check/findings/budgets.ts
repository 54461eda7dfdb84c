import type { KubeObject, PodDisruptionBudget } from "../../../../models/machinery/kinds/index.ts";
import { formatLabelSelector } from "../../../../models/machinery/selectors.ts";
import { POD_INDEX_LABEL, POD_NAME_LABEL } from "../../../../models/machinery/well-known.ts";
import { displayNameOf } from "../../cluster/driver/names.ts";
import { isRemovedAfterSuccess } from "../../cluster/manifests/hooks.ts";
import { besides, covers } from "../application/selection.ts";
import type { Finding } from "../result.ts";
import { type Context, finding, ofKind, type Rule } from "./context.ts";

const FIELD = "spec.selector";

export const budgets: Rule = (context) => {
  const all = ofKind<PodDisruptionBudget>(context, "PodDisruptionBudget");
  return all.flatMap((budget, i) => {
    const covered = context.workloads.filter((one) => covers(budget, one));
    if (covered.length === 0) return withoutPods(budget, context);
    return [...withoutScale(budget, covered), ...all.slice(0, i).flatMap((other) => overlap(budget, other, covered))];
  });
};

function withoutPods(budget: PodDisruptionBudget, context: Context): readonly Finding[] {
  const selector = formatLabelSelector(budget.spec?.selector);
  const mayHavePods =
    besides(budget, context.unseen).length > 0 ||
    besides(budget, context.workloads).length === 0 ||
    [POD_NAME_LABEL, POD_INDEX_LABEL].some((label) => selector.includes(label));
  if (mayHavePods) return [];
  const text = `protects nothing: ${budget.spec?.selector === undefined ? "it has no selector" : `no pod has ${selector}`}`;
  const fix = "select the labels of a pod template";
  return [finding(budget, "budget-without-pods", "warning", { field: FIELD, text, fix })];
}

/**
 * Reports a PodDisruptionBudget that covers pods of a Job, CronJob or DaemonSet and needs their controller's scale,
 * which those kinds lack. Only an integer `minAvailable` works without the scale (kubernetes disruption.go,
 * getExpectedPodCount).
 */
function withoutScale(budget: PodDisruptionBudget, covered: readonly KubeObject[]): readonly Finding[] {
  const { minAvailable, maxUnavailable } = budget.spec ?? {};
  if (maxUnavailable === undefined && typeof minAvailable !== "string") return [];
  return (
    covered
      .filter(({ kind }) => kind === "CronJob" || kind === "Job" || kind === "DaemonSet")
      // A drain evicts no pod of a DaemonSet.
      .filter(({ kind }) => kind !== "DaemonSet" || covered.some((other) => other.kind !== "DaemonSet"))
      .filter((workload) => !isRemovedAfterSuccess(workload))
      .map((workload) =>
        finding(budget, "budget-without-scale", "warning", {
          field: FIELD,
          key: displayNameOf(workload),
          text: `selects the pods of ${displayNameOf(workload)}, which has no scale: while one of them exists, it lets nobody evict a pod`,
          fix: `give the pods of that ${workload.kind} other labels, or use a number in minAvailable`,
        }),
      )
  );
}

/**
 * Reports two PodDisruptionBudgets that select the same pods. The API server refuses to evict a pod that has two
 * budgets (kubernetes registry/core/pod/storage/eviction.go).
 */
function overlap(
  budget: PodDisruptionBudget,
  other: PodDisruptionBudget,
  covered: readonly KubeObject[],
): readonly Finding[] {
  const shared = covered.find((workload) => covers(other, workload) && !["DaemonSet", "Job"].includes(workload.kind));
  if (shared === undefined || other.metadata.name === budget.metadata.name) return [];
  return [
    finding(budget, "two-budgets", "warning", {
      field: FIELD,
      key: other.metadata.name,
      text: `selects the pods of ${displayNameOf(shared)}, as budget ${other.metadata.name} does: the API evicts no pod that has two`,
      fix: "keep one budget for these pods",
    }),
  ];
}

/**
 * Reports a PodDisruptionBudget that allows no eviction, and so blocks drains.
 *
 * @param budget the budget with its status in the steady state
 */
export function blockingBudget(budget: PodDisruptionBudget): readonly Finding[] {
  const { expectedPods = 0, desiredHealthy = 0 } = budget.status ?? {};
  if (expectedPods === 0 || desiredHealthy < expectedPods) return [];
  const what =
    expectedPods === 1
      ? "its only pod: no drain of that pod's node"
      : `its ${expectedPods} pods: no drain of their nodes`;
  return [
    finding(budget, "no-drain", "warning", {
      field: budget.spec.maxUnavailable === undefined ? "spec.minAvailable" : "spec.maxUnavailable",
      text: `lets nobody evict ${what} ever ends`,
      fix: "run more replicas than the budget needs, or let one pod be unavailable",
    }),
  ];
}
