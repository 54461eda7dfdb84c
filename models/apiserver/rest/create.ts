import { mapGet } from "../../kernel/index.ts";
import type { ApiResponse, CreateRequest, PatchRequest, Status, UpdateRequest } from "../../machinery/api.ts";
import { nameSuffix } from "../../machinery/hash.ts";
import type { Binding, KubeObject, ObjectMeta, Service } from "../../machinery/kinds/index.ts";
import { isDeleting, keyFor, keyOf, withMeta, withoutMeta } from "../../machinery/meta.ts";
import { resourceNamed } from "../../machinery/resources.ts";
import { alreadyExists, badRequest, methodNotAllowed, objectResponse } from "../../machinery/status.ts";
import { timeOf } from "../../machinery/time.ts";
import { planOfCreate } from "../allocation/index.ts";
import { withAcceptedNames } from "../kinds/custom/names.ts";
import { DEFINITIONS } from "../kinds/index.ts";
import { pathSegment } from "../kinds/names.ts";
import { note } from "../notes.ts";
import { askStore, type CallOutcome } from "../storage/calls.ts";
import { atRevision } from "../storage/codec.ts";
import { requestKey, storeKey } from "../storage/keys.ts";
import { createIfAbsent, getKey, valueInstead } from "../storage/requests.ts";
import type { Strategy } from "../strategy.ts";
import type { FlightDraft, ServerTurn } from "../turn.ts";
import type { Allocation, Next, Stage } from "../types.ts";
import { uidFor } from "./admission-host.ts";
import { answer, plainFailure, refusal, storeFailure } from "./answers.ts";
import { admissionRefusal, admit, contextOf, invalidity } from "./chain.ts";
import { withDryAllocation } from "./dry-run.ts";
import { startEviction } from "./eviction.ts";
import { managed } from "./managing.ts";
import { QUOTAS, quotasFor } from "./quota.ts";
import { haltRequest, reviewed } from "./reviews.ts";
import { decodedObject, isSent, sizeRefusal, stamped, withSentErrors } from "./sent.ts";
import { failed, revert, take } from "./services.ts";
import { inNamespace, isStatus, malformedVersion, warningsOf } from "./update.ts";
import { toStorage } from "./versions.ts";
import { attempt, beginWrite } from "./write.ts";

/**
 * The maximum number of names that the server tries for a create with `generateName` (registry/store.go,
 * maxNameGenerationCreateAttempts).
 */
const NAME_TRIES_MAX = 8;
/**
 * The maximum length of the `generateName` prefix in a generated name (apiserver storage/names/generate.go,
 * maxGeneratedNameLength).
 */
const GENERATED_BASE_MAX = 58;

type Creating = Extract<Stage, { readonly kind: "create" }>;

/**
 * Starts a create request for an object, or for the binding or eviction of a pod (apiserver
 * endpoints/handlers/create.go).
 */
export function startCreate(turn: ServerTurn, flight: FlightDraft, request: CreateRequest): Next | null {
  const { resource, subresource, namespace, name, object } = request;
  if (resource === "bindings") {
    flight.request = { ...request, resource: "pods", subresource: "binding", name: object.metadata.name };
    const [wrong] = isSent(request) ? pathSegment(object.metadata.name) : [];
    if (wrong !== undefined)
      return refusal(badRequest(`Name parameter invalid: ${JSON.stringify(object.metadata.name)}: ${wrong}`));
    return object.metadata.name === ""
      ? refusal(badRequest("Name parameter required."))
      : startCreate(turn, flight, flight.request);
  }
  if (subresource === "") return createObject(turn, flight, request);
  if (resource === "pods" && subresource === "eviction") return startEviction(turn, flight, request);
  if (resource !== "pods" || subresource !== "binding") return refusal(methodNotAllowed(resource, "create"));
  if (object.metadata.name !== name) return refusal(badRequest("name in URL does not match name in Binding object"));
  const error = isSent(request) ? targetError(object as Binding) : null;
  if (error !== null) return refusal(plainFailure(error));
  return beginWrite(turn, flight, "pods", requestKey(resourceNamed("pods"), namespace, name));
}

