/**
 * Computes the number of replicas that a metric calls for (kubernetes
 * pkg/controller/podautoscaler/replica_calculator.go, metrics/utilization.go). Amounts are in thousandths.
 */
import { findCondition } from "../../machinery/conditions.ts";
import type { HorizontalPodAutoscaler, MetricTarget, Pod } from "../../machinery/kinds/index.ts";
import { annotationOf } from "../../machinery/meta.ts";
import { isPodReady, isSidecar } from "../../machinery/pods.ts";
import { milliValue } from "../../machinery/quantity.ts";
import { wallOf } from "../../machinery/time.ts";
import type { AutoscalerTurn } from "./types.ts";

/**
 * The prefix of the annotations that simulate load. With `load.seatrial/cpu: "3"` on an autoscaler, its pods use 3 CPUs
 * in total, split evenly. Without the annotation, they use exactly the autoscaler's target value.
 */
const LOAD = "load.seatrial/";

export interface Wanted {
  readonly replicas: number;
  /**
   * `average` is the mean usage per pod. `utilization` is the usage as a percentage of the pods' requests, or null if
   * the metric's target is not a utilization.
   */
  readonly average: number;
  readonly utilization: number | null;
}

export interface Question {
  readonly autoscaler: HorizontalPodAutoscaler;
  readonly pods: readonly Pod[];
  /** The current `spec.replicas` of the workload that the autoscaler scales. */
  readonly current: number;
  readonly resource: string;
  /** The container whose usage is measured, or an empty string for all containers. */
  readonly container: string;
  readonly target: MetricTarget;
}

/** Returns the replica count that one metric calls for, or an error message if the metric cannot be evaluated. */
export function replicasFor(turn: AutoscalerTurn, question: Question): Wanted | string {
  const { pods, current, resource, target } = question;
  if (pods.length === 0) return "no pods returned by selector while calculating replica count";
  const requests = new Map<string, number>();
  if (target.averageUtilization !== undefined)
    for (const pod of pods) {
      const request = requestOf(pod, resource, question.container);
      if (typeof request === "string") return request;
      requests.set(pod.metadata.name, request);
    }
  const used = usedBy(turn, question, requests);
  const groups = groupsOf(turn, pods, used, resource);
  const counted = new Map([...used].filter(([name]) => groups.ready.includes(name)));
  if (counted.size === 0) return "did not receive metrics for targeted pods (pods might be unready)";
  const first = ratioOf(counted, requests, target);
  const result = (replicas: number): Wanted => ({ replicas, average: first.average, utilization: first.utilization });
  const withUnready = groups.unready.length > 0 && first.ratio > 1;
  if (!withUnready && groups.missing.length === 0)
    return result(isWithin(turn, question, first.ratio) ? current : Math.ceil(first.ratio * counted.size));
  // Pods without metrics count as idle when that makes scaling up less likely, and as busy for scaling down.
  for (const name of groups.missing) {
    if (first.ratio < 1) counted.set(name, busy(name, requests, target));
    else if (first.ratio > 1) counted.set(name, 0);
  }
  if (withUnready) for (const name of groups.unready) counted.set(name, 0);
  const { ratio } = ratioOf(counted, requests, target);
  const turnsRound = (first.ratio < 1 && ratio > 1) || (first.ratio > 1 && ratio < 1);
  if (isWithin(turn, question, ratio) || turnsRound) return result(current);
  const replicas = Math.ceil(ratio * counted.size);
  return result((ratio < 1 && replicas > current) || (ratio > 1 && replicas < current) ? current : replicas);
}

function busy(name: string, requests: ReadonlyMap<string, number>, { averageUtilization, averageValue }: MetricTarget) {
  if (averageUtilization === undefined) return milliValue(averageValue);
  return Math.floor((requests.get(name)! * Math.max(100, averageUtilization)) / 100);
}

function isWithin({ config }: AutoscalerTurn, { autoscaler }: Question, ratio: number): boolean {
  const { scaleUp, scaleDown } = autoscaler.spec.behavior ?? {};
  const tolerance = (own: typeof scaleUp) =>
    own?.tolerance === undefined ? config.tolerance : milliValue(own.tolerance) / 1000;
  return 1 - tolerance(scaleDown) <= ratio && ratio <= 1 + tolerance(scaleUp);
}

