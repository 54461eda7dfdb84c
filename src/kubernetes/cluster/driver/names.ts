import type { KubeObject } from "../../../../models/machinery/kinds/index.ts";

export function objectNameOf({ kind, metadata }: KubeObject): ObjectName {
  return { kind, namespace: metadata.namespace ?? "", name: metadata.name };
}

/** Returns an object's display name, such as `Deployment shop/web`. */
export function displayName({ kind, namespace, name }: ObjectName): string {
  return `${kind} ${namespace === "" ? name : `${namespace}/${name}`}`;
}

/** The display name of an object, which is also its key in maps. */
export function displayNameOf(object: KubeObject): string {
  return displayName(objectNameOf(object));
}

export interface ObjectName {
  readonly kind: string;
  /** The object's namespace. Empty for cluster-scoped objects. */
  readonly namespace: string;
  readonly name: string;
}

/** A finding about an object that is reported to the user regardless of what happens in the simulation. */
export interface CheckFinding extends ObjectName {
  readonly id: string;
  readonly text: string;
}
