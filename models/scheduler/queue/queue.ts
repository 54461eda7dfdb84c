/**
 * The operations on the scheduling queue (kubernetes pkg/scheduler/backend/queue/scheduling_queue.go, PriorityQueue).
 */
import { type Micros, mapEntries, mapGet } from "../../kernel/index.ts";
import type { KubeObject, Pod, Uid } from "../../machinery/kinds/index.ts";
import { keyOf } from "../../machinery/meta.ts";
import { podEvents } from "../changes.ts";
import { interestsIn, isOfInterest } from "../hints/index.ts";
import { note } from "../notes.ts";
import type { SchedulerTurn } from "../turn.ts";
import type { ClusterEvent, QueuedPod } from "../types.ts";
import { makeActive, requeue } from "./entry.ts";
import { eventsSince, isInFlight, withEventInFlight, withoutPodInFlight, withPodInFlight } from "./in-flight.ts";
import { firstOf, NO_PLUGINS, placed, podBackoffUs, queuedPodOf, withoutQueued } from "./places.ts";

/** Adds a new pod to the active queue. Does nothing if the pod is already queued or being scheduled (Add). */
export function addPod(turn: SchedulerTurn, pod: Pod): void {
  const uid = pod.metadata.uid ?? "";
  const { queue } = turn.state;
  if (mapGet(queue.pods, keyOf(pod))?.uid === uid || isInFlight(queue, uid)) return;
  turn.note(note.queued);
  makeActive(turn, queuedPodOf(pod, turn.now));
}

/** Handles an update of a pending pod, and requeues it if the change may make it schedulable (Update). */
export function updatePod(turn: SchedulerTurn, old: Pod, pod: Pod): void {
  const uid = pod.metadata.uid ?? "";
  const { queue } = turn.state;
  const events = podEvents(old, pod);
  if (isInFlight(queue, uid)) {
    // If its attempt fails, these changes may help in the next one.
    for (const event of events) turn.state.queue = withEventInFlight(turn.state.queue, event, old, pod);
    return;
  }
  const queued = mapGet(queue.pods, keyOf(pod));
  if (queued?.uid !== uid) addPod(turn, pod);
  else if (queued.place === "unschedulable" && events.some((event) => mayHelp(turn, queued, event, old, pod)))
    requeue(turn, queued);
}

/** Takes the first active pod out of the queue to be tried (Pop). Returns null if there is none. */
export function popPod({ state }: SchedulerTurn): QueuedPod | null {
  const pod = firstOf(state.queue, "active");
  if (pod === null) return null;
  state.queue = withPodInFlight(withoutQueued(state.queue, pod.key), pod.uid);
  return { ...pod, attempts: pod.attempts + 1, unschedulablePlugins: NO_PLUGINS };
}

/**
 * Puts a pod back into the queue after a failed attempt (AddUnschedulableIfNotPresent). If no plugin has rejected it,
 * the failure counts as an error.
 */
export function returnPod(turn: SchedulerTurn, tried: QueuedPod): void {
  const { queue } = turn.state;
  finishPod(turn, tried.uid);
  if (mapGet(queue.pods, tried.key) !== undefined) return;
  const isError = tried.unschedulablePlugins.length === 0;
  const counted: QueuedPod = {
    ...tried,
    unschedulableCount: tried.unschedulableCount + (isError ? 0 : 1),
    consecutiveErrors: isError ? tried.consecutiveErrors + 1 : 0,
    since: turn.now,
  };
  const pod = { ...counted, backoffUntil: turn.now + podBackoffUs(turn.state.config, counted) };
  // A change during the attempt may be what the pod lacked (determineSchedulingHintForInFlightPod).
  const isHelped =
    !isError && eventsSince(queue, pod.uid).some(({ event, old, object }) => mayHelp(turn, pod, event, old, object));
  if (isHelped) turn.note(note.inFlightRequeued);
  if (isError || isHelped) requeue(turn, pod);
  else turn.state.queue = placed(turn.state.queue, pod, "unschedulable");
}

/** Ends a pod's in-flight state, after its attempt has succeeded or when it is not to be retried (Done). */
export function finishPod({ state }: SchedulerTurn, uid: Uid): void {
  state.queue = withoutPodInFlight(state.queue, uid);
}

