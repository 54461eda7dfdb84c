import { copyWith, isObject } from "../../kernel/index.ts";
import type { ApiResponse, PatchRequest, Status, UpdateRequest } from "../../machinery/api.ts";
import { jsonPatch } from "../../machinery/json-patch.ts";
import type { Json, KubeObject, Namespace, Scale } from "../../machinery/kinds/index.ts";
import { withMeta, withoutMeta } from "../../machinery/meta.ts";
import { mergePatch, strategicMergePatch } from "../../machinery/patch.ts";
import { resourceNamed } from "../../machinery/resources.ts";
import {
  badRequest,
  conflict,
  failure,
  invalid,
  notFound,
  objectResponse,
  uidConflict,
} from "../../machinery/status.ts";
import type { FieldType } from "../../machinery/types/index.ts";
import { definitionFor } from "../conversion-calls.ts";
import { encoded } from "../kinds/stored/forms.ts";
import { note } from "../notes.ts";
import type { FieldError, Strategy } from "../strategy.ts";
import type { ServerTurn } from "../turn.ts";
import type { Flight } from "../types.ts";
import { createdStatus, plainFailure, refusal } from "./answers.ts";
import { admissionRefusal, admit, invalidity } from "./chain.ts";
import { appliedTo, managed } from "./managing.ts";
import { halted, type Outcome } from "./outcome.ts";
import { reviewed } from "./reviews.ts";
import { scaled, scaleOf } from "./scale.ts";
import {
  decodedObject,
  isSent,
  sizeRefusal,
  stamped,
  undecodable,
  withSentErrors,
  withSentMeta,
  wrongName,
} from "./sent.ts";

type Updating = UpdateRequest | PatchRequest;

/** Decides the effect of an update or a patch on the stored object (registry/store.go, Update). */
export function updateOf(turn: ServerTurn, flight: Flight, request: Updating, existing: KubeObject | null): Outcome {
  const { resource, name } = request;
  const wanted = isUidChecked(turn, request, existing) ? uidOf(request) : null;
  if (wanted !== null && wanted !== (existing?.metadata.uid ?? "")) {
    turn.note(note.uidConflict);
    return refusal(uidConflict(resource, name, wanted, existing?.metadata.uid ?? ""));
  }
  if (existing === null) return withoutObject(turn, flight, request);
  const strategy = turn.strategyFor(resource, existing);
  // A client's patch is about the object as the client reads it.
  const live = isSent(request) ? encoded(existing) : existing;
  const asked = isApply(request)
    ? appliedTo(turn, flight, strategy, aboutWhole(request, live, strategy), live)
    : askedFor(request, live, strategy);
  if (asked === undefined) return refusal(failure("Invalid", 422, UNPROCESSABLE));
  if (isStatus(asked)) return refusal(asked);
  // The strategy of a custom resource has its own error for that.
  if (
    isSent(request) &&
    request.verb === "patch" &&
    asked.kind !== existing.kind &&
    (typeof asked.kind !== "string" || definitionFor(turn, request) === undefined)
  )
    return refusal(undecodable(request, asked, `the kind must stay ${existing.kind}`));
  const given = isSent(request)
    ? decodedObject(turn, flight, strategy, asked, { stored: existing, encoded: live })
    : completed(turn, flight, strategy, asked, existing);
  if (isStatus(given)) return refusal(given);
  const misnamed = nameError(request, given);
  if (misnamed !== null) return refusal(misnamed);
  const changed = reviewed(turn, flight, "mutating", "UPDATE", admit(turn, flight, given, existing), existing);
  if (changed.kind !== "passed") return halted(changed);
  const admitted = changed.value!;
  const stale = versionConflictOf(turn, request, strategy, admitted, existing);
  if (stale !== null) return refusal(stale);
  const ready = prepared(request, strategy, admitted, existing);
  const object = stamped(turn, flight, strategy, ready, existing);
  const found = errorsOf(request, strategy, object, existing);
  const errors = withSentErrors(flight, strategy, object, existing, found, asked);
  const error = invalidity(turn, object, resource, errors);
  if (error !== null) return refusal(error);
  const refused = admissionRefusal(turn, flight, object, existing);
  if (refused !== null) return refusal(refused);
  const said = reviewed(turn, flight, "validating", "UPDATE", object, existing);
  if (said.kind !== "passed") return halted(said);
  if (isRemovedByUpdate(object, existing)) {
    turn.note(note.deletedByUpdate);
    return { kind: "remove", object };
  }
  const large = sizeRefusal(turn, flight, object);
  if (large !== null) return refusal(large);
  if (request.subresource === "scale") turn.note(note.scaled);
  if (request.subresource === "finalize") turn.note(note.namespaceFinalized);
  // The store's object gets its defaults again when it is read.
  const isPartial = isSent(request) && request.subresource !== "";
  return { kind: "put", object: isPartial ? strategy.defaults(object) : object, thenRemove: false };
}

