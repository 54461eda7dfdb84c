import { isObject, memoized } from "../../kernel/index.ts";
import { invalidBase64Offset } from "../../machinery/base64.ts";
import type { FieldType, Struct } from "../../machinery/types/index.ts";
import type { FieldError } from "../strategy.ts";
import { typeInvalid } from "./fields.ts";

const NOTHING: readonly [] = [];

/**
 * Bit flags for the decoding problems in a value: a field with the wrong type, a field that is null or missing, and an
 * unknown field.
 */
const MISTYPED = 1;
const NULL = 2;
const UNKNOWN = 4;

/**
 * Returns the bit flags of a value's decoding problems. It computes no field paths, which makes it fast for the usual
 * object that has no problems.
 */
function flagsOf(type: FieldType, value: unknown): number {
  if (value === null || value === undefined) return NULL;
  switch (type.kind) {
    case "basic":
      return type.accepts(value) ? 0 : MISTYPED;
    case "list": {
      if (!Array.isArray(value)) return MISTYPED;
      let flags = 0;
      for (const item of value) flags |= flagsOf(type.of, item);
      return flags;
    }
    case "map": {
      if (typeof value !== "object" || Array.isArray(value)) return MISTYPED;
      let flags = 0;
      for (const key in value) flags |= flagsOf(type.of, (value as Record<string, unknown>)[key]);
      return flags;
    }
    case "struct":
      return structFlags(type.of, value, flagsOf);
  }
}

/** Returns the bit flags of a struct's decoding problems. `flagsOfField` computes those of one field. */
function structFlags(struct: Struct, value: unknown, flagsOfField: typeof flagsOf): number {
  if (!isObject(value)) return MISTYPED;
  let flags = 0;
  for (const name of struct.always) if ((value as Record<string, unknown>)[name] === undefined) flags |= NULL;
  for (const key in value) {
    const field = struct.fields.get(key);
    flags |= field === undefined ? UNKNOWN : flagsOfField(field.type, (value as Record<string, unknown>)[key]);
  }
  return flags;
}

/**
 * Returns the bit flags of a whole object. Those of its metadata, spec and status are remembered, because a request
 * checks each of them several times, and most writes leave the spec as it was.
 */
function objectFlags(struct: Struct, value: unknown): number {
  return value === null || value === undefined ? NULL : structFlags(struct, value, partFlags);
}

function partFlags(type: FieldType, value: unknown): number {
  return isObject(value) ? flagsByType(type)(value) : flagsOf(type, value);
}

const flagsByType = memoized((type: FieldType) => memoized((part: object) => flagsOf(type, part)));

interface Found {
  /** The paths of the unknown fields, such as `spec.template.spec.containers[0].image`. */
  readonly unknown: string[];
  readonly mistyped: FieldError[];
}

/** The paths of the fields that the type of a value does not have, in the order in which they are written. */
export function unknownFieldsOf(struct: Struct, value: unknown): readonly string[] {
  return (objectFlags(struct, value) & UNKNOWN) === 0 ? NOTHING : problemsOf(struct, value).unknown;
}

/** The errors for values of the wrong type. A server finds them while it decodes a request, and answers with BadRequest. */
export function typeErrorsOf(struct: Struct, value: unknown): readonly FieldError[] {
  return (objectFlags(struct, value) & MISTYPED) === 0 ? NOTHING : problemsOf(struct, value).mistyped;
}

function problemsOf(struct: Struct, value: unknown): Found {
  const found: Found = { unknown: [], mistyped: [] };
  visit({ kind: "struct", of: struct }, value, "", "", found);
  return found;
}

/** Whether a value can be decoded as a type, regardless of its items and fields. */
export function hasShapeOf(type: FieldType, value: unknown): boolean {
  if (type.kind === "basic") return type.accepts(value);
  return type.kind === "list" ? Array.isArray(value) : isObject(value);
}

