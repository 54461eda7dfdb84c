/**
 * The two forms of an object that passes through Go's structs. The *canonical* form is what the models keep of a
 * client's object: it has no empty values that Go would omit, and quantities and times in one notation. The *encoded*
 * form is the JSON that Go writes: it also has the zero values that Go never omits.
 */
import { isObject } from "../../../kernel/index.ts";
import { deepEqual } from "../../../machinery/equality.ts";
import type { Json, KubeObject } from "../../../machinery/kinds/index.ts";
import { type Field, type FieldType, type Struct, structNamed, structOfKind } from "../../../machinery/types/index.ts";
import { DISABLED, type Fields, ON_DECODE, ON_ENCODE } from "./structs.ts";
import { canonicalValue, parseError } from "./values.ts";

/**
 * The options of a recursive traversal that converts an object to its canonical or encoded form, and the problems that
 * it has found.
 */
interface Walk {
  readonly encodes: boolean;
  readonly dropsDisabled: boolean;
  /** The field names and list indexes that lead to the current value. */
  readonly path: (string | number)[];
  readonly unknown: string[];
  readonly unparsed: string[];
  hasDisabled: boolean;
}

export interface Canonical {
  readonly object: KubeObject;
  /** The paths of the fields that the kind does not have. They are dropped. */
  readonly unknown: readonly string[];
  /** Go's messages about quantities and times that it cannot parse. */
  readonly unparsed: readonly string[];
  /** Whether the object has a field whose feature gate is off. */
  readonly hasDisabled: boolean;
}

/**
 * Converts a client's object to the canonical form that the models keep: without the empty values that Go would omit,
 * and with quantities and times in one notation. Also reports unknown fields and unparsable values. Of a custom
 * resource, only the metadata changes.
 */
export function canonical(object: KubeObject): Canonical {
  const walk = walkOf(false, false);
  const result = objectIn(object, walk);
  return { object: result, unknown: walk.unknown, unparsed: walk.unparsed, hasDisabled: walk.hasDisabled };
}

/**
 * Returns an object without the fields whose feature gates are off. The result is in canonical form: it has no empty
 * values that Go would omit, and quantities and times are normalized.
 */
export function withoutDisabled(object: KubeObject): KubeObject {
  return objectIn(object, walkOf(false, true));
}

/** Returns the encoded form of an object: the JSON that a client reads, no matter who has written the object. */
export function encoded(object: KubeObject): KubeObject {
  return objectIn(object, walkOf(true, false));
}

/** The JSON of Go's zero value of a built-in kind. */
export function zeroObject(apiVersion: string, kind: string): KubeObject {
  return { ...(zeroStruct(structOfKind(apiVersion, kind)!) as unknown as KubeObject), apiVersion, kind };
}

function zeroStruct(struct: Struct): Json {
  const zero = ({ type, isPointer }: Field) =>
    isPointer ? null : type.kind === "struct" ? zeroStruct(type.of) : zeroOf(type);
  return Object.fromEntries(specialFieldsOf(struct).solid.map((field) => [field.name, zero(field)]));
}

function walkOf(encodes: boolean, dropsDisabled: boolean): Walk {
  return { encodes, dropsDisabled, path: [], unknown: [], unparsed: [], hasDisabled: false };
}

function objectIn(object: KubeObject, walk: Walk): KubeObject {
  const struct = structOfKind(object.apiVersion, object.kind);
  if (struct !== undefined) return named(structIn(struct, object as unknown as Fields, walk), walk);
  if (!isObject(object.metadata)) return object;
  walk.path.push("metadata");
  const metadata = structIn(structNamed("meta.v1.ObjectMeta"), object.metadata as Fields, walk);
  return named({ ...object, metadata } as unknown as Fields, walk);
}

/**
 * Gives an object in canonical form an empty `metadata.name` if it has none, because the models expect the field to
 * exist.
 */
function named(fields: Fields, { encodes }: Walk): KubeObject {
  const object = fields as unknown as KubeObject;
  if (encodes || object.metadata?.name !== undefined) return object;
  return { ...object, metadata: { ...object.metadata, name: "" } };
}

function structIn(struct: Struct, given: Fields, walk: Walk): Fields {
  const fields: Fields = {};
  const disabled = walk.encodes ? undefined : DISABLED.get(struct.model);
  for (const name in given) {
    const field = struct.fields.get(name);
    const inner = given[name];
    walk.path.push(name);
    if (field === undefined) walk.unknown.push(pathOf(walk));
    else if (inner !== null && inner !== undefined) {
      const value = valueIn(field.type, inner, struct, walk);
      const isDisabled = disabled?.includes(name) === true;
      walk.hasDisabled ||= isDisabled;
      if (value !== undefined && !isOmitted(field, value, walk) && !(isDisabled && walk.dropsDisabled))
        fields[name] = value;
    }
    walk.path.pop();
  }
  const { defaulted, solid } = specialFieldsOf(struct);
  for (const field of defaulted)
    if (field.isPointer ? fields[field.name] === undefined : !fields[field.name]) fields[field.name] = field.default;
  ON_DECODE.get(struct.model)?.(fields);
  if (!walk.encodes) return fields;
  for (const field of solid) if (fields[field.name] === undefined) fields[field.name] = emptyField(field, walk);
  ON_ENCODE.get(struct.model)?.(fields);
  return fields;
}

