/** Converts custom resources between their versions (apiextensions-apiserver pkg/apiserver/conversion). */

import { isObject, memoized } from "../../../kernel/index.ts";
import type { ReviewOutcome } from "../../../machinery/api.ts";
import type { Json, KubeObject, StringMap } from "../../../machinery/kinds/index.ts";
import type { Errors } from "../fields.ts";
import { validateAnnotations, validateLabels } from "../meta.ts";
import { REVIEW_VERSIONS } from "./client-config.ts";
import { defaulted, pruned } from "./complete.ts";
import {
  type Definition,
  type JsonObject,
  type Schema,
  type ServiceReference,
  storedVersionOf,
  versionOf,
} from "./schema.ts";

export function hasWebhook(definition: KubeObject): boolean {
  return (definition as Definition).spec.conversion?.strategy === "Webhook";
}

/**
 * Returns the Service of a definition's conversion webhook, or undefined if the webhook is not reached through a
 * Service.
 */
export function conversionService(definition: KubeObject): ServiceReference | undefined {
  return (definition as Definition).spec.conversion?.webhook?.clientConfig?.service;
}

/**
 * Returns a copy of a CustomResourceDefinition with the conversion strategy `None`. The copy still names the webhook's
 * Service. Strategies are cached per definition object, so the same definition always gives the same copy.
 */
export const withoutWebhook = memoized((definition: KubeObject): KubeObject => {
  const { spec } = definition as Definition;
  return { ...definition, spec: { ...spec, conversion: { ...spec.conversion, strategy: "None" } } } as Definition;
});

/** The version in which objects are written to the store: `example.com/v1`. */
export function storageVersion(definition: KubeObject): string {
  return `${(definition as Definition).spec.group}/${storedVersionOf(definition as Definition)?.name}`;
}

function schemaOf(definition: KubeObject, apiVersion: string): Schema | undefined {
  return versionOf(definition as Definition, apiVersion)?.schema?.openAPIV3Schema;
}

/**
 * Caches each stored custom resource object as it looks after the current schema has pruned and defaulted it (see
 * `fromStorage`), because lists and watches read the same objects many times.
 */
const READ = new WeakMap<KubeObject, readonly [definition: KubeObject, read: KubeObject]>();

/**
 * Returns a stored object as the current schema of its version presents it: with new defaults applied, and without the
 * fields that the schema no longer has.
 */
export function fromStorage(definition: KubeObject, object: KubeObject): KubeObject {
  const known = READ.get(object);
  if (known?.[0] === definition) return known[1];
  const schema = schemaOf(definition, object.apiVersion);
  if (schema === undefined) return object;
  const read = defaulted(schema, pruned(schema, object as unknown as Json, true)) as unknown as KubeObject;
  READ.set(object, [definition, read]);
  return read;
}

/** Removes the fields of a converted object that its new version does not have. Defaults are not applied. */
function prunedTo(definition: KubeObject, object: KubeObject): KubeObject {
  const schema = schemaOf(definition, object.apiVersion);
  return schema === undefined ? object : (pruned(schema, object as unknown as Json, true) as unknown as KubeObject);
}

/** Returns the objects converted to `apiVersion`, or null if the conversion needs a call to the webhook. */
export function convertedAtOnce(
  definition: KubeObject,
  objects: readonly KubeObject[],
  apiVersion: string,
): readonly KubeObject[] | null {
  if (objects.every((object) => object.apiVersion === apiVersion)) return objects;
  if (hasWebhook(definition)) return null;
  return objects.map((object) =>
    object.apiVersion === apiVersion ? object : prunedTo(definition, { ...object, apiVersion }),
  );
}

/**
 * A batch of custom resource objects to convert to another API version, some of which need their definition's
 * conversion webhook.
 */
export interface ConversionTask {
  /** The definition that the server had when the conversion began. */
  readonly definition: KubeObject;
  readonly objects: readonly KubeObject[];
  readonly apiVersion: string;
}

function reviewVersion(definition: KubeObject): string {
  const offered = (definition as Definition).spec.conversion?.webhook?.conversionReviewVersions;
  return `apiextensions.k8s.io/${offered?.find((version) => REVIEW_VERSIONS.includes(version)) ?? "v1"}`;
}

/** The ConversionReview that the webhook gets. */
export function conversionReview({ definition, objects, apiVersion }: ConversionTask, uid: string): Json {
  const others = objects.filter((object) => object.apiVersion !== apiVersion) as unknown as readonly Json[];
  const request = { uid, desiredAPIVersion: apiVersion, objects: others };
  return { kind: "ConversionReview", apiVersion: reviewVersion(definition), request };
}

