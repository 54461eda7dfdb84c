import { copyWith, isObject } from "../kernel/index.ts";
import type { Json, KubeObject, ObjectMeta, OwnerReference } from "./kinds/index.ts";

/**
 * The key of an object in caches and queues: `namespace/name`, or `name` (client-go tools/cache, MetaNamespaceKeyFunc).
 */
export function keyOf(object: KubeObject): string {
  return keyFor(object.metadata.namespace ?? "", object.metadata.name);
}

export function keyFor(namespace: string, name: string): string {
  return namespace === "" ? name : `${namespace}/${name}`;
}

/** Splits a key into namespace (empty for cluster-scoped objects) and name. */
export function splitKey(key: string): readonly [namespace: string, name: string] {
  const slash = key.indexOf("/");
  return slash < 0 ? ["", key] : [key.slice(0, slash), key.slice(slash + 1)];
}

/** The reference to the object's controller (apimachinery meta/v1, GetControllerOf), or null. */
export function controllerOf(object: KubeObject): OwnerReference | null {
  const references = object.metadata.ownerReferences;
  if (references === undefined) return null;
  for (const reference of references) if (reference.controller === true) return reference;
  return null;
}

/**
 * Whether `owner` controls the object. The UID decides, because another owner may have had the same name (apimachinery
 * meta/v1, IsControlledBy).
 */
export function isControlledBy(object: KubeObject, owner: KubeObject): boolean {
  return controllerOf(object)?.uid === owner.metadata.uid && owner.metadata.uid !== undefined;
}

/** The reference that makes `owner` the controller of an object (apimachinery meta/v1, NewControllerRef). */
export function controllerReference(owner: KubeObject): OwnerReference {
  return {
    apiVersion: owner.apiVersion,
    kind: owner.kind,
    name: owner.metadata.name,
    uid: owner.metadata.uid ?? "",
    controller: true,
    blockOwnerDeletion: true,
  };
}

/**
 * Whether the object has a deletionTimestamp. It then exists only until its finalizers are gone and its grace period is
 * over.
 */
export function isDeleting(object: KubeObject): boolean {
  return object.metadata.deletionTimestamp !== undefined;
}

export function hasFinalizer(object: KubeObject, finalizer: string): boolean {
  return object.metadata.finalizers?.includes(finalizer) === true;
}

/** Sorts by creation, then by name (controller_utils.go, ReplicaSetsByCreationTimestamp). */
export function compareByCreation(one: KubeObject, two: KubeObject): number {
  const created = [one.metadata.creationTimestamp ?? "", two.metadata.creationTimestamp ?? ""] as const;
  if (created[0] !== created[1]) return created[0] < created[1] ? -1 : 1;
  return one.metadata.name < two.metadata.name ? -1 : 1;
}

/** The object with some fields of its metadata replaced. */
export function withMeta<O extends KubeObject>(object: O, changes: Partial<ObjectMeta>): O {
  return copyWith<KubeObject>(object, { metadata: copyWith(object.metadata, changes) }) as O;
}

/** The object without some fields of its metadata. */
export function withoutMeta<O extends KubeObject>(
  object: O,
  ...fields: readonly Exclude<keyof ObjectMeta, "name">[]
): O {
  const metadata: { -readonly [K in keyof ObjectMeta]: ObjectMeta[K] } = copyWith(object.metadata, {});
  for (const field of fields) delete metadata[field];
  return copyWith<KubeObject>(object, { metadata }) as O;
}

/** The object without a finalizer. The field itself is removed with the last one. */
export function withoutFinalizer<O extends KubeObject>(object: O, finalizer: string): O {
  const finalizers = (object.metadata.finalizers ?? []).filter((one) => one !== finalizer);
  return finalizers.length === 0 ? withoutMeta(object, "finalizers") : withMeta(object, { finalizers });
}

/** The value of an annotation, or null. */
export function annotationOf(object: KubeObject, name: string): string | null {
  return object.metadata.annotations?.[name] ?? null;
}

/** The value of a label, or null. */
export function labelOf(object: KubeObject, name: string): string | null {
  return object.metadata.labels?.[name] ?? null;
}

/**
 * The resourceVersion as a number; 0 if there is none. Only servers, caches and properties may compare versions by
 * size.
 */
export function revisionOf(object: KubeObject): number {
  return Number(object.metadata.resourceVersion ?? 0);
}

/**
 * Returns an object's own property, or undefined. Inherited properties are ignored, because names come from users and
 * may be `constructor`.
 */
export function ownField<T>(object: Readonly<Record<string, T>> | undefined, name: string): T | undefined {
  return object !== undefined && Object.hasOwn(object, name) ? object[name] : undefined;
}

/** The value at a path such as `.spec.replicas`, or undefined. The path cannot lead into a list. */
export function valueAt(object: object, path: string): Json | undefined {
  let value = object as Json | undefined;
  for (const name of path.split(".").slice(1)) {
    if (!isObject(value)) return undefined;
    value = ownField(value as Readonly<Record<string, Json>>, name);
  }
  return value;
}
