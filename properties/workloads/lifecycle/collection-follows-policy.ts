import type { ApiRequest, DeleteRequest, PatchRequest } from "../../../models/machinery/api.ts";
import type { KubeObject, ObjectMeta, OwnerReference, Uid } from "../../../models/machinery/kinds/index.ts";
import { isNotFound } from "../../../models/machinery/status.ts";
import { keyOfRequest } from "../../cluster/calls.ts";
import type { ClusterProperty } from "../../cluster/cluster-property.ts";
import { hasFinalizer, same, uidOf, versionOf } from "../../cluster/objects.ts";
import type { View } from "../../cluster/view.ts";
import type { LeaderSession } from "../../controllers/leader-session.ts";
import { eachSession } from "../../controllers/leaders.ts";
import type { Sync } from "../../controllers/sync.ts";
import {
  awaits,
  blocks,
  dependentsIn,
  FOREGROUND,
  GARBAGE_COLLECTOR,
  nameOf,
  ORPHAN,
  ownersOf,
  placeOfOwner,
  referenceTo,
} from "./owners.ts";

/**
 * The state of an owner for the garbage collector. `solid`: it exists. `waiting`: it is being deleted in the
 * foreground. `absent`: it does not exist. `unconfirmed`: it exists or could exist, and the collector has not read it.
 */
type OwnerState = "solid" | "waiting" | "absent" | "unconfirmed";

/**
 * Checks that the garbage collector deletes objects and removes owner references only as the owners and their
 * propagation policies demand. Only dependents that the collector has seen can delay the deletion of their owner
 * (kubernetes concepts, Garbage Collection).
 */
export const collectionFollowsPolicy: ClusterProperty = {
  id: "workloads/lifecycle/collection-follows-policy",
  kind: "always",
  components: ["garbage-collector"],
  summary:
    "The garbage collector deletes an object, or takes an owner from it, only as its owners and their propagation policies demand, and lets an owner go only after its dependents.",
  source:
    "kubernetes concepts, Garbage Collection, Cascading deletion; pkg/controller/garbagecollector/garbagecollector.go, attemptToDeleteItem, processDeletingDependentsItem, attemptToOrphanWorker",
  monitor: eachSession((session) => {
    session.checkRequests(GARBAGE_COLLECTOR, (request, sync) => {
      if (request.verb === "delete") return whyNotGarbage(session, request, sync);
      if (request.verb !== "patch") return null;
      const { metadata } = request.patch as unknown as { readonly metadata: Partial<ObjectMeta> };
      if (metadata.finalizers !== undefined) return whyStillHeld(session, request, metadata, sync);
      if (metadata.uid === undefined && metadata.resourceVersion === undefined)
        return `changes ${request.resource} ${keyOfRequest(request)} without naming its UID`;
      const removed = ownersRemovedBy(session, request, metadata, sync);
      return removed.map(({ uid }) => whyStillOwner(session, request, uid, sync)).find((why) => why !== null) ?? null;
    });
  }),
};

/** A custom resource takes no strategic merge patch, so its patch lists the owners that stay, for one version. */
function ownersRemovedBy({ view }: LeaderSession, request: PatchRequest, patch: Partial<ObjectMeta>, sync: Sync) {
  const listed = patch.ownerReferences ?? [];
  if (request.type === "strategic" || patch.uid !== undefined)
    return listed.filter((reference) => "$patch" in reference);
  const key = keyOfRequest(request);
  const known = [view.get(request.resource, key), sync.told(request.resource, key)].map((one) => one?.metadata);
  const seen = known.find((one) => one?.resourceVersion === patch.resourceVersion);
  return (seen?.ownerReferences ?? []).filter((owner) => !listed.some(({ uid }) => uid === owner.uid));
}

function stateOf({ ledger }: LeaderSession, sync: Sync, item: KubeObject, reference: OwnerReference): OwnerState {
  const place = placeOfOwner(item, reference);
  if (place === null) return "unconfirmed";
  const response = sync.answerTo("get", place.resource, place.key);
  if (response?.kind === "object" && uidOf(response.object) === reference.uid)
    return awaits(response.object, FOREGROUND) ? "waiting" : "solid";
  if (response?.kind === "object" || isNotFound(response)) return "absent";
  return ledger.get(place.resource, place.key)?.object.metadata.uid === reference.uid ? "unconfirmed" : "absent";
}

/** Returns the object of a request as the sync first read it. The collector decides on this version. */
function itemOf({ exchanges: [first] }: Sync, request: ApiRequest): KubeObject | undefined {
  if (first?.request.verb !== "get") return undefined;
  const isIt = first.request.resource === request.resource && keyOfRequest(first.request) === keyOfRequest(request);
  return isIt && first.response?.kind === "object" ? first.response.object : undefined;
}

