/**
 * Enqueues the Jobs that a change concerns (kubernetes pkg/controller/job/job_controller.go, the handlers of
 * NewController).
 */
import { mapDelete, mapGet, mapSet } from "../../kernel/index.ts";
import { withoutWrites } from "../../machinery/client/consistency.ts";
import { anyDeletionObserved, creationObserved } from "../../machinery/client/expectations.ts";
import type { InformerEvent } from "../../machinery/client/types.ts";
import { deepEqual } from "../../machinery/equality.ts";
import type { Job, OwnerReference, Pod } from "../../machinery/kinds/index.ts";
import { controllerOf, isDeleting, keyOf } from "../../machinery/meta.ts";
import { matchesLabels, selectorOf } from "../../machinery/selectors.ts";
import { type OwnerKind, ownersMatching, resolveOwner } from "../shared/owners.ts";
import { NO_FAILURES } from "./backoff.ts";
import { isTracked, uidOf } from "./pods.ts";
import { isFinished } from "./status.ts";
import { removalSeen } from "./track.ts";
import type { JobTurn } from "./types.ts";

const JOBS: OwnerKind = { kind: "Job", resource: "jobs" };

export function observe(turn: JobTurn, event: InformerEvent): void {
  if (event.resource === "jobs") jobChanged(turn, event);
  else if (event.resource !== "pods") return;
  else if (event.type === "added") podAdded(turn, event.object as Pod);
  else if (event.type === "updated") podUpdated(turn, event.old as Pod, event.object as Pod);
  else if (event.type === "deleted") podGone(turn, event.object as Pod);
}

function podGone(turn: JobTurn, pod: Pod): void {
  const retried = mapDelete(turn.state.retried, `orphan:${keyOf(pod)}`);
  if (retried !== turn.state.retried) turn.state = { ...turn.state, retried };
  podDeleted(turn, pod, true);
}

function jobChanged(turn: JobTurn, { type, key, old, object }: InformerEvent): void {
  const job = object as Job;
  const isSuccessor = old !== null && old.metadata.uid !== job.metadata.uid;
  // Only a sync that finds no Job forgets the expectations, so a successor may inherit them (kubernetes#131917).
  if (type === "deleted") forgetDeleted(turn, job);
  if (type === "updated" && !isSuccessor && old?.metadata.generation === job.metadata.generation)
    turn.enqueueAfter(key, turn.config.batchUs);
  else turn.enqueue(key);
  // "The job shouldn't be marked as finished until all pod finalizers are removed. This is a backup operation."
  if (type === "deleted" || isFinished(job)) cleanUp(turn, old !== null && isSuccessor ? (old as Job) : job);
}

/** Forgets the writes and the backoff of a deleted Job, but not its removed finalizers (deleteJob). */
function forgetDeleted(turn: JobTurn, job: Job): void {
  const { writes, jobs } = turn.state;
  const key = keyOf(job);
  const memory = mapGet(jobs, key);
  const kept = memory?.removed.length ? mapSet(jobs, key, { ...memory, backoff: NO_FAILURES }) : mapDelete(jobs, key);
  turn.state = { ...turn.state, writes: withoutWrites(writes, key, job.metadata.uid), jobs: kept };
}

/**
 * Enqueues as an orphan each pod that a Job selects and that still has the tracking finalizer. The real controller
 * enqueues the Job's selector instead, and tries each pod once (syncOrphanPodsBySelector).
 */
function cleanUp(turn: JobTurn, job: Job): void {
  const selector = selectorOf(job.spec.selector);
  for (const pod of turn.view<Pod>("pods").byIndex("byController", job.metadata.uid ?? ""))
    if (isTracked(pod) && matchesLabels(selector, pod.metadata.labels)) turn.enqueue(`orphan:${keyOf(pod)}`);
}

function enqueueOrphan(turn: JobTurn, pod: Pod): void {
  const key = `orphan:${keyOf(pod)}`;
  turn.state = { ...turn.state, retried: mapSet(turn.state.retried, key, true) };
  turn.enqueue(key);
}

function enqueueBatched(turn: JobTurn, job: Job): void {
  turn.enqueueAfter(keyOf(job), turn.config.batchUs);
}

function podAdded(turn: JobTurn, pod: Pod): void {
  if (isDeleting(pod)) {
    podDeleted(turn, pod, false);
    return;
  }
  const controller = controllerOf(pod);
  if (controller === null) {
    if (isTracked(pod)) enqueueOrphan(turn, pod);
    enqueueMatching(turn, pod);
    return;
  }
  const job = owningJobOf(turn, pod, controller);
  // The Job may be missing because it is new. If it was deleted, the garbage collector deletes the pod, which causes
  // another event.
  if (job === null) return;
  const expectations = creationObserved(turn.state.expectations, keyOf(job));
  turn.state = { ...turn.state, expectations };
  // A pod that shows up after its Job has finished would keep its finalizer for ever (kubernetes#109485).
  if (isFinished(job) && isTracked(pod)) enqueueOrphan(turn, pod);
  enqueueBatched(turn, job);
}

function podUpdated(turn: JobTurn, old: Pod, pod: Pod): void {
  if (old.metadata.resourceVersion === pod.metadata.resourceVersion) return;
  if (isDeleting(pod)) {
    podDeleted(turn, pod, false);
    return;
  }
  const before = controllerOf(old);
  const controller = controllerOf(pod);
  const handedOver = !deepEqual(before, controller);
  if (handedOver && before !== null) {
    const job = owningJobOf(turn, old, before);
    if (job !== null) {
      if (!isTracked(pod)) removalSeen(turn, job, uidOf(pod));
      enqueueBatched(turn, job);
    }
  }
  if (controller === null) {
    if (isTracked(pod)) enqueueOrphan(turn, pod);
    if (handedOver || !deepEqual(old.metadata.labels, pod.metadata.labels)) enqueueMatching(turn, pod);
    return;
  }
  const job = owningJobOf(turn, pod, controller);
  if (job === null || isFinished(job)) {
    if (isTracked(pod) && controller.kind === "Job") enqueueOrphan(turn, pod);
    return;
  }
  if (!isTracked(pod)) removalSeen(turn, job, uidOf(pod));
  enqueueBatched(turn, job);
}

/**
 * Handles the deletion of a Job's pod. `final` is true if the pod is gone, and false if its deletion has only begun
 * (deletePod).
 */
function podDeleted(turn: JobTurn, pod: Pod, final: boolean): void {
  const controller = controllerOf(pod);
  const tracked = isTracked(pod) && !final;
  if (controller === null) {
    if (tracked) enqueueOrphan(turn, pod);
    return;
  }
  const job = owningJobOf(turn, pod, controller);
  if (job === null || isFinished(job)) {
    if (tracked && controller.kind === "Job") enqueueOrphan(turn, pod);
    return;
  }
  // Every event of a terminating pod counts as an expected deletion, so a surplus pod may be deleted twice.
  const expectations = anyDeletionObserved(turn.state.expectations, keyOf(job), keyOf(pod));
  turn.state = { ...turn.state, expectations };
  if (final || !isTracked(pod)) removalSeen(turn, job, uidOf(pod));
  enqueueBatched(turn, job);
}

export function owningJobOf(turn: JobTurn, { metadata }: Pod, controller: OwnerReference): Job | null {
  return resolveOwner<Job>(turn, JOBS, metadata.namespace, controller);
}

function enqueueMatching(turn: JobTurn, pod: Pod): void {
  for (const job of ownersMatching<Job>(turn, JOBS.resource, pod)) enqueueBatched(turn, job);
}