/** Returns an object that a cluster component has sent, with its defaults and its `managedFields`. */
function completed(
  turn: ServerTurn,
  flight: Flight,
  strategy: Strategy,
  asked: KubeObject,
  old: KubeObject,
): KubeObject {
  const complete = strategy.defaults(asked);
  return isApply(flight.request as Updating) ? complete : managed(turn, flight, strategy, complete, old);
}

/**
 * Decides the outcome of an update or a patch whose object does not exist. An apply creates the object, and so does a
 * client's update for some kinds. Any other request gets NotFound.
 */
function withoutObject(turn: ServerTurn, flight: Flight, request: Updating): Outcome {
  if (isApply(request) && request.subresource !== "scale") return appliedAnew(turn, flight, request);
  const { resource, name, namespace, subresource } = request;
  if (request.verb !== "update" || !isSent(request) || subresource !== "") return refusal(notFound(resource, name));
  const { object } = request;
  const misnamed = nameError(request, withMeta(object, { namespace: object.metadata.namespace || namespace }));
  if (misnamed !== null) return refusal(misnamed);
  return turn.strategyFor(resource, object).createsOnUpdate === true
    ? { kind: "create", object }
    : refusal(notFound(resource, name));
}

type ApplyRequest = PatchRequest & { readonly type: "apply" };

/**
 * Whether the request is a server-side apply. An apply that a cluster component sends to the `scale` subresource is not
 * one; it is merged instead.
 */
function isApply(request: Updating): request is ApplyRequest {
  return request.verb === "patch" && request.type === "apply" && (request.subresource !== "scale" || isSent(request));
}

/**
 * Rewrites an apply to the `scale` subresource as an apply to the replicas field of the whole object (managedfields,
 * ScaleHandler).
 */
function aboutWhole(request: ApplyRequest, { apiVersion, kind }: KubeObject, { scale }: Strategy): ApplyRequest {
  if (request.subresource !== "scale") return request;
  const given = request.patch as unknown as Scale;
  const bare = { apiVersion, kind, metadata: { name: given.metadata.name ?? request.name } };
  const whole = given.spec?.replicas === undefined ? bare : scaled(bare, given, scale);
  return { ...request, patch: whole as unknown as Json };
}

export function isStatus(value: KubeObject | Status): value is Status {
  return value.kind === "Status";
}

/**
 * Decides the outcome of an apply whose object does not exist: the object is created, unless the apply targets a
 * subresource.
 */
function appliedAnew(turn: ServerTurn, flight: Flight, request: ApplyRequest): Outcome {
  const config = request.patch as unknown as KubeObject;
  const object = appliedTo(turn, flight, turn.strategyFor(request.resource, config), request, null);
  if (isStatus(object)) return refusal(object);
  const { namespace = request.namespace, uid } = object.metadata;
  if (uid && isSent(request) && request.subresource === "") {
    const message = `uid mismatch: the provided object specified uid ${uid}, and no existing object was found`;
    return refusal(conflict(request.resource, request.name, message));
  }
  const misnamed = nameError(request, namespace === "" ? object : withMeta(object, { namespace }));
  if (request.subresource !== "") return refusal(notFound(request.resource, request.name));
  return misnamed === null ? { kind: "create", object } : refusal(misnamed);
}

/**
 * Whether the UID in a request is checked as a precondition. An update checks it even if it would create the object
 * (etcd3/store.go, GuaranteedUpdate). In a client's patch, a different UID is rejected as an invalid change instead.
 */
function isUidChecked(turn: ServerTurn, request: Updating, existing: KubeObject | null): boolean {
  if (request.verb === "patch") return existing !== null && (!isSent(request) || request.subresource === "scale");
  return (
    existing !== null || !isSent(request) || turn.strategyFor(request.resource, request.object).createsOnUpdate === true
  );
}

/** The UID that the object must have, or null if the request names none. */
function uidOf(request: Updating): string | null {
  const given = request.verb === "update" ? request.object : (request.patch as { metadata?: { uid?: unknown } } | null);
  const uid = given?.metadata?.uid;
  return typeof uid === "string" && uid !== "" ? uid : null;
}

/** The answer to a patch that cannot be applied (endpoints/handlers/patch.go, applyJSPatch). */
const UNPROCESSABLE = "the server rejected our request due to an error in our request";

