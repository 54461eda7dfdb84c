/** Checks values against schemas (kube-openapi pkg/validation/validate, apiextensions-apiserver apiserver/validation). */

import { canonicalJson } from "../../../kernel/equality.ts";
import { isObject } from "../../../kernel/index.ts";
import { deepEqual } from "../../../machinery/equality.ts";
import { formatCheck } from "../../../machinery/formats.ts";
import type { Json } from "../../../machinery/kinds/index.ts";
import { ownField } from "../../../machinery/meta.ts";
import type { FieldError } from "../../strategy.ts";
import { duplicate, type Errors, invalid, notSupported, required, tooLong, tooMany } from "../fields.ts";
import { NO_LIBRARIES, type SchemaLibraries } from "./libraries.ts";
import { numberErrors } from "./numbers.ts";
import { type JsonObject, type Schema, schemaOfField } from "./schema.ts";

/** The state of validating one value against a schema. */
interface Check {
  readonly libraries: SchemaLibraries;
  /**
   * The path of the value being validated. It is prepended to the `field` of each error, but not to the paths inside
   * error messages.
   */
  readonly root: string;
  readonly errors: Errors;
  /**
   * The number of nested values checked so far. If several alternative schemas fail, the one that got furthest is
   * reported.
   */
  parts: number;
}

/**
 * Validates the value at `path` against its schema. Parts that are unchanged from `old` are not validated again
 * (CRDValidationRatcheting).
 */
export function validate(
  schema: Schema,
  value: Json,
  path: string,
  errors: Errors,
  old?: Json,
  libraries: SchemaLibraries = NO_LIBRARIES,
): void {
  const check: Check = { libraries, root: path, errors: [], parts: 0 };
  validatePart(check, schema, value, "", old);
  const unique = new Map(check.errors.map((error) => [`${error.field} ${error.message}`, error]));
  for (const error of unique.values()) errors.push(error);
}

function fieldAt({ root }: Check, path: string): string {
  return (root !== "" && path !== "" ? `${root}.${path}` : root + path) || "<nil>";
}

function wrong(check: Check, path: string, value: Json, detail: string): void {
  check.errors.push(invalid(fieldAt(check, path), value, `${path} in body ${detail}`));
}

function mistyped(check: Check, path: string, wanted: string, found: string): void {
  const error = invalid(
    fieldAt(check, path),
    found,
    `${path} in body must be of type ${wanted}: ${JSON.stringify(found)}`,
  );
  check.errors.push({ ...error, reason: "FieldValueTypeInvalid" });
}

function validatePart(check: Check, schema: Schema, value: Json, path: string, old: Json | undefined): void {
  if (old === undefined || !deepEqual(value, old)) validateValue(check, schema, value, path, old);
}

function validateValue(check: Check, schema: Schema, value: Json, path: string, old: Json | undefined): void {
  check.parts++;
  validateType(check, schema, value, path);
  if (value !== null) validateCombined(check, schema, value, path, old);
  if (typeof value === "string") validateText(check, schema, value, path);
  else if (typeof value === "number") validateNumber(check, schema, value, path);
  else if (Array.isArray(value)) validateList(check, schema, value, path, old);
  const { enum: allowed = [] } = schema;
  // Null is never one of them, not even in a field that is nullable.
  if (allowed.length > 0 && (value === null || !allowed.some((one) => deepEqual(one, value)))) {
    const texts = allowed.map((one) => (typeof one === "string" ? one : JSON.stringify(one)));
    check.errors.push(notSupported(fieldAt(check, path), value, texts));
  }
  if (isObject(value)) validateObject(check, schema, value, path, old);
}

/**
 * Returns the `format` keyword of an OpenAPI schema, such as `int32`, or "" if Kubernetes does not know that format for
 * the schema's type.
 */
export function knownFormat({ type = "", format = "", "x-kubernetes-int-or-string": isEither }: Schema): string {
  if (format === "") return "";
  if (isEither === true || type === "" || type === "string") return formatCheck(format) === undefined ? "" : format;
  return `${type} ${format}`.match(/^(integer int(32|64)|number (float|double))$/) === null ? "" : format;
}

