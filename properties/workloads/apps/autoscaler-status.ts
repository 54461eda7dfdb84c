/**
 * Checks the contents of an autoscaler's status (kubernetes tasks, HorizontalPodAutoscaler Walkthrough, Status
 * Conditions).
 */

import type { Micros } from "../../../models/kernel/index.ts";
import type { HorizontalPodAutoscaler } from "../../../models/machinery/kinds/index.ts";
import { milliValue } from "../../../models/machinery/quantity.ts";
import { describeMismatch, findMismatch } from "../../../src/engine/checkers/mismatch.ts";
import { conditionOf, microsOf } from "../../cluster/objects.ts";
import { type Meanings, wrongCount } from "./counts.ts";
import type { Measurement } from "./recommendation.ts";

const MEANINGS: Meanings = {
  currentReplicas: "give the size of the target that the autoscaler has read",
  desiredReplicas: "give the size that the autoscaler has computed",
};

type Status = HorizontalPodAutoscaler["status"];

type MetricStatus = Partial<
  Record<"resource" | "containerResource", { readonly current: { averageValue?: string; averageUtilization?: number } }>
>;

/** The `reason` of each condition that a sync of an autoscaler sets, by condition type. */
export type Reasons = Readonly<Partial<Record<"AbleToScale" | "ScalingActive" | "ScalingLimited", string>>>;

/**
 * The expected result of an autoscaler's sync: the replicas that it has read, those that it should set, and the
 * conditions and metrics that it should report.
 */
export interface Step {
  readonly from: number;
  readonly to: number;
  readonly reasons: Reasons;
  /** The measurement of each metric, or null for an invalid metric. Omitted if the sync reads no metrics. */
  readonly measurements?: readonly (Measurement | null)[];
}

/**
 * Describes how an autoscaler's status differs from the expected result of its sync, or returns null. Without a valid
 * metric, the desired replicas stay as they were. Times are compared in whole seconds.
 */
export function wrongStatus(status: Status, { from, to, reasons, measurements }: Step, wall: Micros): string | null {
  const isStuck = /^(Failed|Ambiguous)/.test(reasons.ScalingActive ?? "");
  const wrong =
    wrongCount(status, { currentReplicas: from, ...(isStuck ? {} : { desiredReplicas: to }) }, MEANINGS) ??
    wrongCondition(status, from === to ? reasons : { ...reasons, AbleToScale: "SucceededRescale" }) ??
    wrongMetrics(status, measurements ?? []);
  if (wrong !== null || from === to) return wrong;
  const time = status?.lastScaleTime;
  return time !== undefined && Math.abs(wall - microsOf(time)) < 1_000_000 ? null : `it last scaled at ${time}`;
}

/** Whether an autoscaler says that another one selects its pods, too. */
export function isAmbiguous(status: Status): boolean {
  return conditionOf(status?.conditions, "ScalingActive")?.reason === "AmbiguousSelector";
}

export function wrongCondition(status: Status, reasons: Reasons): string | null {
  for (const [type, reason] of Object.entries(reasons)) {
    const right = `${/^(Failed|Ambiguous|ScalingDisabled|DesiredWithinRange)/.test(reason) ? "False" : "True"} (${reason})`;
    const condition = conditionOf(status?.conditions, type);
    const told = condition === undefined ? "missing" : `${condition.status} (${condition.reason})`;
    if (told !== right) return `it has the wrong condition ${describeMismatch(type, right, told)}`;
  }
  return null;
}

function wrongMetrics(status: Status, measurements: readonly (Measurement | null)[]): string | null {
  const right = measurements.flatMap((one) =>
    one === null ? [] : [{ averageMilliValue: one.average, averageUtilization: one.utilization ?? null }],
  );
  const told = ((status?.currentMetrics ?? []) as readonly MetricStatus[]).map(({ resource, containerResource }) => {
    const { averageValue, averageUtilization = null } = (resource ?? containerResource)?.current ?? {};
    return { averageMilliValue: milliValue(averageValue), averageUtilization };
  });
  const wrong = findMismatch("currentMetrics", right, told);
  return wrong && `it has the wrong ${wrong}`;
}
