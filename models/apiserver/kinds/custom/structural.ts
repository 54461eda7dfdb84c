/**
 * A structural schema says the type of each field, and uses `allOf`, `anyOf`, `oneOf` and `not` only to restrict values
 * (apiextensions-apiserver apiserver/schema/validation.go, complete.go).
 */
import { deepEqual } from "../../../machinery/equality.ts";
import { ownField } from "../../../machinery/meta.ts";
import { type Errors, forbidden, invalid, required } from "../fields.ts";
import type { SchemaLibraries } from "./libraries.ts";
import { combinedSchemas, innerSchemas, keepsUnknown, type Schema } from "./schema.ts";

const ROOT = "at the root";

/** Returns the errors that make a schema non-structural, sorted by their text. */
export function structuralErrors(schema: Schema, path: string, libraries: SchemaLibraries): Errors {
  const errors: Errors = [];
  validateStructure(schema, path, ROOT, libraries, errors);
  for (const [at, combined] of combinedSchemas(schema))
    validateComplete(combined, `${path}.${at}`, schema, path, errors);
  const text = ({ field, message }: Errors[number]) => `${field}: ${message}`;
  return errors.sort((one, two) => (text(one) < text(two) ? -1 : 1));
}

/** An error for a type that is missing or wrong. */
export function wrongType({ type = "" }: Schema, path: string, detail: string): Errors[number] {
  return type === "" ? required(`${path}.type`, detail) : invalid(`${path}.type`, type, detail);
}

function validateStructure(
  schema: Schema,
  path: string,
  place: string,
  libraries: SchemaLibraries,
  errors: Errors,
): void {
  const { type = "", additionalProperties } = schema;
  const isEither = schema["x-kubernetes-int-or-string"] === true;
  const isEmbedded = schema["x-kubernetes-embedded-resource"] === true;
  if (type === "array" && schema.items === undefined) errors.push(required(`${path}.items`, "must be specified"));
  for (const [at, inner] of innerSchemas(schema)) {
    const role = at === "items" ? "for specified array items" : "for specified object fields";
    validateStructure(inner, `${path}.${at}`, role, libraries, errors);
  }
  for (const name of ["x-kubernetes-preserve-unknown-fields", "x-kubernetes-embedded-resource"] as const)
    if (isEither && schema[name] === true)
      errors.push(invalid(`${path}.${name}`, true, "must be false if x-kubernetes-int-or-string is true"));
  validateRestrictions(schema, path, true, libraries, errors);
  if (isEmbedded && type !== "object")
    errors.push(wrongType(schema, path, "must be object if x-kubernetes-embedded-resource is true"));
  else if (type === "" && !isEither && !keepsUnknown(schema))
    errors.push(wrongType(schema, path, `must not be empty ${place}`));
  if (place === ROOT) {
    if (additionalProperties !== undefined)
      errors.push(forbidden(`${path}.additionalProperties`, "must not be used at the root"));
    if (type !== "" && type !== "object") errors.push(wrongType(schema, path, "must be object at the root"));
    validateRootMetadata(schema.properties?.["metadata"] ?? {}, `${path}.properties[metadata]`, errors);
  }
  if (isEmbedded) validateEmbedding(schema, path, errors);
  if (isEmbedded || place === ROOT) validateMetaTypes(schema, path, errors);
}

function validateEmbedding(schema: Schema, path: string, errors: Errors): void {
  if (schema.additionalProperties !== undefined)
    errors.push(forbidden(`${path}.additionalProperties`, "must not be used if x-kubernetes-embedded-resource is set"));
  const detail =
    "must not be empty if x-kubernetes-embedded-resource is true without x-kubernetes-preserve-unknown-fields";
  if (!keepsUnknown(schema) && Object.keys(schema.properties ?? {}).length === 0)
    errors.push(required(`${path}.properties`, detail));
}

function validateMetaTypes({ properties }: Schema, path: string, errors: Errors): void {
  for (const [name, type] of Object.entries({ kind: "string", apiVersion: "string", metadata: "object" })) {
    const field = properties?.[name];
    if (field !== undefined && field.type !== type)
      errors.push(invalid(`${path}.properties[${name}].type`, field.type ?? "", `must be ${type}`));
  }
}

/** Matches the schema keywords for which Go distinguishes an empty value from an absent one. */
const POINTERS =
  /^(m(in|ax)|multipleOf|additional|items|not|\$ref|externalDocs|example|default|x-kubernetes-(list|map)-type)/;

