/**
 * Handles objects that clients send over HTTP. The server decodes them as Go does, and returns errors and warnings
 * about them. Objects from the cluster's own components need no decoding, and are only validated.
 */

import { copyWith } from "../../kernel/index.ts";
import type { ApiRequest, Status } from "../../machinery/api.ts";
import type { Json, KubeObject, ObjectMeta } from "../../machinery/kinds/index.ts";
import { badRequest, invalid } from "../../machinery/status.ts";
import { timeOf } from "../../machinery/time.ts";
import { structOfKind } from "../../machinery/types/index.ts";
import { pruned } from "../kinds/custom/complete.ts";
import { type Definition, versionOf } from "../kinds/custom/schema.ts";
import { typeErrorsOf } from "../kinds/decoding.ts";
import { invalidAll } from "../kinds/fields.ts";
import { pathSegment } from "../kinds/names.ts";
import { canonical, encoded, keepingUnchanged, withoutDisabled } from "../kinds/stored/forms.ts";
import type { FieldError, Strategy } from "../strategy.ts";
import type { ServerTurn } from "../turn.ts";
import type { Flight } from "../types.ts";
import { warn } from "../warnings.ts";
import { plainFailure } from "./answers.ts";
import { managed } from "./managing.ts";

/** Whether the request has come over http. */
export function isSent(request: ApiRequest): boolean {
  return "fieldValidation" in request;
}

/**
 * Decodes the object of a client's request, or the result of its patch, and returns it in canonical form with its
 * defaults and `managedFields`. Returns an error status if decoding fails.
 *
 * @param old the stored object and its encoded form, or null if there is none
 */
export function decodedObject(
  turn: ServerTurn,
  flight: Flight,
  strategy: Strategy,
  asked: KubeObject,
  old: { readonly stored: KubeObject; readonly encoded: KubeObject } | null,
): KubeObject | Status {
  const request = flight.request.verb === "create" ? (flight.request.instead ?? flight.request) : flight.request;
  const struct = structOfKind(asked.apiVersion, asked.kind);
  const { object, unknown, unparsed, hasDisabled } = canonical(asked);
  const error = (struct === undefined ? undefined : typeErrorsOf(struct, asked)[0]?.message) ?? unparsed[0];
  if (error !== undefined) return undecodable(request, asked, error);
  // The HTTP layer has removed those of other bodies.
  if (request.verb === "patch" && request.type === "json" && request.fieldValidation !== "Ignore") {
    const texts = (undeclaredFields(turn, request, asked) ?? unknown).map((field) => `unknown field "${field}"`);
    if (request.fieldValidation === "Strict" && texts.length > 0)
      return undecodable(request, asked, `strict decoding error: ${texts.join(", ")}`);
    for (const text of texts) warn(flight, text);
  }
  const complete = strategy.defaults(object);
  const seen = encoded(complete);
  const isApply = request.verb === "patch" && request.type === "apply";
  const kept = hasDisabled ? withoutDisabled(complete) : complete;
  const result =
    old === null ? kept : keepingUnchanged(kept, old.stored, [hasDisabled ? encoded(kept) : seen, old.encoded]);
  if (isApply) return result;
  // An empty list, which takes all managers away, is not a part of the canonical form.
  const listed = asked.metadata.managedFields?.length === 0 ? { ...seen.metadata, managedFields: [] } : seen.metadata;
  const { managedFields } = managed(
    turn,
    flight,
    strategy,
    { ...seen, metadata: listed },
    old?.encoded ?? null,
  ).metadata;
  const { managedFields: _, ...others } = result.metadata;
  return copyWith(result, {
    metadata: managedFields === undefined ? others : Object.assign(others, { managedFields }),
  });
}

/**
 * Returns the paths of an object's fields that the schema of its custom resource does not declare, or undefined if the
 * object has no such schema.
 */
function undeclaredFields(turn: ServerTurn, request: ApiRequest, object: KubeObject): readonly string[] | undefined {
  const definition = turn.definitionOf(request.resource) as Definition | undefined;
  const schema = definition && versionOf(definition, request.apiVersion)?.schema?.openAPIV3Schema;
  if (schema === undefined) return undefined;
  const unknown: string[] = [];
  pruned(schema, object as unknown as Json, true, unknown);
  return unknown;
}

/** The answer to an object that Go cannot read (endpoints/handlers: rest.go, transformDecodeError; patch.go). */
export function undecodable(request: ApiRequest, object: KubeObject, error: string): Status {
  const { apiVersion, kind, metadata } = object;
  if (request.verb !== "patch")
    return badRequest(`${kind} in version "${apiVersion.split("/").at(-1)}" cannot be handled as a ${kind}: ${error}`);
  if (request.type === "apply") {
    const place = `${metadata.namespace ?? ""}/${metadata.name}; ${apiVersion}, Kind=${kind}`;
    return plainFailure(`failed to convert new object (${place}) to proper version: ${error}`);
  }
  const message = `Invalid value: ${JSON.stringify(JSON.stringify(object))}: ${error}`;
  return invalid("", "", "", [{ field: "patch", reason: "FieldValueInvalid", message }]);
}

