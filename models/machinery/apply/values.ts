import { isObject } from "../../kernel/index.ts";
import type { Json } from "../kinds/index.ts";
import { basic, type FieldType, type Struct } from "../types/index.ts";

/** The parts of values, as server-side apply sees them (structured-merge-diff schema, typed/helpers.go). */

export type JsonObject = { readonly [key: string]: Json };

/** The type of a value without a schema: maps are merged, and everything else is replaced as a whole. */
export const DEDUCED: FieldType = { kind: "basic", name: "deduced", accepts: () => true };

/**
 * Returns how a value of a type is merged: key by key (`map`), element by element (`list`), or atomically (`whole`).
 */
export function relationOf(type: FieldType, value: Json): "whole" | "map" | "list" {
  switch (type.kind) {
    case "basic":
      return type.name === "deduced" && isObject(value) ? "map" : "whole";
    case "struct":
      return type.of.isAtomic || !isObject(value) ? "whole" : "map";
    case "map":
      return type.isAtomic || !isObject(value) ? "whole" : "map";
    case "list":
      return type.keys === null || !Array.isArray(value) ? "whole" : "list";
  }
}

/** The type of one field of an object. */
export function typeOfField(type: FieldType, name: string): FieldType {
  if (type.kind === "struct") return type.of.fields.get(name)?.type ?? type.of.others ?? DEDUCED;
  return type.kind === "map" ? type.of : DEDUCED;
}

/** Whether `name` is a declared field of a struct type, as opposed to a key of a map. */
export function isListed(type: FieldType, name: string): boolean {
  return type.kind === "struct" && type.of.fields.has(name);
}

export function typeOfElement(type: FieldType): FieldType {
  return type.kind === "list" ? type.of : DEDUCED;
}

/**
 * Returns the path element that identifies a list item: its key fields or, in a list without keys, its value
 * (keyedAssociativeListItemToPathElement).
 */
export function elementOf(type: FieldType, item: Json): string {
  if (type.kind !== "list" || type.keys === null || type.keys.length === 0 || !isObject(item))
    return `v:${JSON.stringify(item)}`;
  const keys: Record<string, Json> = {};
  for (const key of type.keys.toSorted()) {
    const value = item[key] ?? presetOf(type.of, key);
    if (value !== undefined) keys[key] = value;
  }
  return `k:${JSON.stringify(keys)}`;
}

/**
 * Returns the value assumed for a key field that a list item omits: the field's default, or the zero value if the field
 * is required.
 */
function presetOf(type: FieldType, key: string): Json | undefined {
  const field = type.kind === "struct" ? type.of.fields.get(key) : undefined;
  if (field === undefined) return undefined;
  if (field.default !== undefined) return field.default;
  if (!field.isRequired || field.type.kind !== "basic") return undefined;
  return field.type === basic("string") ? "" : 0;
}

export function structType(of: Struct): FieldType {
  return { kind: "struct", of };
}
