/**
 * Carries out a preemption asynchronously, while other pods are scheduled (kubernetes
 * pkg/scheduler/framework/preemption/executor.go, prepareCandidateAsync). First it clears the nominations of
 * lower-priority pods, then it deletes the victims one by one.
 */
import { mapDelete, mapGet, mapSet } from "../kernel/index.ts";
import { deleteRequest } from "../machinery/client/requests.ts";
import type { Answer } from "../machinery/client/types.ts";
import type { Json, Pod } from "../machinery/kinds/index.ts";
import { isDeleting, keyOf } from "../machinery/meta.ts";
import { isConflict, isNotFound, isSuccess } from "../machinery/status.ts";
import type { PodInfo } from "./framework/pod-info.ts";
import { note } from "./notes.ts";
import { activatePod } from "./queue/queue.ts";
import { conditionPatch, emit, type RequestTag, statusPatch } from "./reporting.ts";
import type { SchedulerTurn } from "./turn.ts";
import type { Preemption } from "./types.ts";

export function startPreemption(
  turn: SchedulerTurn,
  preemptor: PodInfo,
  node: string,
  chosen: readonly PodInfo[],
): void {
  const victims = chosen.filter(({ pod }) => !isDeleting(pod));
  if (victims.length === 0) return;
  turn.note(note.preempting);
  const { uid = "" } = preemptor.pod.metadata;
  const nominated = mapGet(turn.state.queue.nominator.byNode, node) ?? [];
  sendNext(turn, {
    number: turn.state.lastDecision?.number ?? 0,
    key: keyOf(preemptor.pod),
    uid,
    node,
    schedulerName: preemptor.pod.spec.schedulerName ?? "default-scheduler",
    // Nominated pods of lower priority may no longer fit, and should look for another node
    // (getLowerPriorityNominatedPods).
    toClear: nominated.filter(({ priority, pod }) => priority < preemptor.priority && hasNominatedNode(pod)),
    victims,
    marked: false,
    failed: false,
  });
}

function hasNominatedNode({ status }: Pod): boolean {
  return (status?.nominatedNodeName ?? "") !== "";
}

function sendNext(turn: SchedulerTurn, preemption: Preemption): void {
  const { uid, number, marked, toClear, victims } = preemption;
  const tag: RequestTag = { of: "preemption", uid, number };
  turn.state.preemptions = mapSet(turn.state.preemptions, uid, preemption);
  const [lower] = toClear;
  if (lower !== undefined) {
    turn.note(note.nominationCleared);
    turn.api.call(statusPatch(lower.pod, { nominatedNodeName: null }), tag);
    return;
  }
  const [victim] = victims;
  if (victim === undefined) {
    endPreemption(turn, preemption);
    return;
  }
  const { namespace = "", name, uid: victimUid = "" } = victim.pod.metadata;
  const patch = marked ? null : disruptionPatch(turn, preemption, victim.pod);
  if (patch !== null) turn.api.call(statusPatch(victim.pod, patch), tag);
  // The real scheduler deletes by name alone, and so may delete another pod that has the victim's name.
  else turn.api.call(deleteRequest("pods", namespace, name, { preconditions: { uid: victimUid } }), tag);
}

/**
 * Returns the status patch that adds the DisruptionTarget condition to a victim, or null if the victim already has it.
 */
function disruptionPatch(turn: SchedulerTurn, { schedulerName }: Preemption, victim: Pod): Json | null {
  return conditionPatch(turn, turn.pod(keyOf(victim), victim.metadata.uid ?? "") ?? victim, {
    type: "DisruptionTarget",
    status: "True",
    reason: "PreemptionByScheduler",
    message: `${schedulerName}: preempting to accommodate a higher priority pod`,
  });
}

export function preemptionAnswered(
  turn: SchedulerTurn,
  { uid, number }: RequestTag,
  { request, response }: Answer,
): void {
  const preemption = mapGet(turn.state.preemptions, uid);
  // The preemptor is let in as soon as its last victim is being deleted, and may have started another preemption.
  if (preemption === undefined || preemption.number !== number) return;
  const { toClear, victims } = preemption;
  // Conflict: the victim is gone, and another pod has its name.
  const isGone = isNotFound(response) || isConflict(response);
  const isDone = isSuccess(response) || isGone;
  if (toClear.length > 0) {
    // "We do not return as this error is not critical."
    sendNext(turn, { ...preemption, toClear: toClear.slice(1), failed: preemption.failed || !isDone });
    return;
  }
  if (!isDone) {
    turn.note(note.preemptionFailed);
    endPreemption(turn, { ...preemption, failed: true });
    return;
  }
  if (request.verb === "patch" && !isGone) {
    turn.note(note.victimMarked);
    sendNext(turn, { ...preemption, marked: true });
    return;
  }
  const [victim] = victims;
  if (request.verb === "delete" && !isGone && victim !== undefined) {
    turn.note(note.victimDeleted);
    emit(turn, victim.pod, "Normal", "Preempted", `Preempted by pod ${uid} on node ${preemption.node}`);
  }
  sendNext(turn, { ...preemption, victims: victims.slice(1), marked: false });
}

/**
 * Ends a preemption, and retries the preemptor at once if it failed. Otherwise the preemptor waits for a victim's
 * deletion event, even if the last victim was deleted while the preemptor was still gated, as in Kubernetes 1.36
 * (kubernetes#141694).
 */
function endPreemption(turn: SchedulerTurn, { key, uid, failed }: Preemption): void {
  turn.state.preemptions = mapDelete(turn.state.preemptions, uid);
  turn.note(note.preemptionDone);
  if (failed) activatePod(turn, key, uid);
}
