import type { ApiRequest, ApiResponse } from "../../../models/machinery/api.ts";
import { isInvalid, isNotFound, isSuccess, objectOf } from "../../../models/machinery/status.ts";
import type { ClusterProperty } from "../../cluster/cluster-property.ts";
import { controllerOf, isDeleting, selects, uidOf } from "../../cluster/objects.ts";
import type { Owner, View } from "../../cluster/view.ts";
import type { Moment, Sync } from "../../controllers/sync.ts";
import { unclaimed } from "./idle.ts";
import { REVISIONS } from "./revisions.ts";
import { checkRequests } from "./workload-syncs.ts";

export const adoptionsAreJustified: ClusterProperty = {
  id: "workloads/apps/adoptions-are-justified",
  kind: "always",
  components: ["replicaset", "deployment", "statefulset", "daemonset"],
  summary:
    "A workload adopts only orphans that it selects, after the API has confirmed that it is not being deleted, and releases only what it does not select.",
  source: "kubernetes pkg/controller/controller_ref_manager.go, ClaimObject and RecheckDeletionTimestamp",
  monitor: (context) =>
    checkRequests(context, {
      replicaset: checkRequest,
      deployment: checkRequest,
      statefulset: checkRequest,
      daemonset: checkRequest,
    }),
};

interface OwnerPatch {
  readonly metadata?: { readonly uid?: string; readonly ownerReferences?: readonly { readonly $patch?: string }[] };
}

/**
 * Whether an adoption or a release has failed earlier in a sync, which then does not know which objects it owns. It is
 * not a failure if the object is already gone or released.
 */
export function afterFailedClaim({ owner, exchanges }: Sync<Owner>): boolean {
  return exchanges.some(({ request, response }) => {
    if (request.verb === "get")
      return request.resource === `${owner.kind.toLowerCase()}s` && !confirms(response, owner);
    if (request.verb !== "patch" || isSuccess(response) || isNotFound(response)) return false;
    return !isInvalid(response) || (request.patch as OwnerPatch).metadata?.ownerReferences?.[0]?.$patch !== "delete";
  });
}

function confirms(response: ApiResponse | null, owner: Owner): boolean {
  const live = objectOf(response);
  return live !== null && uidOf(live) === uidOf(owner) && !isDeleting(live);
}

/**
 * Describes a ControllerRevision that a sync should have adopted or released before any other write, or returns null.
 * Changes of revisions trigger no sync, so an idle owner may still lack one. A StatefulSet releases none.
 */
function skippedRevision({ owner, sent }: Sync<Owner>, view: View): string | null {
  if (isDeleting(owner) || (owner.kind !== "StatefulSet" && owner.kind !== "DaemonSet")) return null;
  const why = unclaimed({ owner, view }, REVISIONS, (one) => {
    const isTried = sent.some(({ request }) => request.verb === "patch" && request.name === one.metadata.name);
    return !isTried && (owner.kind === "DaemonSet" || controllerOf(one) === undefined);
  });
  return why && `goes on although ${why}`;
}

function checkRequest(sync: Sync<Owner>, request: ApiRequest, { view }: Moment): string | null {
  const { owner, exchanges } = sync;
  if ((request.verb === "create" || request.verb === "delete") && afterFailedClaim(sync))
    return `${request.verb}s ${request.resource} although an adoption or a release has failed`;
  if (request.verb !== "patch") return request.verb === "get" ? null : skippedRevision(sync, view);
  const { uid, ownerReferences: [reference] = [] } = (request.patch as OwnerPatch).metadata ?? {};
  if (reference === undefined) return null;
  const isRelease = reference.$patch === "delete";
  const does = `${isRelease ? "releases" : "adopts"} ${request.name}`;
  const object = view.named(request.resource, request.namespace, request.name);
  if (object === undefined || uidOf(object) !== uid) return `${does} without naming the UID that it has seen`;
  if (isDeleting(owner)) return `${does}, but the owner is being deleted`;
  const isSelected = selects(owner.spec.selector, object.metadata.labels);
  const controller = controllerOf(object);
  // A StatefulSet releases no revision, and also adopts terminating ones (stateful_set.go, adoptOrphanRevisions).
  const isOfStatefulHistory = owner.kind === "StatefulSet" && request.resource === REVISIONS;
  if (isRelease) {
    if (controller?.uid !== uidOf(owner)) return `${does}, which it does not control`;
    if (isOfStatefulHistory) return `${does}, but it must keep its revisions`;
    return isSelected ? `${does}, which its selector matches` : null;
  }
  if (controller !== undefined) return `${does}, which belongs to ${controller.kind} ${controller.name}`;
  if (!isSelected || request.namespace !== owner.metadata.namespace) return `${does}, which it does not select`;
  if (isDeleting(object) && !isOfStatefulHistory) return `${does}, which is being deleted`;
  const isConfirmed = exchanges.some(({ request, response }) => request.verb === "get" && confirms(response, owner));
  return isConfirmed ? null : `${does}, but the API has not confirmed that the owner still exists`;
}
