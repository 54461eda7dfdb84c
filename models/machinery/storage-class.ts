import type { PersistentVolume, PersistentVolumeClaim } from "./kinds/index.ts";
import { annotationOf } from "./meta.ts";
import { BETA_STORAGE_CLASS_ANNOTATION as ANNOTATION } from "./well-known.ts";

/** The name of a claim's storage class; empty: none (component-helpers storage/volume, GetPersistentVolumeClaimClass). */
export function classOfClaim(claim: PersistentVolumeClaim): string {
  return annotationOf(claim, ANNOTATION) ?? claim.spec.storageClassName ?? "";
}

/**
 * Whether a claim specifies a storage class, even if it is the empty one that means "no class"
 * (PersistentVolumeClaimHasClass).
 */
export function hasClass(claim: PersistentVolumeClaim): boolean {
  return annotationOf(claim, ANNOTATION) !== null || claim.spec.storageClassName !== undefined;
}

/** The name of a volume's storage class; empty: none (component-helpers storage/volume, GetPersistentVolumeClass). */
export function classOfVolume(volume: PersistentVolume): string {
  return annotationOf(volume, ANNOTATION) ?? volume.spec.storageClassName ?? "";
}
