/** A second implementation of the Secrets and ConfigMaps that pods need (kubernetes concepts, Secrets; ConfigMaps). */
import type { ResourceName } from "../../models/machinery/api.ts";
import type { ConfigMap, Container, KubeObject, Pod } from "../../models/machinery/kinds/index.ts";
import { containersOf } from "./containers.ts";
import type { Fields } from "./objects.ts";

/** A Secret or ConfigMap that a pod needs, and the keys that it must have. */
export interface Need {
  readonly resource: ResourceName;
  readonly name: string;
  readonly keys: readonly string[];
}

/**
 * Returns all required (not optional) references to Secrets and ConfigMaps in a part of a spec. They are recognized by
 * their field names.
 */
function needsIn(value: unknown): readonly Need[] {
  if (typeof value !== "object" || value === null) return [];
  return Object.entries(value).flatMap(([field, inner]) => {
    const [, kind] = /^(secret|configMap)(Ref|KeyRef)?$/.exec(field) ?? [];
    if (kind === undefined) return needsIn(inner);
    const { optional, name, secretName, key, items = [{ key }] } = inner as Fields;
    const keys = (items as readonly Fields[]).flatMap((item) => (item["key"] as string | undefined) ?? []);
    return optional === true ? [] : [{ resource: `${kind.toLowerCase()}s`, name: String(name ?? secretName), keys }];
  });
}

export function needsOfVariables({ env, envFrom }: Container): readonly Need[] {
  return needsIn([env, envFrom]);
}

export function needsOfVolumes({ spec }: Pod): readonly Need[] {
  if (spec.volumes === undefined) return [];
  const mounted = containersOf(spec).flatMap(({ volumeMounts = [] }) =>
    volumeMounts.map((one) => (one as Fields)["name"]),
  );
  return needsIn(spec.volumes.filter(({ name }) => mounted.includes(name)));
}

export function needsOf(pod: Pod): readonly Need[] {
  return [...needsOfVolumes(pod), ...containersOf(pod.spec).flatMap(needsOfVariables)];
}

export function meets(object: KubeObject | null | undefined, { keys }: Need): boolean {
  if (object === null || object === undefined) return false;
  const { data = {}, binaryData = {} } = object as ConfigMap;
  return keys.every((key) => key in data || key in binaryData);
}