/**
 * Returns an error message if the target of a Binding has no name or is not a Node, or null (core/validation,
 * ValidatePodBinding).
 */
function targetError({ target }: Partial<Binding>): string | null {
  if (target?.kind && target.kind !== "Node")
    return `target.kind: Unsupported value: ${JSON.stringify(target.kind)}: supported values: "Node", "<empty>"`;
  return target?.name ? null : "target.name: Required value";
}

/** Turns an apply or an update into a create, because no object with that name exists. */
export function createInstead(turn: ServerTurn, flight: FlightDraft, object: KubeObject): Next | null {
  const instead = flight.request as PatchRequest | UpdateRequest;
  const { resourceVersion } = object.metadata;
  if (isSent(instead) && resourceVersion && !/^\d+$/.test(resourceVersion))
    return refusal(malformedVersion(resourceVersion));
  turn.note(note.applyCreates);
  // All options of the request stay, such as its version and its user.
  const { type: _, patch: __, force: ___, ...options } = instead as PatchRequest;
  flight.request = { ...options, verb: "create", name: "", object, instead };
  return createObject(turn, flight, flight.request);
}

function createObject(turn: ServerTurn, flight: FlightDraft, request: CreateRequest): Next | null {
  const { namespace } = request;
  const error = creationError(request);
  if (error !== null) return refusal(error);
  if (!isPlaced(request) || mapGet(turn.cacheOf("namespaces")!.objects, namespace) !== undefined)
    return createNow(turn, flight);
  // The cache may be behind the store, so the store is asked (plugin/pkg/admission/namespace/lifecycle, "live lookup").
  turn.note(note.namespaceLookup);
  return askStore(turn, flight, { kind: "namespace" }, getKey(storeKey("namespaces", namespace)));
}

/** Whether the object gets a namespace. A custom resource that is created without one is cluster-scoped. */
function isPlaced({ resource, namespace }: CreateRequest): boolean {
  return resourceNamed(resource).namespaced && (namespace !== "" || !resource.includes("."));
}

function creationError(request: CreateRequest): Status | null {
  const { object, namespace } = request;
  const given = object.metadata.namespace;
  if (isPlaced(request) && given && given !== namespace)
    return badRequest("the namespace of the provided object does not match the namespace sent on the request");
  return isSent(request) || !object.metadata.resourceVersion ? null : versionSet();
}

/**
 * Returns the error for a create whose object already has a `resourceVersion` (etcd3/store.go,
 * ErrResourceVersionSetOnCreate).
 */
function versionSet(): Status {
  return plainFailure("resourceVersion should not be set on objects to be created");
}

/**
 * Continues a create after its namespace has been read from the store. If the namespace does not exist, admission
 * rejects the request.
 */
export function namespaceRead(turn: ServerTurn, flight: FlightDraft, response: CallOutcome): Next | null {
  if (response === null || response.kind !== "range") return refusal(storeFailure(response));
  const [kv] = response.kvs;
  flight.live = kv === undefined ? null : turn.decode(kv);
  return createNow(turn, flight);
}

/**
 * Processes a create: applies defaults, runs admission, prepares and validates the object by the rules of its kind, and
 * then writes it (registry/store.go, Create).
 */
