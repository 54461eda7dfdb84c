/** Answers gets and lists, from the cache or from the store. */
import { mapGet } from "../../kernel/index.ts";
import type { ApiResponse, GetRequest, ListRequest } from "../../machinery/api.ts";
import type { KubeObject } from "../../machinery/kinds/index.ts";
import { resourceNamed } from "../../machinery/resources.ts";
import { expired, notFound, objectResponse, statusResponse, tooLargeResourceVersion } from "../../machinery/status.ts";
import type { Revision } from "../../store/types.ts";
import { filterOf, isEverything, passes } from "../cacher/matching.ts";
import { rangeInCache } from "../cacher/reading.ts";
import { definitionFor } from "../conversion-calls.ts";
import { note } from "../notes.ts";
import { askStore, type CallOutcome } from "../storage/calls.ts";
import { after, rangeOf, requestKey, storeKey } from "../storage/keys.ts";
import { getKey, readRange } from "../storage/requests.ts";
import type { FlightDraft, ServerTurn } from "../turn.ts";
import type { Flight, Next, Stage } from "../types.ts";
import { answer, refusal, storeFailure } from "./answers.ts";
import { decodeContinue, encodeContinue } from "./continue.ts";
import { scaleOf } from "./scale.ts";

/** The most objects that are read from the store at a time for a list with a selector (etcd3/store.go, maxLimit). */
const PAGE_MAX = 10_000;

/**
 * The error message for a continue token that has expired (etcd3/errors.go, inconsistentContinue). The real response
 * also contains the new token that the message mentions.
 */
const INCONSISTENT_CONTINUE =
  "The provided continue parameter is too old to display a consistent list result. You can start a new list without the continue parameter, or use the continue token in this response to retrieve the remainder of the results. Continuing with the provided token results in an inconsistent list - objects that were created, modified, or deleted between the time the first chunk was returned and now may show up in the list.";

type Listing = Extract<Stage, { readonly kind: "list" }>;

/** A resourceVersion as a number: 0 if it is empty, null if it is not valid. */
export function versionOf(text: string): Revision | null {
  if (text === "") return 0;
  const version = Number(text);
  return Number.isSafeInteger(version) && version >= 0 ? version : null;
}

/** The answer that the cache gives to a get or a list. */
export function answerFromCache(turn: ServerTurn, { request, stage }: Flight): ApiResponse {
  const cache = turn.cacheOf(request.resource)!;
  const info = resourceNamed(request.resource);
  if (request.verb === "get") {
    turn.note(note.getFromCache);
    return answerOfGet(turn, request, mapGet(cache.objects, requestKey(info, request.namespace, request.name)) ?? null);
  }
  turn.note(stage.kind === "fresh" && stage.fallback ? note.listConsistent : note.listFromCache);
  return {
    kind: "list",
    items: rangeInCache(turn, info, cache, filterOf(request as ListRequest)),
    resourceVersion: String(turn.reflector.revision),
    continue: "",
    remainingItemCount: -1,
  };
}

function answerOfGet(turn: ServerTurn, request: GetRequest, object: KubeObject | null): ApiResponse {
  const { resource, name, subresource } = request;
  if (object === null) return statusResponse(notFound(resource, name));
  // The scale of a custom resource is taken from the converted object.
  const isScale = subresource === "scale" && definitionFor(turn, request) === undefined;
  return objectResponse(isScale ? scaleOf(object, turn.strategyFor(resource).scale) : object);
}

