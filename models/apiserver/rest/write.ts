/**
 * Writes one object for a request, with optimistic concurrency (etcd3/store.go, GuaranteedUpdate). The server decides
 * what to write from the object in the cache or in the store. The store performs the write only if the object is still
 * at that version; otherwise the server decides again.
 */

import { assert, mapGet, unreachable } from "../../kernel/index.ts";
import type { ApiResponse, DeleteRequest, ResourceName } from "../../machinery/api.ts";
import type { KubeObject, Service } from "../../machinery/kinds/index.ts";
import { revisionOf, splitKey } from "../../machinery/meta.ts";
import { objectResponse } from "../../machinery/status.ts";
import { planOfUpdate } from "../allocation/index.ts";
import { sameFields } from "../kinds/base.ts";
import { note } from "../notes.ts";
import { askStore, type CallOutcome } from "../storage/calls.ts";
import { atRevision } from "../storage/codec.ts";
import { storeKey } from "../storage/keys.ts";
import { deleteIfAt, getKey, valueInstead, writeIfAt } from "../storage/requests.ts";
import type { FlightDraft, ServerTurn } from "../turn.ts";
import type { Allocation, Change, Flight, Next, ObjectWrite, Stage } from "../types.ts";
import { answer, createdStatus, deleted, refusal, storeFailure } from "./answers.ts";
import { bindingOf } from "./binding.ts";
import { deletionOf, removalOf } from "./deletion.ts";
import { checkAndDecrement, markEvicted } from "./disruption.ts";
import { withDryAllocation } from "./dry-run.ts";
import type { Outcome } from "./outcome.ts";
import { chargedQuota } from "./quota.ts";
import { deletionHalt, haltRequest } from "./reviews.ts";
import { getsRemoved, isSent } from "./sent.ts";
import { failed, giveBack, releasedBy, revert, take } from "./services.ts";
import { answerOfUpdate, updateOf } from "./update.ts";
import { versionedOutcome } from "./versioned-outcome.ts";

type Writing = Extract<Stage, { readonly kind: "write" }>;

const FOR_REQUEST: Change = Object.freeze({ kind: "request" });

/**
 * Begins a write from the cached object, or reads the object from the store if the cache does not have it. A dry run
 * always reads the store, because it performs no write that could reveal a stale cache (registry/dryrun.go).
 */
export function beginWrite(
  turn: ServerTurn,
  flight: FlightDraft,
  resource: ResourceName,
  key: string,
  change: Change = FOR_REQUEST,
): Next | null {
  const write: ObjectWrite = { resource, key, change };
  if (isDryRun(flight)) return readFirst(turn, flight, write);
  const cached = turn.reflector.phase === "ready" ? mapGet(turn.cacheOf(resource)!.objects, key) : undefined;
  return cached === undefined ? readFirst(turn, flight, write) : attempt(turn, flight, write, cached, true);
}

function readFirst(turn: ServerTurn, flight: FlightDraft, write: ObjectWrite): null {
  return askStore(turn, flight, { kind: "read", write }, getKey(storeKey(write.resource, write.key)));
}

/** Continues a write after the current object has been read from the store. */
export function readAnswered(
  turn: ServerTurn,
  flight: FlightDraft,
  { write }: Extract<Stage, { readonly kind: "read" }>,
  response: CallOutcome,
): Next | null {
  if (response === null || response.kind !== "range") return refusal(storeFailure(response));
  const [kv] = response.kvs;
  return attempt(turn, flight, write, kv === undefined ? null : turn.decode(kv), false);
}

/**
 * Decides what to write, given the current object, and asks the store to write it. The cache may be stale, so if a
 * cached object leads to a rejection or to no write, the server reads the store and decides again.
 */
export function attempt(
  turn: ServerTurn,
  flight: FlightDraft,
  write: ObjectWrite,
  existing: KubeObject | null,
  fromCache: boolean,
): Next | null {
  const { resource, change } = write;
  let outcome = outcomeOf(turn, flight, write, existing);
  if (outcome.kind === "put" && existing !== null && changesNothing(outcome.object, existing) && !outcome.thenRemove) {
    if (!fromCache) turn.note(note.unchanged);
    outcome = answer(answerOfPut(turn, flight, change, existing));
  }
  if (outcome.kind === "ask") return haltRequest(turn, flight, outcome, { kind: "write", write, existing, fromCache });
  if (outcome.kind === "create") return { kind: "createInstead", object: outcome.object };
  if (outcome.kind === "answer") {
    if (!fromCache) return withoutWrite(change, outcome.response);
    turn.note(note.staleCacheRead);
    return readFirst(turn, flight, write);
  }
  // registry/store.go, Delete: only the object in the store shows whether it can be removed at once.
  if (outcome.kind === "remove" && fromCache && isDeletion(flight, change)) return readFirst(turn, flight, write);
  assert(existing !== null, "a write of an object that does not exist must be refused");
  if (isDryRun(flight)) return answer(dryAnswer(turn, flight, change, outcome, existing));
  if (resource === "services" && change.kind === "request" && outcome.kind === "put" && !outcome.thenRemove)
    return updateService(turn, flight, write, outcome.object, existing, fromCache);
  return askToWrite(turn, flight, write, outcome, existing, null);
}

