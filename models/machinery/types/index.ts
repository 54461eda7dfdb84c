import { assert, interned } from "../../kernel/index.ts";
import { invalidBase64Offset } from "../base64.ts";
import { CORE } from "./core.generated.ts";
import { GROUPS } from "./groups.generated.ts";

/**
 * The built-in types of the API: names, types and protobuf numbers of all fields, and how their values are merged.
 *
 * The tables in `core.ts` and `groups.ts` have one struct a line: `Name marks: field, field`. A field is
 * `number:name! type?~strategy/key=default`. The number is left out if it follows the one before, `!` is a required field, `+` after
 * the name one that JSON always has, `*` one with `omitzero`, `?` a pointer in Go,
 * and the patch strategy is left out if it follows from the type. `...Name` stands for the fields of another struct. `[]T` is a list
 * that is replaced as a whole, `[=]T` a set, `[a+b]T` a list whose elements have the keys a and b; `map[]T` a map, and `map[=]T` one that
 * is replaced as a whole.
 */
export type FieldType =
  | { readonly kind: "basic"; readonly name: string; readonly accepts: (value: unknown) => boolean }
  | { readonly kind: "struct"; readonly of: Struct }
  /**
   * A list whose elements are identified by the fields in `keys`. If `keys` is null, the list is replaced as a whole;
   * if it is empty, the list is a set.
   */
  | { readonly kind: "list"; readonly of: FieldType; readonly keys: readonly string[] | null }
  | { readonly kind: "map"; readonly of: FieldType; readonly isAtomic: boolean };

export interface Field {
  readonly name: string;
  readonly type: FieldType;
  readonly isRequired: boolean;
  /** Whether the field is a pointer in Go, which distinguishes a missing value from an empty one. */
  readonly isPointer: boolean;
  /**
   * When Go omits the field from JSON: `never`, or when it is the zero value (`omitzero`). If unset, Go omits the field
   * when it is empty (`omitempty`).
   */
  readonly omitted?: "never" | "zero";
  readonly default: string | number | undefined;
  readonly patch: Patch;
}

/** How a strategic merge patch changes a field (`patchStrategy` and `patchMergeKey` of a struct tag). */
export interface Patch {
  /** The patch strategy. Empty means the default, which merges structs and maps, and replaces lists. */
  readonly strategy: string;
  /** The field that identifies the elements of a merged list. Empty for a list that is merged as a set. */
  readonly mergeKey: string;
}

export interface Struct {
  readonly name: string;
  /** The name in OpenAPI: `io.k8s.api.core.v1.Pod`. */
  readonly model: string;
  /** Whether server-side apply replaces the struct as a whole. */
  readonly isAtomic: boolean;
  readonly fields: ReadonlyMap<string, Field>;
  /**
   * The fields by their protobuf numbers. An entry that is a `Struct` is an embedded struct: its fields are inlined in
   * JSON, but it is a separate message in protobuf.
   */
  readonly numbers: ReadonlyMap<number, Field | Struct>;
  /**
   * The names of the fields that are always present in Go, even if empty: structs that are not pointers, and lists and
   * maps that Go never omits.
   */
  readonly solid: readonly string[];
  /**
   * The names of the fields, such as `spec`, that are always present in Go and that the models rely on. Decoding adds
   * them to an object that lacks them.
   */
  readonly always: readonly string[];
  /** The type of fields that `fields` does not list. If omitted, the struct has no such fields. */
  readonly others?: FieldType;
}

interface Row {
  readonly name: string;
  readonly marks: string;
  readonly text: string;
  readonly section: Section;
}

interface Section {
  /** The group and version of this section of the type tables, such as `core.v1`. */
  readonly name: string;
  readonly prefix: string;
  readonly apiVersion: string;
}

function rowsOf(tables: readonly string[]): ReadonlyMap<string, Row> {
  const rows = new Map<string, Row>();
  let section: Section = { name: "", prefix: "", apiVersion: "" };
  for (const line of tables.join("").split("\n")) {
    if (line.startsWith("#")) {
      const [, name = "", prefix = "", apiVersion = ""] = line.split(" ");
      section = { name, prefix, apiVersion };
    } else if (line !== "") {
      const colon = line.indexOf(":");
      const [name = "", ...marks] = line.slice(0, colon).split(" ");
      rows.set(`${section.name}.${name}`, { name, marks: marks.join(" "), text: line.slice(colon + 2), section });
    }
  }
  return rows;
}

const ROWS = rowsOf([CORE, GROUPS]);

const KINDS: ReadonlyMap<string, string> = new Map(
  [...ROWS]
    .filter(([, { marks }]) => marks.includes("kind"))
    .map(([key, { name, section }]) => [`${section.apiVersion}/${name}`, key]),
);

/**
 * Caches the structs that have been parsed so far. Each is parsed once, on first use, and depends only on the static
 * tables.
 */
const READ = new Map<string, Struct>();

/** The struct of a built-in kind, or undefined. */
export function structOfKind(apiVersion: string, kind: string): Struct | undefined {
  const key = KINDS.get(`${apiVersion}/${kind}`);
  return key === undefined ? undefined : structNamed(key);
}

