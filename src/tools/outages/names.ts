import type { KubeObject } from "../../../models/machinery/kinds/index.ts";
import type { ObjectName } from "./result.ts";

export function objectNameOf({ kind, metadata }: KubeObject): ObjectName {
  return { kind, namespace: metadata.namespace ?? "", name: metadata.name };
}

/** `Deployment shop/web`. */
export function displayName({ kind, namespace, name }: ObjectName): string {
  return `${kind} ${namespace === "" ? name : `${namespace}/${name}`}`;
}
