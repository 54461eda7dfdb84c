/**
 * Updates the status of a Job: its final conditions, and the two-phase counting of finished pods (kubernetes
 * pkg/controller/job/job_controller.go).
 */
import { findCondition, isConditionTrue } from "../../machinery/conditions.ts";
import { deepEqual } from "../../machinery/equality.ts";
import type { Condition, Job, JobStatus, Pod, Time, Uid } from "../../machinery/kinds/index.ts";
import { isDeleting } from "../../machinery/meta.ts";
import { JOB_CONTROLLER_NAME } from "../../machinery/well-known.ts";
import { countsFailure } from "./failure-policy.ts";
import { countIndexes, formatIndexes, hasIndex, indexOf, isIndexed, withIndexes } from "./indexes.ts";
import { isPodFailed, isPodSucceeded, isTracked, uidOf } from "./pods.ts";
import type { Sight } from "./types.ts";

export function isFinished(job: Job): boolean {
  const { conditions } = job.status ?? {};
  return isConditionTrue(conditions, "Complete") || isConditionTrue(conditions, "Failed");
}

/** Whether `spec.managedBy` assigns the Job to another controller (managedByExternalController). */
export function isManagedElsewhere({ spec: { managedBy } }: Job): boolean {
  return managedBy !== undefined && managedBy !== JOB_CONTROLLER_NAME;
}

export function isSuspended(job: Job): boolean {
  return job.spec.suspend === true;
}

export function withStatus(job: Job, status: Partial<JobStatus>): Job {
  return { ...job, status: { ...job.status, ...status } };
}

/** Whether two Jobs have the same status. The API does not tell some empty fields from missing ones. */
export function hasSameStatus(one: Job, other: Job): boolean {
  const filled = ({ status }: Job) => ({
    active: 0,
    succeeded: 0,
    failed: 0,
    completedIndexes: "",
    ...status,
    uncountedTerminatedPods: { succeeded: [], failed: [], ...status?.uncountedTerminatedPods },
  });
  return deepEqual(filled(one), filled(other));
}

/**
 * Sets a condition of a Job. Does not add a missing condition with the status False. The condition's time is updated
 * only when it changes (ensureJobConditionStatus).
 */
export function withJobCondition(
  job: Job,
  type: string,
  status: "True" | "False",
  reason: string,
  message: string,
  now: Time,
): Job {
  const conditions = job.status?.conditions ?? [];
  const old = findCondition(conditions, type);
  if (old === null && status === "False") return job;
  if (old !== null && old.status === status && old.reason === reason && old.message === message) return job;
  const condition: Condition = { type, status, reason, message, lastProbeTime: now, lastTransitionTime: now };
  const others = conditions.filter((one) => one.type !== type);
  return withStatus(job, { conditions: [...others, condition] });
}

export function ending(type: "Complete" | "Failed", reason: string, message: string): Condition {
  return { type, status: "True", reason, message };
}

/** The result of recording finished pods in a Job's status, with the pods whose finalizers are to be removed next. */
export interface Recording {
  readonly sight: Sight;
  readonly pods: readonly Pod[];
  /** Whether uncountedTerminatedPods has reached its size limit, so that the Job cannot be finished in this sync. */
  readonly full: boolean;
}

/**
 * Records the UIDs of finished pods in uncountedTerminatedPods before their finalizers are removed, so that each pod is
 * counted exactly once, whatever fails in between (trackJobStatusAndRemoveFinalizers, up to the first write).
 */
