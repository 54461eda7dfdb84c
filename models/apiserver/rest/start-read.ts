/** Decides whether a get or a list is answered from the cache or from the store. */
import type { GetRequest, ListRequest } from "../../machinery/api.ts";
import { resourceNamed } from "../../machinery/resources.ts";
import { badRequest } from "../../machinery/status.ts";
import { awaitFresh } from "../cacher/fresh.ts";
import { isEverything } from "../cacher/matching.ts";
import { selectionError } from "../cacher/selection.ts";
import { notReady } from "../cacher/watches.ts";
import { note } from "../notes.ts";
import { askStore, type CallOutcome } from "../storage/calls.ts";
import { rangeOf } from "../storage/keys.ts";
import { currentRevision } from "../storage/requests.ts";
import type { FlightDraft, ServerTurn } from "../turn.ts";
import type { Next } from "../types.ts";
import { refusal, storeFailure } from "./answers.ts";
import { decodeContinue } from "./continue.ts";
import { readFromStore, versionOf } from "./read.ts";

/**
 * Starts a get request. A get without a `resourceVersion` is answered from the store, and any other from the cache
 * (cacher.go, Get).
 */
export function startGet(turn: ServerTurn, flight: FlightDraft, request: GetRequest): Next | null {
  const version = versionOf(request.resourceVersion);
  if (version === null) return refusal(badRequest(`Invalid value: "${request.resourceVersion}": resourceVersion`));
  // Until the cache has its first list, the store answers (ResilientWatchCacheInitialization, KEP-4568).
  if (request.resourceVersion === "" || turn.reflector.phase !== "ready") return readFromStore(turn, flight);
  return awaitFresh(turn, flight, version, false);
}

/**
 * Starts a list request. A list with a limit, a continue token or an exact version is answered from the store. For a
 * list of the latest state, the server reads only the store's revision, and answers from the cache once it has reached
 * that revision (cacher.go, GetList, shouldDelegateList; ConsistentListFromCache).
 */
export function startList(turn: ServerTurn, flight: FlightDraft, request: ListRequest): Next | null {
  const { resource, resourceVersion, resourceVersionMatch, limit } = request;
  const version = versionOf(resourceVersion);
  const error = listError(turn, request, version);
  if (error !== null || version === null)
    return refusal(badRequest(error ?? `Invalid value: "${resourceVersion}": resourceVersion`));
  const isExact = resourceVersionMatch === "Exact";
  if (isExact || request.continue !== "" || (limit > 0 && resourceVersion !== "0")) return readFromStore(turn, flight);
  if (turn.reflector.phase !== "ready") {
    // The store can afford only a page of everything (shouldDelegateListOnNotReadyCache).
    if (limit > 0 && isEverything(request)) return readFromStore(turn, flight);
    turn.note(note.notReady);
    return refusal(notReady());
  }
  if (resourceVersion === "")
    return askStore(turn, flight, { kind: "revision" }, currentRevision(rangeOf(resourceNamed(resource), "")));
  return awaitFresh(turn, flight, version, false);
}

function listError(turn: ServerTurn, request: ListRequest, version: number | null): string | null {
  const error = selectionError(request.resource, request, turn.definitionOf(request.resource));
  if (error !== null) return error;
  if (request.continue !== "" && decodeContinue(request.continue) === null) return "continue key is not valid";
  if (request.continue !== "" && request.resourceVersion !== "" && request.resourceVersion !== "0")
    return "specifying resource version is not allowed when using continue";
  if (request.resourceVersionMatch === "Exact" && (version === null || version === 0))
    return `resourceVersionMatch: Forbidden: resourceVersionMatch "exact" is forbidden for resourceVersion "0"`;
  return null;
}

/**
 * Continues a consistent list after the store has reported its current revision, by waiting for the cache to reach that
 * revision.
 */
export function revisionAnswered(turn: ServerTurn, flight: FlightDraft, response: CallOutcome): Next | null {
  if (response === null || response.kind !== "range") return refusal(storeFailure(response));
  if (turn.reflector.phase !== "ready") return readFromStore(turn, flight);
  return awaitFresh(turn, flight, response.revision, true);
}
