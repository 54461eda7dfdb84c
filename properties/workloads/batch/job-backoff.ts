/** When a Job may replace failed pods: "an exponential back-off delay (10s, 20s, 40s ...)" (concepts, Jobs). */
import type { JobConfig } from "../../../models/controllers/job/types.ts";
import type { Micros } from "../../../models/kernel/index.ts";
import type { Pod } from "../../../models/machinery/kinds/index.ts";
import { INDEX_FAILURES_ANNOTATION, INDEX_IGNORED_FAILURES_ANNOTATION } from "../../../models/machinery/well-known.ts";
import { sidecarStatusesOf } from "../../cluster/containers.ts";
import { conditionOf, microsOf } from "../../cluster/objects.ts";
import { type JobFacts, numberIn } from "./job-facts.ts";

/** The number of pod failures that one leader has seen since the last success, and the time of the last one. */
export interface Streak {
  readonly failures: number;
  readonly lastAt: Micros;
}

export const NO_STREAK: Streak = { failures: 0, lastAt: -Infinity };

/** Returns the failure streak after taking the newly finished pods into account. */
export function streakAfter(streak: Streak, { newSuccesses, newFailures }: JobFacts): Streak {
  const successAt = Math.max(...newSuccesses.map(finishTimeOf));
  const times = newFailures.map(finishTimeOf).filter((at) => at > successAt);
  const before = newSuccesses.length > 0 ? NO_STREAK : streak;
  return times.length === 0 ? before : { failures: before.failures + times.length, lastAt: Math.max(...times) };
}

/**
 * Returns the possible times at which the backoff for a Job's next pod ends. An index with several failed pods has one
 * time for each of them.
 */
export function backoffEnds(facts: JobFacts, streak: Streak, index: number | null, config: unknown): readonly Micros[] {
  const { podBackoffUs, podBackoffMaxUs } = config as JobConfig;
  const streaks = facts.limitsEachIndex ? facts.predecessorsOf(index).map(streakOfIndex) : [streak];
  if (streaks.length === 0) return [-Infinity];
  // The maximum limits only a delay that has been doubled (backoff_utils.go, getRemainingTimeForFailuresCount).
  const delayAfter = (failures: number) =>
    failures === 1 ? podBackoffUs : Math.min(podBackoffMaxUs, podBackoffUs * 2 ** (failures - 1));
  return streaks.map(({ failures, lastAt }) => lastAt + delayAfter(failures));
}

function streakOfIndex(pod: Pod): Streak {
  const earlier = numberIn(pod, INDEX_FAILURES_ANNOTATION) + numberIn(pod, INDEX_IGNORED_FAILURES_ANNOTATION);
  return { failures: earlier + 1, lastAt: finishTimeOf(pod) };
}

/** Returns the best available estimate of when a pod terminated (backoff_utils.go, getFinishedTime). */
export function finishTimeOf(pod: Pod): Micros {
  const { metadata, status } = pod;
  const sidecars = sidecarStatusesOf(pod);
  const regular = status?.containerStatuses ?? [];
  const endsOf = (statuses: typeof regular) => statuses.flatMap(({ state }) => state?.terminated?.finishedAt ?? []);
  // Sidecars stop last, so their times suffice if those of the regular containers are unknown.
  const containers = endsOf(regular).length === regular.length ? [...regular, ...sidecars] : sidecars;
  const ends = endsOf(containers);
  if (ends.length > 0 && ends.length === containers.length) return Math.max(...ends.map(microsOf));
  const ready = conditionOf(status?.conditions, "Ready");
  if (ready?.status === "False" && ready.lastTransitionTime !== undefined) return microsOf(ready.lastTransitionTime);
  const { deletionTimestamp, deletionGracePeriodSeconds = 0, creationTimestamp = "" } = metadata;
  if (deletionTimestamp === undefined) return microsOf(creationTimestamp);
  return microsOf(deletionTimestamp) - deletionGracePeriodSeconds * 1_000_000;
}