export function createNow(turn: ServerTurn, flight: FlightDraft): Next | null {
  const request = flight.request as CreateRequest;
  const { resource, namespace, object: given } = request;
  const strategy = turn.strategyFor(resource, given);
  const placed = isPlaced(request)
    ? withMeta(given, { namespace })
    : isSent(request)
      ? inNamespace(given, undefined)
      : given;
  const owned = completed(turn, flight, strategy, placed);
  if (isStatus(owned)) return refusal(owned);
  const changed = reviewed(turn, flight, "mutating", "CREATE", admit(turn, flight, owned, null), null);
  if (changed.kind !== "passed") return haltRequest(turn, flight, changed, { kind: "create" });
  const admitted = changed.value!;
  const fresh = withSystemFields(turn, flight, admitted);
  const ready = strategy.prepareForCreate(fresh.metadata.name === "" ? withGeneratedName(fresh, 0) : fresh);
  // A kind that counts no generations keeps the one that its client has sent.
  const { generation } = given.metadata;
  const isKept = isSent(request) && Boolean(generation) && ready.metadata.generation === undefined;
  const named = stamped(turn, flight, strategy, isKept ? withMeta(ready, { generation: generation! }) : ready, null);
  const object =
    resource === DEFINITIONS ? withAcceptedNames(named, contextOf(turn, flight).list(DEFINITIONS, "")) : named;
  const errors = withSentErrors(flight, strategy, object, null, strategy.validate(object), given);
  const refused = invalidity(turn, object, resource, errors) ?? admissionRefusal(turn, flight, object, null);
  if (refused !== null) return refusal(refused);
  const said = reviewed(turn, flight, "validating", "CREATE", object, null);
  if (said.kind !== "passed") return haltRequest(turn, flight, said, { kind: "create" });
  // Only the store looks at a client's version, and only if it is a number.
  if (request.instead === undefined && !request.dryRun && /^0*[1-9]\d*$/.test(given.metadata.resourceVersion ?? ""))
    return refusal(versionSet());
  const large = sizeRefusal(turn, flight, object);
  if (large !== null) return refusal(large);
  const stored = toStorage(turn, flight, object);
  if (stored.kind !== "passed") return haltRequest(turn, flight, stored, { kind: "create" });
  const quotas = quotasFor(turn, flight, object);
  return quotas.length > 0 ? chargeNext(turn, flight, stored.value, quotas) : createCharged(turn, flight, stored.value);
}

/** Returns a new object with its defaults and its `managedFields`, or an error status if it cannot be decoded. */
function completed(turn: ServerTurn, flight: FlightDraft, strategy: Strategy, object: KubeObject): KubeObject | Status {
  const request = flight.request as CreateRequest;
  if (isSent(request)) return decodedObject(turn, flight, strategy, withoutSystemFields(object), null);
  const complete = strategy.defaults(object);
  return request.instead === undefined ? managed(turn, flight, strategy, complete, null) : complete;
}

/** Charges a new object to the first quota in the given list of names. The remaining quotas are charged afterwards. */
export function chargeNext(
  turn: ServerTurn,
  flight: FlightDraft,
  object: KubeObject,
  [name, ...left]: readonly string[],
): Next | null {
  const key = keyFor(object.metadata.namespace ?? "", name ?? "");
  const quota = mapGet(turn.cacheOf(QUOTAS)!.objects, key) ?? null;
  return attempt(turn, flight, { resource: QUOTAS, key, change: { kind: "quota", object, left } }, quota, true);
}

/**
 * Continues a create after all quotas have been charged for the object. A service first allocates its address and
 * ports.
 */
export function createCharged(turn: ServerTurn, flight: FlightDraft, object: KubeObject): Next | null {
  const { resource, dryRun } = flight.request as CreateRequest;
  const needed = resource === "services" && !dryRun ? planOfCreate(object as Service).before : [];
  if (needed.length > 0) return take(turn, flight, object, needed, { kind: "create" });
  return tryCreate(turn, flight, object, 0, null);
}

/** Sets the fields that only the server sets (rest/create.go, BeforeCreate; meta.go, FillObjectMetaSystemFields). */
function withSystemFields(turn: ServerTurn, flight: FlightDraft, object: KubeObject): KubeObject {
  return withMeta(withoutSystemFields(object), { uid: uidFor(turn, flight), creationTimestamp: timeOf(turn.wall) });
}

const SYSTEM_FIELDS = ["deletionTimestamp", "deletionGracePeriodSeconds", "resourceVersion", "generation", "selfLink"];

function withoutSystemFields(object: KubeObject): KubeObject {
  if (!SYSTEM_FIELDS.some((name) => name in object.metadata)) return object;
  return withoutMeta(object, ...(SYSTEM_FIELDS as Exclude<keyof ObjectMeta, "name">[]));
}

