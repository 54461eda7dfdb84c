/**
 * The data structure of the scheduling queue (kubernetes pkg/scheduler/backend/queue/scheduling_queue.go). A waiting
 * pod is in exactly one of three places: the active queue, to be tried next; the backoff queue; or the unschedulable
 * pods, until something changes.
 */
import { copyWith, emptyOrderedMap, type Micros, mapDelete, mapFirst, mapGet, mapSet } from "../../kernel/index.ts";
import type { Pod } from "../../machinery/kinds/index.ts";
import { keyOf } from "../../machinery/meta.ts";
import type { InFlight, QueuedPod, SchedulerConfig, SchedulingQueue } from "../types.ts";
import { EMPTY_NOMINATOR } from "./nominator.ts";

type Place = QueuedPod["place"];

export const EMPTY_SCHEDULING_QUEUE: SchedulingQueue = Object.freeze({
  pods: emptyOrderedMap<QueuedPod>(),
  active: emptyOrderedMap<string>(),
  backoff: emptyOrderedMap<string>(),
  unschedulable: emptyOrderedMap<string>(),
  inFlight: emptyOrderedMap<InFlight>(),
  inFlightPods: emptyOrderedMap<string>(),
  sequence: 0,
  nominator: EMPTY_NOMINATOR,
});

export const NO_PLUGINS: readonly string[] = Object.freeze([]);

/** The entry of a pod that has not been tried yet. */
export function queuedPodOf(pod: Pod, now: Micros): QueuedPod {
  return {
    key: keyOf(pod),
    uid: pod.metadata.uid ?? "",
    schedulerName: pod.spec.schedulerName ?? "default-scheduler",
    priority: pod.spec.priority ?? 0,
    attempts: 0,
    unschedulableCount: 0,
    consecutiveErrors: 0,
    unschedulablePlugins: NO_PLUGINS,
    gatingPlugin: "",
    place: "active",
    order: "",
    since: now,
    backoffUntil: 0,
  };
}

/** Returns the first pod of the active, backoff or unschedulable queue, or null if that is empty. */
export function firstOf(queue: SchedulingQueue, place: Place): QueuedPod | null {
  const first = mapFirst(queue[place], "");
  return first === undefined ? null : mapGet(queue.pods, first[1])!;
}

/** Takes the pod out of the queue. Returns the same queue if the pod is not in it. */
export function withoutQueued(queue: SchedulingQueue, key: string): SchedulingQueue {
  const pod = mapGet(queue.pods, key);
  if (pod === undefined) return queue;
  return copyWith(queue, { [pod.place]: mapDelete(queue[pod.place], pod.order), pods: mapDelete(queue.pods, key) });
}

/**
 * Moves a pod to the active, backoff or unschedulable queue, removing it from the one where it was.
 *
 * @param gatingPlugin the plugin that gates the pod; a gated pod is kept among the unschedulable ones
 */
export function placed(queue: SchedulingQueue, pod: QueuedPod, place: Place, gatingPlugin = ""): SchedulingQueue {
  const others = withoutQueued(queue, pod.key);
  const order = orderIn(place, pod, gatingPlugin);
  const entry: QueuedPod = copyWith(pod, { place, order, gatingPlugin });
  return copyWith(others, {
    pods: mapSet(others.pods, pod.key, entry),
    [place]: mapSet(others[place], order, pod.key),
  });
}

function orderIn(place: Place, { key, priority, since, backoffUntil }: QueuedPod, gatingPlugin: string): string {
  switch (place) {
    case "active":
      // The highest priority first, then the longest wait (plugins/queuesort/priority_sort.go, Less).
      return `${padded(4_000_000_000 - priority)} ${padded(since)} ${key}`;
    case "backoff":
      return `${padded(backoffUntil)} ${key}`;
    case "unschedulable":
      // Gated pods come last, because they are never flushed.
      return `${gatingPlugin === "" ? "" : "~"}${padded(since)} ${key}`;
  }
}

/** Pads a number with zeros, so that the strings sort in numeric order. */
export function padded(number: number): string {
  return String(number).padStart(16, "0");
}

/**
 * Returns a pod's backoff: by default 1 s after the first failure, doubled with each further one, up to 10 s
 * (calculateBackoffDuration).
 */
export function podBackoffUs(config: SchedulerConfig, { unschedulableCount, consecutiveErrors }: QueuedPod): Micros {
  const count = consecutiveErrors > 0 ? consecutiveErrors : unschedulableCount;
  if (count === 0) return 0;
  return Math.min(config.podMaxBackoffUs, config.podInitialBackoffUs * 2 ** Math.min(count - 1, 40));
}
