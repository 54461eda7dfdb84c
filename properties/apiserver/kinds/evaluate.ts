/**
 * Evaluates a value against a shape, the description of a field's type and validation rules, to predict how
 * the API server must treat the value.
 */

import { copyWith, isObject, memoized } from "../../../models/kernel/index.ts";
import { describeMismatch } from "../../../src/engine/checkers/mismatch.ts";
import { same } from "../../cluster/objects.ts";
import type { Shape, Value } from "./shape.ts";

/** Applies a JSON merge patch (RFC 7386). */
export function merged(target: Value, patch: Value): Value {
  if (!isObject(patch)) return patch;
  const result: Record<string, Value> = isObject(target) ? { ...target } : {};
  for (const [name, value] of Object.entries(patch))
    if (value === null) delete result[name];
    else result[name] = merged(result[name], value);
  return result;
}

function hasType({ type }: Shape, value: Value): boolean {
  if (type === "object" || type === "map") return isObject(value);
  if (type === "list") return Array.isArray(value);
  return type === "any" || typeof value === type;
}

/** Returns the fields of an object's shape, each with its name. */
const fieldsOf = memoized(({ fields = {} }: Shape) => Object.entries(fields));

/**
 * Returns the fields or elements of a value, each as its path segment, its shape and its value. Of the absent fields,
 * only those are listed that `isWanted` selects. The value must have the shape's type.
 */
function partsOf(
  shape: Shape,
  value: Value,
  isWanted: (absent: Shape, name: string) => boolean = () => false,
): readonly (readonly [string, Shape, Value])[] {
  const { type, each } = shape;
  if (type !== "object")
    return each === undefined ? [] : Object.entries(value).map(([key, element]) => [key, each, element]);
  const parts: (readonly [string, Shape, Value])[] = [];
  for (const entry of fieldsOf(shape)) {
    const inner = value[entry[0]];
    if (inner !== undefined || isWanted(entry[1], entry[0])) parts.push([entry[0], entry[1], inner]);
  }
  return parts;
}

function pathOf(path: string, { type }: Shape, step: string): string {
  return type === "object" ? `${path}${path === "" ? "" : "."}${step}` : `${path}[${step}]`;
}

/**
 * Returns an error for the first field whose value has the wrong type, or null. The other functions in this file
 * require a value without such a field.
 */
export function mistypedIn(shape: Shape, value: Value, path = ""): string | null {
  if (value === undefined || value === null) return null;
  if (!hasType(shape, value)) return `${path} must be of type ${shape.type}`;
  for (const [step, part, inner] of partsOf(shape, value)) {
    const found = mistypedIn(part, inner, pathOf(path, shape, step));
    if (found !== null) return found;
  }
  return null;
}

/** Returns a value as Go decodes it: a null field counts as omitted, and a null element counts as empty. */
export function decoded(shape: Shape, value: Value): Value {
  const { type, fields, each } = shape;
  if (each !== undefined) {
    const decode = (element: Value) => decoded(each, element ?? (each.type === "object" ? {} : ""));
    if (type === "list") return value.map(decode);
    return Object.fromEntries(Object.entries(value).map(([key, element]) => [key, decode(element)]));
  }
  if (fields === undefined) return value;
  const result = copyWith(value, {});
  for (const [name, field] of fieldsOf(shape))
    if (name in result)
      result[name] = result[name] === null || result[name] === undefined ? undefined : decoded(field, result[name]);
  return result;
}

/**
 * Describes the first validation error of a decoded value, or returns null. Fields are checked first, so an object's
 * own rules may assume that its fields are valid.
 */
export function shapeErrorOf(shape: Shape, value: Value, path = ""): string | null {
  for (const [step, part, inner] of partsOf(shape, value, ({ isRequired }) => isRequired === true)) {
    const isAbsent = shape.type === "object" && (inner === undefined || inner === "");
    const at = pathOf(path, shape, step);
    if (isAbsent && part.isRequired) return `${at} is required`;
    const found = isAbsent ? null : shapeErrorOf(part, inner, at);
    if (found !== null) return found;
  }
  const broken = shape.rules.find(({ holds }) => !holds(value, null));
  return broken === undefined ? null : `${path || "it"} ${broken.text}`;
}

/**
 * Whether the validation rules in `shape` describe every field of a value, so that they can tell for certain that it is
 * valid. An empty string is not covered, because its meaning differs from field to field.
 */
export function isCovered(shape: Shape, value: Value): boolean {
  if (value === undefined || value === null) return true;
  const { fields } = shape;
  if (
    fields !== undefined &&
    Object.entries(value).some(([name, inner]) => !(name in fields) || (inner === "" && fields[name]!.type !== "any"))
  )
    return false;
  return partsOf(shape, value).every(([, part, inner]) => isCovered(part, inner));
}

/**
 * Describes the first field in which the server's object (`given`) differs from the expected one (`due`), or
 * returns null.
 */
export function differenceOf(shape: Shape, due: Value, given: Value, path = ""): string | null {
  if (due === undefined && (shape.isExtended || given === undefined)) return null;
  // To Go's clients, an empty map or list is the same as none.
  const isNone = (value: Value) => value === undefined || same(value, {}) || same(value, []);
  if (shape.each !== undefined && isNone(due) && isNone(given)) return null;
  const isScalar = shape.fields === undefined && shape.each === undefined;
  const hasMore = () => shape.each !== undefined && Object.keys(given).length > Object.keys(due).length;
  if (isScalar || due === undefined || given === undefined || (!shape.isExtended && hasMore()))
    return same(due, given) ? null : describeMismatch(path, due, given);
  for (const [step, part, inner] of partsOf(shape, due, (_field, name) => given[name] !== undefined)) {
    const found = differenceOf(part, inner, given[step], pathOf(path, shape, step));
    if (found !== null) return found;
  }
  return null;
}
