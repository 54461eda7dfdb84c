/** The scheduler's writes about pods: conditions, nominations and Events (kubernetes pkg/scheduler/schedule_one.go). */
import { createRequest, patchRequest } from "../machinery/client/requests.ts";
import { findCondition, withCondition } from "../machinery/conditions.ts";
import type { Condition, Event, Json, Pod } from "../machinery/kinds/index.ts";
import { timeOf } from "../machinery/time.ts";
import type { SchedulerTurn } from "./turn.ts";

/**
 * The tag of an API request. It comes back with the response, and identifies the binding or preemption that waits for
 * it.
 */
export type RequestTag = {
  readonly of: "binding" | "preemption" | "nobody";
  /** The UID of the pod that is being bound, or of the preemptor. */
  readonly uid: string;
  /** The sequence number of the scheduling decision that started the preemption for which this request is made. */
  readonly number: number;
};

const NOBODY: RequestTag = Object.freeze({ of: "nobody", uid: "", number: 0 });

/** Returns the status patch that sets one condition, or null if the pod already has it (util.PatchPodStatus). */
export function conditionPatch(turn: SchedulerTurn, pod: Pod, condition: Condition): Json | null {
  const conditions = pod.status?.conditions;
  const updated = withCondition(conditions, condition, timeOf(turn.wall));
  if (updated === conditions) return null;
  return { conditions: [{ ...findCondition(updated, condition.type)! }] };
}

export function statusPatch({ metadata }: Pod, status: Json) {
  const { namespace = "", name, uid = "" } = metadata;
  const options = { type: "strategic", subresource: "status" } as const;
  return patchRequest("pods", namespace, name, { metadata: { uid }, status }, options);
}

/**
 * Writes why a pod is not scheduled, and its nominated node, if either has changed (updatePod).
 *
 * @param nominated empty for no node; null leaves the nomination as it is
 */
export function reportUnscheduled(
  turn: SchedulerTurn,
  pod: Pod,
  reason: string,
  message: string,
  nominated: string | null,
): void {
  const condition = { type: "PodScheduled", status: "False", reason, message } as const;
  const conditions = conditionPatch(turn, pod, condition);
  const isRenominated = nominated !== null && nominated !== (pod.status?.nominatedNodeName ?? "");
  if (conditions === null && !isRenominated) return;
  const name = isRenominated ? { nominatedNodeName: nominated === "" ? null : nominated } : {};
  turn.api.call(statusPatch(pod, { ...(conditions as object | null), ...name }), NOBODY);
}

/** Creates an Event about a pod, and does not wait for the answer (client-go tools/events). */
export function emit(turn: SchedulerTurn, pod: Pod, type: "Normal" | "Warning", reason: string, message: string): void {
  if (!turn.state.config.emitsEvents) return;
  const { namespace = "", name, uid = "" } = pod.metadata;
  const time = timeOf(turn.wall);
  const events = ++turn.state.events;
  const event: Event = {
    apiVersion: "v1",
    kind: "Event",
    metadata: { namespace, name: `${name}.${turn.wall.toString(16)}${events.toString(16)}` },
    involvedObject: { apiVersion: "v1", kind: "Pod", namespace, name, uid },
    reason,
    message: truncated(message),
    type,
    count: 1,
    firstTimestamp: time,
    lastTimestamp: time,
    source: { component: pod.spec.schedulerName ?? "default-scheduler" },
  };
  turn.api.call(createRequest(event), NOBODY);
}

/** Truncates a message to 1,024 characters, because an Event's note may have at most 1,024 bytes (truncateMessage). */
function truncated(message: string): string {
  return message.length <= 1024 ? message : `${message.slice(0, 1020)} ...`;
}