/** Makes a name from `generateName` (apiserver storage/names, SimpleNameGenerator). */
function withGeneratedName(object: KubeObject, tries: number): KubeObject {
  const { generateName, uid } = object.metadata;
  if (generateName === undefined || generateName === "") return object;
  const name = generateName.slice(0, GENERATED_BASE_MAX) + nameSuffix(`${uid}/${tries}`);
  return withMeta(object, { name });
}

/**
 * Asks the store to create an object. `allocation` holds the addresses and ports allocated for a service, which are
 * released if the create fails.
 */
export function tryCreate(
  turn: ServerTurn,
  flight: FlightDraft,
  object: KubeObject,
  tries: number,
  allocation: Allocation | null,
): Next | null {
  const { resource, dryRun } = flight.request as CreateRequest;
  if (dryRun) return tryDryCreate(turn, flight, object);
  const call = createIfAbsent(storeKey(resource, keyOf(object)), turn.encode(object));
  return askStore(turn, flight, { kind: "create", object, tries, allocation }, call);
}

/**
 * Completes a dry-run create, which is rejected only if the store already has an object with that name
 * (registry/dryrun.go, Create).
 */
function tryDryCreate(turn: ServerTurn, flight: FlightDraft, object: KubeObject): Next | null {
  const { resource } = flight.request as CreateRequest;
  if (mapGet(turn.cacheOf(resource)!.objects, keyOf(object)) === undefined) return dryCreated(turn, flight, object);
  return askStore(turn, flight, { kind: "dryCreate", object }, getKey(storeKey(resource, keyOf(object))));
}

/**
 * Handles the store's response to whether the name of a dry-run create is in use. After any store error, the name is
 * treated as free.
 */
export function dryCreateAnswered(
  turn: ServerTurn,
  flight: FlightDraft,
  object: KubeObject,
  response: CallOutcome,
): Next | null {
  const kv = response?.kind === "range" ? response.kvs[0] : undefined;
  if (kv === undefined) return dryCreated(turn, flight, object);
  return refusal(nameTaken(flight, object, turn.decode(kv)));
}

function dryCreated(turn: ServerTurn, flight: FlightDraft, object: KubeObject): Next {
  return answer(createdResponse(turn, flight, isSent(flight.request) ? withDryAllocation(turn, object) : object));
}

function nameTaken(flight: FlightDraft, object: KubeObject, existing: KubeObject | undefined): Status {
  const status = alreadyExists((flight.request as CreateRequest).resource, object.metadata.name);
  const isGoing = existing !== undefined && isDeleting(existing);
  return isGoing ? { ...status, message: `object is being deleted: ${status.message}` } : status;
}

function createdResponse(turn: ServerTurn, flight: FlightDraft, object: KubeObject): ApiResponse {
  const response = objectResponse(object, warningsOf(turn, flight, object));
  return (flight.request as CreateRequest).instead === undefined || response.kind !== "object"
    ? response
    : { ...response, isNew: true };
}

/** Handles the store's response to a create: the object was created, its name is already in use, or the call failed. */
export function createAnswered(
  turn: ServerTurn,
  flight: FlightDraft,
  { object, tries, allocation }: Creating,
  response: CallOutcome,
): Next | null {
  if (response === null || response.kind !== "txn") return failed(turn, flight, object, allocation, response);
  if (response.succeeded) {
    turn.note(note.created);
    const stored = atRevision(object, response.revision);
    return answer(createdResponse(turn, flight, stored));
  }
  const request = flight.request as CreateRequest;
  if (request.instead !== undefined) {
    // Somebody else has created it meanwhile, so the request changes that object.
    flight.request = request.instead;
    return beginWrite(turn, flight, request.resource, keyOf(object));
  }
  const isGenerated = request.object.metadata.name === "";
  if (isGenerated && tries + 1 < NAME_TRIES_MAX) {
    turn.note(note.nameGeneratedAgain);
    return tryCreate(turn, flight, withGeneratedName(object, tries + 1), tries + 1, allocation);
  }
  turn.note(note.createExists);
  const kv = valueInstead(response);
  return revert(turn, flight, object, allocation, refusal(nameTaken(flight, object, kv && turn.decode(kv))));
}
