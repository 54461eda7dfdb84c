import { interned, isObject } from "../../kernel/index.ts";
import { deepEqual } from "../equality.ts";
import type { Json } from "../kinds/index.ts";
import type { FieldType } from "../types/index.ts";
import { type FieldSet, fieldWith, MEMBER } from "./sets.ts";
import { elementOf, isListed, type JsonObject, relationOf, typeOfElement, typeOfField } from "./values.ts";

/** The fields in which two values differ (structured-merge-diff typed/compare.go). */
export interface Comparison {
  readonly added: FieldSet | undefined;
  readonly modified: FieldSet | undefined;
  readonly removed: FieldSet | undefined;
}

const SAME: Comparison = { added: undefined, modified: undefined, removed: undefined };
const ADDED: Comparison = { ...SAME, added: MEMBER };
const MODIFIED: Comparison = { ...SAME, modified: MEMBER };
const REMOVED: Comparison = { ...SAME, removed: MEMBER };

/**
 * Returns the fields that were added, modified and removed between two values of a type. An undefined argument means
 * that the value is absent.
 */
export function compare(type: FieldType, from: Json | undefined, to: Json | undefined): Comparison {
  if (from === to) return SAME;
  const relation = relationOf(type, to ?? from ?? null);
  const differs = !isEmpty(from) && !isEmpty(to) && relationOf(type, from!) !== relation;
  if (relation === "whole" || differs || (isEmpty(from) && isEmpty(to))) return asWhole(from, to);
  if (relation === "list") return compareLists(type, from as List, to as List);
  return joined(
    from,
    to,
    compareFields(type, (from ?? undefined) as JsonObject | undefined, (to ?? undefined) as JsonObject | undefined),
  );
}

function asWhole(from: Json | undefined, to: Json | undefined): Comparison {
  if (from === undefined) return ADDED;
  if (to === undefined) return REMOVED;
  return deepEqual(from, to) ? SAME : MODIFIED;
}

function isEmpty(value: Json | undefined): boolean {
  if (value === undefined || value === null) return true;
  if (typeof value !== "object") return false;
  if (Array.isArray(value)) return value.length === 0;
  for (const _ in value) return false;
  return true;
}

type Parts = (readonly [element: string, compared: Comparison])[];

function compareFields(type: FieldType, from: JsonObject | undefined, to: JsonObject | undefined): Parts {
  const parts: Parts = [];
  const add = (name: string) => {
    const one = fieldOf(type, from, name);
    const two = fieldOf(type, to, name);
    const compared = one === two ? SAME : compare(typeOfField(type, name), one, two);
    if (compared !== SAME) parts.push([fieldElement(type, name), compared]);
  };
  for (const name in from) add(name);
  for (const name in to) if (!has(from, name)) add(name);
  // Go has these fields even if they are empty.
  if (type.kind === "struct") for (const name of type.of.solid) if (!has(from, name) && !has(to, name)) add(name);
  return parts;
}

function has(object: JsonObject | undefined, name: string): boolean {
  return object !== undefined && Object.hasOwn(object, name);
}

/**
 * Caches the interned `f:NAME` path element for each field name, because V8 has to look up a new string before it can
 * use it as a key. The entries depend only on the static type tables.
 */
const ELEMENTS = new Map<string, string>();

function fieldElement(type: FieldType, name: string): string {
  const known = ELEMENTS.get(name);
  if (known !== undefined) return known;
  if (type.kind === "struct" && type.of.fields.has(name)) ELEMENTS.set(name, interned(`f:${name}`));
  return `f:${name}`;
}

const EMPTY: Json = Object.freeze({});

function fieldOf(type: FieldType, object: JsonObject | undefined, name: string): Json | undefined {
  if (object === undefined) return undefined;
  const value = object[name];
  if (value !== undefined || type.kind !== "struct" || !type.of.solid.includes(name)) return value;
  return typeOfField(type, name).kind === "struct" ? EMPTY : null;
}

