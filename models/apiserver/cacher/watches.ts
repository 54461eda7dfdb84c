import {
  at,
  type Micros,
  mapDelete,
  mapEach,
  mapEntries,
  mapFirst,
  mapGet,
  mapSet,
  type ProcessId,
} from "../../kernel/index.ts";
import type { ApiWatchRequest, ResourceName, Status, WatchEvent, WatchId } from "../../machinery/api.ts";
import type { KubeObject } from "../../machinery/kinds/index.ts";
import { type ResourceInfo, resourceNamed } from "../../machinery/resources.ts";
import { badRequest, tooManyRequests, tooOldResourceVersion } from "../../machinery/status.ts";
import { INITIAL_EVENTS_END_ANNOTATION } from "../../machinery/well-known.ts";
import { note } from "../notes.ts";
import type { ServerTurn } from "../turn.ts";
import type { ApiWatcher, Cache } from "../types.ts";
import { oldestVersion, ringPositionAfter } from "./cache.ts";
import { beyondTrigger, eventFor, type Filter, filterOf, passes, triggerOf, watchEvent } from "./matching.ts";
import { rangeInCache } from "./reading.ts";
import { selectionError } from "./selection.ts";
import { endWatch, sendEvents, unregister } from "./sending.ts";

const SECOND_US = 1_000_000;

/** Returns the 429 status that clients receive while the caches are being listed (cacher.go, ready). */
export function notReady(): Status {
  return tooManyRequests("storage is (re)initializing", 1);
}

/**
 * Opens a watch (cacher.go, Watch). The first message contains the initial events, or the reason why the watch was
 * rejected.
 */
export function openWatch(turn: ServerTurn, client: ProcessId, watchId: WatchId, request: ApiWatchRequest): void {
  if (mapGet(turn.state.watchers, watchId) !== undefined) return;
  const position = turn.positionOf(request.resource);
  const cache = turn.state.caches[position]!;
  const refuse = (status: Status) => turn.send(client, { kind: "apiWatchEnd", watchId, sequence: 0, status });
  const error = selectionError(request.resource, request, turn.definitionOf(request.resource));
  if (error !== null) {
    refuse(badRequest(error));
    return;
  }
  const { phase, revision, listRevision } = turn.reflector;
  if (phase !== "ready") {
    turn.note(note.notReady);
    refuse(notReady());
    return;
  }
  const info = resourceNamed(request.resource);
  const version = request.resourceVersion === "" ? 0 : Number(request.resourceVersion);
  if (!Number.isSafeInteger(version) || version < 0) {
    refuse(badRequest(`Invalid value: "${request.resourceVersion}": resourceVersion`));
    return;
  }
  const oldest = oldestVersion(cache, listRevision);
  if (version !== 0 && version < oldest && request.sendInitialEvents !== true) {
    turn.note(note.watchExpired);
    refuse(tooOldResourceVersion(version, oldest));
    return;
  }
  const filter = filterOf(request);
  const isFirst = version === 0 || request.sendInitialEvents === true;
  const events = isFirst ? existing(turn, info, cache, filter) : sinceVersion(turn, info, cache, filter, version);
  const initial = request.sendInitialEvents === true ? [...events, endOfInitial(info, revision)] : events;
  turn.note(isFirst ? note.watchStarted : version > revision ? note.watchFromFuture : note.watchFromRing);
  const lastsUs = request.timeoutSeconds > 0 ? request.timeoutSeconds * SECOND_US : turn.state.config.watchTimeoutUs;
  const trigger = triggerOf(info, filter.fields);
  const watcher: ApiWatcher = {
    watchId,
    client,
    request,
    namespace: filter.namespace,
    labels: filter.labels,
    fields: beyondTrigger(filter.fields, trigger),
    trigger,
    // Events up to the version that the client has, or that the first message covers, are not sent (cache_watcher.go,
    // process).
    fromRevision: Math.max(version, revision),
    sequence: 0,
    endsAt: turn.now + lastsUs,
  };
  register(turn, position, watcher);
  sendEvents(turn, watcher, initial);
  schedule(turn, watcher);
}

/**
 * Returns the BOOKMARK event that tells a watch's client that it has received all objects which existed when the watch
 * began (metav1.InitialEventsAnnotationKey).
 */
function endOfInitial({ apiVersion, kind }: ResourceInfo, revision: number): WatchEvent {
  const annotations = { [INITIAL_EVENTS_END_ANNOTATION]: "true" };
  const metadata = { name: "", resourceVersion: String(revision), annotations };
  return { type: "BOOKMARK", object: { apiVersion, kind, metadata } };
}

/**
 * Returns an ADDED event for every existing object that passes the filter. These are the first events of a watch from
 * resource version 0.
 */
function existing(turn: ServerTurn, info: ResourceInfo, cache: Cache, filter: Filter): readonly WatchEvent[] {
  return rangeInCache(turn, info, cache, filter).map((object) => ({ type: "ADDED", object }));
}

/**
 * Returns the events that a watch starting at `version` has to catch up on: the later events in the watch cache's
 * history that concern objects selected by `filter` (watch_cache.go, getAllEventsSinceLocked).
 */
