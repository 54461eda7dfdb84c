import type { Cache } from "../../../../models/apiserver/types.ts";
import type { ClusterTypes } from "../../../../models/cluster/types.ts";
import { mapEntries, mapGet } from "../../../../models/kernel/index.ts";
import { keyFor } from "../../../../models/machinery/meta.ts";
import type { ProcessView } from "../../../engine/simulator/system.ts";
import type { ClusterOperation } from "../scenario/operations.ts";

type View = ProcessView<ClusterTypes>;
type Objects = Pick<Cache, "resource" | "objects">;

const LOOKUP = /^(uid|version)Of\/([^/]*)\/([^/]*)\/([^/]*)/;

/** Matches a name that selects among live objects or resources: a prefix, a `*`, and a position that defaults to 0. */
const SELECTION = /^([^*]*)\*(\d*)$/;

/** Whether the name of an object or a resource selects one of those that exist when its operation is performed. */
export function isSelection(name: string): boolean {
  return SELECTION.test(name);
}

/**
 * Replaces the parts of an operation that a person would look up first, from the cache of a running API server. The
 * `name` `web-*` becomes that of the first object with this prefix, and `web-*2` that of the third, wrapping around if
 * there are fewer. A `resource` can select in the same way among those that have objects in the namespace.
 * `uidOf/services/default/web` becomes the UID of that object (`uidOf/namespaces//extra` if cluster-scoped), and
 * `versionOf/…` its resourceVersion. Without such an object, the text stays.
 */
export function resolveLookups(operation: ClusterOperation, processes: readonly View[]): ClusterOperation {
  return resolveLookupsIn(operation, cachesOf(processes));
}

/** Like {@link resolveLookups}, but looks into these objects. */
export function resolveLookupsIn(operation: ClusterOperation, caches: readonly Objects[]): ClusterOperation {
  const named = "name" in operation ? withSelected(operation, caches) : operation;
  return JSON.stringify(named).includes("Of/") ? (withLookups(named, caches) as ClusterOperation) : named;
}

function withSelected<Named extends { resource: string; namespace: string; name?: string }>(
  operation: Named,
  caches: readonly Objects[],
): Named {
  const { namespace, name = "" } = operation;
  if (!isSelection(name) && !isSelection(operation.resource)) return operation;
  const used = () => caches.filter((cache) => namesIn(cache, namespace).length > 0).map((cache) => cache.resource);
  const resource = selected(operation.resource, used);
  const cache = caches.find((one) => one.resource === resource);
  return { ...operation, resource, name: selected(name, () => (cache === undefined ? [] : namesIn(cache, namespace))) };
}

/** Returns the candidate that a name selects, or the name itself if it selects none. */
function selected(name: string, candidates: () => readonly string[]): string {
  const [, prefix, position] = SELECTION.exec(name) ?? [];
  const matching = prefix === undefined ? [] : candidates().filter((one) => one.startsWith(prefix));
  return matching[Number(position) % matching.length] ?? name;
}

/** The names of a cache's objects in a namespace, in order. The empty namespace has the cluster-scoped objects. */
function namesIn({ objects }: Objects, namespace: string): readonly string[] {
  const metadata = mapEntries(objects).map(([, object]) => object.metadata);
  return metadata.filter((one) => (one.namespace ?? "") === namespace).map(({ name }) => name);
}

function withLookups(value: unknown, caches: readonly Objects[]): unknown {
  if (typeof value === "string") return lookedUp(value, caches) ?? value;
  if (Array.isArray(value)) return value.map((one) => withLookups(one, caches));
  if (typeof value !== "object" || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([key, inner]) => [key, withLookups(inner, caches)]));
}

function lookedUp(text: string, caches: readonly Objects[]): string | null {
  const [, field, resource = "", namespace = "", name = ""] = LOOKUP.exec(text) ?? [];
  if (field === undefined) return null;
  const objects = caches.find((cache) => cache.resource === resource)?.objects;
  const object = objects && mapGet(objects, keyFor(namespace, name));
  return object?.metadata[field === "uid" ? "uid" : "resourceVersion"] ?? null;
}

function cachesOf(processes: readonly View[]): readonly Cache[] {
  // An API server has caches, and so has its substitute in a component run.
  for (const { status, state } of processes) if (status === "up" && state && "caches" in state) return state.caches;
  return [];
}
