import { decoded } from "../../../../models/apiserver/kinds/decoding.ts";
import { isObject } from "../../../../models/kernel/index.ts";
import type { KubeObject } from "../../../../models/machinery/kinds/index.ts";
import { type FieldType, structOfKind } from "../../../../models/machinery/types/index.ts";

/** The value without fields that are null: the API treats them as missing. */
export function withoutNulls<T>(value: T): T {
  if (Array.isArray(value)) return value.filter((item) => item !== null).map(withoutNulls) as T;
  if (typeof value !== "object" || value === null) return value;
  const entries = Object.entries(value).filter(([, field]) => field !== null);
  return Object.fromEntries(entries.map(([name, field]) => [name, withoutNulls(field)])) as T;
}

/**
 * Returns a new object as the API server decodes it: a null field is dropped, and a null in a list or a map becomes a
 * zero value.
 */
export function asDecoded(object: KubeObject): KubeObject {
  if (!hasNull(object)) return object;
  const struct = structOfKind(object.apiVersion, object.kind);
  return (struct === undefined ? null : decoded(struct, object)) ?? withoutNulls(object);
}

function hasNull(value: unknown): boolean {
  return typeof value === "object" && (value === null || Object.values(value).some(hasNull));
}

/**
 * Removes the fields that have Go's zero value. Go cannot tell `imagePullPolicy: ""` or `periodSeconds: 0` from a
 * missing field, so both get the default. Unlike the API's canonical form, the result keeps unknown fields, which are
 * errors, and keeps quantities as the user wrote them.
 */
export function withoutZeroValues(object: KubeObject): KubeObject {
  const struct = structOfKind(object.apiVersion, object.kind);
  return struct === undefined ? object : (dropZeroValues({ kind: "struct", of: struct }, object) as KubeObject);
}

function dropZeroValues(type: FieldType, value: unknown): unknown {
  if (type.kind === "list" && Array.isArray(value)) return value.map((item) => dropZeroValues(type.of, item));
  // An empty variable still replaces that of a ConfigMap, and the models rely on a name.
  if (type.kind !== "struct" || !isObject(value) || ["EnvVar", "ObjectMeta"].includes(type.of.name)) return value;
  const entries = Object.entries(value).flatMap(([name, inner]) => {
    const field = type.of.fields.get(name);
    if (field === undefined) return [[name, inner]];
    const isZero = (inner === "" || inner === 0) && field.type.kind === "basic" && field.type.accepts(inner);
    return isZero && !field.isPointer && !field.isRequired && field.omitted === undefined && name !== "name"
      ? []
      : [[name, dropZeroValues(field.type, inner)]];
  });
  return Object.fromEntries(entries);
}
