/**
 * Admission plugins that add a default storage class and a protection finalizer to claims and volumes, and restrict the
 * expansion of claims.
 */
import type { KubeObject, PersistentVolumeClaim, StorageClass } from "../../machinery/kinds/index.ts";
import { annotationOf, hasFinalizer, withMeta } from "../../machinery/meta.ts";
import { compareQuantities } from "../../machinery/quantity.ts";
import { forbidden } from "../../machinery/status.ts";
import { classOfClaim, hasClass } from "../../machinery/storage-class.ts";
import {
  ATTRIBUTES_CLASSES,
  ATTRIBUTES_PROTECTION_FINALIZER,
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
  return newestDefault(classes, IS_DEFAULT);
}

/**
 * Returns the newest default class of any kind, or null. `annotation` is the annotation that marks a class as a
 * default.
 */
export function newestDefault<Class extends KubeObject>(classes: readonly Class[], annotation: string): Class | null {
  let chosen: Class | null = null;
  for (const one of classes)
    if (annotationOf(one, annotation) === "true" && (chosen === null || isBefore(one, chosen))) chosen = one;
  return chosen;
}

function isBefore(one: KubeObject, other: KubeObject): boolean {
  const age = one.metadata.creationTimestamp ?? "";
  const otherAge = other.metadata.creationTimestamp ?? "";
  return age === otherAge ? one.metadata.name < other.metadata.name : age > otherAge;
}

/** Builds a plugin that adds a finalizer to new objects. `finalizers` has the finalizer of each resource. */
function protection(finalizers: Readonly<Record<string, string>>): AdmissionPlugin {
  return {
    name: "StorageObjectInUseProtection",
    admit(_context, request, object) {
      const finalizer = finalizers[request.resource];
      if (request.verb !== "create" || finalizer === undefined || object === null) return object;
      if (hasFinalizer(object, finalizer)) return object;
      return withMeta(object, { finalizers: [...(object.metadata.finalizers ?? []), finalizer] });
    },
  };
}

/**
 * Adds a finalizer that protects claims and volumes while they are in use. A controller removes it (kubernetes
 * plugin/pkg/admission/storage/storageobjectinuseprotection/admission.go).
 */
export const storageObjectInUseProtection = protection({
  persistentvolumeclaims: CLAIM_PROTECTION_FINALIZER,
  persistentvolumes: VOLUME_PROTECTION_FINALIZER,
});

/**
 * The part of the StorageObjectInUseProtection plugin that adds a finalizer to VolumeAttributesClasses. It runs only
 * among the default plugins, because a smaller cluster lacks the controller that removes the finalizer.
 */
export const attributesClassProtection = protection({ [ATTRIBUTES_CLASSES]: ATTRIBUTES_PROTECTION_FINALIZER });

/** A claim can grow only if its class allows it (kubernetes plugin/pkg/admission/storage/persistentvolume/resize). */
export const persistentVolumeClaimResize: AdmissionPlugin = {
  name: "PersistentVolumeClaimResize",
  validate(context, request, object, old) {
    if (request.resource !== "persistentvolumeclaims" || object === null || old === null) return null;
    const claim = object as PersistentVolumeClaim;
    const before = old as PersistentVolumeClaim;
    const sizeOf = ({ spec }: PersistentVolumeClaim) => spec.resources?.requests?.["storage"] ?? "0";
    // Validation has refused the growth of a claim that is not bound.
    if (compareQuantities(sizeOf(claim), sizeOf(before)) <= 0) return null;
    const storageClass: (KubeObject & { readonly allowVolumeExpansion?: boolean }) | null =
      classOfClaim(claim) === classOfClaim(before) ? context.get("storageclasses", "", classOfClaim(claim)) : null;
    if (storageClass?.allowVolumeExpansion === true) return null;
    const why =
      "only dynamically provisioned pvc can be resized and the storageclass that provisions the pvc must support resize";
    return forbidden(request.resource, claim.metadata.name, why);
  },
};
