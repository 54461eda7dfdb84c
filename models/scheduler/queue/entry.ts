/** Moves pods into the active queue. PreEnqueue plugins may gate a pod, and its backoff has to be over. */
import { mapGet } from "../../kernel/index.ts";
import { isDeleting, keyOf } from "../../machinery/meta.ts";
import { gateOf } from "../framework/cycle.ts";
import { podInfoOf } from "../framework/pod-info.ts";
import { note } from "../notes.ts";
import type { SchedulerTurn } from "../turn.ts";
import type { QueuedPod } from "../types.ts";
import { placed } from "./places.ts";

/** Moves a pod to the active queue, unless a PreEnqueue plugin gates it (moveToActiveQ). */
export function makeActive(turn: SchedulerTurn, pod: QueuedPod): void {
  const gatingPlugin = gatingPluginOf(turn, pod);
  if (gatingPlugin !== "") {
    if (pod.gatingPlugin === "") turn.note(note.gated);
    const unschedulablePlugins = withName(pod.unschedulablePlugins, gatingPlugin);
    turn.state.queue = placed(turn.state.queue, { ...pod, unschedulablePlugins }, "unschedulable", gatingPlugin);
    return;
  }
  if (pod.gatingPlugin !== "") turn.note(note.gateLifted);
  turn.state.queue = placed(turn.state.queue, pod, "active");
}

/**
 * Requeues a pod: into the backoff queue if its backoff is still running, and otherwise into the active queue
 * (requeuePodWithQueueingStrategy).
 */
export function requeue(turn: SchedulerTurn, pod: QueuedPod): void {
  // A gated pod does not wait out a backoff (moveToBackoffQ).
  if (pod.backoffUntil > turn.now && gatingPluginOf(turn, pod) === "")
    turn.state.queue = placed(turn.state.queue, pod, "backoff");
  else makeActive(turn, pod);
}

/** The plugin that keeps the pod out of the active queue, or an empty name (runPreEnqueuePlugins). */
function gatingPluginOf(turn: SchedulerTurn, { key, uid, schedulerName }: QueuedPod): string {
  if (isRunningPreemption(turn, uid)) return "DefaultPreemption";
  const pod = turn.pod(key, uid);
  const profile = turn.profileFor(schedulerName);
  if (pod === null || profile === null || (pod.spec.schedulingGates ?? []).length === 0) return "";
  return gateOf(profile, podInfoOf(pod))?.plugin ?? "";
}

/**
 * Whether a pod's preemption is still in progress. The pod is not retried until its last victim is being deleted
 * (default_preemption.go, PreEnqueue).
 */
function isRunningPreemption(turn: SchedulerTurn, uid: string): boolean {
  const preemption = mapGet(turn.state.preemptions, uid);
  if (preemption === undefined) return false;
  const [last, ...others] = preemption.victims;
  if (last === undefined) return false;
  if (others.length > 0 || preemption.toClear.length > 0) return true;
  const victim = turn.pod(keyOf(last.pod), last.pod.metadata.uid ?? "");
  return victim !== null && !isDeleting(victim);
}

function withName(names: readonly string[], name: string): readonly string[] {
  return names.includes(name) ? names : [...names, name].sort();
}
