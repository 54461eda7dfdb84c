/** Checks the schema in a definition (apiextensions-apiserver apis/apiextensions/validation). */

import { isObject, memoized } from "../../../kernel/index.ts";
import type { Json } from "../../../machinery/kinds/index.ts";
import { ownField } from "../../../machinery/meta.ts";
import { validateOneOf } from "../common.ts";
import { type Errors, forbidden, invalid, notSupported, required } from "../fields.ts";
import { pruned } from "./complete.ts";
import { validateEmbedded, validateResource } from "./embedded.ts";
import type { SchemaLibraries } from "./libraries.ts";
import { combinedSchemas, innerSchemas, type JsonObject, META_FIELDS, type Schema, someSchema } from "./schema.ts";
import { hasKeyword, keywordsOf, structuralErrors, wrongType } from "./structural.ts";
import { validate } from "./validate.ts";

/**
 * Validates the OpenAPI schema in a CustomResourceDefinition. `hasStatus` is true if a version with this schema has the
 * `status` subresource.
 */
export function validateSchema(
  schema: Schema,
  path: string,
  hasStatus: boolean,
  libraries: SchemaLibraries,
  errors: Errors,
): void {
  const known = knownErrors(libraries)(schema);
  const key = `${hasStatus} ${path}`;
  if (!known.has(key)) known.set(key, schemaErrors(schema, path, hasStatus, libraries));
  for (const error of known.get(key)!) errors.push(error);
}

/** The errors of each schema are remembered, because every run of an operator installs the same megabytes of them. */
const knownErrors = memoized((_libraries: SchemaLibraries) => memoized((_schema: Schema) => new Map<string, Errors>()));

function schemaErrors(schema: Schema, path: string, hasStatus: boolean, libraries: SchemaLibraries): Errors {
  const errors: Errors = [];
  if (hasStatus) validateRootWithStatus(schema, path, errors);
  if (schema.nullable === true) errors.push(forbidden(`${path}.nullable`, "nullable cannot be true at the root"));
  const isReadable = !someSchema(schema, isUnsupported);
  const found = isReadable ? structuralErrors(schema, path, libraries) : [];
  if (isReadable && found.length === 0) validateDefaults(schema, path, true, null, libraries, found);
  validateKeywords(schema, path, { isRoot: true, isInMeta: false, noDefaults: "" }, found);
  for (const error of found) errors.push(error);
  if (isReadable && found.length === 0) errors.push(...(libraries.rules?.check(schema, path) ?? []));
  // Every other unsupported keyword has an error of its own.
  if (!isReadable && errors.length === 0) errors.push(invalid(path, "", "OpenAPIV3Schema 'schema' is not supported"));
  return errors;
}

const UNSUPPORTED = ["id", "additionalItems", "patternProperties", "definitions", "dependencies", "$ref"];

function isUnsupported(schema: Schema): boolean {
  if (Array.isArray(schema.items) || schema["x-kubernetes-preserve-unknown-fields"] === false) return true;
  return hasKeyword(schema, "$schema") || UNSUPPORTED.some((name) => hasKeyword(schema, name));
}

/**
 * The keywords that are allowed at the root of a schema if the status subresource is enabled, by their Go field names.
 */
const AT_ROOT =
  "Description Type Format Title Maximum ExclusiveMaximum Minimum ExclusiveMinimum MaxLength MinLength Pattern MaxItems MinItems UniqueItems MultipleOf Required Items Properties ExternalDocs Example XPreserveUnknownFields XValidations";

/**
 * Restricts the keywords at the root of a schema that has the status subresource. The status is validated against its
 * own part of the schema only, so the root must not relate it to other fields.
 */
function validateRootWithStatus(schema: Schema, path: string, errors: Errors): void {
  const allowed = AT_ROOT.toLowerCase().split(" ");
  const isAllowed = (name: string) => allowed.includes(name.replace(/-kubernetes|-/g, "").toLowerCase());
  const where = "at the root of the schema if the status subresource is enabled";
  if (schema.type && schema.type !== "object")
    errors.push(wrongType(schema, path, `only "object" is allowed as the type ${where}`));
  else if (!keywordsOf(schema).every(isAllowed))
    errors.push(invalid(path, schema, `only [${AT_ROOT}] fields are allowed ${where}`));
}

// ---- Keywords