function sinceVersion(
  turn: ServerTurn,
  info: ResourceInfo,
  cache: Cache,
  filter: Filter,
  version: number,
): readonly WatchEvent[] {
  const events: WatchEvent[] = [];
  for (let i = ringPositionAfter(cache, version); i < cache.ring.length; i++) {
    const event = at(cache.ring, i)!;
    const passed = event.old !== null && passes(turn, info, filter, event.old);
    const type = eventFor(passed, event.type !== "deleted" && passes(turn, info, filter, event.object), event);
    if (type !== null) events.push(watchEvent(type, event));
  }
  return events;
}

function register(turn: ServerTurn, position: number, watcher: ApiWatcher): void {
  const { watchId, trigger } = watcher;
  const cache = turn.cacheDraft(position);
  const ids = mapGet(cache.byTrigger, trigger) ?? [];
  turn.state.watchers = mapSet(turn.state.watchers, watchId, watcher);
  cache.byTrigger = mapSet(cache.byTrigger, trigger, [...ids, watchId]);
}

/** A client closes its watch. */
export function stopWatch(turn: ServerTurn, watchId: WatchId): void {
  const watcher = mapGet(turn.state.watchers, watchId);
  if (watcher !== undefined) unregister(turn, watcher);
}

/**
 * Answers a client's ping, which asks whether its watch still exists. With an empty `watchId`, the ping only asks
 * whether the server is alive.
 */
export function ping(turn: ServerTurn, client: ProcessId, watchId: WatchId): void {
  if (watchId === "") {
    turn.send(client, { kind: "apiPong", watchId, sequence: 0 });
    return;
  }
  const watcher = mapGet(turn.state.watchers, watchId);
  if (watcher === undefined) {
    turn.note(note.watchUnknown);
    turn.send(client, { kind: "apiWatchEnd", watchId, sequence: 0, status: null });
    return;
  }
  turn.send(client, { kind: "apiPong", watchId, sequence: watcher.sequence });
}

/** Ends all watches of a cache, because its objects are listed again (cacher.go, terminateAllWatchers). */
export function terminateWatches(turn: ServerTurn, position: number): void {
  const ids: WatchId[] = [];
  mapEach(turn.state.caches[position]!.byTrigger, "", null, (list) => {
    ids.push(...list);
  });
  if (ids.length > 0) turn.note(note.watchTerminated);
  for (const id of ids) endWatch(turn, mapGet(turn.state.watchers, id)!);
}

/**
 * Ends the watches on a custom resource that request a specific API version, because the resource's definition has
 * changed or was deleted.
 */
export function endVersionedWatches(turn: ServerTurn, resource: ResourceName): void {
  const cache = turn.cacheOf(resource);
  for (const [, ids] of cache === undefined ? [] : mapEntries(cache.byTrigger))
    for (const id of ids) {
      const watcher = mapGet(turn.state.watchers, id)!;
      if (watcher.request.apiVersion !== undefined) endWatch(turn, watcher);
    }
}

// ---- Bookmarks and ends. One agenda has them for all watches, by second (cacher.go, watcherBookmarkTimeBuckets)

function schedule(turn: ServerTurn, watcher: ApiWatcher): void {
  const { now } = turn;
  const { config } = turn.state;
  const { endsAt } = watcher;
  let next = endsAt;
  if (watcher.request.allowWatchBookmarks) {
    const beforeEnd = endsAt - config.bookmarkBeforeEndUs;
    next = Math.min(endsAt, now + config.bookmarkIntervalUs);
    if (beforeEnd > now && beforeEnd < next) next = beforeEnd;
  }
  const second = Math.ceil(next / SECOND_US);
  const key = String(second).padStart(10, "0");
  turn.state.agenda = mapSet(turn.state.agenda, key, [...(mapGet(turn.state.agenda, key) ?? []), watcher.watchId]);
  turn.wakeBy(second * SECOND_US);
}

/** Sends the bookmarks that are due, and ends the watches whose time is over. */
export function watchesDue(turn: ServerTurn): void {
  for (;;) {
    const first = mapFirst(turn.state.agenda, "");
    if (first === undefined || Number(first[0]) * SECOND_US > turn.now) return;
    turn.state.agenda = mapDelete(turn.state.agenda, first[0]);
    for (const id of first[1]) {
      const watcher = mapGet(turn.state.watchers, id);
      if (watcher === undefined) continue;
      if (watcher.endsAt <= turn.now) {
        turn.note(note.watchEnded);
        endWatch(turn, watcher);
        continue;
      }
      sendBookmark(turn, watcher);
      schedule(turn, watcher);
    }
  }
}

/** Returns the earliest time at which a watch needs a bookmark or times out. */
export function nextWatchDue(turn: ServerTurn): Micros {
  const first = mapFirst(turn.state.agenda, "");
  return first === undefined ? Number.MAX_SAFE_INTEGER : Number(first[0]) * SECOND_US;
}

/** Tells a client up to which version it has seen all events (cache_watcher.go, bookmarks). */
function sendBookmark(turn: ServerTurn, watcher: ApiWatcher): void {
  const { request, fromRevision } = watcher;
  const { revision } = turn.reflector;
  if (!request.allowWatchBookmarks || revision < fromRevision) return;
  turn.note(note.bookmark);
  const { apiVersion, kind } = resourceNamed(request.resource);
  const object: KubeObject = { apiVersion, kind, metadata: { name: "", resourceVersion: String(revision) } };
  sendEvents(turn, watcher, [{ type: "BOOKMARK", object }]);
}
