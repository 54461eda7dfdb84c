/** Owners and dependents, as the informers of the garbage collector show them. */
import type { ResourceName } from "../../../models/machinery/api.ts";
import type { KubeObject, OwnerReference, Uid } from "../../../models/machinery/kinds/index.ts";
import { RESOURCES, resourceOfKind } from "../../../models/machinery/resources.ts";
import { hasFinalizer, isDeleting, joinKey, keyOf } from "../../cluster/objects.ts";
import type { View } from "../../cluster/view.ts";

export const GARBAGE_COLLECTOR = "garbage-collector";
export const FOREGROUND = "foregroundDeletion";
export const ORPHAN = "orphan";

/** The resources that the collector watches, without leases: those change all the time. */
const COLLECTED: readonly ResourceName[] = RESOURCES.map(({ name }) => name).filter(
  (name) => name !== "events" && name !== "leases",
);

/**
 * Returns the resources whose objects the garbage collector handles. With discovery, it gets the events of all
 * informers. An informer of pod templates shows that discovery is on, because only discovery watches them.
 */
export function collectedIn({ informers }: View): readonly ResourceName[] {
  const all = informers.map(({ spec }) => spec.resource);
  return all.includes("podtemplates") ? all.filter((name) => name !== "leases") : COLLECTED;
}

export function ownersOf({ metadata }: KubeObject): readonly OwnerReference[] {
  return metadata.ownerReferences ?? [];
}

/** Whether an object is being deleted, and waits for the collector to remove this finalizer. */
export function awaits(object: KubeObject, finalizer: string): boolean {
  return isDeleting(object) && hasFinalizer(object, finalizer);
}

export function dependentsIn(view: View, owner: Uid): readonly KubeObject[] {
  return collectedIn(view).flatMap((resource) =>
    view.all(resource).filter((one) => referenceTo(one, owner) !== undefined),
  );
}

/** Returns the first reference of an object to an owner. */
export function referenceTo(dependent: KubeObject, owner: Uid): OwnerReference | undefined {
  return dependent.metadata.ownerReferences?.find(({ uid }) => uid === owner);
}

/** Whether any reference of an object to an owner blocks that owner's deletion (graph.go, blockingDependents). */
export function blocks(dependent: KubeObject, owner: Uid): boolean {
  return ownersOf(dependent).some(({ uid, blockOwnerDeletion }) => uid === owner && blockOwnerDeletion === true);
}

/**
 * Returns the resource and key of the owner that a reference names. Returns null if the reference is invalid, because a
 * cluster-scoped dependent cannot have a namespaced owner.
 */
export function placeOfOwner(
  { metadata: { namespace = "" } }: KubeObject,
  { apiVersion, kind, name }: OwnerReference,
): { readonly resource: ResourceName; readonly key: string } | null {
  const { name: resource, namespaced } = resourceOfKind(apiVersion, kind);
  return namespaced && namespace === "" ? null : { resource, key: joinKey(namespaced ? namespace : "", name) };
}

/**
 * Whether a cluster-scoped object names a namespaced owner. The collector neither deletes such an object nor changes
 * its references (kubernetes concepts, Garbage Collection).
 */
export function hasInvalidOwner(object: KubeObject): boolean {
  return ownersOf(object).some((reference) => placeOfOwner(object, reference) === null);
}

export function nameOf(object: KubeObject): string {
  return `${object.kind} ${keyOf(object)}`;
}