/** The answer to an object whose name is not that of the URL (endpoints/handlers/rest.go, checkName). */
export function wrongName(given: string | undefined, name: string): Status {
  return badRequest(
    given
      ? `the name of the object (${given}) does not match the name on the URL (${name})`
      : `the name of the object (${name} based on URL) was undeterminable: name must be provided`,
  );
}

/**
 * Applies the metadata of a client's update. The client's deletion fields are kept, so that validation can reject them,
 * and the client can remove `generateName` (rest/update.go, BeforeUpdate).
 *
 * @param kept the object with all metadata restored that a component could not change
 */
export function withSentMeta(kept: KubeObject, { metadata: sent }: KubeObject): KubeObject {
  const { selfLink: _, generateName: __, ...metadata } = kept.metadata as ObjectMeta & { readonly selfLink?: string };
  const { deletionTimestamp, deletionGracePeriodSeconds } = sent;
  return {
    ...kept,
    metadata: {
      ...(deletionTimestamp === undefined ? {} : { deletionTimestamp }),
      ...metadata,
      ...(deletionGracePeriodSeconds === undefined ? {} : { deletionGracePeriodSeconds }),
      ...(sent.generateName === undefined ? {} : { generateName: sent.generateName }),
    },
  };
}

/** The kinds whose deletion is answered with the object (ReturnDeletedObject of pkg/registry). */
const RETURNED: readonly string[] = [
  "Namespace",
  "PersistentVolume",
  "PersistentVolumeClaim",
  "Pod",
  "PodTemplate",
  "ResourceQuota",
  "Service",
  "ServiceAccount",
  "CSIDriver",
  "CSINode",
  "StorageClass",
  "VolumeAttachment",
  "VolumeAttributesClass",
  "DeviceClass",
  "ResourceClaim",
  "ResourceClaimTemplate",
  "ResourceSlice",
];

/** Whether the client gets the object that its request has removed, and not a status. */
export function getsRemoved(request: ApiRequest, { apiVersion, kind }: KubeObject): boolean {
  const isBuiltIn = structOfKind(apiVersion, kind) !== undefined;
  return request.verb === "delete" && request.dryRun !== undefined && isBuiltIn && RETURNED.includes(kind);
}

/**
 * Applies the strategy's `stamp` rule, which adds values such as timestamps, if a client has sent the object over HTTP.
 */
export function stamped(
  turn: ServerTurn,
  { request }: Flight,
  strategy: Strategy,
  object: KubeObject,
  old: KubeObject | null,
): KubeObject {
  if (!isSent(request)) return object;
  return strategy.stamp?.(object, old, timeOf(turn.wall), request.verb === "create" ? request.object : null) ?? object;
}

/**
 * Returns `errors` plus those of the strict validation, which applies to requests over HTTP and to the writes of the
 * cluster's own components. If an object from a client is valid, adds its warnings to the request.
 *
 * @param written the object before it was converted to canonical form
 */
export function withSentErrors(
  flight: Flight,
  strategy: Strategy,
  object: KubeObject,
  old: KubeObject | null,
  errors: readonly FieldError[],
  written: KubeObject,
): readonly FieldError[] {
  const { request } = flight;
  const isStrict = isSent(request) || flight.user.startsWith("system:");
  if (!isStrict || errors.some(({ reason }) => reason === "FieldValueTypeInvalid")) return errors;
  const { subresource, apiVersion = object.apiVersion } = request as Extract<ApiRequest, { verb: "update" }>;
  const all = [...errors, ...(strategy.validateSent?.(object, old, { subresource, apiVersion, written }) ?? [])];
  const { generateName } = object.metadata;
  if (old !== null && generateName && generateName !== old.metadata.generateName)
    invalidAll(all, "metadata.generateName", generateName, pathSegment(`${generateName}a`));
  if (all.length === 0 && subresource === "" && isSent(request))
    for (const text of strategy.warnings?.(object, old) ?? []) warn(flight, text);
  return all;
}

/**
 * The maximum size of an etcd request, and the maximum size of a message that its client sends (--max-request-bytes;
 * clientv3, MaxCallSendMsgSize).
 */
const STORED_BYTES_MAX = 1.5 * 1024 * 1024;
const SENT_BYTES_MAX = 2 * 1024 * 1024;

/**
 * Returns an error status if a client's object is too large for the store, or null. The size is measured as JSON, which
 * is larger than protobuf, so ConfigMaps and Secrets are exempt; they have a lower limit of their own.
 */
export function sizeRefusal(turn: ServerTurn, { request }: Flight, object: KubeObject): Status | null {
  if (!isSent(request) || request.resource === "configmaps" || request.resource === "secrets") return null;
  if (turn.encode(object).length <= STORED_BYTES_MAX) return null;
  // The real server tries again without the managers (endpoints/handlers, isTooLargeError).
  const { managedFields: _, ...metadata } = object.metadata;
  const bytes = turn.encode({ ...object, metadata }).length;
  if (bytes <= STORED_BYTES_MAX) return null;
  const exhausted = `rpc error: code = ResourceExhausted desc = trying to send message larger than max (${bytes} vs. ${SENT_BYTES_MAX})`;
  return plainFailure(bytes > SENT_BYTES_MAX ? exhausted : "etcdserver: request is too large");
}
