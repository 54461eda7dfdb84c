/** Computes how many disruptions a budget allows (kubernetes pkg/controller/disruption/disruption.go, trySync). */
import type { Micros } from "../../kernel/index.ts";
import type { ApiResponse } from "../../machinery/api.ts";
import { updateRequest } from "../../machinery/client/requests.ts";
import { withCondition } from "../../machinery/conditions.ts";
import { deepEqual } from "../../machinery/equality.ts";
import type { Condition, Pod, PodDisruptionBudget, Time } from "../../machinery/kinds/index.ts";
import { isDeleting } from "../../machinery/meta.ts";
import { isPodReady, isPodTerminal } from "../../machinery/pods.ts";
import { matchesLabels, selectorOf } from "../../machinery/selectors.ts";
import { isConflict, isNotFound, isSuccess } from "../../machinery/status.ts";
import { timeOf, wallOf } from "../../machinery/time.ts";
import { DONE, type Outcome } from "../controller.ts";
import { errorOf, retry } from "../shared/answers.ts";
import { expectedPods } from "./expected.ts";
import { note } from "./notes.ts";
import type { DisruptionTask, DisruptionTurn } from "./types.ts";

type Status = NonNullable<PodDisruptionBudget["status"]>;

/** Whether a budget selects a pod (getPdbForPod). */
export function selects(budget: PodDisruptionBudget, pod: Pod): boolean {
  return (
    budget.metadata.namespace === pod.metadata.namespace &&
    matchesLabels(selectorOf(budget.spec.selector), pod.metadata.labels)
  );
}

export function syncBudget(turn: DisruptionTurn, key: string): Outcome<DisruptionTask> {
  const budget = turn.view<PodDisruptionBudget>("poddisruptionbudgets").byKey(key);
  if (budget === null) return DONE;
  const pods = turn
    .view<Pod>("pods")
    .list(budget.metadata.namespace)
    .filter((pod) => selects(budget, pod));
  const expected = expectedPods(turn, budget, pods);
  if (typeof expected === "string") return failSafe(turn, budget, expected);
  const { disrupted, againUs } = stillDisrupted(turn, budget, pods);
  const healthy = pods.filter((pod) => isHealthy(pod, disrupted)).length;
  return write(turn, budget, statusOf(turn, budget, expected.expected, expected.desired, healthy, disrupted), againUs);
}

/** Whether a pod is ready, not being deleted, and not about to be evicted (countHealthyPods). */
function isHealthy(pod: Pod, disrupted: Readonly<Record<string, Time>>): boolean {
  if (isDeleting(pod) || isPodTerminal(pod)) return false;
  if (Object.hasOwn(disrupted, pod.metadata.name)) return false;
  return isPodReady(pod);
}

/**
 * Finds the evictions that the API server has granted, but whose effect the cache does not show yet
 * (buildDisruptedPodMap). These pods count as disrupted until a timeout, after which the controller assumes that they
 * were not deleted.
 */
function stillDisrupted(turn: DisruptionTurn, budget: PodDisruptionBudget, pods: readonly Pod[]) {
  const before = budget.status?.disruptedPods ?? {};
  const disrupted: Record<string, Time> = {};
  let againUs: Micros = 0;
  for (const name of Object.keys(before).sort()) {
    const pod = pods.find(({ metadata }) => metadata.name === name);
    // The cache shows the effect of the eviction.
    if (pod === undefined || isDeleting(pod)) continue;
    const left = wallOf(before[name]!) + turn.config.deletionTimeoutUs - turn.wall;
    if (left <= 0) {
      turn.note(note.disruptionExpired);
      continue;
    }
    turn.note(note.stillDisrupted);
    disrupted[name] = before[name]!;
    againUs = againUs === 0 ? left : Math.min(againUs, left);
  }
  return { disrupted, againUs };
}

function statusOf(
  turn: DisruptionTurn,
  budget: PodDisruptionBudget,
  expected: number,
  desired: number,
  healthy: number,
  disrupted: Readonly<Record<string, Time>>,
): Status {
  // "We require expectedCount to be > 0 so that PDBs which currently match no pods are in a safe state."
  const allowed = expected <= 0 ? 0 : Math.max(0, healthy - desired);
  return {
    currentHealthy: healthy,
    desiredHealthy: desired,
    expectedPods: expected,
    disruptionsAllowed: allowed,
    disruptedPods: disrupted,
    observedGeneration: budget.metadata.generation ?? 0,
    conditions: conditionsOf(budget, allowed, timeOf(turn.wall)),
  };
}

function conditionsOf(budget: PodDisruptionBudget, allowed: number, now: Time): readonly Condition[] {
  const condition: Condition = {
    type: "DisruptionAllowed",
    status: allowed > 0 ? "True" : "False",
    reason: allowed > 0 ? "SufficientPods" : "InsufficientPods",
    message: "",
    observedGeneration: budget.metadata.generation ?? 0,
  };
  return withCondition(budget.status?.conditions, condition, now);
}

/**
 * Writes the budget's status with the resourceVersion that was read. If an eviction was granted in the meantime, the
 * write gets a conflict, so the eviction's decrement is not lost (kubernetes#82149).
 */
function write(
  turn: DisruptionTurn,
  budget: PodDisruptionBudget,
  status: Status,
  againUs: Micros,
): Outcome<DisruptionTask> {
  if (isSame(budget.status, status)) return again(againUs);
  turn.note(note.statusWritten);
  const next: PodDisruptionBudget = { ...budget, status };
  return { kind: "call", request: updateRequest(next, "status"), task: { step: "status", againUs } };
}

function isSame(old: Status | undefined, next: Status): boolean {
  return old !== undefined && deepEqual({ ...old, disruptedPods: old.disruptedPods ?? {} }, next);
}

function again(us: Micros): Outcome<DisruptionTask> {
  return us > 0 ? { kind: "after", us } : DONE;
}

/**
 * Handles a budget whose pods cannot be counted: writes a status that allows no disruption, and retries the sync
 * (failSafe).
 */
function failSafe(turn: DisruptionTurn, budget: PodDisruptionBudget, why: string): Outcome<DisruptionTask> {
  turn.note(note.failSafe);
  const { status } = budget;
  const condition: Condition = {
    type: "DisruptionAllowed",
    status: "False",
    reason: "SyncFailed",
    message: why,
    observedGeneration: budget.metadata.generation ?? 0,
  };
  const next: Status = {
    currentHealthy: status?.currentHealthy ?? 0,
    desiredHealthy: status?.desiredHealthy ?? 0,
    expectedPods: status?.expectedPods ?? 0,
    ...status,
    disruptionsAllowed: 0,
    observedGeneration: budget.metadata.generation ?? 0,
    conditions: withCondition(status?.conditions, condition, timeOf(turn.wall)),
  };
  if (isSame(status, { disruptedPods: {}, ...next })) return retry(why);
  const written: PodDisruptionBudget = { ...budget, status: next };
  return { kind: "call", request: updateRequest(written, "status"), task: { step: "failSafe", why } };
}

export function budgetAnswered(
  turn: DisruptionTurn,
  task: DisruptionTask,
  response: ApiResponse | null,
): Outcome<DisruptionTask> {
  if (isNotFound(response)) return DONE;
  if (isConflict(response)) turn.note(note.statusConflict);
  if (!isSuccess(response)) return retry(errorOf(response));
  return task.step === "failSafe" ? retry(task.why) : again(task.againUs);
}
