/**
 * Creates missing pods of a Job, and deletes surplus ones (kubernetes pkg/controller/job/job_controller.go, manageJob).
 */
import type { Micros } from "../../kernel/index.ts";
import type { ApiResponse } from "../../machinery/api.ts";
import {
  anyDeletionObserved,
  creationObserved,
  expectCreations,
  expectDeletions,
  lowerCreations,
} from "../../machinery/client/expectations.ts";
import { getRequest, listRequest } from "../../machinery/client/requests.ts";
import type { Job, Pod } from "../../machinery/kinds/index.ts";
import { isControlledBy, isDeleting, keyOf } from "../../machinery/meta.ts";
import { isPodActive, isPodReady, isPodTerminating } from "../../machinery/pods.ts";
import { formatLabelSelector } from "../../machinery/selectors.ts";
import { isNamespaceTerminating, isNotFound, objectOf } from "../../machinery/status.ts";
import { timeOf } from "../../machinery/time.ts";
import { byActivity } from "../replicaset/deletion-order.ts";
import { errorOf, hasFailed, retry } from "../shared/answers.ts";
import { createPod, deletePod } from "../shared/pod-control.ts";
import { wrote, wroteClaimed } from "../shared/writes.ts";
import { remainingBackoff } from "./backoff.ts";
import { failureCounts, indexBackoff, limitsEachIndex } from "./index-limits.ts";
import { indexOf, isIndexed, joinIndexes, pendingIndexes } from "./indexes.ts";
import { note } from "./notes.ts";
import { duplicateIndexes, isTracked, jobPod, onlyReplacesFailed, untrackRequest } from "./pods.ts";
import { ending, isSuspended, withJobCondition, withStatus } from "./status.ts";
import { memoryOf, remember, syncJob } from "./sync.ts";
import { track } from "./track.ts";
import type { JobOutcome, JobTask, JobTurn, Sight } from "./types.ts";

type Task<K extends JobTask["step"]> = Extract<JobTask, { readonly step: K }>;

/** "SlowStartInitialBatchSize is the size of the initial batch when batching pod creates" (controller_utils.go). */
const SLOW_START_INITIAL_BATCH = 1;

export function manage(turn: JobTurn, sight: Sight): JobOutcome {
  const { job } = sight;
  if (!sight.satisfied || isDeleting(job)) return managed(turn, sight, false);
  const active = sight.pods.filter(isPodActive);
  if (isSuspended(job)) {
    if (active.length === 0) return managed(turn, sight, true);
    return beginDeleting(turn, sight, active);
  }
  const doomed = surplus(turn, sight, active);
  // A sync either deletes or creates pods, never both, and deletions take priority.
  if (doomed.length > 0) return beginDeleting(turn, sight, doomed.slice(0, turn.config.burst));
  const waiting = onlyReplacesFailed(job) ? sight.terminating : 0;
  if (waiting > 0) turn.note(note.waitsForTerminating);
  const missing = wanted(sight) - waiting - sight.active;
  return missing > 0 ? beginCreating(turn, sight, active, missing) : managed(turn, sight, true);
}

/**
 * Returns the number of active pods that a Job should have: min(parallelism, completions - succeeded). If `completions`
 * is not set, no new pods are created after the first success.
 */
function wanted({ job, active, succeeded }: Sight): number {
  const { completions, parallelism = 1 } = job.spec;
  if (completions === undefined) return succeeded > 0 ? active : parallelism;
  return Math.max(0, Math.min(parallelism, completions - succeeded));
}

/**
 * Returns the active pods that a Job must delete: first those that duplicate a completion index, and then, if it still
 * has too many, the least active ones (activePodsForRemoval).
 */
function surplus(turn: JobTurn, sight: Sight, active: readonly Pod[]): readonly Pod[] {
  const atLeast = Math.max(0, active.length - wanted(sight));
  const doubled = isIndexed(sight.job) ? duplicateIndexes(sight.job, active) : [];
  if (doubled.length > 0) turn.note(note.duplicateIndex);
  if (doubled.length >= atLeast) return doubled;
  const left = active.filter((pod) => !doubled.includes(pod));
  return [...doubled, ...byActivity(left).slice(0, atLeast - doubled.length)];
}

// ---- Deletions

/** Deletes the active pods of a Job that is ending (deleteActivePods). */
export function removeActive(turn: JobTurn, sight: Sight): JobOutcome {
  return removeNext(turn, { step: "delete", sight, left: sight.pods.filter(isPodActive), ending: true });
}

function beginDeleting(turn: JobTurn, sight: Sight, doomed: readonly Pod[]): JobOutcome {
  const expectations = expectDeletions(turn.state.expectations, keyOf(sight.job), doomed.map(keyOf), turn.now);
  turn.state = { ...turn.state, expectations };
  return removeNext(turn, { step: "delete", sight, left: doomed, ending: false });
}

