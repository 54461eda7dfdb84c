/**
 * Computes the replica count that an autoscaler's metrics ask for (kubernetes
 * pkg/controller/podautoscaler/replica_calculator.go).
 */
import type { AutoscalerConfig } from "../../../models/controllers/horizontal-pod-autoscaler/types.ts";
import type { Micros } from "../../../models/kernel/index.ts";
import type { HorizontalPodAutoscaler, MetricSpec, Pod } from "../../../models/machinery/kinds/index.ts";
import { milliValue } from "../../../models/machinery/quantity.ts";
import { requested } from "../../cluster/containers.ts";
import { conditionOf, isDeleting, isReady, microsOf, phaseOf } from "../../cluster/objects.ts";
import { count, sum } from "./counts.ts";

/** The inputs that an autoscaler has read in one sync. */
export interface Reading {
  readonly autoscaler: HorizontalPodAutoscaler;
  readonly config: AutoscalerConfig;
  /** The replicas of its target, and the pods that the target selects. */
  readonly current: number;
  readonly pods: readonly Pod[];
  readonly wall: Micros;
}

/** The usage and the request of a resource, in thousandths. */
interface Usage {
  readonly used: number;
  readonly requested: number;
}

/**
 * The result for one metric: the replicas that it asks for, the average usage of the measured pods, and their
 * utilization in percent if the target is a utilization.
 */
export interface Measurement {
  readonly replicas: number;
  readonly average: number;
  readonly utilization: number | undefined;
}

/** Returns the measurement for each metric of an autoscaler, or null for a metric that is not valid. */
export function measurementsOf(reading: Reading): readonly (Measurement | null)[] {
  return (reading.autoscaler.spec.metrics ?? []).map((metric) => measure(metric, reading));
}

/**
 * Returns the highest replica count that any metric asks for. Returns null if no metric is valid, or if one is invalid
 * and the others would scale down.
 */
export function recommendationOf(measurements: readonly (Measurement | null)[], current: number): number | null {
  const valid = measurements.flatMap((one) => one?.replicas ?? []);
  const most = Math.max(...valid);
  return valid.length === 0 || (valid.length < measurements.length && most < current) ? null : most;
}

function measure({ resource, containerResource }: MetricSpec, reading: Reading): Measurement | null {
  const source = resource ?? containerResource;
  if (source === undefined) return null;
  const { autoscaler, config, current, pods } = reading;
  const { averageUtilization: percent, averageValue } = source.target;
  const requestOf = (pod: Pod) =>
    percent === undefined ? 0 : requested(pod, source.name, containerResource?.container);
  if (pods.some((pod) => Number.isNaN(requestOf(pod)))) return null;
  // The load of the scenario is shared by the ready pods. Without one, each uses what the target says.
  const load = autoscaler.metadata.annotations?.[`load.seatrial/${source.name}`];
  const serving = count(pods, (pod) => isReady(pod) && !isDeleting(pod));
  const atPercent = (pod: Pod, share: number) =>
    percent === undefined ? milliValue(averageValue) : (requestOf(pod) * share) / 100;
  const usedBy = (pod: Pod) =>
    load === undefined ? Math.ceil(atPercent(pod, percent ?? 0)) : Math.round(milliValue(load) / serving);
  const usages = (group: Group, used: (pod: Pod) => number): Usage[] =>
    pods
      .filter((pod) => groupOf(pod, source.name, reading) === group)
      .map((pod) => ({ used: used(pod), requested: requestOf(pod) }));
  const ratioOf = (all: readonly Usage[]) => {
    const used = sum(all, (one) => one.used);
    const whole = sum(all, (one) => one.requested);
    if (percent === undefined) return Math.floor(used / all.length) / milliValue(averageValue);
    return whole === 0 ? 0 : Math.floor((used * 100) / whole) / percent;
  };
  const measured = usages("measured", (pod) => (isReady(pod) ? usedBy(pod) : 0));
  if (measured.length === 0) return null;
  const first = ratioOf(measured);
  // The other pods are assumed to use whatever dampens the change.
  const assumed = [
    ...(first < 1 ? usages("missing", (pod) => Math.floor(atPercent(pod, Math.max(100, percent ?? 0)))) : []),
    ...(first > 1 ? [...usages("missing", () => 0), ...usages("unready", () => 0)] : []),
  ];
  const ratio = ratioOf([...measured, ...assumed]);
  const { scaleUp, scaleDown } = autoscaler.spec.behavior ?? {};
  const [up = 0, down = 0] = [scaleUp, scaleDown].map((rules) =>
    rules?.tolerance === undefined ? config.tolerance : milliValue(rules.tolerance) / 1000,
  );
  const isTolerated = (ratio >= 1 - down && ratio <= 1 + up) || (first - 1) * (ratio - 1) < 0;
  const replicas = Math.ceil(ratio * (measured.length + assumed.length));
  const stays = isTolerated || (assumed.length > 0 && (ratio - 1) * (replicas - current) < 0);
  return {
    replicas: stays ? current : replicas,
    average: Math.floor(sum(measured, (one) => one.used) / measured.length),
    utilization: percent === undefined ? undefined : Math.round(first * percent),
  };
}

type Group = "ignored" | "unready" | "missing" | "measured";

function groupOf(pod: Pod, resource: string, { config, wall }: Reading): Group {
  const phase = phaseOf(pod);
  if (isDeleting(pod) || phase === "Failed") return "ignored";
  if (phase === "Pending") return "unready";
  const started = pod.status?.startTime;
  if (phase !== "Running" || started === undefined || wall < microsOf(started) + config.metricWindowUs)
    return "missing";
  if (resource !== "cpu") return "measured";
  const ready = conditionOf(pod.status?.conditions, "Ready");
  if (ready?.lastTransitionTime === undefined) return "unready";
  const startedAt = microsOf(started);
  const changedAt = microsOf(ready.lastTransitionTime);
  const isStarting =
    wall < startedAt + config.cpuInitializationUs
      ? ready.status === "False" || wall < changedAt + config.metricWindowUs
      : ready.status === "False" && changedAt < startedAt + config.initialReadinessDelayUs;
  return isStarting ? "unready" : "measured";
}
