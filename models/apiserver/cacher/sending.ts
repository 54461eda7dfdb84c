/**
 * Sends the messages of a watch. Events of a custom resource are converted to the watch's API version, and stay in
 * order while they wait for the conversion.
 */
import { at, mapDelete, mapEntries, mapGet, mapSet } from "../../kernel/index.ts";
import type { Status, WatchEvent, WatchId } from "../../machinery/api.ts";
import type { KubeObject } from "../../machinery/kinds/index.ts";
import { revisionOf } from "../../machinery/meta.ts";
import { definitionFor, startConversion } from "../conversion-calls.ts";
import type { Conversion, PendingEvent } from "../conversions.ts";
import { convertedAtOnce, fromStorage } from "../kinds/custom/conversion.ts";
import { atRevision } from "../storage/codec.ts";
import type { ServerTurn } from "../turn.ts";
import type { ApiWatcher } from "../types.ts";
import { ringPositionAfter } from "./cache.ts";
import { isSelectedAfterConversion, needsConversionToSelect } from "./selection.ts";

type Converting = Extract<Conversion, { readonly kind: "events" }>;

/** Sends events to a watch. */
export function sendEvents(turn: ServerTurn, watcher: ApiWatcher, events: readonly WatchEvent[]): void {
  const definition = definitionFor(turn, watcher.request);
  if (definition === undefined) {
    sendMessage(turn, watcher, events);
    return;
  }
  const needsOld = needsConversionToSelect(definition, watcher.request);
  const pending = needsOld ? events.map((event) => withOld(turn, watcher, event)) : events;
  const { conversions } = turn.state;
  for (const [id, one] of conversions === undefined ? [] : mapEntries(conversions))
    if (one.kind === "events" && one.watchId === watcher.watchId) {
      turn.state.conversions = mapSet(conversions!, id, { ...one, later: [...one.later, ...pending] });
      return;
    }
  convertEvents(turn, watcher, definition, pending);
}

/**
 * Sends one message of events to a watch's client. Messages carry a sequence number, so that the client can detect a
 * gap.
 */
function sendMessage(turn: ServerTurn, watcher: ApiWatcher, events: readonly WatchEvent[]): void {
  const { watchId, client, sequence } = watcher;
  turn.send(client, { kind: "apiWatchEvents", watchId, sequence, events });
  turn.state.watchers = mapSet(turn.state.watchers, watchId, {
    watchId,
    client,
    request: watcher.request,
    namespace: watcher.namespace,
    labels: watcher.labels,
    fields: watcher.fields,
    trigger: watcher.trigger,
    fromRevision: watcher.fromRevision,
    sequence: sequence + 1,
    endsAt: watcher.endsAt,
  });
}

function withOld(turn: ServerTurn, { request }: ApiWatcher, event: WatchEvent): PendingEvent {
  if (event.type !== "MODIFIED") return event;
  const cache = turn.cacheOf(request.resource)!;
  return { ...event, old: at(cache.ring, ringPositionAfter(cache, revisionOf(event.object) - 1))!.old! };
}

function convertEvents(
  turn: ServerTurn,
  watcher: ApiWatcher,
  definition: KubeObject,
  events: readonly PendingEvent[],
): void {
  const { watchId, request } = watcher;
  const stored = events.flatMap(({ type, object, old }) =>
    type === "BOOKMARK" ? [] : old === undefined ? [object] : [object, old],
  );
  const objects = stored.map((object) => fromStorage(definition, object));
  const apiVersion = request.apiVersion!;
  const conversion: Converting = { kind: "events", definition, apiVersion, objects, watchId, events, later: [] };
  const ready = convertedAtOnce(definition, objects, apiVersion);
  const refused = ready === null ? startConversion(turn, conversion) : null;
  if (ready !== null) eventsConverted(turn, conversion, ready);
  else if (refused !== null) failWatch(turn, watchId, refused);
}

/**
 * Sends the events of a watch once their objects have been converted, then continues with the events that arrived
 * during the conversion.
 */
export function eventsConverted(turn: ServerTurn, conversion: Converting, objects: readonly KubeObject[]): void {
  const { definition, watchId, later } = conversion;
  const watcher = mapGet(turn.state.watchers, watchId);
  if (watcher === undefined) return;
  const isOpen = needsConversionToSelect(definition, watcher.request);
  const passes = (object: KubeObject) => !isOpen || isSelectedAfterConversion(definition, watcher.request, object);
  let next = 0;
  const events = conversion.events.flatMap((event): readonly WatchEvent[] => {
    if (event.type === "BOOKMARK") return [event];
    const object = objects[next++]!;
    const old = event.old === undefined ? undefined : objects[next++]!;
    if (passes(object)) return [{ type: old === undefined || passes(old) ? event.type : "ADDED", object }];
    return old !== undefined && passes(old) ? [{ type: "DELETED", object: atRevision(old, revisionOf(object)) }] : [];
  });
  if (events.length > 0 || watcher.sequence === 0) sendMessage(turn, watcher, events);
  if (later.length > 0) convertEvents(turn, mapGet(turn.state.watchers, watchId)!, definition, later);
}

/** Ends a watch whose objects cannot be converted. */
export function failWatch(turn: ServerTurn, watchId: WatchId, status: Status): void {
  const watcher = mapGet(turn.state.watchers, watchId);
  if (watcher !== undefined) endWatch(turn, watcher, status);
}

export function endWatch(turn: ServerTurn, watcher: ApiWatcher, status: Status | null = null): void {
  turn.send(watcher.client, { kind: "apiWatchEnd", watchId: watcher.watchId, sequence: watcher.sequence, status });
  unregister(turn, watcher);
}

export function unregister(turn: ServerTurn, { watchId, trigger, request }: ApiWatcher): void {
  turn.state.watchers = mapDelete(turn.state.watchers, watchId);
  const cache = turn.cacheDraft(turn.positionOf(request.resource));
  const left = (mapGet(cache.byTrigger, trigger) ?? []).filter((id) => id !== watchId);
  cache.byTrigger = left.length === 0 ? mapDelete(cache.byTrigger, trigger) : mapSet(cache.byTrigger, trigger, left);
}
