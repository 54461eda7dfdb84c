import type { ApiServerState } from "../../../../models/apiserver/types.ts";
import type { ClusterTypes } from "../../../../models/cluster/types.ts";
import { mapEach, mapGet } from "../../../../models/kernel/index.ts";
import type { KubeObject } from "../../../../models/machinery/kinds/index.ts";
import type { ProcessView } from "../../../engine/simulator/system.ts";
import type { ClusterOperation } from "../scenario/operations.ts";

type View = ProcessView<ClusterTypes>;

const LOOKUP = /^(uid|version)Of\/([^/]*)\/([^/]*)\/([^/]*)/;

/**
 * Replaces the parts of an operation that a person would look up first, from the cache of a running API server. A
 * `name` that ends with `*` becomes that of the first object with this prefix. `uidOf/services/default/web` becomes the
 * UID of that object (`uidOf/namespaces//extra` if cluster-scoped), and `versionOf/…` its resourceVersion. Without
 * such an object, the text stays.
 */
export function resolveLookups(operation: ClusterOperation, processes: readonly View[]): ClusterOperation {
  const named =
    "name" in operation && operation.name?.endsWith("*")
      ? { ...operation, name: firstName({ ...operation, name: operation.name }, processes) ?? operation.name }
      : operation;
  return JSON.stringify(named).includes("Of/") ? (withLookups(named, processes) as ClusterOperation) : named;
}

function firstName(
  { resource, namespace, name }: { resource: string; namespace: string; name: string },
  processes: readonly View[],
): string | null {
  const from = `${namespace === "" ? "" : `${namespace}/`}${name.slice(0, -1)}`;
  let found: string | null = null;
  const objects = cacheOf(resource, processes);
  if (objects !== null)
    mapEach(objects, from, `${from}\uffff`, (object) => {
      found = (object as KubeObject).metadata.name;
      return false;
    });
  return found;
}

function withLookups(value: unknown, processes: readonly View[]): unknown {
  if (typeof value === "string") return lookedUp(value, processes) ?? value;
  if (Array.isArray(value)) return value.map((one) => withLookups(one, processes));
  if (typeof value !== "object" || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([key, inner]) => [key, withLookups(inner, processes)]));
}

function lookedUp(text: string, processes: readonly View[]): string | null {
  const [, field, resource = "", namespace = "", name = ""] = LOOKUP.exec(text) ?? [];
  if (field === undefined) return null;
  const objects = cacheOf(resource, processes);
  const object = objects === null ? undefined : mapGet(objects, namespace === "" ? name : `${namespace}/${name}`);
  return (object as KubeObject | undefined)?.metadata[field === "uid" ? "uid" : "resourceVersion"] ?? null;
}

function cacheOf(resource: string, processes: readonly View[]): ApiServerState["caches"][number]["objects"] | null {
  for (const { status, state } of processes) {
    if (status !== "up" || state?.kind !== "apiServer") continue;
    return state.caches.find((cache) => cache.resource === resource)?.objects ?? null;
  }
  return null;
}