export function recordTerminated(sight: Sight, removed: readonly Uid[], maxUncounted: number): Recording {
  const { job, pods, finished } = sight;
  const folded = foldUncounted(job, withFinalizer(pods, removed));
  const uncounted = folded.status?.uncountedTerminatedPods ?? {};
  const succeeded = [...(uncounted.succeeded ?? [])];
  const failed = [...(uncounted.failed ?? [])];
  const newIndexes: number[] = [];
  const leaving: Pod[] = [];
  let full = false;
  for (const pod of isIndexed(job)
    ? pods.toSorted((one, two) => (indexOf(job, one) ?? -1) - (indexOf(job, two) ?? -1))
    : pods) {
    const uid = uidOf(pod);
    if (!isTracked(pod) || removed.includes(uid)) continue;
    const isFailed = isPodFailed(pod, job);
    if (!mayLeave(sight, pod, isFailed)) continue;
    leaving.push(pod);
    const index = isIndexed(job) ? indexOf(job, pod) : null;
    const counts = !isIndexed(job) || index !== null;
    if (isPodSucceeded(pod) && !failed.includes(uid)) {
      if (index !== null) {
        if (!hasIndex(sight.indexesBefore, index) && !newIndexes.includes(index)) newIndexes.push(index);
      } else if (counts && !succeeded.includes(uid)) succeeded.push(uid);
    } else if (isFailed || finished?.type === "Failed") {
      if (counts && countsFailure(job, pod) && !failed.includes(uid) && !succeeded.includes(uid)) failed.push(uid);
    }
    full = newIndexes.length + succeeded.length + failed.length >= maxUncounted;
    if (full) break;
  }
  const indexes = withIndexes(sight.indexes, newIndexes);
  const recorded = withStatus(folded, {
    uncountedTerminatedPods: { succeeded, failed },
    ...(isIndexed(job) ? { completedIndexes: formatIndexes(indexes), succeeded: countIndexes(indexes) } : {}),
    ...(job.spec.backoffLimitPerIndex === undefined ? {} : { failedIndexes: formatIndexes(sight.failedIndexes) }),
  });
  return { sight: { ...sight, job: recorded, indexes }, pods: leaving, full };
}

/**
 * Whether a pod's tracking finalizer may be removed: either the pod has finished and is not waiting for a replacement,
 * or its Job is being deleted or is finishing (canRemoveFinalizer).
 */
function mayLeave({ job, finished, awaiting }: Sight, pod: Pod, isFailed: boolean): boolean {
  if (isDeleting(job) || finished !== null || isPodSucceeded(pod)) return true;
  return isFailed && !awaiting.some((one) => uidOf(one) === uidOf(pod));
}

export function withFinalizer(pods: readonly Pod[], removed: readonly Uid[]): readonly Uid[] {
  return pods.filter((pod) => isTracked(pod) && !removed.includes(uidOf(pod))).map(uidOf);
}

/**
 * Moves the pods that no longer have the tracking finalizer from uncountedTerminatedPods into the Job's succeeded and
 * failed counts. Returns the same Job if there are none (cleanUncountedPodsWithoutFinalizers).
 */
export function foldUncounted(job: Job, tracked: readonly Uid[]): Job {
  const { succeeded = [], failed = [] } = job.status?.uncountedTerminatedPods ?? {};
  const keptSucceeded = succeeded.filter((uid) => tracked.includes(uid));
  const keptFailed = failed.filter((uid) => tracked.includes(uid));
  const moreSucceeded = succeeded.length - keptSucceeded.length;
  const moreFailed = failed.length - keptFailed.length;
  if (moreSucceeded + moreFailed === 0) return job;
  return withStatus(job, {
    succeeded: (job.status?.succeeded ?? 0) + moreSucceeded,
    failed: (job.status?.failed ?? 0) + moreFailed,
    uncountedTerminatedPods: { succeeded: keptSucceeded, failed: keptFailed },
  });
}

/**
 * Returns the Job with the interim condition that precedes its final one: SuccessCriteriaMet before Complete, or
 * FailureTarget before Failed.
 */
export function announced(job: Job, finished: Condition, now: Time): Job {
  const { reason = "", message = "" } = finished;
  const type = finished.type === "Complete" ? "SuccessCriteriaMet" : "FailureTarget";
  return isConditionTrue(job.status?.conditions, type)
    ? job
    : withJobCondition(job, type, "True", reason, message, now);
}

/**
 * Adds the final condition (Complete or Failed) to a Job. Returns the same Job if some pods are still uncounted or
 * terminating (enactJobFinished).
 */
export function enactFinished(job: Job, finished: Condition, terminating: number, now: Time): Job {
  const { succeeded = [], failed = [] } = job.status?.uncountedTerminatedPods ?? {};
  if (succeeded.length + failed.length > 0) return job;
  if (terminating > 0) return job;
  const { type, reason = "", message = "" } = finished;
  const done = withJobCondition(job, type, "True", reason, message, now);
  return type === "Complete" ? withStatus(done, { completionTime: now }) : done;
}
