/**
 * A write of a custom resource is admitted and checked in the version of its URL, and stored in the storage version
 * (apiextensions-apiserver pkg/apiserver/customresource_handler.go).
 */

import { canonicalJson } from "../../kernel/equality.ts";
import { uidFrom } from "../../machinery/hash.ts";
import type { KubeObject } from "../../machinery/kinds/index.ts";
import { isDeleting } from "../../machinery/meta.ts";
import { forbidden } from "../../machinery/status.ts";
import { type Outcome, passed, refused } from "../admission/dynamic/types.ts";
import { callFor, definitionFor } from "../conversion-calls.ts";
import {
  conversionReview,
  convertedAtOnce,
  convertedBy,
  fromStorage,
  storageVersion,
} from "../kinds/custom/conversion.ts";
import type { ServerTurn } from "../turn.ts";
import type { Flight } from "../types.ts";
import { plainFailure } from "./answers.ts";

/**
 * Converts an object of the request's resource to `apiVersion`. If the resource has no CustomResourceDefinition, the
 * object is returned unchanged.
 */
export function converted(
  turn: ServerTurn,
  flight: Flight,
  object: KubeObject,
  apiVersion: string,
): Outcome<KubeObject> {
  const definition = turn.definitionOf(flight.request.resource);
  const objects = definition === undefined ? [object] : convertedAtOnce(definition, [object], apiVersion);
  if (objects !== null) return passed(objects[0]!);
  const task = { definition: definition!, objects: [object], apiVersion };
  // A create that begins again may make another UID and name, so the answer counts for all that have this content.
  const isNew = flight.request.verb === "create";
  const { labels, annotations, uid } = object.metadata;
  const content = canonicalJson({ ...object, metadata: { labels, annotations, uid: isNew ? "" : uid } });
  const key = uidFrom(`${flight.id} ${apiVersion} ${content}`);
  const review = flight.reviews?.find((one) => one.key === key);
  if (review === undefined) {
    const call = callFor(turn, task);
    if ("code" in call) return refused(call);
    return { kind: "ask", ask: { key, call, review: () => conversionReview(task, key) } };
  }
  const fixed =
    object.metadata.generateName === undefined ? (["name", "namespace"] as const) : (["namespace"] as const);
  const result = convertedBy(task, key, review.outcome, isNew ? fixed : undefined);
  return typeof result === "string" ? refused(plainFailure(result)) : passed(result[0]!);
}

/** Converts a stored object to the request's API version. */
export function toRequested(turn: ServerTurn, flight: Flight, object: KubeObject): Outcome<KubeObject> {
  const definition = definitionFor(turn, flight.request);
  if (definition === undefined) return passed(object);
  return converted(turn, flight, fromStorage(definition, object), flight.request.apiVersion!);
}

/** Converts the object of a request to the storage version. */
export function toStorage(turn: ServerTurn, flight: Flight, object: KubeObject): Outcome<KubeObject> {
  const { request } = flight;
  const definition = definitionFor(turn, request);
  if (definition === undefined) return passed(object);
  if (request.verb !== "create" || !isDeleting(definition))
    return converted(turn, flight, object, storageVersion(definition));
  const why = "create not allowed while custom resource definition is terminating";
  return refused(forbidden(request.resource, object.metadata.name, why));
}
