/** Converts the results of mutating expressions to JSON (apiserver cel/mutation). */
import type { Json } from "../../../../../models/machinery/kinds/index.ts";
import { fail, isList, MapValue, numberOf, Opaque, Optional, typeNameOf, type Value } from "../language/values.ts";
import { textOf } from "../library/conversions.ts";
import { JSON_PATCH } from "./types.ts";

/**
 * Converts a CEL value to JSON. Throws if JSON cannot represent the value, or if a struct's type name does not match
 * its position in the object.
 *
 * @param path the type name that a struct at this position must have, or null to allow any
 */
export function toJson(value: Value, path: string | null): Json {
  if (value === null || typeof value === "boolean") return value;
  const number = numberOf(value);
  if (number !== undefined && Number.isFinite(Number(number))) return Number(number);
  if (isList(value)) return value.map((element) => toJson(element, path));
  if (value instanceof Uint8Array) return btoa(Array.from(value, (byte) => String.fromCharCode(byte)).join(""));
  if (value instanceof Optional && value.value !== undefined) return toJson(value.value, path);
  if (value instanceof MapValue) return objectOf(value, path);
  const isText = number === undefined && !(value instanceof Opaque || value instanceof Optional);
  return isText ? textOf(value) : fail(`a value of type ${typeNameOf(value)} cannot be written as JSON`);
}

function objectOf(map: MapValue, path: string | null): Json {
  const { typeName } = map;
  const isObject = typeName !== "map" && typeName !== JSON_PATCH.name;
  if (isObject && path !== null && typeName !== path)
    fail(`unexpected type name "${typeName}", expected "${path}", which matches field name path from root Object type`);
  const own = isObject ? typeName : path;
  const entries = map.keys().map((key) => {
    if (typeof key !== "string") return fail(`map key ${textOf(key)} is of type ${typeNameOf(key)}, not string`);
    return [key, toJson(map.get(key) ?? null, own === null ? null : `${own}.${key}`)];
  });
  return Object.fromEntries(entries);
}