/**
 * Returns the complete object that an update or a patch asks for, or an error status. Returns undefined if the patch
 * cannot be applied.
 */
function askedFor(request: Updating, existing: KubeObject, { scale, type }: Strategy): KubeObject | Status | undefined {
  const isScale = request.subresource === "scale";
  const asked =
    request.verb === "update" ? request.object : patched(request, isScale ? scaleOf(existing, scale) : existing, type);
  if (asked === undefined) return undefined;
  if (isScale && isSent(request) && asked.metadata.name !== request.name)
    return wrongName(asked.metadata.name, request.name);
  if (isScale)
    return scaled(existing, { ...asked, spec: { replicas: (asked as Scale).spec?.replicas ?? 0 } } as Scale, scale);
  return inNamespace(asked, existing.metadata.namespace);
}

/**
 * Gives an object the request's namespace if it has none, or removes its namespace if its kind is cluster-scoped
 * (EnsureObjectNamespaceMatchesRequestNamespace).
 */
export function inNamespace(object: KubeObject, namespace: string | undefined): KubeObject {
  if (namespace !== undefined) return object.metadata.namespace ? object : withMeta(object, { namespace });
  return object.metadata.namespace === undefined ? object : withoutMeta(object, "namespace");
}

/**
 * Applies a patch to the current object (apiserver endpoints/handlers/patch.go). Returns undefined if the result is not
 * an object.
 */
function patched({ type, patch }: PatchRequest, existing: KubeObject, fields: FieldType): KubeObject | undefined {
  const asked = APPLY[type](existing as unknown as Json, patch, fields) as unknown as KubeObject | undefined;
  if (!isObject(asked)) return undefined;
  // Decoding adds the kind, and reports metadata of the wrong type.
  if (asked.kind && asked.apiVersion && asked.metadata) return asked;
  const { apiVersion, kind } = existing;
  return {
    ...asked,
    apiVersion: asked.apiVersion || apiVersion,
    kind: asked.kind || kind,
    metadata: asked.metadata ?? { name: "" },
  };
}

type Apply = (target: Json, patch: Json, type: FieldType) => Json | undefined;
const APPLY: Readonly<Record<PatchRequest["type"], Apply>> = {
  merge: (target, patch) => mergePatch(target, patch),
  strategic: strategicMergePatch,
  json: (target, patch) => jsonPatch(target, patch),
  apply: (target, patch) => mergePatch(target, patch),
};

/**
 * Returns a BadRequest status if the object's name or namespace differs from the URL, or null. A request cannot rename
 * or move an object (endpoints/handlers/rest.go, checkName).
 */
function nameError({ name, namespace, resource }: Updating, { metadata }: KubeObject): Status | null {
  if (metadata.name !== name) return wrongName(metadata.name, name);
  if (resourceNamed(resource).namespaced && namespace !== "" && metadata.namespace !== namespace)
    return badRequest(
      `the namespace of the object (${metadata.namespace ?? ""}) does not match the namespace on the request (${namespace})`,
    );
  return null;
}

/**
 * Returns an error status if the object's `resourceVersion` does not allow the write, or null. It must equal the stored
 * version, but may be omitted for some kinds, in every patch and in every Scale (registry/store.go, Update;
 * customresource/etcd.go, scaleUpdatedObjectInfo).
 */
function versionConflictOf(
  turn: ServerTurn,
  request: Updating,
  strategy: Strategy,
  object: KubeObject,
  existing: KubeObject,
): Status | null {
  const { resource, name, verb, subresource } = request;
  const version = object.metadata.resourceVersion ?? "";
  if (version === "" || version === "0") {
    if (verb === "patch" || subresource === "scale" || strategy.resource.unconditionalUpdate) return null;
    const error = { field: "metadata.resourceVersion", reason: "FieldValueInvalid", message: "" };
    const message = "Invalid value: 0: must be specified for an update";
    return invalid(resource, resource.split(".")[0]!, name, [{ ...error, message }]);
  }
  if (version === existing.metadata.resourceVersion) return null;
  if (isSent(request) && !/^\d+$/.test(version)) return malformedVersion(version);
  turn.note(note.versionConflict);
  return conflict(resource, name);
}

export function malformedVersion(version: string): Status {
  return plainFailure(`strconv.ParseUint: parsing ${JSON.stringify(version)}: invalid syntax`);
}

/**
 * Restores the fields that the request cannot change. An ordinary update cannot change the status, and a status update
 * cannot change the spec (rest/update.go, BeforeUpdate).
 */