/**
 * Computes the ratio of the pods' usage to the metric's target, along with their average usage and their utilization
 * (GetResourceUtilizationRatio, GetMetricUsageRatio).
 */
function ratioOf(used: ReadonlyMap<string, number>, requests: ReadonlyMap<string, number>, target: MetricTarget) {
  let total = 0;
  let requested = 0;
  for (const [name, amount] of used) {
    total += amount;
    requested += requests.get(name) ?? 0;
  }
  const average = Math.floor(total / used.size);
  if (target.averageUtilization === undefined)
    return { ratio: average / milliValue(target.averageValue), average, utilization: null };
  const utilization = requested === 0 ? 0 : Math.floor((total * 100) / requested);
  return { ratio: utilization / target.averageUtilization, average, utilization };
}

/**
 * Returns a pod's request for a resource, in thousandths. Returns an error message if a container has no request, which
 * makes the metric invalid (calculatePodRequestsFromContainers).
 */
function requestOf({ metadata, spec }: Pod, resource: string, container: string): number | string {
  const own = spec.resources?.requests?.[resource];
  if (own !== undefined && container === "") return milliValue(own);
  let sum = 0;
  for (const { name, resources } of [...spec.containers, ...(spec.initContainers ?? []).filter(isSidecar)]) {
    if (container !== "" && container !== name) continue;
    const request = resources?.requests?.[resource];
    if (request === undefined) return `missing request for ${resource} in container ${name} of Pod ${metadata.name}`;
    sum += milliValue(request);
  }
  return sum;
}

/**
 * Returns the simulated resource usage of each pod that has run long enough to have metrics, by pod name. The load is
 * split among the ready pods.
 */
function usedBy(
  { wall, config }: AutoscalerTurn,
  { autoscaler, pods, resource, target }: Question,
  requests: ReadonlyMap<string, number>,
): ReadonlyMap<string, number> {
  const load = annotationOf(autoscaler, `${LOAD}${resource}`);
  const serving = pods.filter((pod) => isPodReady(pod) && pod.metadata.deletionTimestamp === undefined);
  const used = new Map<string, number>();
  for (const pod of pods) {
    const { name } = pod.metadata;
    const started = pod.status?.startTime;
    if (pod.status?.phase !== "Running" || started === undefined) continue;
    if (wall < wallOf(started) + config.metricWindowUs) continue;
    const asTargeted =
      target.averageUtilization === undefined
        ? milliValue(target.averageValue)
        : Math.ceil((requests.get(name)! * target.averageUtilization) / 100);
    const share = load === null ? asTargeted : Math.round(milliValue(load) / Math.max(1, serving.length));
    used.set(name, serving.includes(pod) ? share : 0);
  }
  return used;
}

/**
 * Sorts pods into those that are ready, unready, or missing metrics (groupPods). Terminating and failed pods are in no
 * group.
 */
function groupsOf(turn: AutoscalerTurn, pods: readonly Pod[], used: ReadonlyMap<string, number>, resource: string) {
  const ready: string[] = [];
  const unready: string[] = [];
  const missing: string[] = [];
  for (const pod of pods) {
    const { name, deletionTimestamp } = pod.metadata;
    const phase = pod.status?.phase ?? "Pending";
    if (deletionTimestamp !== undefined || phase === "Failed") continue;
    if (phase === "Pending") unready.push(name);
    else if (!used.has(name)) missing.push(name);
    else if (resource === "cpu" && isStarting(turn, pod)) unready.push(name);
    else ready.push(name);
  }
  return { ready, unready, missing };
}

/** Whether a pod's CPU metric may still reflect its startup rather than its real load. */
function isStarting({ wall, config }: AutoscalerTurn, { status }: Pod): boolean {
  const condition = findCondition(status?.conditions, "Ready");
  if (condition === null || status?.startTime === undefined) return true;
  const started = wallOf(status.startTime);
  const changed = wallOf(condition.lastTransitionTime ?? "");
  const isReady = condition.status !== "False";
  if (started + config.cpuInitializationUs > wall) return !isReady || wall < changed + config.metricWindowUs;
  return !isReady && started + config.initialReadinessDelayUs > changed;
}