interface Place {
  readonly isRoot: boolean;
  /** Whether the schema describes a part of a resource's `apiVersion`, `kind` or `metadata`. */
  readonly isInMeta: boolean;
  /** The reason why the schema must not have a default at this position, or "" if it may have one. */
  readonly noDefaults: string;
}

const TYPES = ["array", "boolean", "integer", "number", "object", "string"];

function validateKeywords(schema: Schema, path: string, place: Place, errors: Errors): void {
  const { type = "", additionalProperties = true } = schema;
  const isEmbedded = schema["x-kubernetes-embedded-resource"] === true;
  const forbid = (name: string, detail: string) => errors.push(forbidden(`${path}.${name}`, detail));
  if (type !== "" && !TYPES.includes(type)) errors.push(notSupported(`${path}.type`, type, TYPES));
  if (place.noDefaults !== "" && hasKeyword(schema, "default"))
    forbid("default", `must not be set ${place.noDefaults}`);
  for (const name of UNSUPPORTED) if (hasKeyword(schema, name)) forbid(name, `${name} is not supported`);
  if (type === "null") forbid("type", "type cannot be set to null, use nullable as an alternative");
  if (Array.isArray(schema.items)) forbid("items", "items must be a schema object and not an array");
  if (place.isInMeta && isEmbedded)
    forbid("x-kubernetes-embedded-resource", "must not be used inside of resource meta");
  if (schema.uniqueItems === true)
    forbid("uniqueItems", "uniqueItems cannot be set to true since the runtime complexity becomes quadratic");
  if (additionalProperties !== true && hasKeyword(schema, "properties"))
    forbid("additionalProperties", "additionalProperties and properties are mutual exclusive");
  const below = place.isRoot ? { ...place, isRoot: false } : place;
  for (const [at, inner] of [...innerSchemas(schema), ...combinedSchemas(schema)]) {
    const meta = place.isRoot || isEmbedded ? META_FIELDS.find((name) => at === `properties[${name}]`) : undefined;
    let own = below;
    if (meta !== undefined)
      own = { ...below, isInMeta: true, noDefaults: place.isRoot ? `in top-level ${meta}` : below.noDefaults };
    else if (place.isInMeta && at === "additionalProperties")
      own = { ...below, noDefaults: "inside additionalProperties applying to object metadata" };
    validateKeywords(inner, `${path}.${at}`, own, errors);
  }
  if (schema["x-kubernetes-preserve-unknown-fields"] === false)
    errors.push(invalid(`${path}.x-kubernetes-preserve-unknown-fields`, false, "must be true or undefined"));
  validateMapType(schema, path, errors);
  validateListType(schema, path, errors);
}

const MAP_TYPE = "x-kubernetes-map-type";
const LIST_TYPE = "x-kubernetes-list-type";
const KEYS = "x-kubernetes-list-map-keys";

function validateMapType(schema: Schema, path: string, errors: Errors): void {
  const kind = schema[MAP_TYPE];
  if (kind === undefined) return;
  if (schema.type !== "object") errors.push(wrongType(schema, path, `must be object if ${MAP_TYPE} is specified`));
  validateOneOf(kind, ["atomic", "granular"], `${path}.${MAP_TYPE}`, errors);
}

function validateListType(schema: Schema, path: string, errors: Errors): void {
  const kind = schema[LIST_TYPE];
  const items: Schema | undefined = isObject(schema.items) ? schema.items : undefined;
  if (kind !== undefined && schema.type !== "array")
    errors.push(wrongType(schema, path, `must be array if ${LIST_TYPE} is specified`));
  else if (kind === "set" && items !== undefined) {
    const isAtomic =
      items.type === "object"
        ? items[MAP_TYPE] === "atomic"
        : items.type !== "array" || (items[LIST_TYPE] ?? "atomic") === "atomic";
    const field = `${path}.items.${items.type === "object" ? MAP_TYPE : LIST_TYPE}`;
    if (!isAtomic)
      errors.push(invalid(field, items[LIST_TYPE], `must be atomic as item of a list with ${LIST_TYPE}=set`));
  }
  validateOneOf(kind, ["atomic", "set", "map"], `${path}.${LIST_TYPE}`, errors);
  if (kind !== "map" && hasKeyword(schema, KEYS)) {
    const field = `${path}.${LIST_TYPE}`;
    const detail = `must be map if ${KEYS} is non-empty`;
    errors.push(kind === undefined ? required(field, detail) : invalid(field, kind, detail));
  }
  if (kind === "map") validateListKeys(schema, items, path, errors);
  if ((kind === "map" || kind === "set") && items?.nullable === true)
    errors.push(forbidden(`${path}.items.nullable`, `cannot be nullable when ${LIST_TYPE} is ${kind}`));
}

