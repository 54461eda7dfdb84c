import type { ApiRequest, ResourceName } from "../../machinery/api.ts";
import { deleteRequest, getRequest, patchRequest } from "../../machinery/client/requests.ts";
import type { DeleteOptions, Json, KubeObject, ObjectMeta, OwnerReference, Uid } from "../../machinery/kinds/index.ts";
import { resourceOfKind } from "../../machinery/resources.ts";
import { type Identity, NO_OWNERS } from "./graph.ts";

/** The live object. */
export interface Latest {
  readonly resourceVersion: string;
  readonly ownerReferences: readonly OwnerReference[];
  readonly finalizers: readonly string[];
}

/** The owners of an object, as far as they are known. */
export interface Owners {
  readonly solid: readonly OwnerReference[];
  readonly dangling: readonly OwnerReference[];
  /** Owners that are being deleted in the foreground, and wait for their dependents. */
  readonly waiting: readonly OwnerReference[];
}

export type Policy = NonNullable<DeleteOptions["propagationPolicy"]>;

/** What the collector waits for. */
export type GcTask =
  /** It reads the object under this identity. An informer may show a virtual node under another one meanwhile. */
  | { readonly step: "item"; readonly identity: Identity }
  /** It reads the owner with this index, in this namespace. */
  | {
      readonly step: "owner";
      readonly latest: Latest;
      readonly at: number;
      readonly namespace: string;
      readonly owners: Owners;
    }
  /** It has sent a patch, and is done after the answer. */
  | { readonly step: "patched" }
  | { readonly step: "unblocked"; readonly latest: Latest }
  | { readonly step: "deleted"; readonly latest: Latest; readonly policy: Policy }
  /** The deletion met a newer version, and it reads the object again. */
  | { readonly step: "deleteConflict"; readonly latest: Latest; readonly policy: Policy }
  | { readonly step: "deletedByUid" }
  /** It removes the owner from its dependents; these are left. */
  | { readonly step: "orphan"; readonly rest: readonly Identity[] }
  /** It lists resources to find unseen dependents; these are left after this one. */
  | { readonly step: "unseen"; readonly resource: ResourceName; readonly rest: readonly ResourceName[] }
  | { readonly step: "orphanUnseen"; readonly left: readonly Identity[]; readonly rest: readonly ResourceName[] }
  /** It reads the owner to remove the finalizer. */
  | { readonly step: "finalizer"; readonly finalizer: string };

export function latestOf({ metadata }: KubeObject): Latest {
  return {
    resourceVersion: metadata.resourceVersion ?? "",
    ownerReferences: metadata.ownerReferences ?? NO_OWNERS,
    finalizers: metadata.finalizers ?? [],
  };
}

function resourceOf({ resource, apiVersion, kind }: Identity): ResourceName {
  return resource ?? resourceOfKind(apiVersion, kind).name;
}

export function read(identity: Identity): ApiRequest {
  return getRequest(resourceOf(identity), identity.namespace, identity.name);
}

export function remove(identity: Identity, options: DeleteOptions): ApiRequest {
  return deleteRequest(resourceOf(identity), identity.namespace, identity.name, options);
}

/** Patches the metadata of the object with this UID. */
export function patchMeta(identity: Identity, metadata: Partial<ObjectMeta>): ApiRequest {
  const { namespace, name, uid } = identity;
  const patch = { metadata: { uid, ...metadata } } as unknown as Json;
  return patchRequest(resourceOf(identity), namespace, name, patch, { type: "merge" });
}

/** Removes owners from an object (patch.go, generateDeleteOwnerRefStrategicMergeBytes). */
export function patchOwnersOut(identity: Identity, owners: readonly Uid[]): ApiRequest {
  const { namespace, name, uid } = identity;
  const ownerReferences = owners.map((owner) => ({ $patch: "delete", uid: owner }));
  const patch: Json = { metadata: { uid, ownerReferences } };
  return patchRequest(resourceOf(identity), namespace, name, patch, { type: "strategic" });
}
