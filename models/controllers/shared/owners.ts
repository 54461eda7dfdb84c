/**
 * Finds owners and their objects (kubernetes pkg/controller/controller_utils.go and the handlers of each controller).
 */
import type { ResourceName } from "../../machinery/api.ts";
import { ORPHAN_PREFIX } from "../../machinery/client/indexers.ts";
import type { KubeObject, LabelSelector, OwnerReference, StringMap } from "../../machinery/kinds/index.ts";
import { keyFor, keyOf } from "../../machinery/meta.ts";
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
  turn: ControllerTurn<unknown, unknown>,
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
  turn: ControllerTurn<unknown, unknown>,
  resource: ResourceName,
  { metadata }: KubeObject,
): readonly O[] {
  return turn
    .view<O>(resource)
    .list(metadata.namespace)
    .filter((owner) => matchesLabels(selectorOfOwner(owner), metadata.labels));
}

/** Enqueues the owners that may adopt an object. */
export function enqueueMatching(
  turn: ControllerTurn<unknown, unknown>,
  resource: ResourceName,
  object: KubeObject,
): void {
  for (const owner of ownersMatching(turn, resource, object)) turn.enqueue(keyOf(owner));
}

/**
 * Returns the objects that an owner controls, plus the objects in its namespace that have no controller
 * (FilterPodsByOwner).
 */
export function ownOrOrphans<O extends KubeObject>(
  turn: ControllerTurn<unknown, unknown>,
  resource: ResourceName,
  { metadata }: KubeObject,
): readonly O[] {
  const view = turn.view<O>(resource);
  const own = view.byIndex("byController", metadata.uid ?? "");
  const orphans = view.byIndex("byController", `${ORPHAN_PREFIX}${metadata.namespace ?? ""}`);
  return orphans.length === 0 ? own : [...own, ...orphans];
}
