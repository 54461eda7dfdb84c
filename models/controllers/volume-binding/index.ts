import { unreachable } from "../../kernel/index.ts";
import type { ApiResponse } from "../../machinery/api.ts";
import { indexValues } from "../../machinery/client/indexers.ts";
import { informer } from "../../machinery/client/informer-spec.ts";
import type { InformerEvent } from "../../machinery/client/types.ts";
import { isDeleting, keyFor, keyOf } from "../../machinery/meta.ts";
import { isConflict, isNotFound, isSuccess } from "../../machinery/status.ts";
import { classOfClaim, classOfVolume } from "../../machinery/storage-class.ts";
import { type Controller, DONE, NO_SETTINGS } from "../controller.ts";
import { errorOf, retry } from "../shared/answers.ts";
import { bindAnswered, provisionAnswered, provisionedRead, syncClaim, volumeRead } from "./claims.ts";
import { note } from "./notes.ts";
import { unprotectClaim, unprotectVolume, usersListed } from "./protection.ts";
import type { Claim, Volume, VolumeOutcome, VolumeTask, VolumeTurn } from "./types.ts";
import { claimRead, reclaimRead, released, syncVolume } from "./volumes.ts";

export { NOTE_NAMES as VOLUME_BINDING_NOTES } from "./notes.ts";

/**
 * Binds claims to volumes, and protects those that are in use (kubernetes pkg/controller/volume/persistentvolume,
 * pvcprotection, pvprotection). Keys are `claim:`, `volume:`, `protect-claim:` or `protect-volume:`, followed by the
 * key of the object.
 */
export const volumeBinding: Controller<null, VolumeTask, typeof NO_SETTINGS> = {
  name: "persistentvolume-binder",
  informers: [
    informer("persistentvolumeclaims"),
    informer("persistentvolumes"),
    informer("storageclasses"),
    informer("pods", ["byClaim"]),
  ],
  workers: 2,
  defaults: NO_SETTINGS,
  initial: null,
  observe,
  sync,
  answered,
};

function observe(turn: VolumeTurn, event: InformerEvent): void {
  const { resource, type, key, object } = event;
  switch (resource) {
    case "persistentvolumeclaims":
      claimChanged(turn, event);
      return;
    case "persistentvolumes": {
      const { claimRef } = (object as Volume).spec;
      // A claim also has to notice that a volume does not name it any more.
      for (const named of [claimRef, (event.old as Volume | null)?.spec.claimRef])
        if (named?.name !== undefined) turn.enqueue(`claim:${keyFor(named.namespace ?? "", named.name)}`);
      enqueueNaming(turn, key);
      if (type === "deleted") return;
      turn.enqueue(`volume:${key}`);
      if (isDeleting(object)) turn.enqueue(`protect-volume:${key}`);
      if (claimRef === undefined) enqueuePending(turn, classOfVolume(object as Volume));
      return;
    }
    case "storageclasses":
      enqueuePending(turn, object.metadata.name);
      return;
    case "pods":
      for (const claim of indexValues("byClaim", object)) podChanged(turn, claim);
      return;
  }
}

function claimChanged(turn: VolumeTurn, { type, key, object, old }: InformerEvent): void {
  const { volumeName } = (object as Claim).spec;
  if (volumeName !== undefined && volumeName !== "") turn.enqueue(`volume:${volumeName}`);
  if (type === "deleted") {
    enqueueReferring(turn, object as Claim);
    return;
  }
  const before = old as Claim | null;
  if (before !== null && (before.metadata.uid !== object.metadata.uid || before.spec.volumeName !== volumeName))
    enqueueReferring(turn, before);
  turn.enqueue(`claim:${key}`);
  if (isDeleting(object)) turn.enqueue(`protect-claim:${key}`);
}

/**
 * Enqueues the volumes that refer to a claim that was deleted or has been bound, because they may be released or free
 * now. The real controller instead resyncs all volumes every 15 s.
 */
function enqueueReferring(turn: VolumeTurn, { metadata }: Claim): void {
  for (const volume of turn.view<Volume>("persistentvolumes").list())
    if (volume.spec.claimRef?.uid === metadata.uid) turn.enqueue(`volume:${volume.metadata.name}`);
}

/**
 * Enqueues the claims that name a volume, because a relist may skip the version of the volume that referred to them.
 * The real controller instead resyncs all claims every 15 s.
 */
function enqueueNaming(turn: VolumeTurn, volume: string): void {
  for (const claim of turn.view<Claim>("persistentvolumeclaims").list())
    if (claim.spec.volumeName === volume) turn.enqueue(`claim:${keyOf(claim)}`);
}

function podChanged(turn: VolumeTurn, claimKey: string): void {
  const claim = turn.view<Claim>("persistentvolumeclaims").byKey(claimKey);
  if (claim === null) return;
  if (claim.status?.phase !== "Bound") turn.enqueue(`claim:${claimKey}`);
  if (isDeleting(claim)) turn.enqueue(`protect-claim:${claimKey}`);
}

/** Enqueues the pending claims of a storage class. The real controller instead resyncs all claims every 15 s. */
function enqueuePending(turn: VolumeTurn, storageClass: string): void {
  for (const claim of turn.view<Claim>("persistentvolumeclaims").list())
    if (claim.status?.phase !== "Bound" && classOfClaim(claim) === storageClass) turn.enqueue(`claim:${keyOf(claim)}`);
}

function sync(turn: VolumeTurn, key: string): VolumeOutcome {
  const colon = key.indexOf(":");
  const name = key.slice(colon + 1);
  switch (key.slice(0, colon)) {
    case "claim":
      return syncClaim(turn, name);
    case "volume":
      return syncVolume(turn, name);
    case "protect-claim":
      return unprotectClaim(turn, name);
    default:
      return unprotectVolume(turn, name);
  }
}

function answered(turn: VolumeTurn, _key: string, task: VolumeTask, response: ApiResponse | null): VolumeOutcome {
  switch (task.step) {
    case "bind":
      return bindAnswered(turn, task, response);
    case "provision":
      return provisionAnswered(turn, task.claim, response);
    case "provisioned":
      return provisionedRead(turn, task.claim, response);
    case "volumeRead":
      return volumeRead(turn, task.claim, response);
    case "claimRead":
      return claimRead(turn, task.volume, response);
    case "release":
      return released(response);
    case "reclaimRead":
      return reclaimRead(turn, response);
    case "users":
      return usersListed(turn, task.claim, response);
    case "write":
      if (isConflict(response)) turn.note(note.bindConflict);
      return isSuccess(response) || isNotFound(response) ? DONE : retry(errorOf(response));
    default:
      return unreachable(task);
  }
}
