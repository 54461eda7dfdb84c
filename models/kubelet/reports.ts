import { copyWith, mapGet, mapSet } from "../kernel/index.ts";
import type { ApiResponse } from "../machinery/api.ts";
import { deleteRequest, patchRequest } from "../machinery/client/requests.ts";
import { findCondition } from "../machinery/conditions.ts";
import { deepEqual } from "../machinery/equality.ts";
import type { Condition, Json, Pod, PodStatus, Uid } from "../machinery/kinds/index.ts";
import { isPodTerminal } from "../machinery/pods.ts";
import { isNotFound, isSuccess, objectOf } from "../machinery/status.ts";
import { dueOf } from "./agenda.ts";
import { note } from "./notes.ts";
import type { KubeletTurn } from "./turn.ts";
import type { PodReport, PodWorker } from "./types.ts";

/**
 * Writes the statuses of pods to the API, and deletes pods that have ended (kubernetes
 * pkg/kubelet/status/status_manager.go).
 */

/**
 * The name of the kubelet's scheduled task that retries failed status writes and deletions of pods, and rewrites pod
 * statuses that other clients have changed.
 */
export const STATUSES_DUE = "statuses";

export type ReportTag =
  | { readonly what: "status"; readonly uid: Uid; readonly version: number }
  | { readonly what: "delete"; readonly uid: Uid };

/** Records the new status of a pod, and queues it for writing to the API if it differs from the last one. */
export function report(turn: KubeletTurn, worker: PodWorker, status: PodStatus, isFinished: boolean): void {
  const old = mapGet(turn.state.reports, worker.uid);
  if (old !== undefined && deepEqual(old.status, status)) {
    if (isFinished && !old.isFinished)
      turn.state.reports = mapSet(turn.state.reports, worker.uid, copyWith(old, { isFinished }));
    return;
  }
  const { uid, namespace, name } = worker;
  const isReported = old === undefined && isSameInApi(worker.pod.status, status);
  const version = (old?.version ?? 0) + 1;
  turn.state.reports = mapSet(turn.state.reports, uid, {
    uid,
    namespace,
    name,
    status,
    version,
    reported: isReported ? version : (old?.reported ?? 0),
    reportedIp: old?.reportedIp ?? worker.pod.status?.podIP ?? "",
    isFinished: isFinished || old?.isFinished === true,
    isDeleting: old?.isDeleting === true,
  });
  if (!isReported) queue(turn, uid);
}

function queue(turn: KubeletTurn, uid: Uid): void {
  if (!turn.state.unreported.includes(uid)) turn.state.unreported = [...turn.state.unreported, uid];
}

/**
 * Whether a pod's status in the API equals the kubelet's own in all fields that the kubelet writes
 * (isPodStatusByKubeletEqual).
 */
function isSameInApi(api: PodStatus | undefined, own: PodStatus): boolean {
  if (api === undefined || api.reason !== own.reason || api.message !== own.message) return false;
  for (const field of Object.keys(own) as (keyof PodStatus)[])
    if (field !== "conditions" && !deepEqual(api[field], own[field])) return false;
  return (own.conditions ?? []).every((one) => isSameCondition(findCondition(api.conditions, one.type), one));
}

function isSameCondition(api: Condition | null, own: Condition): boolean {
  if (api === null) return false;
  return api.status === own.status && api.reason === own.reason && api.message === own.message;
}

/** Writes the next status in the queue. Only one write is in progress at a time. */
export function flush(turn: KubeletTurn): void {
  while (turn.state.reporting === "" && turn.state.unreported.length > 0) {
    const uid = turn.state.unreported[0]!;
    turn.state.unreported = turn.state.unreported.slice(1);
    const known = mapGet(turn.state.reports, uid);
    const worker = turn.worker(uid);
    if (known === undefined || worker === null || worker.isRemoved) continue;
    turn.state.reporting = uid;
    const { namespace, name, version } = known;
    const tag: ReportTag = { what: "status", uid, version };
    turn.api.call(
      patchRequest("pods", namespace, name, statusPatch(known), { type: "strategic", subresource: "status" }),
      tag,
    );
  }
}

/**
 * Returns a patch of all status fields that the kubelet writes. The patch includes the UID, so that it fails for
 * another pod of the same name. It replaces the list of pod IPs, because an unanswered write may have left an IP that
 * the kubelet does not know about.
 */
function statusPatch({ uid, status }: PodReport): Json {
  const { podIPs } = status;
  return {
    metadata: { uid },
    status: {
      ...status,
      reason: status.reason ?? null,
      message: status.message ?? null,
      conditions: status.conditions?.map((one) =>
        copyWith(one as object as Record<string, unknown>, {
          reason: one.reason ?? null,
          message: one.message ?? null,
        }),
      ),
      ...(podIPs === undefined ? {} : { podIPs: [...podIPs, { $patch: "replace" }] }),
    },
  } as unknown as Json;
}

