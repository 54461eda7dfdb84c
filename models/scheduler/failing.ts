/** Handles a pod that could not be scheduled (kubernetes pkg/scheduler/schedule_one.go, handleSchedulingFailure). */
import type { Pod } from "../machinery/kinds/index.ts";
import { note } from "./notes.ts";
import { nominate } from "./queue/nominator.ts";
import { finishPod, returnPod } from "./queue/queue.ts";
import { emit, reportUnscheduled } from "./reporting.ts";
import type { SchedulerTurn } from "./turn.ts";
import type { QueuedPod } from "./types.ts";

/** Why an attempt has failed. */
export interface AttemptFailure {
  readonly reason: "Unschedulable" | "SchedulerError";
  readonly message: string;
  readonly unschedulablePlugins: readonly string[];
  /** The node to which the pod is nominated from now on; empty for none, null if its nomination stays as it is. */
  readonly nominated: string | null;
}

/** Returns the pod to the queue, unless it is gone or has a node, and says in its condition why it is not scheduled. */
export function fail(turn: SchedulerTurn, queued: QueuedPod, tried: Pod, failure: AttemptFailure): void {
  const { reason, message, unschedulablePlugins, nominated } = failure;
  const pod = turn.pod(queued.key, queued.uid);
  // Do not requeue a pod that has a node: its binding may have succeeded although the response was lost.
  if (pod !== null && (pod.spec.nodeName ?? "") === "") returnPod(turn, { ...queued, unschedulablePlugins });
  else finishPod(turn, queued.uid);
  // Record the nomination now, before the pod's status shows it. Otherwise another pod could take the capacity before
  // this one is retried.
  nominate(turn, tried, nominated);
  if (nominated !== null && nominated !== "") turn.note(note.nominated);
  emit(turn, tried, "Warning", "FailedScheduling", message);
  reportUnscheduled(turn, pod ?? tried, reason, message, nominated);
}

/** Like {@link fail}, but for a scheduler error rather than a rejection by a plugin. */
export function failWithError(turn: SchedulerTurn, queued: QueuedPod, tried: Pod, message: string): void {
  fail(turn, queued, tried, { reason: "SchedulerError", message, unschedulablePlugins: [], nominated: "" });
}
