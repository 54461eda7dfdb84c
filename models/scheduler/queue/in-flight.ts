/**
 * Tracks the pods that are being scheduled, and the cluster events since they were popped (kubernetes
 * pkg/scheduler/backend/queue/active_queue.go, inFlightPods and inFlightEvents). An event during a failed attempt may
 * make the pod schedulable.
 */
import { mapDelete, mapEach, mapFirst, mapGet, mapHas, mapSet } from "../../kernel/index.ts";
import type { KubeObject, Uid } from "../../machinery/kinds/index.ts";
import type { ClusterEvent, InFlight, SchedulingQueue } from "../types.ts";
import { padded } from "./places.ts";

type InFlightEvent = Extract<InFlight, { readonly kind: "event" }>;

export function isInFlight(queue: SchedulingQueue, uid: Uid): boolean {
  return mapHas(queue.inFlightPods, uid);
}

/** Marks a popped pod as in flight, so that all later cluster events are recorded for it. */
export function withPodInFlight(queue: SchedulingQueue, uid: Uid): SchedulingQueue {
  const sequence = queue.sequence + 1;
  const number = padded(sequence);
  return {
    ...queue,
    sequence,
    inFlight: mapSet(queue.inFlight, number, { kind: "pod", uid }),
    inFlightPods: mapSet(queue.inFlightPods, uid, number),
  };
}

/** Records a cluster event for the pods in flight. Returns the same queue if there are none. */
export function withEventInFlight(
  queue: SchedulingQueue,
  event: ClusterEvent,
  old: KubeObject | null,
  object: KubeObject | null,
): SchedulingQueue {
  if (queue.inFlightPods.size === 0) return queue;
  const sequence = queue.sequence + 1;
  const entry: InFlightEvent = { kind: "event", event, old, object };
  return { ...queue, sequence, inFlight: mapSet(queue.inFlight, padded(sequence), entry) };
}

/**
 * Returns the cluster events that have occurred since a pod was taken from the queue for its current scheduling
 * attempt.
 */
export function eventsSince(queue: SchedulingQueue, uid: Uid): readonly InFlightEvent[] {
  const number = mapGet(queue.inFlightPods, uid);
  if (number === undefined) return [];
  const events: InFlightEvent[] = [];
  mapEach(queue.inFlight, number, null, (entry) => {
    if (entry.kind === "event") events.push(entry);
  });
  return events;
}

/** Ends the attempt of a pod, and drops the events that no other pod in flight needs. */
export function withoutPodInFlight(queue: SchedulingQueue, uid: Uid): SchedulingQueue {
  const number = mapGet(queue.inFlightPods, uid);
  if (number === undefined) return queue;
  let inFlight = mapDelete(queue.inFlight, number);
  for (let first = mapFirst(inFlight, ""); first?.[1].kind === "event"; first = mapFirst(inFlight, ""))
    inFlight = mapDelete(inFlight, first[0]);
  return { ...queue, inFlight, inFlightPods: mapDelete(queue.inFlightPods, uid) };
}
