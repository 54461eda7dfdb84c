import { mapEach, mapGet } from "../../models/kernel/index.ts";
import type { ResourceName } from "../../models/machinery/api.ts";
import type { ApiState, Informer } from "../../models/machinery/client/types.ts";
import type { KubeObject, Pod } from "../../models/machinery/kinds/index.ts";
import type { ClusterProcess, ClusterState } from "./cluster-property.ts";

/** Returns the state of a component's API client, or null if it has none. */
export function apiOf(state: ClusterState | null): ApiState | null {
  return ((state as { readonly api?: ApiState } | null)?.api as ApiState | undefined) ?? null;
}

/**
 * Returns an identifier that changes each time a component starts. The incarnation alone is not enough, because a
 * controller manager that has lost its lease starts again in the same incarnation.
 */
export function startOf({ incarnation, state }: ClusterProcess): string {
  const { election } = (state ?? {}) as { readonly election?: { readonly identity: string } };
  return `${incarnation} ${apiOf(state)?.bootedAt} ${election?.identity}`;
}

/** The object that an informer of a component has under a key. */
export function cachedObject(state: ClusterState | null, resource: ResourceName, key: string): KubeObject | null {
  const informer = apiOf(state)?.informers?.find(({ spec }) => spec.resource === resource);
  return informer === undefined ? null : (mapGet(informer.objects, key) ?? null);
}

/** The keys that an informer of a component has. */
export function cachedKeys(state: ClusterState, resource: ResourceName): readonly string[] {
  const informer = apiOf(state)?.informers?.find(({ spec }) => spec.resource === resource);
  const keys: string[] = [];
  if (informer !== undefined)
    mapEach(informer.objects, "", null, (_object, key) => {
      keys.push(key);
    });
  return keys;
}

/** Returns the filter that an informer's selectors apply, or null if properties cannot interpret those selectors. */
export function selectionOf({ spec }: Informer): ((object: KubeObject) => boolean) | null {
  if (spec.labelSelector !== "") return null;
  if (spec.fieldSelector === "") return () => true;
  const [, name, namespace] = /^metadata\.name=([^,]+),metadata\.namespace=([^,]+)$/.exec(spec.fieldSelector) ?? [];
  if (name !== undefined) return ({ metadata }) => metadata.name === name && metadata.namespace === namespace;
  const [, field, value] = /^([\w.]+)=([^,!=]+)$/.exec(spec.fieldSelector) ?? [];
  if (field === "spec.nodeName") return (object) => ((object as Pod).spec.nodeName ?? "") === value;
  if (field === "metadata.name") return (object) => object.metadata.name === value;
  return null;
}

/**
 * Returns the previous state of the informer that is now at index `at`. Its index may have changed, because informers
 * can be added and removed.
 */
export function earlierInformer(before: readonly Informer[], { spec }: Informer, at: number): Informer | undefined {
  return before[at]?.spec === spec
    ? before[at]
    : before.find((one) => one.spec.resource === spec.resource && one.spec.fieldSelector === spec.fieldSelector);
}