/** Whether a schema has a keyword. As in Go, an empty value counts as absent for most keywords. */
export function hasKeyword(schema: Schema, name: string): boolean {
  const value = (schema as Readonly<Record<string, unknown>>)[name];
  if (value === undefined || value === null) return false;
  return POINTERS.test(name) || (typeof value === "object" ? Object.keys(value).length > 0 : Boolean(value));
}

/** The keywords that a schema has. */
export function keywordsOf(schema: Schema): readonly string[] {
  return Object.keys(schema).filter((name) => hasKeyword(schema, name));
}

function validateRootMetadata(metadata: Schema, path: string, errors: Errors): void {
  const others = [
    ...keywordsOf(metadata).filter((name) => !["type", "default", "properties"].includes(name)),
    ...Object.keys(metadata.properties ?? {}).filter((name) => name !== "name" && name !== "generateName"),
  ];
  const detail = "must not specify anything other than name and generateName, but metadata is implicitly specified";
  if (others.length > 0) errors.push(forbidden(path, detail));
}

/**
 * The only `anyOf` in which a structural schema may specify types: integer or string. It may also appear as the first
 * entry of an `allOf`.
 */
export const INT_OR_STRING: readonly Schema[] = [{ type: "integer" }, { type: "string" }];

function validateRestrictions(
  schema: Schema,
  path: string,
  mayNameTypes: boolean,
  libraries: SchemaLibraries,
  errors: Errors,
): void {
  const isExempt = mayNameTypes && deepEqual(schema.anyOf, INT_OR_STRING);
  for (const [at, combined] of combinedSchemas(schema))
    if (!isExempt || !at.startsWith("anyOf"))
      validateNested(combined, `${path}.${at}`, mayNameTypes && at === "allOf[0]", libraries, errors);
  const compiled = schema.pattern ? libraries.compilePattern(schema.pattern) : null;
  if (typeof compiled === "string")
    errors.push(
      invalid(`${path}.pattern`, schema.pattern, `must be a valid regular expression, but isn't: ${compiled}`),
    );
}

/**
 * The keywords that a structural schema must not set inside `allOf`, `anyOf`, `oneOf` or `not`, each with the required
 * value as the error message words it.
 */
const NOT_NESTED: Readonly<Record<string, string>> = {
  type: "empty",
  additionalProperties: "undefined",
  default: "undefined",
  title: "empty",
  description: "empty",
  nullable: "false",
  "x-kubernetes-preserve-unknown-fields": "false",
  "x-kubernetes-embedded-resource": "false",
  "x-kubernetes-int-or-string": "false",
  "x-kubernetes-list-map-keys": "empty",
  "x-kubernetes-list-type": "undefined",
  "x-kubernetes-map-type": "undefined",
  "x-kubernetes-validations": "empty",
};

function validateNested(
  schema: Schema,
  path: string,
  mayNameTypes: boolean,
  libraries: SchemaLibraries,
  errors: Errors,
): void {
  validateRestrictions(schema, path, mayNameTypes, libraries, errors);
  for (const [at, inner] of innerSchemas(schema))
    if (at !== "additionalProperties") validateNested(inner, `${path}.${at}`, false, libraries, errors);
  for (const [name, wanted] of Object.entries(NOT_NESTED))
    if (hasKeyword(schema, name) && schema[name as keyof Schema] !== false)
      errors.push(forbidden(`${path}.${name}`, `must be ${wanted} to be structural`));
  if (schema.properties?.["metadata"] !== undefined)
    errors.push(forbidden(`${path}.properties[metadata]`, "must not be specified in a nested context"));
}

/**
 * Checks that a schema under the root's `allOf`, `anyOf`, `oneOf` or `not` mentions only fields and items that the
 * structural schema also specifies.
 */
function validateComplete(
  restriction: Schema,
  at: string,
  schema: Schema | undefined,
  path: string,
  errors: Errors,
): void {
  if (schema === undefined) {
    errors.push(required(path, `because it is defined in ${at}`));
    return;
  }
  for (const [name, combined] of combinedSchemas(restriction))
    validateComplete(combined, `${at}.${name}`, schema, path, errors);
  if (restriction.items !== undefined)
    validateComplete(restriction.items, `${at}.items`, schema.items, `${path}.items`, errors);
  for (const [name, field] of Object.entries(restriction.properties ?? {})) {
    const step = `.properties[${name}]`;
    validateComplete(field, at + step, ownField(schema.properties, name), path + step, errors);
  }
}