function prepared(request: Updating, strategy: Strategy, object: KubeObject, old: KubeObject): KubeObject {
  const { subresource } = request;
  const kept = isSent(request) ? withSentMeta(withKeptMeta(object, old), object) : withKeptMeta(object, old);
  if (subresource === "status") return strategy.prepareForStatusUpdate(kept, old);
  const own = subresource === "" ? undefined : strategy.subresource?.(subresource);
  return own === undefined ? strategy.prepareForUpdate(kept, old) : own.prepare(kept, old);
}

function errorsOf(
  { subresource }: Updating,
  strategy: Strategy,
  object: KubeObject,
  old: KubeObject,
): readonly FieldError[] {
  if (subresource === "status") return strategy.validateStatusUpdate(object, old);
  const own = subresource === "" ? undefined : strategy.subresource?.(subresource);
  return own === undefined ? strategy.validateUpdate(object, old) : own.validate(object, old);
}

/** Keeps the metadata that an update cannot change; the update need not repeat it (rest/update.go, BeforeUpdate). */
function withKeptMeta(object: KubeObject, { metadata: old }: KubeObject): KubeObject {
  const { metadata } = object;
  if (
    (metadata.uid !== undefined || old.uid === undefined) &&
    (old.creationTimestamp === undefined || metadata.creationTimestamp === old.creationTimestamp) &&
    metadata.generation === old.generation &&
    metadata.deletionTimestamp === old.deletionTimestamp &&
    metadata.deletionGracePeriodSeconds === old.deletionGracePeriodSeconds &&
    (metadata.generateName !== undefined || old.generateName === undefined)
  )
    return object;
  const kept: { -readonly [K in keyof KubeObject["metadata"]]: KubeObject["metadata"][K] } = copyWith(metadata, {});
  if (kept.uid === undefined && old.uid !== undefined) kept.uid = old.uid;
  if (old.creationTimestamp !== undefined) kept.creationTimestamp = old.creationTimestamp;
  if (old.generation === undefined) delete kept.generation;
  else kept.generation = old.generation;
  // An update can neither set nor change a deletion timestamp.
  if (old.deletionTimestamp === undefined) delete kept.deletionTimestamp;
  else kept.deletionTimestamp = old.deletionTimestamp;
  if (old.deletionGracePeriodSeconds === undefined) delete kept.deletionGracePeriodSeconds;
  else kept.deletionGracePeriodSeconds = old.deletionGracePeriodSeconds;
  if (kept.generateName === undefined && old.generateName !== undefined) kept.generateName = old.generateName;
  return copyWith(object, { metadata: kept });
}

/**
 * Whether an update removes the last finalizer of an object that is being deleted (registry/store.go,
 * ShouldDeleteDuringUpdate).
 */
function isRemovedByUpdate(object: KubeObject, { metadata: old }: KubeObject): boolean {
  if (old.deletionTimestamp === undefined) return false;
  if ((object.metadata.finalizers ?? []).length > 0) return false;
  // registry/core/namespace/storage, ShouldDeleteNamespaceDuringUpdate.
  if (object.kind === "Namespace" && ((object as Namespace).spec?.finalizers ?? []).length > 0) return false;
  return (old.deletionGracePeriodSeconds ?? 0) === 0;
}

/**
 * Builds the response to a successful update, patch or binding: the object with its warnings, the Scale for a request
 * to that subresource, or a 201 status for a binding.
 */
export function answerOfUpdate(turn: ServerTurn, flight: Flight, object: KubeObject): ApiResponse {
  const { request } = flight;
  if (request.verb === "create") return createdStatus();
  // The scale of a custom resource is taken from the converted object.
  if ("subresource" in request && request.subresource === "scale" && definitionFor(turn, request) === undefined)
    return objectResponse(scaleOf(object, turn.strategyFor(request.resource).scale));
  return objectResponse(object, warningsOf(turn, flight, object));
}

/**
 * Returns a warning for each unknown field in an object; the field itself is kept. Requests from system components are
 * skipped, because they contain no such fields, and so are HTTP requests, whose unknown fields are dropped.
 */
export function warningsOf(turn: ServerTurn, { user, request }: Flight, object: KubeObject): readonly string[] {
  if (user.startsWith("system:") || isSent(request) || ("subresource" in request && request.subresource !== ""))
    return NO_WARNINGS;
  const unknown = turn.strategyFor(request.resource, object).unknownFields(object);
  return unknown.length === 0 ? NO_WARNINGS : unknown.map((field) => `unknown field "${field}"`);
}

const NO_WARNINGS: readonly string[] = [];