function validateListKeys(schema: Schema, items: Schema | undefined, path: string, errors: Errors): void {
  const keys = schema[KEYS] ?? [];
  const parent = `if parent array's ${LIST_TYPE} is map`;
  if (keys.length === 0) errors.push(required(`${path}.${KEYS}`, `must not be empty if ${LIST_TYPE} is map`));
  if (items === undefined) errors.push(required(`${path}.items`, `must have a schema if ${LIST_TYPE} is map`));
  else if (items.type !== "object")
    errors.push(invalid(`${path}.items.type`, items.type ?? "", `must be object ${parent}`));
  if (items?.type !== "object") return;
  keys.forEach((key, i) => {
    const field = ownField(items.properties, key);
    const at = `${path}.items.properties[${key}]`;
    const because = `this property is in ${KEYS}, so it`;
    if (field === undefined)
      errors.push(invalid(`${path}.${KEYS}`, keys, "entries must all be names of item properties"));
    else if (field.type === "array" || field.type === "object")
      errors.push(invalid(`${at}.type`, items.type, `must be a scalar type ${parent}`));
    if (keys.indexOf(key) < i) errors.push(invalid(`${path}.${KEYS}`, keys, "must not contain duplicate entries"));
    if (field !== undefined && !items.required?.includes(key) && !hasKeyword(field, "default"))
      errors.push(required(`${at}.default`, `${because} must have a default or be a required property`));
    if (field?.nullable === true) errors.push(forbidden(`${at}.nullable`, `${because} cannot be nullable`));
  });
}

// ---- Defaults (apiserver/schema/defaulting/validation.go)

/** Wraps a value in an object that has it at its proper position under `apiVersion`, `kind` or `metadata`. */
type InMeta = (value: Json) => JsonObject;

function validateDefaults(
  schema: Schema,
  path: string,
  isRoot: boolean,
  inMeta: InMeta | null,
  libraries: SchemaLibraries,
  errors: Errors,
): void {
  const isResource = isRoot || schema["x-kubernetes-embedded-resource"] === true;
  const around = isResource ? null : inMeta;
  if (hasKeyword(schema, "default")) validateDefault(schema, `${path}.default`, isResource, around, libraries, errors);
  if (schema.items !== undefined)
    validateDefaults(schema.items, `${path}.items`, false, around && ((item) => around([item])), libraries, errors);
  for (const [name, field] of Object.entries(schema.properties ?? {})) {
    const inObject: InMeta = (value) => ({ [name]: value });
    const own =
      isResource && META_FIELDS.includes(name) ? inObject : around && ((value: Json) => around(inObject(value)));
    validateDefaults(field, `${path}.properties[${name}]`, false, own, libraries, errors);
  }
}

function validateDefault(
  schema: Schema,
  path: string,
  isResource: boolean,
  inMeta: InMeta | null,
  libraries: SchemaLibraries,
  errors: Errors,
): void {
  const value = schema.default!;
  const found: Errors = [];
  if (inMeta === null) {
    if (pruned(schema, value, isResource) !== value) errors.push(invalid(path, value, "must not have unknown fields"));
    validateEmbedded(isResource ? { ...schema, "x-kubernetes-embedded-resource": true } : schema, value, path, found);
  } else {
    const problems: Errors = [];
    validateResource({ apiVersion: "v1", kind: "Any", ...inMeta(value) }, "", problems);
    const text = problems.map(({ field, message }) => `${field}: ${message}`).join(", ");
    if (problems.length > 0)
      found.push(invalid(path, value, `must result in valid metadata: ${problems.length > 1 ? `[${text}]` : text}`));
  }
  if (found.length === 0) validate(schema, value, path, found, undefined, libraries);
  // A default has to pass the rules both in an update that keeps it and in a new object.
  for (const old of [value, undefined])
    if (found.length === 0)
      found.push(
        ...(libraries.rules?.validate(schema, value, old, { isRoot: isResource, path, ratchets: false }).errors ?? []),
      );
  errors.push(...found);
}
