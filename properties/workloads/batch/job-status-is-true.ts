import type { JobConfig } from "../../../models/controllers/job/types.ts";
import type { Job, Pod } from "../../../models/machinery/kinds/index.ts";
import { describeMismatch } from "../../../src/engine/checkers/mismatch.ts";
import type { ClusterProperty } from "../../cluster/cluster-property.ts";
import { conditionOf, isDeleting, isReady, isTrue, microsOf } from "../../cluster/objects.ts";
import { leadersOf } from "../../controllers/leaders.ts";
import { type Exchange, failsWith, isAccepted, type Sync, statusWritten } from "../../controllers/sync.ts";
import { announcedEnding, hasSucceeded, indexesIn, isManagedElsewhere, totalOf, uncountedIn } from "./job-facts.ts";
import { changesOwner, type JobSync, jobSyncsOf, podCreated, podDeleted, podUntracked } from "./job-syncs.ts";

export const jobStatusIsTrue: ClusterProperty = {
  id: "workloads/batch/job-status-is-true",
  kind: "always",
  components: ["job"],
  summary: "The counts, indexes, start time and suspension in a Job's status are those that its controller sees.",
  source:
    'kubernetes API, JobStatus: active, ready, terminating, succeeded, failed, completedIndexes, failedIndexes; startTime "is reset every time a Job is resumed from suspension"',
  monitor(context) {
    const jobSyncs = jobSyncsOf(context);
    leadersOf(context).listen("job", {
      ended(sync) {
        const jobSync = jobSyncs.latest(sync.leader.id, sync.key);
        const outdated = jobSync?.sync === sync ? outdatedAfterFailure(jobSync) : null;
        if (outdated !== null)
          context.violate(
            `Job ${sync.key}: ${sync.leader.id} fails to create a pod, and then leaves a status with ${outdated}`,
          );
      },
    });
    return jobSyncs.checkExchanges(context, (jobSync, exchange) => {
      const job = statusWritten<Job>(exchange);
      if (job === null) return null;
      if (isManagedElsewhere(job)) return `writes a status although ${job.spec.managedBy} manages the Job`;
      const violation = violationOf(jobSync, job);
      return violation && `writes ${violation}`;
    });
  },
};

function violationOf(jobSync: JobSync, job: Job): string | null {
  return (
    violationOfPods(jobSync, job) ??
    violationOfTotals(jobSync, job) ??
    violationOfStart(jobSync, job) ??
    violationOfConditions(jobSync, job)
  );
}

/**
 * Describes the outdated status that a sync has left after a failed creation, or returns null. Such a sync must still
 * count the Job's pods (job_controller.go, syncJob: manageJobErr).
 */
function outdatedAfterFailure(jobSync: JobSync): string | null {
  const { sent } = jobSync.sync;
  if (!sent.some((one) => podCreated(one) !== undefined && !isAccepted(one))) return null;
  const isExcused = sent.some((one) => statusWritten(one) !== null || changesOwner(one));
  return isExcused ? null : violationOf(jobSync, jobSync.facts.job);
}

const COUNTED_PODS = {
  active: "the pending and running pods that are not being deleted",
  ready: "the active pods that are ready",
  terminating: "the pods that are being deleted and have not ended",
};

function violationOfPods(jobSync: JobSync, { status = {} }: Job): string | null {
  const { sync, facts } = jobSync;
  const left = facts.active.filter((pod) => !wasRemoved(jobSync, pod));
  // A pod that a terminating namespace has refused counts as created (job_controller.go, manageJob).
  const isCounted = (one: Exchange) => isAccepted(one) || failsWith(one, "NamespaceTerminating");
  const right = {
    active: left.length + sync.sent.filter((one) => podCreated(one) !== undefined && isCounted(one)).length,
    ready: left.filter(isReady).length,
    terminating: facts.terminating.length + facts.active.length - left.length,
  };
  const wrong = (["active", "ready", "terminating"] as const).find((field) => (status[field] ?? 0) !== right[field]);
  return wrong === undefined
    ? null
    : `the wrong ${describeMismatch(`status.${wrong}`, right[wrong], status[wrong] ?? 0)}; the field must count ${COUNTED_PODS[wrong]}`;
}

/**
 * Whether a Job's sync has deleted an active pod, or has found it already gone when it tried to remove its finalizer or
 * delete it.
 */
function wasRemoved({ sync, facts, ending }: JobSync, pod: Pod): boolean {
  const first = sync.sent.find((one) => podUntracked(facts, one) === pod);
  if (ending === null && !isDeleting(facts.job) && first !== undefined && failsWith(first, "NotFound")) return true;
  return sync.sent.some((one) => podDeleted(facts, one) === pod && (isAccepted(one) || failsWith(one, "NotFound")));
}

/** Formats ascending indexes. Three or more consecutive ones become a range, as in `1,3-5,7` (JobStatus). */
function compressed(indexes: ReadonlySet<number>): string {
  const isInner = (index: number) => indexes.has(index - 1) && indexes.has(index + 1);
  return [...indexes]
    .map((index) => (isInner(index) ? "-" : index))
    .join()
    .replace(/,(-,)+/g, "-");
}

