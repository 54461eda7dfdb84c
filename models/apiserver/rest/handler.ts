/**
 * Drives API requests from arrival to response. A request in progress is a `Flight`, which waits in a stage, usually
 * for the store. The handlers for each stage are in the other files of this folder. They return the request's next
 * step, or null while it waits.
 */
import { mapGet, type ProcessId, type RequestId, unreachable } from "../../kernel/index.ts";
import type { ApiClientMessage, ApiRequest, ApiResponse, ResourceName, UserName } from "../../machinery/api.ts";
import type { KubeObject } from "../../machinery/kinds/index.ts";
import { resourceNamed } from "../../machinery/resources.ts";
import { objectResponse, statusResponse, success, timeout } from "../../machinery/status.ts";
import { hasOwnKind } from "../admission/dynamic/request.ts";
import { cacheFor } from "../cacher/listing.ts";
import { openWatch } from "../cacher/watches.ts";
import { DEFINITIONS } from "../kinds/index.ts";
import { note } from "../notes.ts";
import { type CallOutcome, forgetCalls } from "../storage/calls.ts";
import { requestKey } from "../storage/keys.ts";
import { type FlightDraft, isWriting, type ServerTurn } from "../turn.ts";
import type { Flight, Next } from "../types.ts";
import { answer, createdStatus, deleted, refusal, storeFailure } from "./answers.ts";
import { collectionRead, deleteNext, oneNotDeleted, startCollection } from "./collection.ts";
import {
  chargeNext,
  createAnswered,
  createCharged,
  createInstead,
  createNow,
  dryCreateAnswered,
  namespaceRead,
  startCreate,
  tryCreate,
} from "./create.ts";
import { budgetTaken, deletePod, evictionBudgetsRead, evictionPodRead, podNotDeleted } from "./eviction.ts";
import { filterRefusal } from "./filters.ts";
import { impersonationRefusal } from "./impersonation.ts";
import { lookedUp, lookUp } from "./lookups.ts";
import { getAnswered, pageAnswered } from "./read.ts";
import { givingAnswered, takingAnswered } from "./services.ts";
import { revisionAnswered, startGet, startList } from "./start-read.ts";
import { attempt, beginWrite, putService, readAnswered, retryService, writeAnswered } from "./write.ts";

type Call = Extract<ApiClientMessage, { readonly kind: "apiCall" }>;
type Reviewed = Extract<ApiClientMessage, { readonly kind: "apiReviewed" }>;
type Watch = Extract<ApiClientMessage, { readonly kind: "apiWatch" }>;

/** Handles a request from a client: rejects it if a filter does, and otherwise starts processing it. */
export function apiCall(turn: ServerTurn, client: ProcessId, { id, user, request }: Call): void {
  if (mapGet(turn.state.flights, id) !== undefined) return;
  const refused = filterRefusal(turn, user, request);
  if (refused === null) beginFlight(turn, client, id, user, request);
  else turn.send(client, { kind: "apiAnswer", id, response: statusResponse(refused) });
}

/** Begins a request. `client` is empty for a request of the server itself, whose answer nobody gets. */
export function beginFlight(
  turn: ServerTurn,
  client: ProcessId,
  id: RequestId,
  user: UserName,
  request: ApiRequest,
): void {
  const flight: FlightDraft = {
    id,
    client,
    user,
    request,
    deadline: turn.now + turn.state.config.requestTimeoutUs,
    stage: { kind: "begun" },
    left: [],
    listed: [],
    live: null,
    budget: "",
    guarded: false,
    conflicts: 0,
  };
  turn.keep(flight);
  if (isWriting(request.verb)) turn.state.writesInFlight++;
  turn.wakeBy(flight.deadline);
  cacheFor(turn, request.resource);
  const unauthorised = impersonationRefusal(turn, flight);
  if (unauthorised !== null) proceed(turn, flight, refusal(unauthorised));
  else if (!lookUp(turn, flight)) proceed(turn, flight, begin(turn, flight));
}

function begin(turn: ServerTurn, flight: FlightDraft): Next | null {
  const { request } = flight;
  switch (request.verb) {
    case "get":
      return startGet(turn, flight, request);
    case "list":
      return startList(turn, flight, request);
    case "create":
      return startCreate(turn, flight, request);
    case "update":
    case "patch":
    case "delete": {
      const { resource, namespace, name } = request;
      return beginWrite(turn, flight, resource, requestKey(resourceNamed(resource), namespace, name));
    }
    case "deletecollection":
      return startCollection(turn, flight, request);
    default:
      return unreachable(request);
  }
}

/**
 * Continues a request with the store's response to its call. `response` is null if the outcome of the call is unknown.
 */
export function flightAnswered(turn: ServerTurn, id: RequestId, response: CallOutcome): void {
  const flight = turn.flight(id);
  if (flight !== undefined) proceed(turn, flight, answered(turn, flight, response));
}

