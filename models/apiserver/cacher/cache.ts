import {
  append,
  at,
  drop,
  emptyOrderedMap,
  emptyVector,
  type Micros,
  mapDelete,
  mapGet,
  mapSet,
} from "../../kernel/index.ts";
import type { ResourceName } from "../../machinery/api.ts";
import type { KubeObject } from "../../machinery/kinds/index.ts";
import type { Revision } from "../../store/types.ts";
import { note } from "../notes.ts";
import { atRevision } from "../storage/codec.ts";
import type { CacheDraft, ServerTurn } from "../turn.ts";
import type { Cache, CacheEvent } from "../types.ts";

/** The cache of a resource before its first list. */
export function emptyCache(resource: ResourceName, capacity: number): Cache {
  return {
    resource,
    objects: emptyOrderedMap(),
    listed: emptyOrderedMap(),
    ring: emptyVector(),
    ringStart: 0,
    capacity,
    dropped: false,
    byTrigger: emptyOrderedMap(),
  };
}

/** Returns the cache event for a put in the store (watch_cache.go, processEvent). */
export function putEvent(cache: Cache, key: string, object: KubeObject, revision: Revision, now: number): CacheEvent {
  const old = mapGet(cache.objects, key) ?? null;
  return { revision, type: old === null ? "added" : "modified", key, object, old, at: now };
}

/** Returns the cache event for a deletion in the store, or null if the cache does not have the object. */
export function deleteEvent(cache: Cache, key: string, revision: Revision, now: number): CacheEvent | null {
  const old = mapGet(cache.objects, key);
  if (old === undefined) return null;
  return { revision, type: "deleted", key, object: atRevision(old, revision), old, at: now };
}

/**
 * Appends an event to the ring buffer of a cache, and applies it to the cached objects (watch_cache.go, processEvent,
 * updateCache). A full ring doubles in size if it would otherwise drop an event that is still too recent, and is halved
 * if half its size would be enough (resizeCacheLocked).
 */
export function addEvent(turn: ServerTurn, cache: CacheDraft, event: CacheEvent): void {
  if (cache.ring.length - cache.ringStart >= cache.capacity) makeRoom(turn, cache, event.at);
  cache.ring = append(cache.ring, event);
  // A vector can be cut only by building it again. Doing so when half of it is unused costs little on average.
  if (cache.ringStart > 64 && cache.ringStart > cache.ring.length >>> 1) {
    cache.ring = drop(cache.ring, cache.ringStart);
    cache.ringStart = 0;
  }
  cache.objects =
    event.type === "deleted" ? mapDelete(cache.objects, event.key) : mapSet(cache.objects, event.key, event.object);
}

/** Changes the capacity of a full ring if necessary, and drops events until there is room for one more. */
function makeRoom(turn: ServerTurn, cache: CacheDraft, now: Micros): void {
  const { historyUs, ringEventsMin, ringEventsMax } = turn.state.config;
  const { ring, ringStart, capacity } = cache;
  const oldest = at(ring, ringStart)!;
  const lastQuarter = at(ring, ring.length - Math.max(1, capacity >>> 2))!;
  if (now - oldest.at < historyUs && capacity < ringEventsMax) {
    cache.capacity = Math.min(capacity * 2, ringEventsMax);
    turn.note(note.ringGrew);
  } else if (now - lastQuarter.at > historyUs && capacity > ringEventsMin) {
    cache.capacity = Math.max(capacity >>> 1, ringEventsMin);
    turn.note(note.ringShrank);
  }
  if (ring.length - ringStart < cache.capacity) return;
  if (!cache.dropped) turn.note(note.ringDropped);
  cache.dropped = true;
  cache.ringStart = ring.length - cache.capacity + 1;
}

/**
 * Returns the lowest resource version from which a watch cache can start a watch (watch_cache.go,
 * getAllEventsSinceLocked): the version of its last list, or the one before its oldest event if events were dropped
 * since.
 */
export function oldestVersion(cache: Cache, listRevision: Revision): Revision {
  if (!cache.dropped) return listRevision;
  return at(cache.ring, cache.ringStart)!.revision - 1;
}

/** Returns the position, in a watch cache's ring buffer of recent events, of the first event after `revision`. */
export function ringPositionAfter(cache: Cache, revision: Revision): number {
  let low = cache.ringStart;
  let high = cache.ring.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (at(cache.ring, middle)!.revision <= revision) low = middle + 1;
    else high = middle;
  }
  return low;
}