/** A struct by its section and name: `core.v1.PodSpec`. */
export function structNamed(key: string): Struct {
  const known = READ.get(key);
  if (known !== undefined) return known;
  const row = ROWS.get(key);
  assert(row !== undefined, `no struct ${key} in the tables`);
  const { name, marks, text, section } = row;
  const fields = new Map<string, Field>();
  const numbers = new Map<number, Field | Struct>();
  const solid: string[] = [];
  const always: string[] = [];
  const struct = {
    name,
    model: `${section.prefix}.${name}`,
    isAtomic: marks.includes("atomic"),
    fields,
    numbers,
    solid,
    always,
  };
  // Cache the struct before parsing its fields, because a field may refer to the struct itself.
  READ.set(key, struct);
  if (marks.includes("kind")) for (const one of ["kind", "apiVersion"]) fields.set(one, plainField(one));
  let last = 0;
  for (const part of text.split(", ").filter(Boolean)) {
    const [, number, inlined, ...rest] = FIELD.exec(part)!;
    last = number === undefined ? last + 1 : Number(number);
    if (inlined !== undefined) {
      const inner = structNamed(keyOf(inlined, section));
      numbers.set(last, inner);
      for (const [own, field] of inner.fields) fields.set(own, field);
      solid.push(...inner.solid);
      continue;
    }
    const field = fieldOf(rest, section);
    numbers.set(last, field);
    fields.set(interned(field.name), field);
    const isList = field.type.kind === "list" || field.type.kind === "map";
    if (isList && field.isRequired) solid.push(field.name);
    if (field.type.kind !== "struct" || field.isPointer) continue;
    solid.push(field.name);
    if (RELIED_ON.includes(field.name) && !BARE.includes(name)) always.push(interned(field.name));
  }
  return struct;
}

/** The names of the struct-typed fields that the models expect to be present. */
const RELIED_ON: readonly string[] = ["spec", "template", "jobTemplate"];

/** The kinds whose objects the models can handle without a `spec`. */
const BARE: readonly string[] = ["Namespace", "Node", "ResourceQuota", "LimitRange", "Lease"];

const FIELD =
  /^(?:(\d+):)?(?:\.\.\.([\w.]+)|(\S+?)(!?)([+*]?) ((?:map\[=?\]|\[[^\]]*\])*)([\w.]+)(\??)(?:~([^=]*))?(?:=(.*))?)$/;

function keyOf(name: string, section: Section): string {
  return name.includes(".") ? name : `${section.name}.${name}`;
}

function plainField(name: string): Field {
  return { name, type: basic("string")!, isRequired: false, isPointer: false, default: undefined, patch: NO_STRATEGY };
}

function fieldOf(parts: readonly (string | undefined)[], section: Section): Field {
  const [name = "", required, omission, wrappers = "", inner = "", pointer, patch, preset] = parts;
  let type: FieldType = basic(inner) ?? { kind: "struct", of: structNamed(keyOf(inner, section)) };
  for (const wrapper of (wrappers.match(/map\[=?\]|\[[^\]]*\]/g) ?? []).toReversed()) type = wrapped(wrapper, type);
  return {
    name,
    type,
    isRequired: required === "!",
    isPointer: pointer === "?",
    ...(omission === "" ? {} : { omitted: omission === "+" ? "never" : "zero" }),
    default: preset === undefined || !/^\d+$/.test(preset) ? preset : Number(preset),
    patch: patch === undefined ? usualPatch(type) : patchOf(patch),
  };
}

function wrapped(wrapper: string, of: FieldType): FieldType {
  if (wrapper.startsWith("map")) return { kind: "map", of, isAtomic: wrapper.includes("=") };
  const keys = wrapper.slice(1, -1);
  return { kind: "list", of, keys: keys === "" ? null : keys === "=" ? [] : keys.split("+") };
}

const NO_STRATEGY: Patch = { strategy: "", mergeKey: "" };

function usualPatch(type: FieldType): Patch {
  if (type.kind !== "list" || type.keys === null) return NO_STRATEGY;
  return { strategy: "merge", mergeKey: type.keys[0] ?? "" };
}

function patchOf(text: string): Patch {
  const [strategy = "", mergeKey = ""] = text.split("/");
  return { strategy, mergeKey };
}

// ---- Values without parts

const isText = (value: unknown) => typeof value === "string";
const isWhole = (bound: number) => (value: unknown) =>
  typeof value === "number" && Number.isInteger(value) && value >= -bound && value < bound;
const isInt32 = isWhole(2 ** 31);

const BASIC: ReadonlyMap<string, FieldType> = new Map(
  Object.entries({
    string: isText,
    Time: isText,
    MicroTime: isText,
    Duration: isText,
    bytes: (value: unknown) => typeof value === "string" && invalidBase64Offset(value) < 0,
    bool: (value: unknown) => typeof value === "boolean",
    int32: isInt32,
    int64: isWhole(2 ** 63),
    float64: (value: unknown) => typeof value === "number",
    Quantity: (value: unknown) => typeof value === "string" || typeof value === "number",
    IntOrString: (value: unknown) => typeof value === "string" || isInt32(value),
    any: () => true,
  }).map(([name, accepts]) => [name, { kind: "basic", name, accepts }]),
);

/** Returns the scalar field type with this name, or undefined. */
export function basic(name: string): FieldType | undefined {
  return BASIC.get(name);
}
