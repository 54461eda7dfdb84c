/**
 * How an Indexed Job limits the failures of each index, and when it has enough successes (kubernetes pkg/controller/job,
 * indexed_job_utils.go, success_policy.go).
 */
import type { Micros } from "../../kernel/index.ts";
import type { Condition, Job, Pod, StringMap } from "../../machinery/kinds/index.ts";
import { annotationOf } from "../../machinery/meta.ts";
import { isPodActive } from "../../machinery/pods.ts";
import {
  INDEX_FAILURES_ANNOTATION as FAILURES,
  INDEX_IGNORED_FAILURES_ANNOTATION as IGNORED_FAILURES,
} from "../../machinery/well-known.ts";
import { finishedAt, remainingBackoff } from "./backoff.ts";
import { actionFor, countsFailure } from "./failure-policy.ts";
import { countIndexes, hasIndex, type Interval, indexOf, isIndexed, parseIndexes, withIndexes } from "./indexes.ts";
import { isPodFailed, isTracked } from "./pods.ts";
import { ending } from "./status.ts";

export function limitsEachIndex(job: Job): boolean {
  return isIndexed(job) && job.spec.backoffLimitPerIndex !== undefined;
}

/** Returns the count in an annotation, or 0 if it is malformed (parseInt32). */
function countIn(pod: Pod, annotation: string): number {
  const text = annotationOf(pod, annotation) ?? "";
  return /^\+?\d+$/.test(text) && Number(text) < 2 ** 31 ? Number(text) : 0;
}

/**
 * Returns the completion indexes that have failed permanently, including those whose failed pods are not counted in the
 * status yet (calculateFailedIndexes).
 */
export function failedIndexes(job: Job, pods: readonly Pod[]): readonly Interval[] {
  if (!limitsEachIndex(job)) return [];
  const { completions = 0, backoffLimitPerIndex = 0 } = job.spec;
  const fresh = pods.filter((pod) => {
    if (!isTracked(pod) || !isPodFailed(pod, job)) return false;
    if (actionFor(job, pod) === "FailIndex") return true;
    return countsFailure(job, pod) && countIn(pod, FAILURES) >= backoffLimitPerIndex;
  });
  const indexes = fresh.map((pod) => indexOf(job, pod)).filter((index) => index !== null);
  return withIndexes(parseIndexes(job.status?.failedIndexes, completions), indexes);
}

/**
 * Returns the last failed pod of each index that will be retried. Such a pod keeps its finalizer until its replacement
 * exists, because the replacement inherits its failure count (getPodsWithDelayedDeletionPerIndex).
 */
export function awaitingSuccessors(
  job: Job,
  pods: readonly Pod[],
  succeeded: readonly Interval[],
  failed: readonly Interval[],
): readonly Pod[] {
  if (!limitsEachIndex(job)) return [];
  const active = new Set(pods.filter(isPodActive).map((pod) => indexOf(job, pod)));
  const last = new Map<number, Pod>();
  for (const pod of pods) {
    const index = indexOf(job, pod);
    if (index === null || !isTracked(pod) || !isPodFailed(pod, job)) continue;
    if (active.has(index) || hasIndex(succeeded, index) || hasIndex(failed, index)) continue;
    const other = last.get(index);
    if (other === undefined || (triesBefore(other) <= triesBefore(pod) && finishedAt(other) <= finishedAt(pod)))
      last.set(index, pod);
  }
  return [...last.values()];
}

function triesBefore(pod: Pod): number {
  return countIn(pod, FAILURES) + countIn(pod, IGNORED_FAILURES);
}

/**
 * Returns the failure-count annotations for the new pod of an index, derived from the failed pod that it replaces
 * (getNewIndexFailureCounts).
 */
export function failureCounts(job: Job, predecessor: Pod | undefined): StringMap {
  if (!limitsEachIndex(job)) return {};
  if (predecessor === undefined) return { [FAILURES]: "0" };
  const counts = countsFailure(job, predecessor);
  const ignored = countIn(predecessor, IGNORED_FAILURES) + (counts ? 0 : 1);
  return {
    [FAILURES]: `${countIn(predecessor, FAILURES) + (counts ? 1 : 0)}`,
    ...(ignored > 0 ? { [IGNORED_FAILURES]: `${ignored}` } : {}),
  };
}

/**
 * Returns the time left before the failed pod of a Job's completion index may be replaced. The backoff doubles with
 * each failure of that index. Returns 0 if there is no failed pod (getRemainingTimePerIndex).
 */
export function indexBackoff(predecessor: Pod | undefined, wall: Micros, baseUs: Micros, maxUs: Micros): Micros {
  if (predecessor === undefined) return 0;
  const record = { failuresAfterLastSuccess: triesBefore(predecessor) + 1, lastFailureAt: finishedAt(predecessor) };
  return remainingBackoff(record, wall, baseUs, maxUs);
}

/**
 * Returns the condition with which an Indexed Job ends because of its failed or succeeded indexes, or null if it
 * continues (syncJob, matchSuccessPolicy).
 */
export function endOfIndexes(
  { spec }: Job,
  succeeded: readonly Interval[],
  failed: readonly Interval[],
): Condition | null {
  const { completions = 0, maxFailedIndexes } = spec;
  const failures = countIndexes(failed);
  if (maxFailedIndexes !== undefined && failures > maxFailedIndexes)
    return ending(
      "Failed",
      "MaxFailedIndexesExceeded",
      "Job has exceeded the specified maximal number of failed indexes",
    );
  if (failures > 0 && failures + countIndexes(succeeded) >= completions)
    return ending("Failed", "FailedIndexes", "Job has failed indexes");
  const rule = (spec.successPolicy?.rules ?? []).findIndex(({ succeededIndexes, succeededCount }) => {
    if (succeeded.length === 0) return false;
    if (succeededIndexes === undefined) return countIndexes(succeeded) >= succeededCount!;
    const required = parseIndexes(succeededIndexes, completions);
    const met = required.reduce((sum, interval) => sum + overlap(interval, succeeded), 0);
    return (
      required.length > 0 && (met === countIndexes(required) || (succeededCount !== undefined && met >= succeededCount))
    );
  });
  return rule < 0 ? null : ending("Complete", "SuccessPolicy", `Matched rules at index ${rule}`);
}

function overlap({ first, last }: Interval, others: readonly Interval[]): number {
  return others.reduce((sum, one) => sum + Math.max(0, Math.min(last, one.last) - Math.max(first, one.first) + 1), 0);
}