/** Requeues the unschedulable pods that a cluster event may help (MoveAllToActiveOrBackoffQueue). */
export function retryPods(
  turn: SchedulerTurn,
  event: ClusterEvent,
  old: KubeObject | null,
  object: KubeObject | null,
  isConcerned: (pod: QueuedPod) => boolean = everyPod,
): void {
  if (!isOfInterest(event)) return;
  const { queue } = turn.state;
  if (queue.unschedulable.size === 0 && queue.inFlightPods.size === 0) return;
  for (const [, key] of mapEntries(queue.unschedulable)) {
    const pod = mapGet(queue.pods, key)!;
    if (isConcerned(pod) && mayUngate(pod, event) && mayHelp(turn, pod, event, old, object)) requeue(turn, pod);
  }
  turn.note(turn.state.queue === queue ? note.hintSkipped : note.requeued);
  if (queue.inFlightPods.size === 0) return;
  turn.state.queue = withEventInFlight(turn.state.queue, event, old, object);
  turn.note(note.inFlightEvent);
}

function everyPod(): boolean {
  return true;
}

/**
 * Whether an event may release a pod from its gate. That requires the gating plugin to have registered for the event.
 * True for a pod that is not gated (movePodsToActiveOrBackoffQueue).
 */
function mayUngate({ gatingPlugin }: QueuedPod, event: ClusterEvent): boolean {
  return gatingPlugin === "" || interestsIn(event).some(({ plugin }) => plugin === gatingPlugin);
}

/** Whether an event may help a pod. Only the plugins that have rejected the pod are asked (isPodWorthRequeuing). */
function mayHelp(
  turn: SchedulerTurn,
  { key, uid, unschedulablePlugins }: QueuedPod,
  event: ClusterEvent,
  old: KubeObject | null,
  object: KubeObject | null,
): boolean {
  if (unschedulablePlugins.length === 0 || event.resource === "wildcard") return true;
  for (const { plugin, hint } of interestsIn(event)) {
    if (!unschedulablePlugins.includes(plugin)) continue;
    const pod = turn.pod(key, uid);
    if (pod !== null && (hint === null || hint(pod, old, object, turn.listers()))) return true;
  }
  return false;
}

/**
 * Moves a pod to the active queue, whatever it is waiting for (Activate). If it is being scheduled right now, it is
 * retried afterwards.
 */
export function activatePod(turn: SchedulerTurn, key: string, uid: Uid): void {
  const { queue } = turn.state;
  if (isInFlight(queue, uid)) {
    turn.state.queue = withEventInFlight(queue, { resource: "wildcard", action: "update" }, null, null);
    return;
  }
  const pod = mapGet(queue.pods, key);
  if (pod?.uid !== uid || pod.place === "active") return;
  turn.note(note.activated);
  makeActive(turn, pod);
}

/** Tries pods again whose backoff is over (flushBackoffQCompleted). */
export function flushBackoff(turn: SchedulerTurn): void {
  const { queue } = turn.state;
  for (;;) {
    const pod = firstOf(turn.state.queue, "backoff");
    if (pod === null || pod.backoffUntil > turn.now) break;
    makeActive(turn, pod);
  }
  if (turn.state.queue !== queue) turn.note(note.backedOff);
}

/** Tries pods again that have been unschedulable for 5 min (flushUnschedulablePodsLeftover). */
export function flushUnschedulable(turn: SchedulerTurn): void {
  const { queue } = turn.state;
  for (;;) {
    const pod = firstOf(turn.state.queue, "unschedulable");
    if (pod === null || flushDue(turn, pod) > turn.now) break;
    requeue(turn, pod);
  }
  if (turn.state.queue !== queue) turn.note(note.flushed);
}

/** Returns the time at which the next pod is to be flushed from the backoff or unschedulable queue. */
export function queueDue(turn: SchedulerTurn): Micros {
  const waiting = firstOf(turn.state.queue, "backoff");
  const unschedulable = firstOf(turn.state.queue, "unschedulable");
  const backoffDue = waiting === null ? Number.POSITIVE_INFINITY : waiting.backoffUntil;
  return unschedulable === null ? backoffDue : Math.min(backoffDue, flushDue(turn, unschedulable));
}

/**
 * Returns the time at which an unschedulable pod is flushed. The queue checks for such pods every 30 s from when the
 * scheduler began running (wait.Until in Run). Gated pods are never flushed.
 */
function flushDue({ state }: SchedulerTurn, { gatingPlugin, since }: QueuedPod): Micros {
  if (gatingPlugin !== "") return Number.POSITIVE_INFINITY;
  const { unschedulableFlushUs, flushEveryUs } = state.config;
  const looks = Math.ceil((since + unschedulableFlushUs - state.runsSince) / flushEveryUs);
  return state.runsSince + Math.max(0, looks) * flushEveryUs;
}