export function reportAnswered(turn: KubeletTurn, tag: ReportTag, response: ApiResponse | null): void {
  if (tag.what === "status") statusAnswered(turn, tag.uid, tag.version, response);
  else deleteAnswered(turn, tag.uid, response);
}

function statusAnswered(turn: KubeletTurn, uid: Uid, version: number, response: ApiResponse | null): void {
  if (turn.state.reporting === uid) turn.state.reporting = "";
  const known = mapGet(turn.state.reports, uid);
  if (known === undefined) return;
  if (isSuccess(response)) {
    turn.note(note.statusWritten);
    turn.state.reports = mapSet(
      turn.state.reports,
      uid,
      copyWith(known, {
        reported: Math.max(known.reported, version),
        reportedIp: known.version === version ? (known.status.podIP ?? "") : known.reportedIp,
      }),
    );
    if (version < known.version) queue(turn, uid);
    const pod = objectOf<Pod>(response);
    if (pod === null) return;
    deleteWhenOver(turn, uid, pod);
    // The informer may have shown a later change by another writer before this answer came.
    const seen = turn.worker(uid)?.pod;
    const isOvertaken = Number(seen?.metadata.resourceVersion) > Number(pod.metadata.resourceVersion);
    if (isOvertaken && !isSameInApi(seen?.status, known.status)) checkLater(turn, uid);
    return;
  }
  if (isNotFound(response)) {
    turn.note(note.statusOfAnother);
    return;
  }
  turn.note(note.statusUnwritten);
  checkLater(turn, uid);
}

function checkLater(turn: KubeletTurn, uid: Uid): void {
  if (!turn.state.recheck.includes(uid)) turn.state.recheck = [...turn.state.recheck, uid];
  if (dueOf(turn.state.agenda, STATUSES_DUE) === 0) turn.due(STATUSES_DUE, turn.now + turn.config.statusSyncUs);
}

/**
 * Handles a new version of a pod from the API: another client may have changed its status (needsReconcile), or the pod
 * may now be deletable.
 */
export function compareStatus(turn: KubeletTurn, worker: PodWorker): void {
  const known = mapGet(turn.state.reports, worker.uid);
  if (known === undefined) return;
  if (known.isFinished) deleteWhenOver(turn, worker.uid, worker.pod);
  if (known.reported === known.version && !isSameInApi(worker.pod.status, known.status)) checkLater(turn, worker.uid);
}

/** Writes statuses again whose last write has failed, or that others have changed in the API (syncBatch). */
export function syncStatuses(turn: KubeletTurn): void {
  const { recheck } = turn.state;
  turn.state.recheck = [];
  for (const uid of recheck) {
    const known = mapGet(turn.state.reports, uid);
    const worker = turn.worker(uid);
    if (known === undefined || worker === null || worker.isRemoved) continue;
    turn.state.reports = mapSet(turn.state.reports, uid, copyWith(known, { isDeleting: false }));
    if (known.reported < known.version) queue(turn, uid);
    else if (!isSameInApi(worker.pod.status, known.status)) {
      turn.note(note.statusReconciled);
      queue(turn, uid);
    } else deleteWhenOver(turn, uid, worker.pod);
  }
}

/**
 * Removes a pod from the API once it has a deletionTimestamp, the API shows a terminal phase, and the kubelet has
 * finished with it (canBeDeleted). The UID protects a new pod of the same name.
 */
export function deleteWhenOver(turn: KubeletTurn, uid: Uid, pod: Pod): void {
  const known = mapGet(turn.state.reports, uid);
  if (known === undefined || !known.isFinished || known.isDeleting || pod.metadata.uid !== uid) return;
  if (pod.metadata.deletionTimestamp === undefined || !isPodTerminal(pod)) return;
  turn.state.reports = mapSet(turn.state.reports, uid, copyWith(known, { isDeleting: true }));
  const options = { gracePeriodSeconds: 0, preconditions: { uid } };
  const tag: ReportTag = { what: "delete", uid };
  turn.api.call(deleteRequest("pods", known.namespace, known.name, options), tag);
}

/**
 * Handles the response to the deletion of a pod. A failed deletion is retried later, unless the pod is already gone.
 */
function deleteAnswered(turn: KubeletTurn, uid: Uid, response: ApiResponse | null): void {
  if (isSuccess(response)) turn.note(note.podDeleted);
  else if (!isNotFound(response)) checkLater(turn, uid);
}