function dryAnswer(
  turn: ServerTurn,
  flight: Flight,
  change: Change,
  outcome: Extract<Outcome, { readonly kind: "put" | "remove" }>,
  existing: KubeObject,
): ApiResponse {
  const { request } = flight;
  const isGone = outcome.kind === "remove" || outcome.thenRemove;
  if (request.verb === "delete" && isGone && !getsRemoved(request, existing))
    return deleted(request.resource, existing);
  if (!isSent(request)) return answerOfPut(turn, flight, change, outcome.object);
  // A binding or an eviction.
  if (request.verb === "create") return createdStatus();
  return answerOfPut(turn, flight, change, atRevision(withDryAllocation(turn, outcome.object), revisionOf(existing)));
}

function askToWrite(
  turn: ServerTurn,
  flight: FlightDraft,
  write: ObjectWrite,
  outcome: Extract<Outcome, { readonly kind: "put" | "remove" }>,
  existing: KubeObject,
  allocation: Allocation | null,
): null {
  const { object } = outcome;
  const key = storeKey(write.resource, write.key);
  const revision = revisionOf(existing);
  if (outcome.kind === "remove") {
    const stage: Writing = { kind: "write", write, object: null, old: object, thenRemove: false, allocation };
    return askStore(turn, flight, stage, deleteIfAt(key, revision));
  }
  const { thenRemove } = outcome;
  const stage: Writing = { kind: "write", write, object, old: existing, thenRemove, allocation };
  return askStore(turn, flight, stage, writeIfAt(key, revision, turn.encode(object)));
}

/**
 * Allocates the addresses and ports that an updated service needs before it is written. The need is determined against
 * the service in the store, not the cached one.
 */
function updateService(
  turn: ServerTurn,
  flight: FlightDraft,
  write: ObjectWrite,
  service: KubeObject,
  existing: KubeObject,
  fromCache: boolean,
): Next | null {
  const { before, after } = planOfUpdate(service as Service, existing as Service);
  if (before.length === 0) return putService(turn, flight, write.key, service, existing, { taken: [], after });
  if (fromCache) return readFirst(turn, flight, write);
  return take(turn, flight, service, before, { kind: "update", key: write.key, existing, after });
}

/** Writes a service that has its addresses and ports. */
export function putService(
  turn: ServerTurn,
  flight: FlightDraft,
  key: string,
  service: KubeObject,
  existing: KubeObject,
  allocation: Allocation,
): null {
  const write: ObjectWrite = { resource: "services", key, change: FOR_REQUEST };
  return askToWrite(turn, flight, write, { kind: "put", object: service, thenRemove: false }, existing, allocation);
}

/** Tries the update of a service again, as somebody else has changed it meanwhile. */
export function retryService(
  turn: ServerTurn,
  flight: FlightDraft,
  key: string,
  existing: KubeObject | null,
): Next | null {
  return attempt(turn, flight, { resource: "services", key, change: FOR_REQUEST }, existing, false);
}

/**
 * Whether an update leaves the object unchanged. Such an update is not written, and the object keeps its resource
 * version (registry/store.go).
 */
function changesNothing(object: KubeObject, existing: KubeObject): boolean {
  return sameFields(object, existing, "metadata") && sameFields(object.metadata, existing.metadata, "resourceVersion");
}

function isDryRun({ request }: Flight): boolean {
  return "dryRun" in request && request.dryRun === true;
}

function outcomeOf(
  turn: ServerTurn,
  flight: Flight,
  { resource, key, change }: ObjectWrite,
  existing: KubeObject | null,
): Outcome {
  switch (change.kind) {
    case "request":
      return versionedOutcome(turn, flight, existing, requestOutcome);
    case "delete":
      return (
        deletionHalt(turn, flight, existing) ??
        deletionOf(turn, flight, resource, splitKey(key)[1], change.options, existing)
      );
    case "remove":
      return removalOf(turn, resource, key, change.uid, existing);
    case "budget":
      return checkAndDecrement(turn, flight, change.pod, existing);
    case "quota":
      return chargedQuota(flight, change.object, existing);
    case "evicted":
      return markEvicted(turn, flight, change.options, existing);
    default:
      return unreachable(change);
  }
}

