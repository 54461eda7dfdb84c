/** Decides which PersistentVolumes can satisfy which claims (component-helpers storage/volume, FindMatchingVolume). */
import type {
  PersistentVolumeClaim as Claim,
  Pod,
  StorageClass,
  PersistentVolume as Volume,
} from "../../../models/machinery/kinds/index.ts";
import {
  BETA_STORAGE_CLASS_ANNOTATION,
  BIND_COMPLETED_ANNOTATION,
  NO_PROVISIONER,
  SELECTED_NODE_ANNOTATION,
} from "../../../models/machinery/well-known.ts";
import {
  capacityOf,
  claimSizeOf,
  controllerOf,
  isDeleting,
  isTerminal,
  joinKey,
  keyOf,
  selects,
} from "../../cluster/objects.ts";
import type { View } from "../../cluster/view.ts";

export const BINDER = "persistentvolume-binder";
export const CLAIMS = "persistentvolumeclaims";
export const VOLUMES = "persistentvolumes";

export function classNameOf({ metadata, spec }: Claim | Volume): string {
  return metadata.annotations?.[BETA_STORAGE_CLASS_ANNOTATION] ?? spec.storageClassName ?? "";
}

/** Returns the key of the claim that a volume names, or an empty string if it names none. */
export function claimKeyOf({ spec: { claimRef } }: Volume): string {
  return joinKey(claimRef?.namespace, claimRef?.name ?? "");
}

export function claimUidOf({ spec }: Volume): string {
  return spec.claimRef?.uid ?? "";
}

/** Whether the volume names the claim, with its UID or without any. */
export function isReservedFor(volume: Volume, claim: Claim): boolean {
  return claimKeyOf(volume) === keyOf(claim) && ["", claim.metadata.uid].includes(claimUidOf(volume));
}

export function wasBound({ metadata }: Claim): boolean {
  return metadata.annotations?.[BIND_COMPLETED_ANNOTATION] !== undefined;
}

/** Returns why a volume cannot serve a claim, regardless of who has chosen it, or null if it can. */
export function mismatchOf(volume: Volume, claim: Claim): string | null {
  const { accessModes = [], volumeMode = "Filesystem" } = claim.spec;
  if (isDeleting(volume)) return "is being deleted";
  if (capacityOf(volume) < claimSizeOf(claim)) return "is too small";
  if ((volume.spec.volumeMode ?? "Filesystem") !== volumeMode) return "has another volume mode";
  if (accessModes.some((mode) => volume.spec.accessModes?.includes(mode) !== true)) return "lacks an access mode";
  if (isReservedFor(volume, claim)) return null;
  if (volume.spec.claimRef !== undefined) return "belongs to another claim";
  return classNameOf(volume) === classNameOf(claim) ? null : "has another class";
}

/** Returns why an unbound claim cannot get this volume now, or null if it can. */
export function whyUnsuitable(view: View, volume: Volume, claim: Claim): string | null {
  const { volumeName = "", selector } = claim.spec;
  if (volumeName !== "" && volumeName !== volume.metadata.name) return "is not the one that the claim names";
  // If both name each other, nothing else is checked.
  if (volumeName !== "" && isReservedFor(volume, claim)) return null;
  const mismatch = mismatchOf(volume, claim);
  if (mismatch !== null || volumeName !== "" || isReservedFor(volume, claim)) return mismatch;
  if (volume.status?.phase !== "Available") return "is not available";
  if (selector !== undefined && !selects(selector, volume.metadata.labels)) return "does not match its selector";
  return waitsForConsumer(view, claim) ? "must wait for the first consumer" : null;
}

export function suitableVolumes(view: View, claim: Claim): readonly Volume[] {
  return view.all<Volume>(VOLUMES).filter((volume) => whyUnsuitable(view, volume, claim) === null);
}

/**
 * Returns the storage class that provisions a volume for this claim if no existing one suits it, or null if the claim
 * has to wait.
 */
export function provisionerOf(view: View, claim: Claim): StorageClass | null {
  const found = view.get<StorageClass>("storageclasses", classNameOf(claim));
  if (found === undefined || found.provisioner === NO_PROVISIONER) return null;
  return (claim.spec.volumeName ?? "") !== "" || waitsForConsumer(view, claim) ? null : found;
}

function waitsForConsumer(view: View, claim: Claim): boolean {
  const { volumeBindingMode } = view.get<StorageClass>("storageclasses", classNameOf(claim)) ?? {};
  if (volumeBindingMode !== "WaitForFirstConsumer") return false;
  if (claim.metadata.annotations?.[SELECTED_NODE_ANNOTATION] !== undefined) return false;
  return scheduledUsers(view.all<Pod>("pods"), claim).every(isTerminal);
}

/** The pods with a node that name a claim. An ephemeral volume names the claim that is called after its pod. */
export function scheduledUsers(pods: readonly Pod[], claim: Claim): readonly Pod[] {
  const { name, namespace } = claim.metadata;
  return pods.filter(
    ({ metadata, spec }) =>
      metadata.namespace === namespace &&
      (spec.nodeName ?? "") !== "" &&
      spec.volumes?.some(({ name: volume, persistentVolumeClaim, ephemeral }) =>
        ephemeral === undefined ? persistentVolumeClaim?.claimName === name : `${metadata.name}-${volume}` === name,
      ),
  );
}

/**
 * Returns the pods that keep a deleted claim from being removed. The claim of an ephemeral volume is kept only by the
 * pod that owns it, until that pod has shut down.
 */
export function protectors(pods: readonly Pod[], claim: Claim): readonly Pod[] {
  return scheduledUsers(pods, claim).filter(
    ({ metadata, spec }) =>
      spec.volumes?.some(({ persistentVolumeClaim }) => persistentVolumeClaim?.claimName === claim.metadata.name) ||
      (controllerOf(claim)?.uid === metadata.uid && metadata.deletionGracePeriodSeconds !== 0),
  );
}
