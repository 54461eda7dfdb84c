import type { KubeObject } from "../../../../models/machinery/kinds/index.ts";

export function objectNameOf({ kind, metadata }: KubeObject): ObjectName {
  return { kind, namespace: metadata.namespace ?? "", name: metadata.name };
}

/** `Deployment shop/web`. */
export function displayName({ kind, namespace, name }: ObjectName): string {
  return `${kind} ${namespace === "" ? name : `${namespace}/${name}`}`;
}

/** The display name of an object, which is also its key in maps. */
export function displayNameOf(object: KubeObject): string {
  return displayName(objectNameOf(object));
}

export interface ObjectName {
  readonly kind: string;
  /** Empty for objects without a namespace. */
  readonly namespace: string;
  readonly name: string;
}

/** Something that people should know, whatever happens. */
export interface CheckFinding extends ObjectName {
  readonly id: string;
  readonly text: string;
}