function requestOutcome(turn: ServerTurn, flight: Flight, existing: KubeObject | null): Outcome {
  const { request } = flight;
  switch (request.verb) {
    case "update":
    case "patch":
      return updateOf(turn, flight, request, existing);
    case "delete":
      return (
        deletionHalt(turn, flight, existing) ??
        deletionOf(turn, flight, request.resource, request.name, request.options, existing)
      );
    default:
      return bindingOf(turn, flight, existing);
  }
}

/**
 * Builds the response to a request from the object as it was written to the store, or as it would have been if no write
 * was made.
 */
function answerOfPut(turn: ServerTurn, flight: Flight, change: Change, object: KubeObject): ApiResponse {
  const { request } = flight;
  if (change.kind !== "request" || request.verb === "delete") return objectResponse(object);
  return answerOfUpdate(turn, flight, object);
}

/**
 * Handles the store's response to a conditional write: the write succeeded, the object was at another version, or the
 * call failed.
 */
export function writeAnswered(
  turn: ServerTurn,
  flight: FlightDraft,
  stage: Writing,
  response: CallOutcome,
): Next | null {
  const { write, object, old, allocation } = stage;
  const { resource, key } = write;
  if (response === null || response.kind !== "txn") return failed(turn, flight, old, allocation, response);
  if (response.succeeded) {
    const stored = object === null ? null : atRevision(object, response.revision);
    if (!stage.thenRemove || stored === null)
      return written(turn, flight, stage, stored ?? atRevision(old, response.revision));
    const change: Change = { kind: "remove", uid: stored.metadata.uid ?? "" };
    return attempt(turn, flight, { resource, key, change }, stored, false);
  }
  turn.note(note.writeConflict);
  flight.conflicts++;
  const kv = valueInstead(response);
  const existing = kv === undefined ? null : turn.decode(kv);
  if (allocation !== null && allocation.taken.length > 0)
    return revert(turn, flight, old, allocation, { kind: "retryService", key, existing });
  return attempt(turn, flight, { resource, key, change: afterConflict(flight, stage, existing) }, existing, false);
}

function isDeletion({ request }: Flight, change: Change): boolean {
  return change.kind === "delete" || (change.kind === "request" && request.verb === "delete");
}

/**
 * Returns the change to retry after a write has met a conflict. An object that was about to be removed is removed as it
 * now is: the real server checks the preconditions again (etcd3/store.go, conditionalDelete), but not the finalizers
 * (kubernetes#77988).
 */
function afterConflict(flight: Flight, { write, object, old }: Writing, existing: KubeObject | null): Change {
  const { change } = write;
  if (object !== null || !isDeletion(flight, change) || existing === null) return change;
  const { uid = "" } = old.metadata;
  const options = change.kind === "delete" ? change.options : (flight.request as DeleteRequest).options;
  const isAnother = existing.metadata.uid !== uid || options.preconditions?.resourceVersion !== undefined;
  return isAnother ? change : { kind: "remove", uid };
}

/**
 * Continues a request after a successful write. For a service, the addresses and ports that it no longer needs are
 * released first.
 */
function written(turn: ServerTurn, flight: FlightDraft, stage: Writing, object: KubeObject): Next | null {
  const next = afterWrite(turn, flight, stage, object);
  const released = releasedBy(turn, stage);
  return released.length === 0 ? next : giveBack(turn, flight, stage.old, released, true, next);
}

function afterWrite(turn: ServerTurn, flight: Flight, stage: Writing, object: KubeObject): Next {
  const { change } = stage.write;
  const isGone = stage.object === null;
  if (isGone && getsRemoved(flight.request, object)) return answer(objectResponse(object));
  switch (change.kind) {
    case "request":
      if (flight.request.verb === "delete") return { kind: "deleted", object, isGone };
      return answer(answerOfPut(turn, flight, change, object));
    case "delete":
    case "remove":
      return { kind: "deleted", object, isGone };
    case "quota":
      return { kind: "quotaCharged", object: change.object, left: change.left };
    case "budget":
      return { kind: "budgetTaken" };
    case "evicted":
      return { kind: "podMarked", pod: object, options: change.options };
    default:
      return unreachable(change);
  }
}

/**
 * Returns the next step of a request whose change needs no write, because it was rejected or the object is already in
 * the desired state.
 */
function withoutWrite(change: Change, response: ApiResponse): Next {
  switch (change.kind) {
    case "request":
    case "budget":
      return answer(response);
    case "delete":
      if (response.kind !== "object") return { kind: "notDeleted", response };
      return { kind: "deleted", object: response.object, isGone: false };
    case "quota":
      if (response.kind !== "object") return answer(response);
      return { kind: "quotaCharged", object: change.object, left: change.left };
    case "remove":
      // Somebody else has removed it (registry/store.go, ignoreNotFound).
      return { kind: "deleted", object: null, isGone: true };
    case "evicted":
      if (response.kind !== "object") return { kind: "notDeleted", response };
      return { kind: "podMarked", pod: response.object, options: change.options };
    default:
      return unreachable(change);
  }
}