function removeNext(turn: JobTurn, task: Task<"delete">): JobOutcome {
  const { sight, left } = task;
  if (left.length > 0) {
    turn.note(note.deleting);
    // A surplus pod loses its finalizer first, so that it does not count as failed (deleteJobPods).
    if (!task.ending && isTracked(left[0]!))
      return { kind: "call", request: untrackRequest(left[0]!), task: { step: "untrack", deletion: task } };
    return { kind: "call", request: deletePod(left[0]!), task };
  }
  if (!task.ending) return managed(turn, sight, true);
  // The Job cannot be finished yet: some pods may still have finalizers, or not be in the cache (kubernetes#109485).
  const finished = sight.active > 0 || !sight.satisfied ? null : sight.finished;
  if (finished === null) turn.note(note.finishDelayed);
  return track(turn, { ...sight, finished });
}

/** Handles the response to removing a surplus pod's finalizer, and then deletes the pod. */
export function untracked(turn: JobTurn, { deletion }: Task<"untrack">, response: ApiResponse | null): JobOutcome {
  if (hasFailed(response)) return afterPod(turn, deletion, response);
  wroteClaimed(turn, deletion.sight.job, response);
  return { kind: "call", request: deletePod(deletion.left[0]!), task: deletion };
}

/** Handles the response to a deletion. The pod no longer counts as ready, even if that has failed (deleteJobPods). */
export function removed(turn: JobTurn, task: Task<"delete">, response: ApiResponse | null): JobOutcome {
  const ready = task.sight.ready - (isPodReady(task.left[0]!) ? 1 : 0);
  return afterPod(turn, { ...task, sight: { ...task.sight, ready } }, response);
}

/** Goes on to the next pod, after the last response for the first one. */
function afterPod(turn: JobTurn, task: Task<"delete">, response: ApiResponse | null): JobOutcome {
  const [pod, ...left] = task.left;
  const { sight } = task;
  if (hasFailed(response) && !isNotFound(response)) {
    forgetDeletion(turn, task, pod!);
    const error = sight.error === "" ? errorOf(response) : sight.error;
    return removeNext(turn, { ...task, left, sight: { ...sight, error } });
  }
  if (isNotFound(response)) forgetDeletion(turn, task, pod!);
  const after = {
    ...sight,
    active: sight.active - 1,
    terminating: sight.terminating + 1,
  };
  return removeNext(turn, { ...task, left, sight: after });
}

function forgetDeletion(turn: JobTurn, { sight, ending }: Task<"delete">, pod: Pod): void {
  if (ending) return;
  const expectations = anyDeletionObserved(turn.state.expectations, keyOf(sight.job), keyOf(pod));
  turn.state = { ...turn.state, expectations };
}

// ---- Creations

function beginCreating(turn: JobTurn, sight: Sight, active: readonly Pod[], missing: number): JobOutcome {
  const { job, backoff } = sight;
  const { podBackoffUs, podBackoffMaxUs, burst } = turn.config;
  const wait = limitsEachIndex(job) ? 0 : remainingBackoff(backoff, turn.wall, podBackoffUs, podBackoffMaxUs);
  if (wait > 0) return later(turn, sight, wait);
  // A new leader does not know what earlier ones have created. It would create the pods again that its cache lacks
  // (kubernetes#99963).
  if (!memoryOf(turn, job).confirmed) {
    const request = getRequest("jobs", job.metadata.namespace ?? "", job.metadata.name);
    return { kind: "call", request, task: { step: "confirmJob", sight } };
  }
  const most = Math.min(missing, burst);
  const free = isIndexed(job) ? freeIndexes(sight, active, most) : [];
  const waits = free.map((index) =>
    indexBackoff(predecessorOf(sight, index), turn.wall, podBackoffUs, podBackoffMaxUs),
  );
  const indexes = free.filter((_, i) => waits[i] === 0);
  if (free.length > 0 && indexes.length === 0) return later(turn, sight, Math.min(...waits));
  const count = isIndexed(job) ? indexes.length : most;
  if (count === 0) return managed(turn, sight, true);
  turn.state = { ...turn.state, expectations: expectCreations(turn.state.expectations, keyOf(job), count, turn.now) };
  const batch = Math.min(count, SLOW_START_INITIAL_BATCH);
  return create(turn, { step: "create", sight, indexes, left: count, batch, leftInBatch: batch });
}

function later(turn: JobTurn, sight: Sight, wait: Micros): JobOutcome {
  turn.note(note.backoff);
  turn.enqueueAfter(keyOf(sight.job), wait);
  return managed(turn, sight, true);
}

/** Returns the failed pod that the next pod of this index will replace, if there is one. */
function predecessorOf({ job, awaiting }: Sight, index: number): Pod | undefined {
  return awaiting.find((pod) => indexOf(job, pod) === index);
}

function freeIndexes(
  { job, indexes, failedIndexes, pods }: Sight,
  active: readonly Pod[],
  count: number,
): readonly number[] {
  const holders = onlyReplacesFailed(job) ? [...active, ...pods.filter(isPodTerminating)] : active;
  const taken = holders.map((pod) => indexOf(job, pod)).filter((index) => index !== null);
  return pendingIndexes(joinIndexes(indexes, failedIndexes), taken, count, job.spec.completions ?? 0);
}