function violationOfTotals({ sync, facts }: JobSync, job: Job): string | null {
  for (const field of facts.isIndexed ? (["completedIndexes", "failedIndexes"] as const) : []) {
    const told = indexesIn(job.status?.[field]).join();
    const right = [...facts[field]].join();
    if (told !== right) return `the wrong ${describeMismatch(field, right, told)}`;
    const text = job.status?.[field] ?? "";
    if (text !== (facts.job.status?.[field] ?? "") && text !== compressed(facts[field]))
      return `the wrong notation of ${describeMismatch(field, compressed(facts[field]), text)}`;
  }
  // A Job that fails counts its unfinished pods as failed. Otherwise a failed pod may wait for its successor.
  const type = announcedEnding(job)?.type;
  const counted = facts.unrecorded.filter((pod) => facts.counts(pod) && !hasSucceeded(pod));
  const stopped = type === "FailureTarget" ? counted.filter((pod) => !facts.hasFailed(pod)).length : 0;
  const waiting = counted.filter((pod) => facts.predecessorsOf(facts.indexOf(pod)).includes(pod)).length;
  // A status write lists at most `maxUncountedPods` pods, so with more pods the totals may be incomplete.
  const { maxUncountedPods } = sync.config as JobConfig;
  // The limit is checked after each pod, so a list that is already full may grow by one.
  if (uncountedIn(job).length > Math.max(maxUncountedPods, uncountedIn(facts.job).length + 1))
    return `${uncountedIn(job).length} uncounted pods, but the limit is ${maxUncountedPods}`;
  const mayBeCut = facts.pods.length >= maxUncountedPods;
  const succeeded = totalOf(job, "succeeded");
  const failed = totalOf(job, "failed");
  if (succeeded > facts.succeeded || (succeeded < facts.succeeded && !mayBeCut))
    return `${succeeded} successes, but knows of ${facts.succeeded}`;
  if (failed > facts.failed + stopped || (failed < facts.failed - waiting && !mayBeCut))
    return `${failed} failures, but knows of ${facts.failed}`;
  return null;
}

function violationOfStart({ sync, facts }: JobSync, { spec, status = {} }: Job): string | null {
  const old = facts.job.status ?? {};
  const was = isTrue(old.conditions, "Suspended");
  const is = isTrue(status.conditions, "Suspended");
  const suspend = spec.suspend === true;
  if (is !== was && is !== suspend) return `Suspended=${is}, but the spec says ${suspend}`;
  const { startTime } = status;
  // The API demands a start time of every finished Job.
  if (suspend && (isTrue(status.conditions, "Complete") || isTrue(status.conditions, "Failed"))) return null;
  if (is && !was) return startTime === undefined ? null : "a start time with the suspension";
  if (suspend || (old.startTime !== undefined && is === was))
    return startTime === old.startTime ? null : `the start time ${startTime} in place of ${old.startTime}`;
  return isNow(sync, startTime) ? null : `the start time ${startTime} for a Job that starts now`;
}

/** Whether a timestamp lies within a sync. */
function isNow(sync: Sync, time: string | undefined): boolean {
  // The clock may have jumped during the sync.
  const walls = sync.sent.map(({ wall }) => wall);
  const at = time === undefined ? Number.NaN : microsOf(time);
  return at > Math.min(...walls) - 1_000_000 && at <= Math.max(...walls);
}

/** A Job keeps its conditions, gives each one the time of its last change, and has a completion time once complete. */
function violationOfConditions({ sync, facts }: JobSync, { status = {} }: Job): string | null {
  const before = facts.job.status?.conditions ?? [];
  const after = status.conditions ?? [];
  const lost = before.find(({ type }) => conditionOf(after, type) === undefined);
  if (lost !== undefined) return `a status without its condition ${lost.type}`;
  for (const { type, status, reason, message, lastTransitionTime } of before) {
    const now = conditionOf(after, type)!;
    const isSame = now.status === status && now.reason === reason && now.message === message;
    if (
      isSame &&
      lastTransitionTime &&
      !after.some((one) => one.type === type && one.lastTransitionTime === lastTransitionTime)
    )
      return `a new time for its unchanged condition ${type}`;
  }
  for (const { type, status, lastTransitionTime } of after) {
    // The real controller may append a second condition of a type.
    const old = before.find((one) => one.type === type && one.status === status) ?? conditionOf(before, type);
    if (old === undefined && status === "False") return `${type}=False, which has never been true`;
    if (old?.status !== status && !isNow(sync, lastTransitionTime))
      return `that ${type} last changed at ${lastTransitionTime}`;
  }
  return isTrue(after, "Complete") === (status.completionTime !== undefined)
    ? null
    : `the completion time ${status.completionTime} with Complete=${isTrue(after, "Complete")}`;
}