function answered(turn: ServerTurn, flight: FlightDraft, response: CallOutcome): Next | null {
  const { stage } = flight;
  switch (stage.kind) {
    case "get":
      return getAnswered(turn, flight, response);
    case "revision":
      return revisionAnswered(turn, flight, response);
    case "list":
      return pageAnswered(turn, flight, stage, response);
    case "lookup":
      return lookedUp(turn, flight, response) ? begin(turn, flight) : refusal(storeFailure(response));
    case "namespace":
      return namespaceRead(turn, flight, response);
    case "create":
      return createAnswered(turn, flight, stage, response);
    case "dryCreate":
      return dryCreateAnswered(turn, flight, stage.object, response);
    case "take":
      return takingAnswered(turn, flight, stage, response);
    case "give":
      return givingAnswered(turn, flight, stage, response);
    case "read":
      return readAnswered(turn, flight, stage, response);
    case "write":
      return writeAnswered(turn, flight, stage, response);
    case "evictPod":
      return evictionPodRead(turn, flight, response);
    case "evictBudgets":
      return evictionBudgetsRead(turn, flight, stage.pod, response);
    case "collect":
      return collectionRead(turn, flight, response);
    case "begun":
    case "review":
    case "fresh":
      return null;
    default:
      return unreachable(stage);
  }
}

/** Records the outcome of a webhook call, and continues its request if that still waits for it. */
export function reviewReceived(turn: ServerTurn, { flight: id, id: review, outcome }: Reviewed): void {
  const flight = turn.flight(id);
  if (flight?.stage.kind !== "review" || flight.stage.id !== review) return;
  const { key, after } = flight.stage;
  flight.reviews = [...(flight.reviews ?? []), { key, outcome }];
  if (after.kind === "write")
    proceed(turn, flight, attempt(turn, flight, after.write, after.existing, after.fromCache));
  else proceed(turn, flight, hasOwnKind(flight.request) ? begin(turn, flight) : createNow(turn, flight));
}

/** Continues a request until it waits or its client has the answer. */
function proceed(turn: ServerTurn, flight: FlightDraft, first: Next | null): void {
  let next = first;
  while (next !== null && next.kind !== "answer") next = nextPart(turn, flight, next);
  if (next !== null) turn.finish(flight, next.response);
}

function nextPart(
  turn: ServerTurn,
  flight: FlightDraft,
  next: Exclude<Next, { readonly kind: "answer" }>,
): Next | null {
  switch (next.kind) {
    case "allocated": {
      const { service, write, allocation } = next;
      if (write.kind === "create") return tryCreate(turn, flight, service, 0, allocation);
      return putService(turn, flight, write.key, service, write.existing, allocation);
    }
    case "createInstead":
      return createInstead(turn, flight, next.object);
    case "retryService":
      return retryService(turn, flight, next.key, next.existing);
    case "deleted":
      return afterDeletion(turn, flight, next.object, next.isGone);
    case "notDeleted":
      if (flight.request.verb === "deletecollection") return oneNotDeleted(turn, flight, next.response);
      return podNotDeleted(turn, flight, next.response);
    case "quotaCharged":
      if (next.left.length > 0) return chargeNext(turn, flight, next.object, next.left);
      return createCharged(turn, flight, next.object);
    case "budgetTaken":
      return budgetTaken(turn, flight);
    case "podMarked":
      return deletePod(turn, flight, next.pod, next.options);
    default:
      return unreachable(next);
  }
}

/**
 * Continues a request after one object has been deleted: answers the client, or goes on to the next object of a
 * collection.
 */
function afterDeletion(turn: ServerTurn, flight: FlightDraft, object: KubeObject | null, isGone: boolean): Next | null {
  const { request } = flight;
  switch (request.verb) {
    case "deletecollection":
      return deleteNext(turn, flight);
    case "create":
      // An eviction.
      return answer(createdStatus());
    default:
      if (isGone && request.resource === DEFINITIONS && object !== null) deleteDefined(turn, object.metadata.name);
      return answer(answerOfDeletion(request.resource, object, isGone));
  }
}

/**
 * Deletes all objects of a custom resource whose CustomResourceDefinition was removed (apiextensions-apiserver
 * controller/finalizer). The real server removes the objects first, and the definition afterwards.
 */
function deleteDefined(turn: ServerTurn, definition: string): void {
  if (turn.cacheOf(definition) === undefined) return;
  const everything = { namespace: "", labelSelector: "", fieldSelector: "", options: {} };
  const request = { verb: "deletecollection", resource: definition, ...everything } as const;
  beginFlight(turn, "", turn.newId(), "system:apiserver", request);
}

function answerOfDeletion(resource: ResourceName, object: KubeObject | null, isGone: boolean): ApiResponse {
  if (object === null) return statusResponse(success());
  return isGone ? deleted(resource, object) : objectResponse(object);
}

/**
 * Answers requests that have timed out with 504. Their pending store calls may still take effect (filters/timeout.go).
 */
export function flightsDue(turn: ServerTurn, late: readonly Flight[]): void {
  for (const flight of late) {
    turn.note(note.timedOut);
    forgetCalls(turn, flight.id);
    turn.refuse(flight, timeout("request did not complete within the allotted timeout"));
  }
}

/** Handles a client's request to open a watch, which must first be authorized. */
export function apiWatch(turn: ServerTurn, client: ProcessId, { watchId, user, request }: Watch): void {
  const unauthorised = turn.rules.authorize(user, request);
  if (unauthorised !== null) {
    turn.note(note.unauthorised);
    turn.send(client, { kind: "apiWatchEnd", watchId, sequence: 0, status: unauthorised });
    return;
  }
  cacheFor(turn, request.resource);
  openWatch(turn, client, watchId, request);
}
