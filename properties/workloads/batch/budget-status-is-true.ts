import type { DisruptionConfig } from "../../../models/controllers/disruption/types.ts";
import type { KubeObject, Pod, PodDisruptionBudget, ReplicaSet } from "../../../models/machinery/kinds/index.ts";
import { describeMismatch, findMismatch } from "../../../src/engine/checkers/mismatch.ts";
import type { ClusterProperty } from "../../cluster/cluster-property.ts";
import {
  conditionOf,
  controllerOf,
  isActive,
  isDeleting,
  isReady,
  isTrue,
  joinKey,
  keyOf,
  microsOf,
  scaled,
  selectedBy,
} from "../../cluster/objects.ts";
import type { View } from "../../cluster/view.ts";
import { leadersOf } from "../../controllers/leaders.ts";
import { statusWritten } from "../../controllers/sync.ts";
import { type Poll, watchExpectedActions } from "./expected-actions.ts";

type Scalable = Pick<ReplicaSet, "metadata" | "spec">;

/** The caches, the time and the settings from which the controller computes a status. */
type Known = Pick<Poll, "view" | "wall" | "config">;

/**
 * Checks that a PodDisruptionBudget's status has the numbers that its controller sees, and follows changes within
 * seconds. The controller does not watch workloads, so a change of their size alone need not change the status.
 */
export const budgetStatusIsTrue: ClusterProperty = {
  id: "workloads/batch/budget-status-is-true",
  kind: "always",
  components: ["disruption"],
  summary: "A disruption budget's status has the numbers that its controller sees, and follows changes within seconds.",
  source:
    'kubernetes API, PodDisruptionBudgetStatus; tasks, Specifying a Disruption Budget: "Kubernetes rounds up to the nearest integer"; pkg/controller/disruption/disruption.go, trySync, failSafe',
  monitor(context) {
    const leaders = leadersOf(context);
    leaders.listen("disruption", {
      requested({ leader, key, config }, exchange) {
        const { view, wall } = exchange;
        const written = statusWritten<PodDisruptionBudget>(exchange);
        const cached = view.get<PodDisruptionBudget>("poddisruptionbudgets", key);
        const violation =
          written === null || cached === undefined ? null : violationOfWrite(written, cached, { view, wall, config });
        if (violation !== null) context.violate(`${leader.id} writes budget ${key} ${violation}`);
      },
    });
    watchExpectedActions(
      context,
      "disruption",
      ["poddisruptionbudgets", "pods"],
      function* ({ view, config, timerWall }) {
        for (const budget of view.all<PodDisruptionBudget>("poddisruptionbudgets")) {
          const violation = violationOfPods(budget, budget, { view, config, wall: timerWall });
          if (violation !== null) yield [keyOf(budget), `leaves budget ${keyOf(budget)} ${violation}`];
        }
      },
    );
    return leaders.with();
  },
};

function violationOfWrite(written: PodDisruptionBudget, cached: PodDisruptionBudget, known: Known): string | null {
  const { expectedPods, desiredHealthy, currentHealthy = 0, disruptionsAllowed = 0, conditions } = written.status ?? {};
  if (isTrue(conditions, "DisruptionAllowed") !== disruptionsAllowed > 0)
    return `with a condition that contradicts its ${disruptionsAllowed} allowed disruptions`;
  const expected = expectedOf(cached, known.view);
  if (expected === null) return disruptionsAllowed === 0 ? null : "with allowed disruptions, but cannot count its pods";
  if (conditionOf(conditions, "DisruptionAllowed")?.reason === "SyncFailed") return "as failed, but can count its pods";
  const { minAvailable = 0, maxUnavailable } = cached.spec;
  const desired =
    maxUnavailable === undefined
      ? scaled(minAvailable, expected, true)
      : Math.max(0, expected - scaled(maxUnavailable, expected, true));

  const allowed = expected === 0 ? 0 : Math.max(0, currentHealthy - desired);
  const wrong =
    findMismatch("expectedPods", expected, expectedPods) ??
    findMismatch("desiredHealthy", desired, desiredHealthy) ??
    findMismatch("disruptionsAllowed", allowed, disruptionsAllowed);
  if (wrong !== null) return `with the wrong ${wrong}`;
  return violationOfPods(written, cached, known);
}

/**
 * Describes an error in a PodDisruptionBudget's `observedGeneration`, `disruptedPods` or `currentHealthy`, or returns
 * null. The right values follow from its pods, the time, and the evictions recorded in the controller's copy `cached`.
 */
function violationOfPods(
  { status }: PodDisruptionBudget,
  cached: PodDisruptionBudget,
  { view, wall, config }: Known,
): string | null {
  const { observedGeneration, currentHealthy, disruptedPods = {} } = status ?? {};
  if (observedGeneration !== cached.metadata.generation)
    return `with the wrong ${describeMismatch("observedGeneration", cached.metadata.generation, observedGeneration)}`;
  const { deletionTimeoutUs } = config as DisruptionConfig;
  const pods = selectedBy(cached, view.all<Pod>("pods")).filter((pod) => !isDeleting(pod));
  const awaited = Object.entries(cached.status?.disruptedPods ?? {})
    .filter(([name, at]) => microsOf(at) + deletionTimeoutUs > wall && pods.some((pod) => pod.metadata.name === name))
    .map(([name]) => name);
  const wrong = findMismatch("disruptedPods", awaited.sort(), Object.keys(disruptedPods).sort());
  if (wrong !== null) return `with the wrong ${wrong}`;
  const healthy = pods.filter((pod) => isActive(pod) && isReady(pod) && !awaited.includes(pod.metadata.name)).length;
  return currentHealthy === healthy
    ? null
    : `with the wrong ${describeMismatch("currentHealthy", healthy, currentHealthy)}`;
}

/** Returns the `expectedPods` of a budget, or null if the size of a pod's controller is unknown. */
function expectedOf(budget: PodDisruptionBudget, view: View): number | null {
  const { minAvailable, maxUnavailable } = budget.spec;
  const pods = selectedBy(budget, view.all<Pod>("pods"));
  if (maxUnavailable === undefined && typeof minAvailable !== "string")
    return minAvailable === undefined ? 0 : pods.length;
  const workloads = new Set(pods.filter(controllerOf).map((pod) => workloadOf(pod, view)));
  if (workloads.has(null)) return null;
  return [...workloads].reduce((sum, workload) => sum + (workload!.spec.replicas ?? 1), 0);
}

/** The Deployment, StatefulSet, ReplicationController or lone ReplicaSet above an object. */
function workloadOf(object: KubeObject, view: View): Scalable | null {
  const { kind, name, uid } = controllerOf(object)!;
  const kinds = object.kind === "Pod" ? ["ReplicaSet", "StatefulSet", "ReplicationController"] : ["Deployment"];
  const key = joinKey(object.metadata.namespace, name);
  const owner = kinds.includes(kind) ? view.get<ReplicaSet>(`${kind.toLowerCase()}s`, key) : null;
  if (owner?.metadata.uid !== uid) return null;
  return kind === "ReplicaSet" && controllerOf(owner)?.kind === "Deployment" ? workloadOf(owner, view) : owner;
}
