/**
 * Turns the actions of a StatefulSet's sync into requests. Each action reads the claims from the cache when its turn
 * has come (kubernetes pkg/controller/statefulset/stateful_pod_control.go).
 */
import { unreachable } from "../../kernel/index.ts";
import type { ApiRequest } from "../../machinery/api.ts";
import { createRequest, deleteRequest, updateRequest } from "../../machinery/client/requests.ts";
import type { PersistentVolumeClaim, Pod, StatefulSet } from "../../machinery/kinds/index.ts";
import { isDeleting, keyOf } from "../../machinery/meta.ts";
import { claimsOf, hasStorage, ordinalOf, withIdentity, withStorage } from "./identity.ts";
import { note } from "./notes.ts";
import { isStaleClaim, ownedClaim } from "./retention.ts";
import type { Action, StatefulSetTurn } from "./types.ts";

/** What an action comes to: a request, the actions that replace it, or a failure without a request. */
type Effect =
  | { readonly kind: "request"; readonly request: ApiRequest }
  | { readonly kind: "actions"; readonly actions: readonly Action[] }
  | { readonly kind: "failure"; readonly error: string };

const NOTHING: Effect = { kind: "actions", actions: [] };

export function effectOf(turn: StatefulSetTurn, set: StatefulSet, action: Action): Effect {
  const { pod } = action;
  switch (action.kind) {
    case "addReplica":
      return { kind: "actions", actions: creationOf(turn, set, pod) };
    case "repairReplica":
      return { kind: "actions", actions: repairOf(turn, set, pod) };
    case "createClaim": {
      const known = cached(turn, action.claim);
      if (known === null) return { kind: "request", request: createRequest(action.claim) };
      return isDeleting(known) ? { kind: "failure", error: `pvc ${known.metadata.name} is being deleted` } : NOTHING;
    }
    case "updateClaim": {
      const known = cached(turn, action.claim);
      if (known === null) return NOTHING;
      const owned = ownedClaim(known, set, pod);
      return owned === known ? NOTHING : { kind: "request", request: updateRequest(owned) };
    }
    case "createPod":
      return { kind: "request", request: createRequest(pod) };
    case "updatePod":
      return { kind: "request", request: updateRequest(pod) };
    case "deletePod": {
      const { namespace = "", name, uid } = pod.metadata;
      // The real controller deletes by name alone. Pods of a set get their names again, and a new leader may have an
      // older cache.
      const options = uid === undefined ? {} : { preconditions: { uid } };
      return { kind: "request", request: deleteRequest("pods", namespace, name, options) };
    }
    default:
      return unreachable(action);
  }
}

/** Returns one action of this kind for each claim of a pod. */
export function forClaims(kind: "createClaim" | "updateClaim", set: StatefulSet, pod: Pod): readonly Action[] {
  return claimsOfPod(set, pod).map((claim) => ({ kind, pod, claim }));
}

/**
 * The delay before a StatefulSet is synced again when a pod cannot be created yet, because an old PersistentVolumeClaim
 * of that pod must disappear first. The real controller waits for its next event or resync.
 */
const STALE_CLAIM_US = 1_000_000;

/**
 * Creates a pod's claims, and then the pod. Waits instead if a claim belongs to an earlier pod of that name and will be
 * deleted with it. A claim that the cache does not show yet gets its owner in a later sync (PodClaimIsStale,
 * CreateStatefulPod).
 */
function creationOf(turn: StatefulSetTurn, set: StatefulSet, pod: Pod): readonly Action[] {
  const isScaledAway = set.spec.persistentVolumeClaimRetentionPolicy?.whenScaled === "Delete";
  const known = claimsOfPod(set, pod).flatMap((claim) => cached(turn, claim) ?? []);
  if (isScaledAway && known.some((claim) => isStaleClaim(claim, pod))) {
    turn.note(note.claimStale);
    turn.enqueueAfter(keyOf(set), STALE_CLAIM_US);
    return [];
  }
  return [...forClaims("createClaim", set, pod), { kind: "createPod", pod }, ...forClaims("updateClaim", set, pod)];
}

/**
 * Restores a pod's identity, the volumes of its claims, and the owners of those claims. The pod is updated even if only
 * its claims have changed. The API server refuses an update that changes the volumes (UpdateStatefulPod).
 */
function repairOf(turn: StatefulSetTurn, set: StatefulSet, pod: Pod): readonly Action[] {
  const named = withIdentity(set, pod);
  // The claims of a Pending pod have just got their owners, which the cache may not show yet.
  const owners = pod.status?.phase === "Pending" ? [] : forClaims("updateClaim", set, named);
  if (!hasStorage(set, pod))
    return [...forClaims("createClaim", set, pod), ...owners, { kind: "updatePod", pod: withStorage(set, named) }];
  const isRight = named === pod && owners.every((action) => effectOf(turn, set, action) === NOTHING);
  return isRight ? [] : [...owners, { kind: "updatePod", pod: named }];
}

function claimsOfPod(set: StatefulSet, pod: Pod): readonly PersistentVolumeClaim[] {
  return claimsOf(set, ordinalOf(pod.metadata.name));
}

function cached(turn: StatefulSetTurn, claim: PersistentVolumeClaim): PersistentVolumeClaim | null {
  return turn.view<PersistentVolumeClaim>("persistentvolumeclaims").byKey(keyOf(claim));
}