type List = readonly Json[] | null | undefined;

function compareLists(type: FieldType, from: List, to: List): Comparison {
  const before = grouped(type, from ?? []);
  const after = grouped(type, to ?? []);
  const parts: Parts = [];
  for (const element of new Set([...before.keys(), ...after.keys()])) {
    const one = before.get(element) ?? [];
    const two = after.get(element) ?? [];
    // Elements with the same keys count as one.
    const isSingle = one.length < 2 && two.length < 2;
    const compared = isSingle
      ? compare(typeOfElement(type), one[0], two[0])
      : asWhole(one.length === 0 ? undefined : one, two.length === 0 ? undefined : two);
    if (compared !== SAME) parts.push([element, compared]);
  }
  return joined(from, to, parts);
}

function grouped(type: FieldType, list: readonly Json[]): ReadonlyMap<string, readonly Json[]> {
  return Map.groupBy(list, (item) => elementOf(type, item));
}

/**
 * Combines the comparisons of a value's children into the comparison of the value. If the value is absent on one side,
 * it also counts as added or removed itself.
 */
function joined(from: Json | undefined, to: Json | undefined, parts: Parts): Comparison {
  if (parts.length === 0 && from !== undefined && to !== undefined) return SAME;
  return {
    added: selected(parts, "added", from === undefined),
    modified: selected(parts, "modified", false),
    removed: selected(parts, "removed", to === undefined),
  };
}

function selected(parts: Parts, kind: keyof Comparison, isMember: boolean): FieldSet | undefined {
  let own: Record<string, FieldSet> | undefined;
  for (let i = 0; i < parts.length; i++) {
    const part = parts[i]![1][kind];
    if (part === undefined) continue;
    own ??= isMember ? { ".": MEMBER } : {};
    own[parts[i]![0]] = part;
  }
  return own ?? (isMember ? MEMBER : undefined);
}

/** All fields that a value has (structured-merge-diff typed/tofieldset.go). */
export function fieldsOf(type: FieldType, value: Json): FieldSet | undefined {
  switch (relationOf(type, value)) {
    case "whole":
      return MEMBER;
    case "list": {
      const parts: Record<string, FieldSet> = {};
      for (const [element, items] of grouped(type, value as readonly Json[]))
        parts[element] = items.length > 1 ? MEMBER : asMember(fieldsOf(typeOfElement(type), items[0]!));
      return fieldWith(false, parts);
    }
    case "map": {
      const parts: Record<string, FieldSet> = {};
      for (const [name, inner] of Object.entries(value as JsonObject)) {
        const set = fieldsOf(typeOfField(type, name), inner);
        const isOwn = inner === null || (isObject(inner) && isEmpty(inner)) || !isListed(type, name);
        const part = isOwn ? asMember(set) : set;
        if (part !== undefined) parts[`f:${name}`] = part;
      }
      return fieldWith(false, parts);
    }
  }
}

function asMember(set: FieldSet | undefined): FieldSet {
  if (set === undefined) return MEMBER;
  const { ".": _, ...parts } = set;
  return fieldWith(true, parts)!;
}

/**
 * Returns the field set extended with the parents of its fields: a declared struct field, unlike a map key, is added if
 * any of its subfields is in the set (fieldpath/set.go, EnsureNamedFieldsAreMembers).
 */
export function withListed(type: FieldType, set: FieldSet | undefined): FieldSet | undefined {
  if (set === undefined) return undefined;
  const result: Record<string, FieldSet> = {};
  for (const element of Object.keys(set)) {
    if (element === ".") {
      result[element] = MEMBER;
      continue;
    }
    const name = element.slice(2);
    const isField = element.startsWith("f:");
    const inner = withListed(isField ? typeOfField(type, name) : typeOfElement(type), set[element]!)!;
    result[element] = isField && isListed(type, name) ? asMember(inner) : inner;
  }
  return result;
}
