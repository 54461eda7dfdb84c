import { isObject, memoized } from "../../../kernel/index.ts";
import type { Json } from "../../../machinery/kinds/index.ts";
import { type FieldType, structNamed } from "../../../machinery/types/index.ts";
import { decoded } from "../decoding.ts";
import { mappedList } from "../fill.ts";
import { type JsonObject, keepsUnknown, META_FIELDS, type Schema, schemaOfField } from "./schema.ts";

const NO_FIELDS: Schema = {};

/**
 * The value without the fields that its schema does not name (apiextensions-apiserver schema/pruning), or that metadata
 * does not have (schema/objectmeta). Parts without such fields stay the same.
 *
 * @param unknown gets the paths of the fields that are removed
 */
export function pruned(schema: Schema, value: Json, isResource: boolean, unknown: string[] = []): Json {
  return prunedIn(schema, value, isResource, false, unknown, "");
}

/**
 * Removes the unknown fields from a value recursively. `isKept` is true if the value is an item of a list that
 * preserves unknown fields.
 */
function prunedIn(
  schema: Schema,
  value: Json,
  isResource: boolean,
  isKept: boolean,
  unknown: string[],
  path: string,
): Json {
  const keeps = isKept || keepsUnknown(schema);
  if (Array.isArray(value)) {
    const items = schema.items ?? NO_FIELDS;
    return mappedList(value, (item, i) => prunedIn(items, item, false, keeps, unknown, `${path}[${i}]`));
  }
  if (!isObject(value)) return value;
  const isEmbedded = isResource || schema["x-kubernetes-embedded-resource"] === true;
  return withFields(value, (inner, name) => {
    const isMeta = isEmbedded && META_FIELDS.includes(name);
    const field = schemaOfField(schema, name) ?? (schema.additionalProperties === undefined ? undefined : NO_FIELDS);
    const isKnown = isMeta || field !== undefined || keeps;
    if (isKnown && typeof inner !== "object") return inner;
    const at = path === "" ? name : `${path}.${name}`;
    if (isMeta) return name === "metadata" ? knownIn(metadataType(), inner, unknown, at) : inner;
    if (field !== undefined) return prunedIn(field, inner, false, false, unknown, at);
    if (keeps) return inner;
    unknown.push(at);
    return undefined;
  });
}

function metadataType(): FieldType {
  return { kind: "struct", of: structNamed("meta.v1.ObjectMeta") };
}

function knownIn(type: FieldType, value: Json, unknown: string[], path: string): Json {
  if (type.kind === "list" && Array.isArray(value))
    return mappedList(value, (item, i) => knownIn(type.of, item, unknown, `${path}[${i}]`));
  if (type.kind !== "struct" || !isObject(value)) return value;
  return withFields(value, (inner, name) => {
    const field = type.of.fields.get(name);
    if (field !== undefined)
      return field.type.kind === "list" ? knownIn(field.type, inner, unknown, `${path}.${name}`) : inner;
    unknown.push(`${path}.${name}`);
    return undefined;
  });
}

/** The value with the defaults of its schema (schema/defaulting). A null that is not allowed counts as missing. */
export function defaulted(schema: Schema, value: Json): Json {
  if (Array.isArray(value)) {
    const { items } = schema;
    return items === undefined ? value : mappedList(value, (item) => defaulted(items, presentOr(items, item) ?? null));
  }
  if (!isObject(value)) return value;
  const isEmbedded = schema["x-kubernetes-embedded-resource"] === true;
  const missing = defaultsOf(schema).filter(([name]) => !Object.hasOwn(value, name));
  return withFields(missing.length === 0 ? value : { ...value, ...Object.fromEntries(missing) }, (inner, name) => {
    const field = schemaOfField(schema, name);
    const given = isEmbedded && name === "metadata" ? decodedMetadata(inner) : inner;
    if (field === undefined) return given;
    const present = presentOr(field, given);
    return present === undefined ? undefined : defaulted(field, present);
  });
}

/** The metadata of an embedded resource as Go writes it again: without nulls and empty values. */
function decodedMetadata(metadata: Json): Json {
  const struct = structNamed("meta.v1.ObjectMeta");
  const present = decoded(struct, metadata ?? {});
  if (!isObject(present)) return metadata;
  return withFields(present, (value, name) =>
    isEmpty(value) && !struct.fields.get(name)?.isPointer ? undefined : value,
  );
}

/**
 * Whether Go's `omitempty` leaves the value out of JSON: it is null, false, zero, or an empty string, list or object.
 * That does not apply to a value behind a pointer.
 */
export function isEmpty(value: Json): boolean {
  return !value || (typeof value === "object" && Object.keys(value).length === 0);
}

/** Returns the default values of a schema's properties. Most schemas have many fields but few defaults. */
const defaultsOf = memoized((schema: Schema): readonly (readonly [name: string, value: Json])[] => {
  const all = Object.entries(schema.properties ?? {}).map(([name, field]) => [name, field.default ?? null] as const);
  return all.filter(([, value]) => value !== null);
});

function presentOr({ nullable, default: preset }: Schema, value: Json): Json | undefined {
  return value === null && nullable !== true ? (preset ?? undefined) : value;
}

/** The object with changed fields, and without those that become undefined; the same object if none changes. */
export function withFields(object: JsonObject, change: (value: Json, name: string) => Json | undefined): JsonObject {
  let result: Record<string, Json> | null = null;
  for (const name of Object.keys(object)) {
    const after = change(object[name]!, name);
    if (after === object[name]) continue;
    result ??= { ...object };
    if (after === undefined) delete result[name];
    else result[name] = after;
  }
  return result ?? object;
}