function whyNotGarbage(session: LeaderSession, request: DeleteRequest, sync: Sync): string | null {
  const { resource, options } = request;
  const key = keyOfRequest(request);
  const item = itemOf(sync, request);
  if (item === undefined || options.preconditions?.uid !== uidOf(item))
    return `collects ${resource} ${key} without naming the UID of the object that it has read`;
  const owners = ownersOf(item);
  if (owners.length === 0) return `collects ${nameOf(item)}, which has no owners`;
  if (sync.answerTo("delete", resource, key) !== null) {
    const uidsOf = (object: KubeObject) => ownersOf(object).map(({ uid }) => uid);
    const areSame = same(uidsOf(sync.told(resource, key)!), uidsOf(item));
    return areSame ? null : `collects ${nameOf(item)} after a conflict, although its owners have changed`;
  }
  if (options.preconditions.resourceVersion === undefined)
    return `collects ${nameOf(item)} in whatever version, although it may have got another owner`;
  const states = owners.map((reference) => stateOf(session, sync, item, reference));
  const live = owners.find((_, at) => states[at] === "solid" || states[at] === "unconfirmed");
  if (live !== undefined) return `collects ${nameOf(item)} without knowing that its owner ${live.name} is gone`;
  const mayCloseCycle = unchangedDependents(session, sync.view, uidOf(item)).some((one) => awaits(one, FOREGROUND));
  // The patch that unblocks the owners reaches only the first reference with each UID (strategicpatch, mergeSlice). A
  // reference that has begun to block since the read does not count, because the deletion then meets a conflict.
  const patched = sync.told(resource, key)!;
  const blocking = owners.find(({ uid }) => blocks(item, uid) && referenceTo(patched, uid)?.blockOwnerDeletion);
  if (states.includes("waiting") && mayCloseCycle && blocking !== undefined)
    return `collects ${nameOf(item)}, which may be in a cycle, while it still blocks its owner ${blocking.name}`;
  const allowed = policiesFor(session, item, states.includes("waiting"), sync);
  if (allowed.includes(options.propagationPolicy ?? "")) return null;
  const policy = options.propagationPolicy === undefined ? "no policy" : `the policy ${options.propagationPolicy}`;
  return `collects ${nameOf(item)} with ${policy}, not ${allowed.join(" or ")}`;
}

/**
 * Returns the acceptable propagation policies for the deletion of a dependent. A foreground deletion is passed on to
 * dependents that have dependents of their own. Otherwise the object's finalizers decide.
 */
function policiesFor(session: LeaderSession, item: KubeObject, isAwaited: boolean, sync: Sync): readonly string[] {
  const own = hasFinalizer(item, ORPHAN) ? "Orphan" : hasFinalizer(item, FOREGROUND) ? "Foreground" : "Background";
  if (!isAwaited) return [own];
  return unchangedDependents(session, sync.view, uidOf(item)).length > 0 ? ["Foreground"] : ["Foreground", own];
}

/**
 * Returns the dependents of an owner that the given informer contents show, and that have not changed in the store
 * since.
 */
function unchangedDependents({ ledger }: LeaderSession, view: View, owner: Uid): readonly KubeObject[] {
  return dependentsIn(view, owner).filter((one) => ledger.byUid(uidOf(one))?.revision === versionOf(one));
}

function whyStillOwner(session: LeaderSession, request: ApiRequest, owner: Uid, sync: Sync): string | null {
  const item = itemOf(sync, request);
  const of = `${request.resource} ${keyOfRequest(request)}`;
  if (item === undefined) {
    const stored = session.ledger.byUid(owner);
    if (stored === undefined || stored.object.metadata.deletionTimestamp !== undefined) return null;
    return `orphans ${of}, although its owner ${nameOf(stored.object)} is not being deleted`;
  }
  const states = new Map(ownersOf(item).map((reference) => [reference, stateOf(session, sync, item, reference)]));
  const named = [...states].filter(([{ uid }]) => uid === owner);
  if (named.every(([, state]) => state === "solid" || state === "unconfirmed"))
    return `removes the reference of ${of} to its live owner ${named[0]?.[0].name ?? owner}`;
  return [...states.values()].includes("solid") ? null : `removes the last owners of ${of} instead of deleting it`;
}

function whyStillHeld(
  session: LeaderSession,
  request: ApiRequest,
  patch: Partial<ObjectMeta>,
  sync: Sync,
): string | null {
  const owner = sync.told(request.resource, keyOfRequest(request));
  if (owner === undefined || patch.resourceVersion !== owner.metadata.resourceVersion)
    return `replaces the finalizers of ${request.resource} ${keyOfRequest(request)} without naming the version that it read`;
  const removed = (owner.metadata.finalizers ?? []).filter((one) => patch.finalizers?.includes(one) !== true);
  const foreign = removed.find((one) => one !== ORPHAN && one !== FOREGROUND);
  if (foreign !== undefined) return `removes the finalizer ${foreign} of ${nameOf(owner)}`;
  // A reference from another namespace "is treated as absent" (kubernetes concepts, Garbage Collection).
  const { namespace } = owner.metadata;
  const dependents = unchangedDependents(session, sync.view, uidOf(owner)).filter(
    ({ metadata }) => !namespace || metadata.namespace === namespace,
  );
  const isInCycle = (one: KubeObject) => [sync.view, session.view].some((view) => waitsFor(view, one, uidOf(owner)));
  const left = dependents.find((one) => removed.includes(ORPHAN) || (blocks(one, uidOf(owner)) && !isInCycle(one)));
  if (left === undefined || removed.length === 0) return null;
  return `removes the finalizer ${removed[0]} of ${nameOf(owner)}, which still has the dependent ${nameOf(left)}`;
}

/**
 * Whether the foreground deletion of an object waits, directly or indirectly, for that of another. If they wait for
 * each other in a cycle, one of them has to be deleted first.
 */
function waitsFor(view: View, object: KubeObject, other: Uid, visited = new Set<Uid>()): boolean {
  const uid = uidOf(object);
  if (uid === other) return true;
  if (visited.has(uid) || !awaits(object, FOREGROUND)) return false;
  visited.add(uid);
  return dependentsIn(view, uid).some((one) => blocks(one, uid) && waitsFor(view, one, other, visited));
}
