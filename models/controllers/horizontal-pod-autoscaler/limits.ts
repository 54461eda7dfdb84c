/**
 * Limits how fast and how far an autoscaler scales (kubernetes pkg/controller/podautoscaler/horizontal.go,
 * normalizeDesiredReplicas).
 */
import type { Micros } from "../../kernel/index.ts";
import type { HorizontalPodAutoscaler, ScalingRules } from "../../machinery/kinds/index.ts";
import type { AutoscalerConfig, History, Sample } from "./types.ts";

const SECOND_US = 1_000_000;

export interface Limited extends Bound {
  readonly history: History;
  /**
   * `isStabilized` says whether an earlier recommendation overrode the current one, and `isLimited` whether a rate
   * limit or the replica bounds did.
   */
  readonly isStabilized: boolean;
  readonly isLimited: boolean;
}

/**
 * Turns the replica count that an autoscaler's metrics call for (`wanted`) into the count to scale to. Applies the
 * stabilization windows over recent recommendations first, and then the rate limits, minReplicas and maxReplicas.
 */
export function limited(
  { spec }: HorizontalPodAutoscaler,
  config: AutoscalerConfig,
  history: History,
  now: Micros,
  current: number,
  wanted: number,
): Limited {
  const { scaleUp, scaleDown } = spec.behavior ?? {};
  const downUs = windowOf(scaleDown, config.downscaleStabilizationUs);
  const upUs = windowOf(scaleUp, 0);
  const since = (us: Micros) => history.recommendations.filter(({ at }) => at > now - us).map((one) => one.replicas);
  // The highest recent recommendation bounds scaling down, the lowest one scaling up.
  const most = Math.max(wanted, ...since(downUs));
  const least = Math.min(wanted, ...since(upUs));
  const stabilized = spec.behavior === undefined ? most : Math.min(most, Math.max(least, current));
  // A real clock advances within a sync, so a window of zero does not keep the sync's own initial recommendation.
  const kept = history.recommendations.filter(({ at }) => at > now - Math.max(upUs, downUs));
  const recommendations = [...kept, { replicas: wanted, at: now }];
  const bound = boundOf(spec, history, now, current, stabilized);
  return {
    replicas: bound.replicas,
    history: { ...history, recommendations },
    isStabilized: stabilized !== wanted,
    isLimited: bound.replicas !== stabilized,
    reason: bound.reason,
    message: bound.message,
  };
}

function windowOf(rules: ScalingRules | undefined, otherwise: Micros): Micros {
  return rules?.stabilizationWindowSeconds === undefined ? otherwise : rules.stabilizationWindowSeconds * SECOND_US;
}

interface Bound {
  readonly replicas: number;
  readonly reason: string;
  readonly message: string;
}

const MESSAGES: Readonly<Record<string, string>> = {
  ScaleUpLimit: "the desired replica count is increasing faster than the maximum scale rate",
  ScaleDownLimit: "the desired replica count is decreasing faster than the maximum scale rate",
  TooManyReplicas: "the desired replica count is more than the maximum replica count",
  TooFewReplicas: "the desired replica count is less than the minimum replica count",
  DesiredWithinRange: "the desired count is within the acceptable range",
};

function bound(replicas: number, reason: string): Bound {
  return { replicas, reason, message: MESSAGES[reason]! };
}

/**
 * Clamps the desired replica count to minReplicas, maxReplicas and the scaling rate limits, and returns it with the
 * reason (convertDesiredReplicasWithRules, convertDesiredReplicasWithBehaviorRate).
 */
function boundOf(
  { behavior, minReplicas = 1, maxReplicas }: HorizontalPodAutoscaler["spec"],
  history: History,
  now: Micros,
  current: number,
  wanted: number,
): Bound {
  // Without a `behavior`, one scale-up may reach twice the current count, or 4 if that is more.
  const rate =
    behavior === undefined
      ? Math.max(2 * current, 4)
      : Math.max(current, rateOf(behavior.scaleUp, history, now, current, 1));
  if (wanted > Math.min(maxReplicas, rate) && (behavior === undefined || wanted > current))
    return maxReplicas > rate ? bound(rate, "ScaleUpLimit") : bound(maxReplicas, "TooManyReplicas");
  const floor = behavior === undefined ? 0 : Math.min(current, rateOf(behavior.scaleDown, history, now, current, -1));
  if (wanted < Math.max(minReplicas, floor) && (behavior === undefined || wanted < current))
    return minReplicas < floor ? bound(floor, "ScaleDownLimit") : bound(minReplicas, "TooFewReplicas");
  return bound(wanted, "DesiredWithinRange");
}

/**
 * Returns the replica count up to (or down to) which the scaling policies allow a change. Each policy is measured from
 * the size that the target had at the start of that policy's period (calculateScaleUpLimitWithScalingRules,
 * calculateScaleDownLimitWithBehaviors).
 */
function rateOf(
  { policies = [], selectPolicy = "Max" }: ScalingRules = {},
  { ups, downs }: History,
  now: Micros,
  current: number,
  sign: 1 | -1,
): number {
  if (selectPolicy === "Disabled") return current;
  const limits = policies.map(({ type, value, periodSeconds }) => {
    const changed = (samples: readonly Sample[]) =>
      samples.reduce((sum, { replicas, at }) => sum + (at > now - periodSeconds * SECOND_US ? replicas : 0), 0);
    const start = current - changed(ups) + changed(downs);
    if (type === "Pods") return start + sign * value;
    const share = (start * (100 + sign * value)) / 100;
    return sign > 0 ? Math.ceil(share) : Math.floor(share);
  });
  return (selectPolicy === "Min") === sign > 0 ? Math.min(...limits) : Math.max(...limits);
}