function validateType(check: Check, schema: Schema, value: Json, path: string): void {
  const wanted = schema["x-kubernetes-int-or-string"] === true ? "integer,string" : (schema.type ?? "");
  const found = jsonType(value);
  if (wanted === found) return;
  if (value === null) {
    if (wanted !== "" && schema.nullable !== true) mistyped(check, path, wanted, found);
    return;
  }
  if (wanted.split(",").includes(found) || (wanted === "number" && found === "integer")) return;
  const format = knownFormat(schema);
  if (format !== "" && found !== "string" && found !== "array")
    mistyped(check, path, format, found === "integer" ? "int64" : found === "number" ? "float64" : "");
  // As upstream, a list passes where a string with a format is wanted.
  else if (wanted !== "" && (format === "" || wanted !== "string")) mistyped(check, path, wanted, found);
}

function jsonType(value: Json): string {
  if (value === null) return "null";
  if (Array.isArray(value)) return "array";
  if (typeof value !== "number") return typeof value;
  return Number.isInteger(value) && Math.abs(value) <= 2 ** 63 ? "integer" : "number";
}

function validateText(check: Check, schema: Schema, value: string, path: string): void {
  const { minLength, maxLength, pattern = "" } = schema;
  const length = minLength === undefined && maxLength === undefined ? 0 : [...value].length;
  // Report only the first of these string errors.
  if (maxLength !== undefined && length > maxLength) check.errors.push(tooLong(fieldAt(check, path), maxLength));
  else if (minLength !== undefined && length < minLength)
    wrong(check, path, value, `should be at least ${minLength} chars long`);
  else if (pattern !== "") {
    const compiled = check.libraries.compilePattern(pattern);
    if (typeof compiled === "string")
      wrong(check, path, value, `should match '${pattern}, but pattern is invalid: ${compiled}'`);
    else if (!compiled.test(value)) wrong(check, path, value, `should match '${pattern}'`);
  }
  const format = knownFormat(schema);
  if (format !== "" && formatCheck(format)?.(value) === false) mistyped(check, path, format, value);
}

function validateNumber(check: Check, schema: Schema, value: number, path: string): void {
  for (const { isOfField, shown, detail } of numberErrors(schema, knownFormat(schema), value, path))
    check.errors.push(invalid(fieldAt(check, isOfField ? path : ""), shown, detail));
}

function validateList(check: Check, schema: Schema, value: readonly Json[], path: string, old: Json | undefined): void {
  const { items, minItems, maxItems } = schema;
  if (items !== undefined) {
    // Only the items of a list with keys can be told from one another.
    const hasKeys = schema["x-kubernetes-list-type"] === "map" && Array.isArray(old);
    const keyOf = (item: Json) => canonicalJson(keysOf(schema, item));
    const before = hasKeys ? new Map((old as readonly Json[]).toReversed().map((item) => [keyOf(item), item])) : null;
    value.forEach((item, i) => void validatePart(check, items, item, `${path}[${i}]`, before?.get(keyOf(item))));
  }
  if (minItems !== undefined && value.length < minItems)
    wrong(check, path, value.length, `should have at least ${minItems} items`);
  if (maxItems !== undefined && value.length > maxItems)
    check.errors.push(tooMany(fieldAt(check, path), value.length, maxItems));
}

/**
 * Returns the fields that identify an item in a list with `x-kubernetes-list-type: map`: those that the list's schema
 * names in `x-kubernetes-list-map-keys`.
 */
function keysOf(list: Schema, item: Json): Json {
  const names = list["x-kubernetes-list-map-keys"] ?? [];
  const present = isObject(item) ? names.toSorted().filter((name) => Object.hasOwn(item, name)) : [];
  return Object.fromEntries(present.map((name) => [name, (item as JsonObject)[name]!]));
}

function validateObject(check: Check, schema: Schema, value: JsonObject, path: string, old: Json | undefined): void {
  const { minProperties, maxProperties } = schema;
  const at = (name: string) => (path === "" ? name : `${path}.${name}`);
  const names = Object.keys(value);
  if (minProperties !== undefined && names.length < minProperties)
    wrong(check, path, names.length, `should have at least ${minProperties} properties`);
  if (maxProperties !== undefined && names.length > maxProperties)
    check.errors.push(tooMany(fieldAt(check, path), names.length, maxProperties));
  const before = isObject(old) ? old : undefined;
  for (const name of names) {
    const field = schemaOfField(schema, name);
    if (field !== undefined) validatePart(check, field, value[name]!, at(name), ownField(before, name));
    else if (schema.additionalProperties === false)
      check.errors.push(invalid(fieldAt(check, path), name, `${path}.${name} in body is a forbidden property`));
  }
  for (const name of schema.required ?? [])
    if (!Object.hasOwn(value, name)) check.errors.push(required(fieldAt(check, at(name))));
}

