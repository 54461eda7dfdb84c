/** Completes claims and volumes with a storage class and a finalizer. */
import type { KubeObject, PersistentVolumeClaim, StorageClass } from "../../machinery/kinds/index.ts";
import { annotationOf, hasFinalizer, withMeta } from "../../machinery/meta.ts";
import { hasClass } from "../../machinery/storage-class.ts";
import {
  CLAIM_PROTECTION_FINALIZER,
  DEFAULT_STORAGE_CLASS_ANNOTATION as IS_DEFAULT,
  VOLUME_PROTECTION_FINALIZER,
} from "../../machinery/well-known.ts";
import type { AdmissionPlugin } from "../strategy.ts";

/**
 * A claim without a storage class gets the default one (kubernetes
 * plugin/pkg/admission/storage/storageclass/setdefault).
 */
export const defaultStorageClass: AdmissionPlugin = {
  name: "DefaultStorageClass",
  admit(context, request, object) {
    if (request.verb !== "create" || request.resource !== "persistentvolumeclaims" || object === null) return object;
    const claim = object as PersistentVolumeClaim;
    if (hasClass(claim)) return object;
    const chosen = defaultClassOf(context.list("storageclasses", "") as readonly StorageClass[]);
    if (chosen === null) return object;
    return { ...claim, spec: { ...claim.spec, storageClassName: chosen.metadata.name } } as PersistentVolumeClaim;
  },
};

/**
 * The newest of the default classes. If two are equally old, the first by name counts (volume/util GetDefaultClass).
 */
export function defaultClassOf(classes: readonly StorageClass[]): StorageClass | null {
  let chosen: StorageClass | null = null;
  for (const one of classes)
    if (annotationOf(one, IS_DEFAULT) === "true" && (chosen === null || isBefore(one, chosen))) chosen = one;
  return chosen;
}

function isBefore(one: StorageClass, other: StorageClass): boolean {
  const age = one.metadata.creationTimestamp ?? "";
  const otherAge = other.metadata.creationTimestamp ?? "";
  return age === otherAge ? one.metadata.name < other.metadata.name : age > otherAge;
}

const PROTECTION: Readonly<Record<string, string>> = {
  persistentvolumeclaims: CLAIM_PROTECTION_FINALIZER,
  persistentvolumes: VOLUME_PROTECTION_FINALIZER,
};

/**
 * Adds a finalizer that protects claims and volumes while they are in use. A controller removes it (kubernetes
 * plugin/pkg/admission/storage/storageobjectinuseprotection/admission.go).
 */
export const storageObjectInUseProtection: AdmissionPlugin = {
  name: "StorageObjectInUseProtection",
  admit(_context, request, object): KubeObject | null {
    const finalizer = PROTECTION[request.resource];
    if (request.verb !== "create" || finalizer === undefined || object === null) return object;
    if (hasFinalizer(object, finalizer)) return object;
    return withMeta(object, { finalizers: [...(object.metadata.finalizers ?? []), finalizer] });
  },
};
