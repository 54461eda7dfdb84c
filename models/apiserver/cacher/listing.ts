import { emptyOrderedMap, mapSet } from "../../kernel/index.ts";
import type { ResourceName } from "../../machinery/api.ts";
import { RESOURCES } from "../../machinery/resources.ts";
import type { StoreEvent, WatchResponse } from "../../store/types.ts";
import { dueForDefinitions } from "../definitions.ts";
import { specChanged } from "../kinds/base.ts";
import { DEFINITIONS } from "../kinds/index.ts";
import { note } from "../notes.ts";
import { CHECKED_POLICIES, dueForPolicies } from "../policy-checks.ts";
import { type CallOutcome, callStore } from "../storage/calls.ts";
import { after, isOfCache, placeOf, REGISTRY } from "../storage/keys.ts";
import { readRange } from "../storage/requests.ts";
import { dropStream, openStream, streamClosed } from "../storage/streams.ts";
import type { ServerTurn } from "../turn.ts";
import type { Cache, CacheEvent } from "../types.ts";
import { addEvent, deleteEvent, emptyCache, putEvent } from "./cache.ts";
import { dispatch } from "./dispatch.ts";
import { cacheAdvanced, endWaits } from "./fresh.ts";
import { endVersionedWatches, terminateWatches } from "./watches.ts";

/** Lists all objects of the store, page by page, before they are watched (client-go reflector.go, list). */
export function startListing(turn: ServerTurn): void {
  const { reflector } = turn;
  reflector.phase = "listing";
  reflector.listRevision = 0;
  reflector.listFrom = REGISTRY.key;
  const { caches } = turn.state;
  for (let position = 0; position < caches.length; position++)
    if (caches[position]!.listed.size > 0) turn.cacheDraft(position).listed = emptyOrderedMap();
  readPage(turn);
}

function readPage(turn: ServerTurn): void {
  const { listFrom, listRevision } = turn.reflector;
  const range = { key: listFrom, rangeEnd: REGISTRY.rangeEnd };
  callStore(turn, "list", "", readRange(range, listRevision, turn.state.config.listPageObjects));
}

/**
 * Handles a page of the list that fills the caches. All pages are read at the revision of the first page. After the
 * last page, the caches are ready.
 */
export function pageRead(turn: ServerTurn, response: CallOutcome): void {
  const { reflector } = turn;
  if (reflector.phase !== "listing") return;
  if (response === null || response.kind !== "range") {
    // The revision was compacted between two pages, or the store is not available: the list starts again.
    turn.note(note.cacheListRestarted);
    startListing(turn);
    return;
  }
  for (const kv of response.kvs) {
    if (!isOfCache(kv.key)) continue;
    const [resource, key] = placeOf(kv.key);
    const cache = turn.cacheDraft(cacheFor(turn, resource));
    cache.listed = mapSet(cache.listed, key, turn.decode(kv));
  }
  if (reflector.listRevision === 0) reflector.listRevision = response.revision;
  if (response.more) {
    turn.note(note.cacheListPage);
    reflector.listFrom = after(response.kvs[response.kvs.length - 1]!.key);
    readPage(turn);
    return;
  }
  turn.note(note.cacheReady);
  for (let position = 0; position < turn.state.caches.length; position++) {
    const cache = turn.cacheDraft(position);
    cache.objects = cache.listed;
    cache.listed = emptyOrderedMap();
    cache.ringStart = cache.ring.length;
    cache.dropped = false;
  }
  reflector.phase = "ready";
  reflector.revision = reflector.listRevision;
  openStream(turn);
  wakeForDefinitions(turn);
  cacheAdvanced(turn);
}

/**
 * Returns the index of a resource's cache. Creates the cache if the server sees a custom resource for the first time.
 */
export function cacheFor(turn: ServerTurn, resource: ResourceName): number {
  const position = turn.positionOf(resource);
  if (position >= 0) return position;
  const { state } = turn;
  state.caches = [...state.caches, emptyCache(resource, state.config.ringEventsMin)];
  return state.caches.length - 1;
}

/**
 * Handles a response of the server's watch on the store, which reports either changes or that there were none up to a
 * revision.
 */
export function takeStream(
  turn: ServerTurn,
  { canceled, compactRevision, created, events, revision }: WatchResponse,
): void {
  if (canceled) {
    if (compactRevision > 0) restart(turn);
    else streamClosed(turn);
    return;
  }
  if (events.length > 0) {
    const before = turn.state.caches;
    for (const event of events) takeEvent(turn, event);
    if (concernsDefinitions(turn, before)) wakeForDefinitions(turn);
    turn.reflector.revision = events[events.length - 1]!.kv.modRevision;
    cacheAdvanced(turn);
  } else if (!created) progressed(turn, revision);
}

function takeEvent(turn: ServerTurn, { type, kv }: StoreEvent): void {
  if (!isOfCache(kv.key)) return;
  const [resource, key] = placeOf(kv.key);
  const position = cacheFor(turn, resource);
  const cache = turn.state.caches[position]!;
  const event =
    type === "delete"
      ? deleteEvent(cache, key, kv.modRevision, turn.now)
      : putEvent(cache, key, turn.decode(kv), kv.modRevision, turn.now);
  if (event === null) return;
  addEvent(turn, turn.cacheDraft(position), event);
  dispatch(turn, position, event);
  if (resource === DEFINITIONS && isRedefined(event)) endVersionedWatches(turn, key);
}

/**
 * Whether an event deletes a CustomResourceDefinition or changes its spec. The real server then sets up the resource's
 * storage again (customresource_handler.go, tearDown).
 */
function isRedefined({ type, object, old }: CacheEvent): boolean {
  return type === "deleted" || (old !== null && specChanged(object, old));
}

/**
 * Whether the caches have changed in a way that the server's own controllers must handle: a change to a
 * CustomResourceDefinition, to a validating admission policy, or to a custom resource whose definition is being
 * deleted.
 */
function concernsDefinitions(turn: ServerTurn, before: readonly Cache[]): boolean {
  const { caches } = turn.state;
  for (let position = RESOURCES.length; position < caches.length; position++) {
    const { resource, objects } = caches[position]!;
    if (objects === before[position]?.objects) continue;
    if (resource === CHECKED_POLICIES) return true;
    if (resource === DEFINITIONS || turn.definitionOf(resource)?.metadata.deletionTimestamp !== undefined) return true;
  }
  return false;
}

function wakeForDefinitions(turn: ServerTurn): void {
  if (dueForDefinitions(turn).length + dueForPolicies(turn).length > 0) turn.wakeBy(turn.now);
}

/** Handles an etcd progress notification, which confirms that the store has sent all events up to `revision`. */
function progressed(turn: ServerTurn, revision: number): void {
  const { reflector } = turn;
  turn.note(note.cacheProgress);
  if (revision > reflector.revision) {
    reflector.revision = revision;
    reflector.progressAskedAt = 0;
  }
  cacheAdvanced(turn);
}

/**
 * Ends all client watches and relists all objects, because the store has compacted events that the caches have not seen
 * (cacher.go, terminateAllWatchers).
 */
function restart(turn: ServerTurn): void {
  turn.note(note.streamCompacted);
  dropStream(turn);
  for (let position = 0; position < turn.state.caches.length; position++) terminateWatches(turn, position);
  endWaits(turn);
  startListing(turn);
}
