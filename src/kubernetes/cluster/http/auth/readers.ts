/** Readers for the objects that are needed to authenticate and authorise requests. */
import type { ObjectReader } from "../../../../../models/apiserver/authorization/authorizer.ts";
import { builtInPolicy } from "../../../../../models/apiserver/authorization/policy.ts";
import { storeKey } from "../../../../../models/apiserver/storage/keys.ts";
import type { ApiServerState } from "../../../../../models/apiserver/types.ts";
import type { ClusterTypes } from "../../../../../models/cluster/types.ts";
import { emptyOrderedMap, mapEach, mapGet, type OrderedMap } from "../../../../../models/kernel/index.ts";
import type { ResourceName } from "../../../../../models/machinery/api.ts";
import type { KubeObject } from "../../../../../models/machinery/kinds/index.ts";
import { keyFor } from "../../../../../models/machinery/meta.ts";
import type { KeyValue, StoreState } from "../../../../../models/store/types.ts";
import { STORED_OBJECTS } from "../../../../../properties/cluster/stored-objects.ts";
import type { ProcessView } from "../../../../engine/simulator/system.ts";

/** Returns a reader for the objects in one API server's caches. */
export function cachedObjects({ caches }: ApiServerState): ObjectReader {
  const objectsOf = (resource: ResourceName) =>
    caches.find((cache) => cache.resource === resource)?.objects ?? emptyOrderedMap<KubeObject>();
  return {
    get: (resource, namespace, name) => mapGet(objectsOf(resource), keyFor(namespace, name)) ?? null,
    list: (resource, namespace) => below(objectsOf(resource), keyFor(namespace, "")),
  };
}

/**
 * Returns a reader for the objects that are currently in the store. With it, a client can use a role as soon as it has
 * created it.
 */
export function storedObjects(processes: () => readonly ProcessView<ClusterTypes>[]): ObjectReader {
  let latest: StoreState | undefined;
  // While no member runs, the last state that was seen counts.
  const keys = () => {
    for (const { state } of processes())
      if (state?.kind === "member" && state.raft.application.revision >= (latest?.revision ?? 0))
        latest = state.raft.application;
    return latest?.keys ?? emptyOrderedMap<readonly KeyValue[]>();
  };
  const current = (versions: readonly KeyValue[] | undefined) => {
    const last = versions?.at(-1);
    return last === undefined || last.version === 0 ? null : STORED_OBJECTS.decode(last);
  };
  return {
    get: (resource, namespace, name) => current(mapGet(keys(), storeKey(resource, keyFor(namespace, name)))),
    list: (resource, namespace) =>
      below(keys(), storeKey(resource, keyFor(namespace, ""))).flatMap((versions) => current(versions) ?? []),
  };
}

let policy: ReturnType<typeof builtInPolicy> | undefined;

/** Wraps a reader so that it also returns the built-in roles and bindings, for a cluster that does not store them. */
export function withBuiltInPolicy(stored: ObjectReader): ObjectReader {
  const builtIn = (resource: ResourceName, namespace: string) => {
    policy ??= builtInPolicy();
    return (policy.get(resource) ?? []).filter(({ metadata }) => namespace === "" || metadata.namespace === namespace);
  };
  return {
    get: (resource, namespace, name) =>
      stored.get(resource, namespace, name) ??
      builtIn(resource, namespace).find(({ metadata }) => metadata.name === name) ??
      null,
    list: (resource, namespace) => [...stored.list(resource, namespace), ...builtIn(resource, namespace)],
  };
}

function below<V>(map: OrderedMap<V>, prefix: string): readonly V[] {
  const values: V[] = [];
  mapEach(map, prefix, `${prefix}\uffff`, (value) => void values.push(value));
  return values;
}
