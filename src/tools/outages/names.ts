import type { KubeObject } from "../../../models/machinery/kinds/index.ts";
import type { ObjectName } from "./result.ts";

export function nameOf({ kind, metadata }: KubeObject): ObjectName {
  return { kind, namespace: metadata.namespace ?? "", name: metadata.name };
}

/** `Deployment shop/web`. */
export function shown({ kind, namespace, name }: ObjectName): string {
  return `${kind} ${namespace === "" ? name : `${namespace}/${name}`}`;
}
