import { emptyOrderedMap, mapDelete, mapGet, mapSet, type OrderedMap, orderedMapFrom } from "../../kernel/index.ts";
import { deepEqual } from "../equality.ts";
import type { KubeObject } from "../kinds/index.ts";
import { keyOf } from "../meta.ts";
import { indexValues } from "./indexers.ts";
import type { Index, Indexes, IndexName } from "./types.ts";

/** The objects of an informer, with its indexes (client-go tools/cache/thread_safe_store.go). */
export interface Cache {
  readonly objects: OrderedMap<KubeObject>;
  readonly indexes: Indexes;
}

export function emptyCache(names: readonly IndexName[]): Cache {
  return { objects: emptyOrderedMap(), indexes: indexesOf(names, []) };
}

/**
 * Returns an informer's cache with `object` stored under `key`, and its indexes updated. `old` is the object's previous
 * version, or null if it is new.
 */
export function cacheWith(
  cache: Cache,
  names: readonly IndexName[],
  key: string,
  old: KubeObject | null,
  object: KubeObject,
): Cache {
  return {
    objects: mapSet(cache.objects, key, object),
    indexes: indexesWith(cache.indexes, names, key, old, object),
  };
}

/** Returns an informer's cache with the object `old` removed, also from its indexes. */
export function cacheWithout(cache: Cache, names: readonly IndexName[], key: string, old: KubeObject): Cache {
  return {
    objects: mapDelete(cache.objects, key),
    indexes: indexesWith(cache.indexes, names, key, old, null),
  };
}

/**
 * Builds an informer's cache from the items of a list response. An object that is unchanged from the previous cache,
 * `before`, stays the same JavaScript object, so that comparing the two caches (`mapDifference`) finds only the
 * changes.
 */
export function cacheOf(before: Cache, names: readonly IndexName[], items: readonly KubeObject[]): Cache {
  const entries = items.map((item): readonly [string, KubeObject] => {
    const key = keyOf(item);
    const old = mapGet(before.objects, key);
    const same = old !== undefined && old.metadata.resourceVersion === item.metadata.resourceVersion;
    return [key, same && old.metadata.uid === item.metadata.uid ? old : item];
  });
  return { objects: orderedMapFrom(entries), indexes: indexesOf(names, entries) };
}

/** Builds indexes from all objects. */
function indexesOf(names: readonly IndexName[], entries: readonly (readonly [string, KubeObject])[]): Indexes {
  const indexes: { [Name in IndexName]?: Index } = {};
  for (const name of names) {
    const keysOf = new Map<string, (readonly [string, true])[]>();
    for (const [key, object] of entries)
      for (const value of indexValues(name, object)) {
        const keys = keysOf.get(value);
        if (keys === undefined) keysOf.set(value, [[key, true]]);
        else keys.push([key, true]);
      }
    indexes[name] = orderedMapFrom([...keysOf].map(([value, keys]) => [value, orderedMapFrom(keys)] as const));
  }
  return indexes;
}

/**
 * Returns the indexes after a change to one object, or the same indexes if none of the object's indexed values has
 * changed.
 */
function indexesWith(
  indexes: Indexes,
  names: readonly IndexName[],
  key: string,
  old: KubeObject | null,
  object: KubeObject | null,
): Indexes {
  let changed: { [Name in IndexName]?: Index } | null = null;
  for (const name of names) {
    const before = old === null ? [] : indexValues(name, old);
    const after = object === null ? [] : indexValues(name, object);
    if (deepEqual(before, after)) continue;
    let index = indexes[name]!;
    for (const value of before) if (!after.includes(value)) index = indexWithout(index, value, key);
    for (const value of after) if (!before.includes(value)) index = indexWith(index, value, key);
    changed ??= { ...indexes };
    changed[name] = index;
  }
  return changed ?? indexes;
}

function indexWith(index: Index, value: string, key: string): Index {
  return mapSet(index, value, mapSet(mapGet(index, value) ?? emptyOrderedMap<true>(), key, true));
}

function indexWithout(index: Index, value: string, key: string): Index {
  const keys = mapDelete(mapGet(index, value) ?? emptyOrderedMap<true>(), key);
  return keys.size === 0 ? mapDelete(index, value) : mapSet(index, value, keys);
}
