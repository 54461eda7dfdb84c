import { mapEach } from "../kernel/index.ts";
import type { ApiResponse } from "../machinery/api.ts";
import { ATTACHMENTS, attachmentName, NO_ATTACHER, type VolumeAttachment } from "../machinery/attachments.ts";
import { indexValues } from "../machinery/client/indexers.ts";
import { getRequest } from "../machinery/client/requests.ts";
import type { PersistentVolumeClaim, Uid } from "../machinery/kinds/index.ts";
import { splitKey } from "../machinery/meta.ts";
import { objectOf } from "../machinery/status.ts";
import { note } from "./notes.ts";
import type { KubeletTurn } from "./turn.ts";
import type { PodWorker } from "./types.ts";
import { workerWith } from "./worker-with.ts";

export type VolumeTag = { readonly what: "claim" | "attachment"; readonly uid: Uid; readonly claim: string };

/** The interval at which the kubelet polls whether a volume has been attached. */
export const ATTACHMENT_US = 2_000_000;

/**
 * The first claim of a pod whose volume is not known to be attached to this node, or null. A pod starts only when all its
 * volumes are there (kubelet.go, SyncPod; volumemanager, WaitForAttachAndMount).
 */
export function missingVolume(turn: KubeletTurn, { pod, attached }: PodWorker): string | null {
  if (!turn.config.awaitsVolumes) return null;
  return indexValues("byClaim", pod).find((claim) => !attached.includes(claim)) ?? null;
}

/**
 * Returns the volumes that the node may be using, for `status.volumesInUse` (volume_manager.go, GetVolumesInUse). The
 * model lists the names of claims, where the real kubelet lists the names of volumes. Returns undefined if the kubelet
 * does not know yet, or if it does not wait for attachments.
 */
export function volumesInUse(turn: KubeletTurn): readonly string[] | undefined {
  const isSure = knowsWhatRuns(turn);
  const known = turn.ownNode?.status?.volumesInUse;
  if (!turn.config.awaitsVolumes || (!isSure && known === undefined)) return undefined;
  const claims: string[] = [];
  mapEach(turn.state.workers, "", null, ({ phase, pod }) => {
    if (phase !== "terminated") claims.push(...indexValues("byClaim", pod));
  });
  // A kubelet that does not know yet what runs releases nothing (ReconcilerStatesHasBeenSynced).
  if (!isSure) claims.push(...(known ?? []));
  return [...new Set(claims)].sort();
}

function knowsWhatRuns(turn: KubeletTurn): boolean {
  if (!turn.api.view("pods").synced || !turn.state.runtime.isSynced) return false;
  let isKnown = true;
  mapEach(turn.state.runtime.pods, "", null, (_, uid) => {
    const worker = turn.worker(uid);
    if (worker === null || (worker.source === "runtime" && worker.phase !== "terminated")) isKnown = false;
  });
  return isKnown;
}

export function askForVolume(turn: KubeletTurn, { uid }: PodWorker, claim: string): void {
  const [namespace, name] = splitKey(claim);
  const tag: VolumeTag = { what: "claim", uid, claim };
  turn.api.call(getRequest("persistentvolumeclaims", namespace, name), tag);
}

/**
 * Handles a response while the kubelet checks whether a volume is attached. It first reads the claim, and then the
 * VolumeAttachment of the claim's volume.
 */
export function volumeAnswered(turn: KubeletTurn, tag: VolumeTag, response: ApiResponse | null): void {
  const worker = turn.worker(tag.uid);
  const object = objectOf(response);
  if (worker === null || object === null) return;
  if (tag.what === "claim") {
    const { volumeName = "" } = (object as PersistentVolumeClaim).spec;
    const name = attachmentName(volumeName, turn.config.node);
    if (volumeName !== "") turn.api.call(getRequest(ATTACHMENTS, "", name), { ...tag, what: "attachment" });
    return;
  }
  const { spec, status, metadata } = object as VolumeAttachment;
  if (status?.attached !== true || metadata.deletionTimestamp !== undefined) return;
  // The kubelet uses no disk before the API knows that it does (operation_generator.go, ReportedInUse).
  const isReported = turn.ownNode?.status?.volumesInUse?.includes(tag.claim) === true;
  if (worker.attached.includes(tag.claim) || (spec.attacher !== NO_ATTACHER && !isReported)) return;
  turn.note(note.volumeAttached);
  const waiting = worker.waiting.filter(({ container }) => container !== "");
  turn.keep(workerWith(worker, { attached: [...worker.attached, tag.claim], waiting }));
  turn.dirty.add(tag.uid);
}
