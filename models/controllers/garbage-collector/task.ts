import type { ApiRequest, ResourceName } from "../../machinery/api.ts";
import { deleteRequest, getRequest, patchRequest } from "../../machinery/client/requests.ts";
import type { DeleteOptions, Json, KubeObject, ObjectMeta, OwnerReference, Uid } from "../../machinery/kinds/index.ts";
import { resourceOfKind } from "../../machinery/resources.ts";
import { type Identity, NO_OWNERS } from "./graph.ts";

/** The metadata that the garbage collector needs from the live read of an object. */
export interface Latest {
  readonly resourceVersion: string;
  readonly ownerReferences: readonly OwnerReference[];
  readonly finalizers: readonly string[];
}

/**
 * The owner references of an object that have been classified so far. `solid` owners exist, and `dangling` owners do
 * not.
 */
export interface Owners {
  readonly solid: readonly OwnerReference[];
  readonly dangling: readonly OwnerReference[];
  /** Owners that are being deleted in the foreground, and wait for their dependents. */
  readonly waiting: readonly OwnerReference[];
}

export type Policy = NonNullable<DeleteOptions["propagationPolicy"]>;

/** The request that a garbage collector sync is waiting for, with the data needed to continue. */
export type GcTask =
  /**
   * Reads from the API the object that may have to be deleted. The kind, name and UID used for the read are saved,
   * because an informer may meanwhile observe an object that was known only from owner references under a different
   * identity.
   */
  | { readonly step: "item"; readonly identity: Identity }
  /** Reads the owner at index `at` of the object's owner references, in `namespace`. */
  | {
      readonly step: "owner";
      readonly latest: Latest;
      readonly at: number;
      readonly namespace: string;
      readonly owners: Owners;
    }
  /** Waits for the response to a patch, which ends the sync. */
  | { readonly step: "patched" }
  | { readonly step: "unblocked"; readonly latest: Latest }
  | { readonly step: "deleted"; readonly latest: Latest; readonly policy: Policy }
  /** Rereads the object after its deletion got a conflict with a newer version. */
  | { readonly step: "deleteConflict"; readonly latest: Latest; readonly policy: Policy }
  | { readonly step: "deletedByUid" }
  /** Removes the owner reference from each dependent. `rest` lists the dependents that remain. */
  | { readonly step: "orphan"; readonly rest: readonly Identity[] }
  /** Lists `resource` to find dependents that no informer has observed. `rest` has the resources still to list. */
  | { readonly step: "unseen"; readonly resource: ResourceName; readonly rest: readonly ResourceName[] }
  | { readonly step: "orphanUnseen"; readonly left: readonly Identity[]; readonly rest: readonly ResourceName[] }
  /** Reads the owner in order to remove `finalizer` from it. */
  | { readonly step: "finalizer"; readonly finalizer: string };

export type TaskOf<Step extends GcTask["step"]> = Extract<GcTask, { readonly step: Step }>;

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

/**
 * Returns the namespace for a request. A virtual node has the namespace of its dependent, even if its kind has none
 * (operations.go, resourceDefaultNamespace).
 */
function namespaceOf({ namespace, namespaced }: Identity): string {
  return namespaced === false ? "" : namespace;
}

export function read(identity: Identity): ApiRequest {
  return getRequest(resourceOf(identity), namespaceOf(identity), identity.name);
}

export function remove(identity: Identity, options: DeleteOptions): ApiRequest {
  return deleteRequest(resourceOf(identity), namespaceOf(identity), identity.name, options);
}

/** Patches the metadata of the object with this UID. */
export function patchMeta(identity: Identity, metadata: Partial<ObjectMeta>): ApiRequest {
  const { name, uid } = identity;
  const patch = { metadata: { uid, ...metadata } } as unknown as Json;
  return patchRequest(resourceOf(identity), namespaceOf(identity), name, patch, { type: "merge" });
}

/** Removes owners from an object (patch.go, generateDeleteOwnerRefStrategicMergeBytes). */
export function patchOwnersOut(identity: Identity, owners: readonly Uid[]): ApiRequest {
  const { name, uid } = identity;
  const ownerReferences = owners.map((owner) => ({ $patch: "delete", uid: owner }));
  const patch: Json = { metadata: { uid, ownerReferences } };
  return patchRequest(resourceOf(identity), namespaceOf(identity), name, patch, { type: "strategic" });
}
