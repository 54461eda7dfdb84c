import type { ApiRequest, ApiResponse } from "../../machinery/api.ts";
import { getRequest, patchRequest } from "../../machinery/client/requests.ts";
import type { Json, KubeObject } from "../../machinery/kinds/index.ts";
import { controllerOf, controllerReference, isDeleting } from "../../machinery/meta.ts";
import { resourceOfKind } from "../../machinery/resources.ts";
import { matchesLabels, type Selector } from "../../machinery/selectors.ts";
import { isInvalid, isNotFound, objectOf } from "../../machinery/status.ts";
import { errorOf, hasFailed } from "./answers.ts";

/** An object that must still be adopted or released. */
interface ClaimStep<O> {
  readonly kind: "adopt" | "release";
  readonly object: O;
}

/**
 * The progress of an owner in claiming (adopting and releasing) objects: those that it owns so far, and the requests
 * still to make. Plain data.
 */
export interface Claim<O extends KubeObject = KubeObject> {
  /** The objects that belong to the owner, in their original order, followed by the adopted ones. */
  readonly owned: readonly O[];
  readonly left: readonly ClaimStep<O>[];
  /** Whether the API, and not only the cache, has confirmed that the owner exists and is not being deleted. */
  readonly checked: boolean;
  /** The first error from adopting or releasing an object, or an empty string if there was none. */
  readonly error: string;
}

/**
 * Plans the adoption of orphans that match an owner's selector, and the release of owned objects that no longer match
 * it (kubernetes pkg/controller/controller_ref_manager.go, ClaimObject).
 */
export function claimOf<O extends KubeObject>(owner: KubeObject, selector: Selector, objects: readonly O[]): Claim<O> {
  const owned: O[] = [];
  const left: ClaimStep<O>[] = [];
  for (const object of objects) {
    const controller = controllerOf(object);
    const matches = matchesLabels(selector, object.metadata.labels);
    if (controller !== null) {
      if (controller.uid !== owner.metadata.uid) continue;
      if (matches) owned.push(object);
      else if (!isDeleting(owner)) left.push({ kind: "release", object });
    } else if (matches && !isDeleting(owner) && !isDeleting(object) && sameNamespace(owner, object)) {
      left.push({ kind: "adopt", object });
    }
  }
  return { owned, left, checked: false, error: "" };
}

/**
 * Returns the next request for adopting or releasing an owner's objects, or null if none is left. Adopted objects also
 * get the given `finalizers`.
 */
export function claimRequest(owner: KubeObject, claim: Claim, finalizers: readonly string[] = []): ApiRequest | null {
  const [step] = claim.left;
  if (step === undefined) return null;
  // "If any adoptions are attempted, we should first recheck for deletion with an uncached quorum read sometime after
  // listing Pods (see #42639)."
  if (step.kind === "adopt" && !claim.checked) {
    const { namespace = "", name } = owner.metadata;
    return getRequest(resourceOf(owner), namespace, name);
  }
  const reference = step.kind === "adopt" ? controllerReference(owner) : { $patch: "delete", uid: owner.metadata.uid };
  const { namespace = "", name, uid } = step.object.metadata;
  const field = step.kind === "adopt" ? "finalizers" : "$deleteFromPrimitiveList/finalizers";
  const tracked = finalizers.length > 0 ? { [field]: finalizers } : {};
  const patch = { metadata: { ownerReferences: [reference], uid, ...tracked } } as unknown as Json;
  return patchRequest(resourceOf(step.object), namespace, name, patch, { type: "strategic" });
}

/**
 * Updates the progress of adopting and releasing with the response to {@link claimRequest}. After an error, the
 * remaining objects are still tried.
 */
export function claimAnswered<O extends KubeObject>(
  owner: KubeObject,
  claim: Claim<O>,
  response: ApiResponse | null,
): Claim<O> {
  const [step, ...left] = claim.left;
  if (step === undefined) return claim;
  if (step.kind === "adopt" && !claim.checked) return ownerChecked(owner, claim, response);
  if (!hasFailed(response)) {
    if (step.kind === "release") return { ...claim, left };
    // The sync goes on with the object as the cache had it, not with the answer (ClaimPods).
    return { ...claim, left, owned: [...claim.owned, step.object] };
  }
  // The object is deleted, or has another controller already ("the object has no owner reference", which is Invalid).
  const isGone = isNotFound(response) || (step.kind === "release" && isInvalid(response));
  return { ...claim, left, error: isGone ? claim.error : firstError(claim, errorOf(response)) };
}

/**
 * Handles the live read of the owner that precedes any adoption. The owner must still exist with the same UID, and must
 * not be terminating (controller_ref_manager.go, RecheckDeletionTimestamp).
 */
function ownerChecked<O extends KubeObject>(
  owner: KubeObject,
  claim: Claim<O>,
  response: ApiResponse | null,
): Claim<O> {
  const live = objectOf(response);
  if (live !== null && live.metadata.uid === owner.metadata.uid && !isDeleting(live))
    return { ...claim, checked: true };
  const why = live === null ? errorOf(response) : `${owner.metadata.name} is gone or is being deleted`;
  const left = claim.left.filter((step) => step.kind !== "adopt");
  return { ...claim, left, error: firstError(claim, why) };
}

function firstError(claim: Claim, error: string): string {
  return claim.error === "" ? error : claim.error;
}

function sameNamespace(owner: KubeObject, object: KubeObject): boolean {
  return owner.metadata.namespace === object.metadata.namespace;
}

function resourceOf(object: KubeObject): string {
  return resourceOfKind(object.apiVersion, object.kind).name;
}