/**
 * Returns all objects of a conversion task in their new version, or an error message if the webhook call failed or its
 * response is not valid.
 *
 * @param fixed the metadata fields that the webhook must return unchanged
 */
export function convertedBy(
  { definition, objects, apiVersion }: ConversionTask,
  uid: string,
  outcome: ReviewOutcome,
  fixed: readonly Identity[] = ["name", "namespace", "uid"],
): readonly KubeObject[] | string {
  const asked = objects.filter((object) => object.apiVersion !== apiVersion);
  const hook = `conversion webhook for ${asked[0]!.apiVersion}, Kind=${asked[0]!.kind}`;
  if (outcome.kind === "failed") return `${hook} failed: ${outcome.message.replace(/^failed to call webhook: /, "")}`;
  const given = objectsIn(outcome.review, reviewVersion(definition), uid);
  if (typeof given === "string") return `${hook} failed: ${given}`;
  if (given.length !== asked.length) return `${hook} returned ${given.length} objects, expected ${asked.length}`;
  const results = new Map<KubeObject, KubeObject>();
  for (const [i, original] of asked.entries()) {
    const answered = isObject(given[i]) ? given[i] : {};
    const typeError = typeErrorOf(answered, apiVersion, original.kind);
    if (typeError !== null) return `${hook} returned invalid object at index ${i}: ${typeError}`;
    const metadata = isObject(answered["metadata"]) ? answered["metadata"] : {};
    const moved = fixed.find((name) => (metadata[name] ?? "") !== (original.metadata[name] ?? ""));
    if (moved !== undefined) {
      const values = `${original.metadata[moved] ?? ""} != ${metadata[moved] ?? ""}`;
      return `${hook} returned invalid object: must have the same ${moved === "uid" ? "UID" : moved}: ${values}`;
    }
    const restored = restoredMetadata(original, metadata);
    if (typeof restored === "string") return `${hook} returned invalid metadata: ${restored}`;
    results.set(original, prunedTo(definition, { ...answered, metadata: restored } as unknown as KubeObject));
  }
  return objects.map((object) => results.get(object) ?? object);
}

type Identity = "name" | "namespace" | "uid";

function typeName(apiVersion: Json | undefined, kind: Json | undefined): string {
  return `${apiVersion ?? "/"}, Kind=${kind ?? ""}`;
}

/**
 * Returns the converted objects in a ConversionReview response, or an error message. Only a v1 response must state its
 * kind and the request's UID.
 */
function objectsIn(review: Json, version: string, uid: string): readonly Json[] | string {
  const { apiVersion, kind, response }: JsonObject = isObject(review) ? review : {};
  const isStrict = version.endsWith("/v1");
  if (isStrict && (apiVersion !== version || kind !== "ConversionReview"))
    return `expected webhook response of ${typeName(version, "ConversionReview")}, got ${typeName(apiVersion, kind)}`;
  if (!isObject(response)) return "no response provided";
  if (isStrict && response["uid"] !== uid)
    return `expected response.uid="${uid}", got ${JSON.stringify(response["uid"] ?? "")}`;
  const { status = "", message }: JsonObject = isObject(response["result"]) ? response["result"] : {};
  if (status !== "Success") return message ? String(message) : `response.result.status was '${status}', not 'Success'`;
  return Array.isArray(response["convertedObjects"]) ? response["convertedObjects"] : [];
}

function typeErrorOf(object: JsonObject, apiVersion: string, kind: string): string | null {
  if (object["apiVersion"] !== apiVersion)
    return `invalid groupVersion (expected ${apiVersion}, received ${object["apiVersion"] ?? ""})`;
  return object["kind"] === kind ? null : `invalid kind (expected ${kind}, received ${object["kind"] ?? ""})`;
}

/**
 * Returns the original metadata with the labels and annotations from the webhook's response, or an error message if
 * they are not valid. A conversion webhook cannot change any other metadata.
 */
function restoredMetadata({ metadata }: KubeObject, answered: JsonObject): object | string {
  const restored: Record<string, unknown> = { ...metadata };
  const errors: Errors = [];
  for (const [name, validate] of [
    ["labels", validateLabels],
    ["annotations", validateAnnotations],
  ] as const) {
    const map = answered[name] ?? {};
    if (!isObject(map) || Object.values(map).some((value) => typeof value !== "string"))
      return `metadata.${name} must be a map of strings in converted object`;
    validate(map as StringMap, `metadata.${name}`, errors);
    if (Object.keys(map).length === 0) delete restored[name];
    else restored[name] = map;
  }
  return errors.length === 0 ? restored : errors.map(({ field, message }) => `${field}: ${message}`).join(", ");
}
