import type { ResourceName } from "../../machinery/api.ts";
import { keyFor } from "../../machinery/meta.ts";
import { isGroup, RESOURCES, type ResourceInfo, resourceNamed } from "../../machinery/resources.ts";
import type { Key, KeyRange } from "../../store/types.ts";

/** The prefix of the keys of a resource, such as `/registry/pods/`. */
function prefixOf(resource: ResourceInfo): Key {
  return `/registry/${resource.storage}/`;
}

/** Converts a cache key (`namespace/name` or `name`) to the object's key in the store. */
export function storeKey(resource: ResourceName, key: string): Key {
  return prefixOf(resourceNamed(resource)) + key;
}

/** All keys of the API in the store. */
export const REGISTRY: KeyRange = { key: "/registry/", rangeEnd: "/registry0" };

const RANGES = "/registry/ranges/";

/**
 * Whether a store key belongs to an object that the watch caches hold. The allocation ranges of addresses and ports do
 * not, because they are not a resource (registry/core/rest/storage_core.go).
 */
export function isOfCache(key: Key): boolean {
  return !key.startsWith(RANGES);
}

const BY_STORAGE: ReadonlyMap<string, ResourceName> = new Map(RESOURCES.map(({ storage, name }) => [storage, name]));

/** Splits a store key into the object's resource and its cache key. */
export function placeOf(key: Key): readonly [resource: ResourceName, key: string] {
  const rest = key.slice(REGISTRY.key.length);
  const first = rest.indexOf("/");
  const storage = rest.slice(0, first);
  const known = BY_STORAGE.get(storage);
  if (known !== undefined) return [known, rest.slice(first + 1)];
  const second = rest.indexOf("/", first + 1);
  const longer = BY_STORAGE.get(rest.slice(0, second));
  if (longer !== undefined) return [longer, rest.slice(second + 1)];
  if (!isGroup(storage)) return [storage, rest.slice(first + 1)];
  // The key of a custom resource has its group, its plural, and the key of the object.
  return [`${rest.slice(first + 1, second)}.${storage}`, rest.slice(second + 1)];
}

/** The key in the cache of an object that a request names. */
export function requestKey(resource: ResourceInfo, namespace: string, name: string): string {
  return keyFor(resource.namespaced ? namespace : "", name);
}

/** The keys of a resource, or those of one of its namespaces. */
export function rangeOf(resource: ResourceInfo, namespace: string): KeyRange {
  const prefix = prefixOf(resource);
  if (namespace === "" || !resource.namespaced) return { key: prefix, rangeEnd: endOf(prefix) };
  return { key: `${prefix}${namespace}/`, rangeEnd: `${prefix}${namespace}0` };
}

/** The first key after all keys with this prefix, which ends with a slash. */
function endOf(prefix: Key): Key {
  return `${prefix.slice(0, -1)}0`;
}

/** Returns the smallest possible etcd key that sorts after `key`, which is `key` followed by a zero byte. */
export function after(key: Key): Key {
  return `${key}\0`;
}
