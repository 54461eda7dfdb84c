/**
 * Finds owners and their objects (kubernetes pkg/controller/controller_utils.go and the handlers of each controller).
 */
import type { ResourceName } from "../../machinery/api.ts";
import { ORPHAN_PREFIX } from "../../machinery/client/indexers.ts";
import type { InformerEvent } from "../../machinery/client/types.ts";
import { deepEqual } from "../../machinery/equality.ts";
import type { KubeObject, LabelSelector, OwnerReference, StringMap } from "../../machinery/kinds/index.ts";
import { controllerOf, isDeleting, keyFor, keyOf } from "../../machinery/meta.ts";
import { matchesLabels, selectorOfOwner } from "../../machinery/selectors.ts";
import type { ControllerTurn } from "../controller.ts";

/** The kind and resource of an owner that selects other objects, such as a ReplicaSet. */
export interface OwnerKind {
  readonly kind: string;
  readonly resource: ResourceName;
}

export type Owner = KubeObject & { readonly spec: { readonly selector?: LabelSelector | StringMap } };

/**
 * Returns the cached object that an owner reference points to. Returns null unless the reference has the expected kind,
 * and an object with its name and UID exists (resolveControllerRef).
 */
export function resolveOwner<O extends Owner>(
  turn: ControllerTurn,
  of: OwnerKind,
  namespace: string | undefined,
  { kind, name, uid }: OwnerReference,
): O | null {
  if (kind !== of.kind) return null;
  const owner = turn.view<O>(of.resource).byKey(keyFor(namespace ?? "", name));
  return owner !== null && owner.metadata.uid === uid ? owner : null;
}

/** The owners whose selector matches an object. */
export function ownersMatching<O extends Owner>(
  turn: ControllerTurn,
  resource: ResourceName,
  { metadata }: KubeObject,
): readonly O[] {
  return turn
    .view<O>(resource)
    .list(metadata.namespace)
    .filter((owner) => matchesLabels(selectorOfOwner(owner), metadata.labels));
}

/** Enqueues the owners that may adopt an object. */
export function enqueueMatching(turn: ControllerTurn, resource: ResourceName, object: KubeObject): void {
  for (const owner of ownersMatching(turn, resource, object)) turn.enqueue(keyOf(owner));
}

/** Returns the cached owner of this kind that controls an object, or null. */
export function controllingOwner<O extends Owner>(turn: ControllerTurn, of: OwnerKind, object: KubeObject): O | null {
  const controller = controllerOf(object);
  return controller === null ? null : resolveOwner<O>(turn, of, object.metadata.namespace, controller);
}

/** Enqueues the owner that controls an object, and returns that owner, or null if there is none. */
export function enqueueOwner<O extends Owner>(turn: ControllerTurn, of: OwnerKind, object: KubeObject): O | null {
  const owner = controllingOwner<O>(turn, of, object);
  if (owner !== null) turn.enqueue(keyOf(owner));
  return owner;
}

/**
 * Enqueues the owners that the event of a dependent concerns: its former and its present controller, or those that may
 * adopt it. Returns its present controller, or null if the event counts as a deletion or changes nothing.
 */
export function dependentChanged<O extends Owner>(
  turn: ControllerTurn,
  of: OwnerKind,
  { type, old, object }: InformerEvent,
): O | null {
  if (type === "deleted" || (type === "added" && isDeleting(object))) {
    enqueueOwner(turn, of, object);
    return null;
  }
  if (type === "resync" || (old !== null && old.metadata.resourceVersion === object.metadata.resourceVersion))
    return null;
  const controller = controllerOf(object);
  const handedOver = old !== null && !deepEqual(controllerOf(old), controller);
  if (handedOver) enqueueOwner(turn, of, old);
  if (controller !== null) return enqueueOwner<O>(turn, of, object);
  if (old === null || handedOver || !deepEqual(old.metadata.labels, object.metadata.labels))
    enqueueMatching(turn, of.resource, object);
  return null;
}

/**
 * Returns the objects that an owner controls, plus the objects in its namespace that have no controller
 * (FilterPodsByOwner).
 */
export function ownOrOrphans<O extends KubeObject>(
  turn: ControllerTurn,
  resource: ResourceName,
  { metadata }: KubeObject,
): readonly O[] {
  const view = turn.view<O>(resource);
  const own = view.byIndex("byController", metadata.uid ?? "");
  const orphans = view.byIndex("byController", `${ORPHAN_PREFIX}${metadata.namespace ?? ""}`);
  return orphans.length === 0 ? own : [...own, ...orphans];
}