/** Asks the store for the object of a get, or for the first page of a list. */
export function readFromStore(turn: ServerTurn, flight: FlightDraft): null {
  const { request } = flight;
  const info = resourceNamed(request.resource);
  if (request.verb === "get") {
    const key = storeKey(info.name, requestKey(info, request.namespace, request.name));
    return askStore(turn, flight, { kind: "get" }, getKey(key));
  }
  const list = request as ListRequest;
  const { key } = rangeOf(info, list.namespace);
  const token = list.continue === "" ? null : decodeContinue(list.continue);
  if (token !== null) turn.note(note.listContinued);
  const isExact = list.resourceVersionMatch === "Exact" || (list.resourceVersionMatch === "" && list.limit > 0);
  const revision = token !== null ? token.revision : isExact ? versionOf(list.resourceVersion)! : 0;
  const from = token === null ? key : key + token.start;
  return readPage(turn, flight, list, { kind: "list", items: [], revision, from, pageObjects: list.limit });
}

function readPage(turn: ServerTurn, flight: FlightDraft, request: ListRequest, stage: Listing): null {
  const { rangeEnd } = rangeOf(resourceNamed(request.resource), request.namespace);
  return askStore(turn, flight, stage, readRange({ key: stage.from, rangeEnd }, stage.revision, stage.pageObjects));
}

/** Answers a get request with the store's response. */
export function getAnswered(turn: ServerTurn, flight: Flight, response: CallOutcome): Next {
  if (response === null || response.kind !== "range") return refusal(storeFailure(response));
  // etcd3/store.go, Get: validateMinimumResourceVersion.
  const wanted = versionOf((flight.request as GetRequest).resourceVersion)!;
  if (wanted > response.revision) return refusal(tooLargeResourceVersion(wanted, response.revision));
  const [kv] = response.kvs;
  return answer(answerOfGet(turn, flight.request as GetRequest, kv === undefined ? null : turn.decode(kv)));
}

/**
 * Handles the store's response with one page of a list. Only objects that pass the selectors count for the limit, so
 * further pages, each twice as large, are read until the limit is reached (etcd3/store.go, GetList).
 */
export function pageAnswered(
  turn: ServerTurn,
  flight: FlightDraft,
  stage: Listing,
  response: CallOutcome,
): Next | null {
  const request = flight.request as ListRequest;
  if (response === null || response.kind !== "range") return listFailed(turn, request, stage, response);
  const info = resourceNamed(request.resource);
  const revision = stage.revision === 0 ? response.revision : stage.revision;
  const wanted = versionOf(request.resourceVersion)!;
  if (request.resourceVersionMatch !== "Exact" && wanted > revision) {
    turn.note(note.freshTimeout);
    return refusal(tooLargeResourceVersion(wanted, revision));
  }
  const filter = filterOf(request);
  const { key } = rangeOf(info, request.namespace);
  const items = stage.items.slice();
  let last = stage.from;
  let read = 0;
  for (const kv of response.kvs) {
    if (request.limit > 0 && items.length >= request.limit) break;
    read++;
    last = kv.key;
    const object = turn.decode(kv);
    if (passes(turn, info, filter, object)) items.push(object);
  }
  const hasMore = response.more || read < response.kvs.length;
  if (hasMore && items.length < request.limit) {
    const pageObjects = Math.min(Math.max(stage.pageObjects * 2, 1), PAGE_MAX);
    return readPage(turn, flight, request, { kind: "list", items, revision, from: after(last), pageObjects });
  }
  turn.note(note.listFromStore);
  return answer({
    kind: "list",
    items,
    resourceVersion: String(revision),
    continue: hasMore ? encodeContinue(revision, after(last).slice(key.length)) : "",
    remainingItemCount: hasMore && isEverything(request) ? response.count - read : -1,
  });
}

function listFailed(turn: ServerTurn, request: ListRequest, stage: Listing, response: CallOutcome): Next {
  const code = response?.kind === "error" ? response.code : null;
  if (code === "futureRevision") return refusal(tooLargeResourceVersion(stage.revision, stage.revision - 1));
  if (code !== "compacted") return refusal(storeFailure(response));
  turn.note(note.listExpired);
  const isFirstPage = request.continue === "";
  return refusal(
    expired(isFirstPage ? "The resourceVersion for the provided list is too old." : INCONSISTENT_CONTINUE),
  );
}
