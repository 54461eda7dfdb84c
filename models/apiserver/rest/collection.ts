import type { ApiResponse, DeleteCollectionRequest } from "../../machinery/api.ts";
import { keyOf } from "../../machinery/meta.ts";
import { resourceNamed } from "../../machinery/resources.ts";
import { badRequest } from "../../machinery/status.ts";
import { filterOf, passes } from "../cacher/matching.ts";
import { selectionError } from "../cacher/selection.ts";
import { note } from "../notes.ts";
import { askStore, type CallOutcome } from "../storage/calls.ts";
import { rangeOf } from "../storage/keys.ts";
import { readRange } from "../storage/requests.ts";
import type { FlightDraft, ServerTurn } from "../turn.ts";
import type { Next } from "../types.ts";
import { answer, refusal, storeFailure } from "./answers.ts";
import { admissionRefusal } from "./chain.ts";
import { beginWrite } from "./write.ts";

/**
 * Lists a collection and deletes its objects one by one. The answer is the list (registry/store.go, DeleteCollection).
 */
export function startCollection(turn: ServerTurn, flight: FlightDraft, request: DeleteCollectionRequest): Next | null {
  const { resource, namespace } = request;
  const error = selectionError(resource, request, turn.definitionOf(resource));
  if (error !== null) return refusal(badRequest(error));
  const refused = admissionRefusal(turn, flight, null, null);
  if (refused !== null) return refusal(refused);
  return askStore(turn, flight, { kind: "collect" }, readRange(rangeOf(resourceNamed(resource), namespace), 0, 0));
}

export function collectionRead(turn: ServerTurn, flight: FlightDraft, response: CallOutcome): Next | null {
  if (response === null || response.kind !== "range") return refusal(storeFailure(response));
  const request = flight.request as DeleteCollectionRequest;
  const info = resourceNamed(request.resource);
  const filter = filterOf(request);
  flight.listed = response.kvs.map((kv) => turn.decode(kv)).filter((object) => passes(turn, info, filter, object));
  flight.left = flight.listed.map((object) => ({ key: keyOf(object), uid: object.metadata.uid ?? "" }));
  return deleteNext(turn, flight);
}

/** Deletes the next object of a collection, unless it has been replaced by another object with the same name. */
export function deleteNext(turn: ServerTurn, flight: FlightDraft): Next | null {
  const { resource, options } = flight.request as DeleteCollectionRequest;
  const [next, ...left] = flight.left;
  if (next === undefined) {
    turn.note(note.collectionDeleted);
    const items = flight.listed;
    return answer({ kind: "list", items, resourceVersion: "", continue: "", remainingItemCount: -1 });
  }
  flight.left = left;
  const preconditions = { uid: next.uid, ...options.preconditions };
  return beginWrite(turn, flight, resource, next.key, { kind: "delete", options: { ...options, preconditions } });
}

/**
 * Handles the failed deletion of one object in a collection. If the object is already gone or was replaced, the
 * deletion continues with the next one. Any other error ends the request, and so does a precondition of the client that
 * fails (registry/store.go).
 */
export function oneNotDeleted(turn: ServerTurn, flight: FlightDraft, response: ApiResponse): Next | null {
  const reason = response.kind === "status" ? response.status.reason : "";
  const { uid, resourceVersion } = (flight.request as DeleteCollectionRequest).options.preconditions ?? {};
  const isReplaced = reason === "Conflict" && uid === undefined && resourceVersion === undefined;
  return reason === "NotFound" || isReplaced ? deleteNext(turn, flight) : answer(response);
}