function visit(type: FieldType, value: unknown, path: string, owner: string, found: Found): void {
  if (value === null || value === undefined) return;
  if (!hasShapeOf(type, value)) found.mistyped.push(mistyped(value, type, path, owner));
  else if (type.kind === "list" || type.kind === "map")
    for (const [key, inner] of Object.entries(value)) visit(type.of, inner, `${path}[${key}]`, owner, found);
  else if (type.kind === "struct")
    for (const [name, inner] of Object.entries(value)) {
      const field = type.of.fields.get(name);
      const at = path === "" ? name : `${path}.${name}`;
      if (field === undefined) found.unknown.push(at);
      else visit(field.type, inner, at, type.of.name, found);
    }
}

/**
 * The value as Go decodes it, or null if it cannot be decoded. A field that is null is left out, a null in a list
 * becomes the zero value of its type, and fields that are always present are added. Returns the same value if nothing
 * changes.
 */
export function decoded<T>(struct: Struct, value: T): T | null {
  const type = { kind: "struct", of: struct } as const;
  const flags = objectFlags(struct, value);
  if ((flags & MISTYPED) !== 0) return null;
  return (flags & NULL) === 0 ? value : (withoutNulls(type, value) as T);
}

function withoutNulls(type: FieldType, value: unknown): unknown {
  if (type.kind === "basic" || typeof value !== "object" || value === null) return value;
  if (type.kind === "list") {
    if (!Array.isArray(value)) return value;
    let copy: unknown[] | null = null;
    for (let index = 0; index < value.length; index++) {
      const item: unknown = value[index] === null ? zeroOf(type.of) : withoutNulls(type.of, value[index]);
      if (item === value[index]) continue;
      copy ??= [...value];
      copy[index] = item;
    }
    return copy ?? value;
  }
  if (Array.isArray(value)) return value;
  const struct = type.kind === "struct" ? type.of : undefined;
  let copy: Record<string, unknown> | null = null;
  for (const name of struct?.always ?? [])
    if (((value as Record<string, unknown>)[name] ?? null) === null) {
      copy ??= { ...(value as Record<string, unknown>) };
      copy[name] = withoutNulls(struct!.fields.get(name)!.type, {});
    }
  for (const key of Object.keys(value)) {
    const before = (value as Record<string, unknown>)[key];
    const inner = type.kind === "map" ? type.of : struct?.fields.get(key)?.type;
    if (inner === undefined || (struct?.always.includes(key) === true && before === null)) continue;
    const after = before === null ? null : withoutNulls(inner, before);
    if (after === before && after !== null) continue;
    copy ??= { ...(value as Record<string, unknown>) };
    if (after !== null) copy[key] = after;
    else if (type.kind === "map") copy[key] = zeroOf(type.of);
    else delete copy[key];
  }
  return copy ?? value;
}

function zeroOf(type: FieldType): unknown {
  if (type.kind === "list") return [];
  if (type.kind !== "basic") return {};
  if (type.name === "any") return null;
  return type.accepts("") ? "" : type.name === "bool" ? false : 0;
}

/**
 * Returns the error for a value of the wrong type, with the message of Go's encoding/json. The message names the
 * innermost struct, and a path without list indexes.
 */
function mistyped(value: unknown, type: FieldType, path: string, owner: string): FieldError {
  if (type.kind === "basic" && type.name === "bytes" && typeof value === "string")
    return typeInvalid(path, `illegal base64 data at input byte ${invalidBase64Offset(value)}`);
  const kind = jsonKind(value, type);
  const place = `${owner}.${path.replace(/\[[^\]]*\]/g, "")}`;
  return typeInvalid(path, `json: cannot unmarshal ${kind} into Go struct field ${place} of type ${goType(type)}`);
}

function jsonKind(value: unknown, type: FieldType): string {
  if (Array.isArray(value)) return "array";
  if (typeof value === "number" && type.kind === "basic" && type.name.startsWith("int")) return `number ${value}`;
  return typeof value === "boolean" ? "bool" : typeof value;
}

const GO_NAMES: Readonly<Record<string, string>> = {
  bytes: "[]uint8",
  Time: "v1.Time",
  MicroTime: "v1.MicroTime",
  IntOrString: "intstr.IntOrString",
};

function goType(type: FieldType): string {
  switch (type.kind) {
    case "basic":
      return GO_NAMES[type.name] ?? type.name;
    case "struct":
      return `v1.${type.of.name}`;
    case "list":
      return `[]${goType(type.of)}`;
    case "map":
      return `map[string]${goType(type.of)}`;
  }
}