/**
 * Converts one value to its canonical or encoded form. A value of the wrong type is returned unchanged, because
 * decoding.ts reports it. Returns undefined where Go would write null.
 */
function valueIn(type: FieldType, value: Json, owner: Struct, walk: Walk, isInMap = false): Json | undefined {
  switch (type.kind) {
    case "basic": {
      const error = walk.encodes || !type.accepts(value) ? null : parseError(type.name, value);
      if (error !== null) walk.unparsed.push(error);
      return canonicalValue(type.name, value, isInMap && owner.model.startsWith("io.k8s.api.core."));
    }
    case "struct":
      return isObject(value) ? (structIn(type.of, value, walk) as Json) : value;
    case "list":
      return Array.isArray(value) ? value.map((item, index) => itemIn(type.of, item, index, owner, walk)) : value;
    case "map": {
      if (!isObject(value)) return value;
      return Object.fromEntries(Object.keys(value).map((key) => [key, itemIn(type.of, value[key], key, owner, walk)]));
    }
  }
}

function itemIn(type: FieldType, item: Json | undefined, step: string | number, owner: Struct, walk: Walk): Json {
  const given = item ?? (type.kind === "struct" ? {} : zeroOf(type));
  if (given === null) return null;
  walk.path.push(step);
  const value = valueIn(type, given, owner, walk, typeof step === "string");
  walk.path.pop();
  return value ?? null;
}

/**
 * Whether a field is dropped because its value is empty. Objects are stored as protobuf, which cannot represent empty
 * lists or maps.
 */
function isOmitted({ type, isPointer, omitted }: Field, value: Json, { encodes }: Walk): boolean {
  if (isPointer || type.kind === "struct") return false;
  // The models rely on lists that Go never omits.
  if (omitted === "never" && !encodes) return false;
  if (type.kind === "list") return Array.isArray(value) && value.length === 0;
  if (type.kind === "map") return isObject(value) && Object.keys(value).length === 0;
  return type.name !== "IntOrString" && type.name !== "any" && value === zeroOf(type);
}

/** Returns the zero value that Go writes for a field that has no value and is not omitted. */
function emptyField({ type, isPointer }: Field, walk: Walk): Json {
  if (isPointer || (type.kind === "basic" && type.name === "bytes")) return null;
  return type.kind === "struct" ? (structIn(type.of, {}, walk) as Json) : zeroOf(type);
}

const ZEROS: Readonly<Record<string, Json>> = {
  string: "",
  bytes: "",
  bool: false,
  int32: 0,
  int64: 0,
  float64: 0,
  IntOrString: 0,
  Quantity: "0",
  Duration: "0s",
};

function zeroOf(type: FieldType): Json {
  return type.kind === "basic" ? (ZEROS[type.name] ?? null) : null;
}

/** Types that are structs in Go, although their JSON is not an object. `omitempty` does not omit them. */
const GO_STRUCTS: readonly string[] = ["Time", "MicroTime", "Duration", "Quantity", "IntOrString", "any"];

interface SpecialFields {
  /** The fields of a struct for which the API's type declaration gives a default value. */
  readonly defaulted: readonly Field[];
  /** The fields of a struct that Go always writes to JSON, even if they have no value. */
  readonly solid: readonly Field[];
}

/** Caches the defaulted and always-written fields of each struct. The entries depend only on the static type tables. */
const SPECIAL = new Map<Struct, SpecialFields>();

function specialFieldsOf(struct: Struct): SpecialFields {
  let special = SPECIAL.get(struct);
  if (special !== undefined) return special;
  const fields = [...struct.fields.values()];
  const isSolid = ({ type, omitted, isPointer }: Field) =>
    omitted === undefined
      ? !isPointer && (type.kind === "struct" || (type.kind === "basic" && GO_STRUCTS.includes(type.name)))
      : omitted === "never";
  special = { defaulted: fields.filter((field) => field.default !== undefined), solid: fields.filter(isSolid) };
  SPECIAL.set(struct, special);
  return special;
}

function pathOf({ path }: Walk): string {
  return path.map((step, i) => (typeof step === "number" ? `[${step}]` : i === 0 ? step : `.${step}`)).join("");
}

/**
 * Returns `value`, with each part taken from `old` if the two look the same to a client. This keeps a client's write
 * from changing values that a component or a manifest has stored in another notation.
 *
 * @param seen the encoded forms of the new and the old object
 */
export function keepingUnchanged<T>(value: T, old: unknown, seen: readonly [unknown, unknown]): T {
  const [now, before] = seen;
  if (deepEqual(now, before)) return old as T;
  if (Array.isArray(value) && Array.isArray(old) && Array.isArray(now) && Array.isArray(before))
    return value.map((item, i) => (i < old.length ? keepingUnchanged(item, old[i], [now[i], before[i]]) : item)) as T;
  if (!isObject(value) || !isObject(old) || !isObject(now) || !isObject(before)) return value;
  const fields: Record<string, unknown> = {};
  for (const name of new Set([...Object.keys(value), ...Object.keys(old)])) {
    const kept = keepingUnchanged(value[name], old[name], [now[name], before[name]]);
    if (kept !== undefined) fields[name] = kept;
  }
  return fields as T;
}
