/**
 * Sets the owner references of a StatefulSet's claims, which determine when the claims are garbage collected
 * (kubernetes pkg/controller/statefulset/stateful_set_utils.go).
 */
import type { OwnerReference, PersistentVolumeClaim, Pod, StatefulSet } from "../../machinery/kinds/index.ts";
import { controllerReference, withMeta, withoutMeta } from "../../machinery/meta.ts";
import { isInRange } from "./identity.ts";

/**
 * The claim with the owner that the retention policy demands: the set, if claims are deleted with it; the pod, if they
 * are deleted when the set is scaled down. Returns the same object if nothing changes (isClaimOwnerUpToDate,
 * updateClaimOwnerRefForSetAndPod).
 */
export function ownedClaim(claim: PersistentVolumeClaim, set: StatefulSet, pod: Pod): PersistentVolumeClaim {
  const references = claim.metadata.ownerReferences ?? [];
  // The claim belongs to an earlier set or pod of that name, and the garbage collector decides on it.
  if (isStaleClaim(claim, set) || isStaleClaim(claim, pod)) return claim;
  const others = references.filter((reference) => !isOf(reference, set) && !isOf(reference, pod));
  const hasOtherController = others.some(({ controller }) => controller === true);
  const wanted = hasOtherController && hasPolicy(set) ? others : [...others, ...ownersFor(set, pod)];
  if (wanted.length === references.length && wanted.every((one) => references.some((known) => isSame(known, one))))
    return claim;
  return wanted.length === 0 ? withoutMeta(claim, "ownerReferences") : withMeta(claim, { ownerReferences: wanted });
}

function hasPolicy(set: StatefulSet): boolean {
  const { whenScaled, whenDeleted } = set.spec.persistentVolumeClaimRetentionPolicy ?? {};
  return whenScaled === "Delete" || whenDeleted === "Delete";
}

function ownersFor(set: StatefulSet, pod: Pod): readonly OwnerReference[] {
  const { whenScaled, whenDeleted } = set.spec.persistentVolumeClaimRetentionPolicy ?? {};
  if (whenScaled === "Delete" && !isInRange(set, pod)) return [controllerReference(pod)];
  return whenDeleted === "Delete" ? [controllerReference(set)] : [];
}

/** Whether an owner reference points to this owner, comparing kind and name but not the UID (matchesRef). */
function isOf({ kind, name }: OwnerReference, owner: StatefulSet | Pod): boolean {
  return kind === owner.kind && name === owner.metadata.name;
}

function isSame(one: OwnerReference, other: OwnerReference): boolean {
  return one.uid === other.uid && one.controller === other.controller;
}

/**
 * Whether the claim is owned by an earlier object with the same name as `owner`, and so will be garbage collected with
 * it (hasStaleOwnerRef).
 */
export function isStaleClaim(claim: PersistentVolumeClaim, owner: StatefulSet | Pod): boolean {
  const reference = (claim.metadata.ownerReferences ?? []).find((one) => isOf(one, owner));
  return reference !== undefined && reference.uid !== owner.metadata.uid;
}
