/**
 * The assume cache: claims and volumes as the scheduler will write them (kubernetes pkg/scheduler/util/assumecache,
 * plugins/volumebinding/binder.go). They take effect before they are written, so that two pods do not take the same
 * volume.
 */
import { emptyOrderedMap, mapDelete, mapGet, mapSet, type OrderedMap } from "../kernel/index.ts";
import type { InformerEvent } from "../machinery/client/types.ts";
import type { KubeObject, PersistentVolume, PersistentVolumeClaim } from "../machinery/kinds/index.ts";
import { keyFor, keyOf, revisionOf } from "../machinery/meta.ts";
import type { Lister } from "./framework/listers.ts";
import type { AssumedStorage } from "./types.ts";

export type Written = PersistentVolume | PersistentVolumeClaim;

export const NO_STORAGE: AssumedStorage = Object.freeze({
  claims: emptyOrderedMap<PersistentVolumeClaim>(),
  volumes: emptyOrderedMap<PersistentVolume>(),
});

/** Adds the version of a claim or volume that the scheduler is about to write (Assume). */
export function withAssumed({ claims, volumes }: AssumedStorage, object: Written): AssumedStorage {
  return object.kind === "PersistentVolume"
    ? { claims, volumes: mapSet(volumes, keyOf(object), object) }
    : { claims: mapSet(claims, keyOf(object), object), volumes };
}

/**
 * Drops the assumed version of a claim or volume after a failed binding, so that the informer's version applies again.
 * Another pod may have assumed a later version meanwhile, which stays (passive_assume_cache.go, Restore).
 */
export function restored(storage: AssumedStorage, object: Written): AssumedStorage {
  return withoutAssumed(storage, object, revisionOf(object));
}

/**
 * Drops the assumed version of an object when the informer shows a newer one, or the deletion (assume_cache.go, add and
 * delete).
 */
export function withNews(storage: AssumedStorage, { type, object }: Omit<InformerEvent, "key">): AssumedStorage {
  return withoutAssumed(storage, object, type === "deleted" ? Number.POSITIVE_INFINITY : revisionOf(object) - 1);
}

function withoutAssumed(storage: AssumedStorage, object: KubeObject, revisionMax: number): AssumedStorage {
  const { claims, volumes } = storage;
  const key = keyOf(object);
  const isVolume = object.kind === "PersistentVolume";
  const assumed = mapGet<Written>(isVolume ? volumes : claims, key);
  if (assumed === undefined || revisionOf(assumed) > revisionMax) return storage;
  return isVolume ? { claims, volumes: mapDelete(volumes, key) } : { claims: mapDelete(claims, key), volumes };
}

/** The objects of a lister, with assumed versions in place of the stored ones. */
export function overlaid<O extends KubeObject>(lister: Lister<O>, assumed: OrderedMap<O>): Lister<O> {
  if (assumed.size === 0) return lister;
  const now = (object: O): O => mapGet(assumed, keyOf(object)) ?? object;
  return {
    get: (namespace, name) => {
      const object = lister.get(namespace, name);
      return object === null ? null : (mapGet(assumed, keyFor(namespace, name)) ?? object);
    },
    list: (namespace) => lister.list(namespace).map(now),
  };
}