/**
 * Handles the live read of a Job before pods are created. Retries if the cached Job is stale, and otherwise lists the
 * Job's pods from the API to compare them with the cache.
 */
export function jobConfirmed(turn: JobTurn, { sight }: Task<"confirmJob">, response: ApiResponse | null): JobOutcome {
  const live = objectOf<Job>(response);
  if (live === null) return retry(errorOf(response));
  if (live.metadata.resourceVersion !== sight.base.metadata.resourceVersion) {
    turn.note(note.staleJob);
    return retry("the job in the cache is not the latest");
  }
  const { namespace = "" } = sight.job.metadata;
  const request = listRequest("pods", { namespace, labelSelector: formatLabelSelector(sight.job.spec.selector) });
  return { kind: "call", request, task: { step: "confirmPods", sight } };
}

export function podsConfirmed(turn: JobTurn, { sight }: Task<"confirmPods">, response: ApiResponse | null): JobOutcome {
  if (response?.kind !== "list") return retry(errorOf(response));
  const pods = turn.view<Pod>("pods");
  const own = response.items.filter((pod) => isControlledBy(pod, sight.job));
  if (own.some((pod) => pods.byKey(keyOf(pod))?.metadata.uid !== pod.metadata.uid)) {
    turn.note(note.stalePods);
    return retry("pods of the job are missing in the cache");
  }
  remember(turn, sight.job, { confirmed: true });
  // The sync starts again, because the cache may have caught up while the API was asked.
  return syncJob(turn, keyOf(sight.job));
}

function create(turn: JobTurn, task: Task<"create">): JobOutcome {
  turn.note(note.creating);
  const { sight, indexes } = task;
  const [index = null] = indexes;
  const pod = jobPod(sight.job, index, index === null ? {} : failureCounts(sight.job, predecessorOf(sight, index)));
  return { kind: "call", request: createPod(pod), task };
}

/**
 * Handles the response to a pod creation, and continues the slow start: pods are created in batches of 1, 2, 4, …,
 * until a batch has a failure.
 */
export function created(turn: JobTurn, task: Task<"create">, response: ApiResponse | null): JobOutcome {
  const key = keyOf(task.sight.job);
  let { sight } = task;
  // A pod that a terminating namespace refuses counts as created, so the Job asks for no other one (manageJob).
  if (hasFailed(response) && !isNamespaceTerminating(response)) {
    turn.state = { ...turn.state, expectations: creationObserved(turn.state.expectations, key) };
    if (sight.error === "") sight = { ...sight, error: errorOf(response) };
  } else {
    wrote(turn, sight.job, response);
    sight = { ...sight, active: sight.active + 1 };
  }
  const left = task.left - 1;
  const leftInBatch = task.leftInBatch - 1;
  const next = { ...task, sight, indexes: task.indexes.slice(1), left, leftInBatch };
  if (leftInBatch > 0) return create(turn, next);
  if (left === 0) return managed(turn, sight, true);
  if (sight.error !== "") {
    turn.note(note.slowStartEnded);
    turn.state = { ...turn.state, expectations: lowerCreations(turn.state.expectations, key, left) };
    return managed(turn, sight, true);
  }
  turn.note(note.slowStart);
  const batch = Math.min(2 * task.batch, left);
  return create(turn, { ...next, batch, leftInBatch: batch });
}

/**
 * Continues a sync after pods were created or deleted: decides whether the Job is complete or suspended, and then
 * tracks its finished pods.
 */
function managed(turn: JobTurn, sight: Sight, called: boolean): JobOutcome {
  const { job, succeeded, active } = sight;
  const { completions } = job.spec;
  const enough = completions === undefined ? succeeded > 0 : succeeded >= completions;
  if (enough && active === 0) {
    turn.note(note.complete);
    const finished = ending("Complete", "CompletionsReached", "Reached expected number of succeeded pods");
    return track(turn, { ...sight, finished });
  }
  return track(turn, called ? { ...sight, job: withSuspension(turn, job) } : sight);
}

function withSuspension(turn: JobTurn, job: Job): Job {
  const now = timeOf(turn.wall);
  if (isSuspended(job)) {
    const suspended = withJobCondition(job, "Suspended", "True", "JobSuspended", "Job suspended", now);
    if (suspended === job) return job;
    turn.note(note.suspended);
    // "When a Job is suspended, its start time is cleared."
    return withStatusWithout(suspended);
  }
  const resumed = withJobCondition(job, "Suspended", "False", "JobResumed", "Job resumed", now);
  if (resumed === job) return job;
  turn.note(note.resumed);
  return withStatus(resumed, { startTime: now });
}

function withStatusWithout(job: Job): Job {
  const { startTime: _, ...status } = job.status ?? {};
  return { ...job, status };
}