/** Validates a value against the schemas in `anyOf`, `oneOf`, `allOf` and `not` (schema_props.go). */
function validateCombined(check: Check, schema: Schema, value: Json, path: string, old: Json | undefined): void {
  const { allOf, anyOf, oneOf, not } = schema;
  if (allOf === undefined && anyOf === undefined && oneOf === undefined && not === undefined) return;
  const tried = (alternative: Schema): Check => {
    const own: Check = { ...check, errors: [], parts: 0 };
    validateValue(own, alternative, value, path, old);
    return own;
  };
  const passed = (results: readonly Check[]) => results.filter(({ errors }) => errors.length === 0).length;
  const furthest = (results: readonly Check[]) => results.reduce((best, one) => (one.parts > best.parts ? one : best));
  const must = (what: string): FieldError => invalid(fieldAt(check, ""), "", `${JSON.stringify(path)} must ${what}`);
  const [any = [], one = [], all = []] = [anyOf, oneOf, allOf].map((list) => list?.map(tried));
  if (any.length > 0 && passed(any) === 0)
    check.errors.push(must("validate at least one schema (anyOf)"), ...furthest(any).errors);
  if (one.length > 0 && passed(one) === 0)
    check.errors.push(must("validate one and only one schema (oneOf). Found none valid"), ...furthest(one).errors);
  if (passed(one) > 1)
    check.errors.push(must(`validate one and only one schema (oneOf). Found ${passed(one)} valid alternatives`));
  if (passed(all) < all.length) {
    const last = must(`validate all the schemas (allOf)${passed(all) === 0 ? ". None validated" : ""}`);
    check.errors.push(...all.flatMap(({ errors }) => errors), last);
  }
  if (not !== undefined && tried(not).errors.length === 0) check.errors.push(must("not validate the schema (not)"));
}

/**
 * Calls `visit` for each list and object within a value that has a schema. In the paths, map keys appear in brackets.
 */
export function visitValues(
  schema: Schema,
  value: Json,
  path: string,
  visit: (schema: Schema, value: Json, path: string) => void,
): void {
  if (typeof value !== "object" || value === null) return;
  visit(schema, value, path);
  if (Array.isArray(value)) {
    const { items } = schema;
    if (items !== undefined) value.forEach((item, i) => void visitValues(items, item, `${path}[${i}]`, visit));
    return;
  }
  for (const [name, inner] of Object.entries(value as JsonObject)) {
    const field = typeof inner === "object" ? schemaOfField(schema, name) : undefined;
    if (field === undefined) continue;
    const isKey = field === schema.additionalProperties;
    visitValues(field, inner, isKey ? `${path}[${name}]` : path === "" ? name : `${path}.${name}`, visit);
  }
}

/**
 * Checks that lists of type `set` have no duplicate elements, and that lists of type `map` have no duplicate keys
 * (apiserver/schema/listtype).
 */
export function validateLists(schema: Schema, value: Json, path: string, errors: Errors): void {
  visitValues(schema, value, path, (list, items, at) => {
    const kind = list["x-kubernetes-list-type"];
    if (!Array.isArray(items) || (kind !== "set" && kind !== "map")) return;
    const other = kind === "map" ? items.findIndex((item) => item !== null && !isObject(item)) : -1;
    if (other >= 0) {
      errors.push(invalid(`${at}[${other}]`, items[other], "must be an object for an array of list-type map"));
      return;
    }
    const counts = new Map<string, number>();
    items.forEach((item, i) => {
      const identity = kind === "set" ? item : keysOf(list, item);
      const key = canonicalJson(identity);
      counts.set(key, (counts.get(key) ?? 0) + 1);
      if (counts.get(key) === 2) errors.push(duplicate(`${at}[${i}]`, identity));
    });
  });
}
