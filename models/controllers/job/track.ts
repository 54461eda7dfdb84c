/**
 * Counts the pods of a Job in two phases (kubernetes pkg/controller/job/job_controller.go,
 * trackJobStatusAndRemoveFinalizers).
 */
import type { ApiResponse } from "../../machinery/api.ts";
import { updateRequest } from "../../machinery/client/requests.ts";
import type { Job, Pod, Uid } from "../../machinery/kinds/index.ts";
import { isNotFound, objectOf } from "../../machinery/status.ts";
import { timeOf } from "../../machinery/time.ts";
import { DONE } from "../controller.ts";
import { errorOf, hasFailed, retry } from "../shared/answers.ts";
import { wrote, wroteClaimed } from "../shared/writes.ts";
import { note } from "./notes.ts";
import { uidOf, untrackRequest } from "./pods.ts";
import {
  announced,
  enactFinished,
  foldUncounted,
  hasSameStatus,
  recordTerminated,
  withFinalizer,
  withStatus,
} from "./status.ts";
import { memoryOf, remember } from "./sync.ts";
import type { JobOutcome, JobTask, JobTurn, Sight } from "./types.ts";

type Task<K extends JobTask["step"]> = Extract<JobTask, { readonly step: K }>;

export function track(turn: JobTurn, seen: Sight): JobOutcome {
  const { active, ready, terminating, finished } = seen;
  const counted = withStatus(seen.job, { active, ready, terminating });
  const job = finished === null ? counted : announced(counted, finished, timeOf(turn.wall));
  const { maxUncountedPods } = turn.config;
  const { sight, pods, full } = recordTerminated({ ...seen, job }, memoryOf(turn, job).removed, maxUncountedPods);
  if (hasSameStatus(sight.job, sight.base)) return removeFinalizers(turn, sight, pods, full);
  turn.note(note.counted);
  return { kind: "call", request: updateRequest(sight.job, "status"), task: { step: "record", sight, pods, full } };
}

/** Handles the response to the status write that recorded finished pods, and goes on to remove their finalizers. */
export function recorded(turn: JobTurn, task: Task<"record">, response: ApiResponse | null): JobOutcome {
  const job = objectOf<Job>(response);
  if (job === null) return retry(errorOf(response));
  wrote(turn, job, response);
  remember(turn, job, { backoff: task.sight.backoff });
  return removeFinalizers(turn, { ...task.sight, job, base: job }, task.pods, task.full);
}

function removeFinalizers(turn: JobTurn, sight: Sight, pods: readonly Pod[], full: boolean): JobOutcome {
  const { removed } = memoryOf(turn, sight.job);
  const kept = withFinalizer(sight.pods, removed);
  if (pods.length > 0) remember(turn, sight.job, { removed: [...removed, ...pods.map(uidOf)] });
  return removeNext(turn, { step: "finalizer", sight, pods, full, kept });
}

function removeNext(turn: JobTurn, task: Task<"finalizer">): JobOutcome {
  const [pod] = task.pods;
  if (pod === undefined) return fold(turn, task);
  turn.note(note.finalizerRemoved);
  return { kind: "call", request: untrackRequest(pod), task };
}

export function finalizerRemoved(turn: JobTurn, task: Task<"finalizer">, response: ApiResponse | null): JobOutcome {
  const [pod, ...pods] = task.pods;
  const uid = uidOf(pod!);
  wroteClaimed(turn, task.sight.job, response);
  if (!hasFailed(response)) return removeNext(turn, { ...task, pods, kept: task.kept.filter((one) => one !== uid) });
  // There will be no event for this pod.
  removalSeen(turn, task.sight.job, uid);
  if (isNotFound(response)) return removeNext(turn, { ...task, pods, kept: task.kept.filter((one) => one !== uid) });
  const error = task.sight.error === "" ? errorOf(response) : task.sight.error;
  return removeNext(turn, { ...task, pods, sight: { ...task.sight, error } });
}

export function removalSeen(turn: JobTurn, job: Job, uid: Uid): void {
  const { removed } = memoryOf(turn, job);
  if (removed.includes(uid)) remember(turn, job, { removed: removed.filter((one) => one !== uid) });
}

/**
 * Writes the Job's status, moving pods whose finalizer was removed from uncountedTerminatedPods into the counts. The
 * same write may finish the Job.
 */
function fold(turn: JobTurn, { sight, kept, full }: Task<"finalizer">): JobOutcome {
  let job = foldUncounted(sight.job, kept);
  if (sight.finished !== null && !full && sight.error === "") {
    const done = enactFinished(job, sight.finished, sight.terminating, timeOf(turn.wall));
    if (done === job) turn.note(note.finishDelayed);
    job = done;
  }
  if (hasSameStatus(job, sight.base)) return finish(sight);
  turn.note(note.folded);
  return { kind: "call", request: updateRequest(job, "status"), task: { step: "fold", sight: { ...sight, job } } };
}

export function folded(turn: JobTurn, { sight }: Task<"fold">, response: ApiResponse | null): JobOutcome {
  const job = objectOf<Job>(response);
  if (job === null) return retry(errorOf(response));
  wrote(turn, job, response);
  return finish(sight);
}

function finish({ error }: Sight): JobOutcome {
  return error === "" ? DONE : retry(error);
}
