/**
 * The writes of an eviction: the update of the pod's PodDisruptionBudget, and of the pod itself
 * (registry/core/pod/storage/eviction.go).
 */
import type { CreateRequest, Status } from "../../machinery/api.ts";
import { findCondition, withCondition } from "../../machinery/conditions.ts";
import type { DeleteOptions, KubeObject, Pod, PodDisruptionBudget } from "../../machinery/kinds/index.ts";
import { conflict, forbidden, notFound, tooManyRequests } from "../../machinery/status.ts";
import { timeOf } from "../../machinery/time.ts";
import { note } from "../notes.ts";
import type { ServerTurn } from "../turn.ts";
import type { Flight } from "../types.ts";
import { refusal } from "./answers.ts";
import { preconditionFailure } from "./deletion.ts";
import type { Outcome } from "./outcome.ts";

/**
 * The maximum number of attempts for an eviction that meets conflicts (eviction.go, EvictionsRetry). The real server
 * waits 500 ms before each try.
 */
export const TRIES_MAX = 20;
/** The limit on the number of entries in a budget's `disruptedPods` (eviction.go, MaxDisruptedPodSize). */
const DISRUPTED_PODS_MAX = 2000;
const BUDGETS = "poddisruptionbudgets";
const CANNOT = "Cannot evict pod as it would violate the pod's disruption budget.";

type BudgetStatus = NonNullable<PodDisruptionBudget["status"]>;

/**
 * Takes one disruption from a budget (eviction.go, checkAndDecrement). The budget's controller must have seen the
 * latest spec of the budget, and must allow at least one disruption.
 */
export function checkAndDecrement(turn: ServerTurn, flight: Flight, pod: string, existing: KubeObject | null): Outcome {
  if (existing === null) return refusal(notFound(BUDGETS, flight.budget));
  if (flight.conflicts >= TRIES_MAX) return refusal(conflict(BUDGETS, flight.budget));
  const budget = existing as PodDisruptionBudget;
  const { name, generation } = budget.metadata;
  const { status } = budget;
  if (status === undefined || (status.observedGeneration ?? 0) < (generation ?? 0)) {
    turn.note(note.evictionBudgetUnprocessed);
    return refusal(unprocessed(name));
  }
  const disruptedPods = status.disruptedPods ?? {};
  const error =
    status.disruptionsAllowed < 0
      ? "pdb disruptions allowed is negative"
      : Object.keys(disruptedPods).length > DISRUPTED_PODS_MAX
        ? "DisruptedPods map too big - too many evictions not confirmed by PDB controller"
        : null;
  if (error !== null) return refusal(forbidden("poddisruptionbudget.policy", name, error));
  if (status.disruptionsAllowed === 0) {
    turn.note(note.evictionRefused);
    return refusal(tooManyRequests(CANNOT, 0, [{ reason: "DisruptionBudget", message: whyRefused(name, status) }]));
  }
  const left = status.disruptionsAllowed - 1;
  const taken = {
    ...status,
    disruptionsAllowed: left,
    disruptedPods: { ...disruptedPods, [pod]: timeOf(turn.wall) },
  };
  const object = { ...budget, status: left === 0 ? exhausted(turn, taken) : taken } as PodDisruptionBudget;
  return { kind: "put", object, thenRemove: false };
}

/**
 * Returns the message that explains why a budget allows no disruption. If the budget's controller has failed to sync
 * it, the message reports that failure, because the counts are then unreliable.
 */
function whyRefused(budget: string, { conditions, currentHealthy, desiredHealthy }: BudgetStatus): string {
  const condition = findCondition(conditions, "DisruptionAllowed");
  const message = condition?.status === "False" ? (condition.message ?? "") : "";
  const currently = `The disruption budget ${budget} does not allow evicting pods currently`;
  if (message !== "" && condition?.reason === "SyncFailed") return `${currently} because it failed sync: ${message}`;
  if (currentHealthy <= desiredHealthy)
    return `The disruption budget ${budget} needs ${desiredHealthy} healthy pods and has ${currentHealthy} currently`;
  return message === "" ? currently : `${currently} (${condition?.reason ?? ""}): ${message}`;
}

/** Returns the status of a PodDisruptionBudget after an eviction has used up its last allowed disruption. */
function exhausted(turn: ServerTurn, status: BudgetStatus): BudgetStatus {
  const old = findCondition(status.conditions, "DisruptionAllowed");
  const { observedGeneration } = status;
  const condition = {
    type: "DisruptionAllowed",
    status: "False" as const,
    reason: "InsufficientPods",
    message: old?.message ?? "",
    ...(observedGeneration === undefined ? {} : { observedGeneration }),
  };
  return { ...status, conditions: withCondition(status.conditions, condition, timeOf(turn.wall)) };
}

/**
 * Returns the 429 status that rejects an eviction while the disruption controller has not yet observed the latest spec
 * of the PodDisruptionBudget (eviction.go, createTooManyRequestsError).
 */
export function unprocessed(budget: string): Status {
  const message = `The disruption budget ${budget} is still being processed by the server.`;
  return tooManyRequests(CANNOT, 10, [{ reason: "DisruptionBudget", message }]);
}

/** Adds the condition DisruptionTarget to the pod, which says that it is evicted. */
export function markEvicted(
  turn: ServerTurn,
  flight: Flight,
  options: DeleteOptions,
  existing: KubeObject | null,
): Outcome {
  if (existing === null) return refusal(notFound("pods", (flight.request as CreateRequest).name));
  const failed = preconditionFailure(turn, "pods", options, existing);
  if (failed !== null) return refusal(failed);
  const pod = existing as Pod;
  const condition = {
    type: "DisruptionTarget",
    status: "True" as const,
    reason: "EvictionByEvictionAPI",
    message: "Eviction API: evicting",
  };
  const conditions = withCondition(pod.status?.conditions, condition, timeOf(turn.wall));
  return { kind: "put", object: { ...pod, status: { ...pod.status, conditions } } as Pod, thenRemove: false };
}
