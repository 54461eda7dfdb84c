import { isObject } from "../../kernel/index.ts";

/**
 * A set of fields in the format of `managedFields` (FieldsV1): `{"f:spec": {"f:replicas": {}}}`. Each key is a path
 * element: `f:NAME` is a field, `k:KEYS` is the list element with these keys, and `v:VALUE` is an element of a set. A
 * leaf is a member of the set; a field with children is a member only if "." is among them. An empty set is represented
 * by `undefined`, except at the top level.
 */
export interface FieldSet {
  readonly [element: string]: FieldSet;
}

/** The key that marks a field with children as being a member of the set itself. */
const SELF = ".";

export const MEMBER: FieldSet = Object.freeze({});

/**
 * Builds a node of a field set from its children, and from whether the field itself is a member. Returns undefined if
 * the node would be empty.
 */
export function fieldWith(isMember: boolean, parts: Readonly<Record<string, FieldSet>>): FieldSet | undefined {
  for (const _ in parts) return isMember ? { [SELF]: MEMBER, ...parts } : parts;
  return isMember ? MEMBER : undefined;
}

export function isMember(set: FieldSet | undefined): boolean {
  if (set === undefined) return false;
  for (const _ in set) return set[SELF] !== undefined;
  return true;
}

type Choice = (inOne: boolean, inTwo: boolean) => boolean;

function combined(one: FieldSet | undefined, two: FieldSet | undefined, keeps: Choice): FieldSet | undefined {
  // A subtree that only one of the sets has is kept or dropped as a whole.
  if (two === undefined) return keeps(true, false) ? one : undefined;
  if (one === undefined) return keeps(false, true) ? two : undefined;
  const parts: Record<string, FieldSet> = {};
  const add = (element: string) => {
    const part = element === SELF ? undefined : combined(one[element], two[element], keeps);
    if (part !== undefined) parts[element] = part;
  };
  for (const element in one) add(element);
  if (keeps(false, true)) for (const element in two) if (one[element] === undefined) add(element);
  return fieldWith(keeps(isMember(one), isMember(two)), parts);
}

export function union(one: FieldSet | undefined, two: FieldSet | undefined): FieldSet | undefined {
  if (one === undefined || two === undefined) return one ?? two;
  return combined(one, two, (inOne, inTwo) => inOne || inTwo);
}

export function intersection(one: FieldSet | undefined, two: FieldSet | undefined): FieldSet | undefined {
  if (one === undefined || two === undefined) return undefined;
  return combined(one, two, (inOne, inTwo) => inOne && inTwo);
}

/** Returns the fields of the first set that are not in the second. Removing a field does not remove its children. */
export function difference(one: FieldSet | undefined, two: FieldSet | undefined): FieldSet | undefined {
  if (one === undefined || two === undefined) return one;
  return combined(one, two, (inOne, inTwo) => inOne && !inTwo);
}

/** Returns the field set without the given fields and all their subfields, or undefined if nothing is left. */
export function without(set: FieldSet | undefined, fields: FieldSet): FieldSet | undefined {
  if (set === undefined) return undefined;
  const parts: Record<string, FieldSet> = {};
  for (const element of Object.keys(set)) {
    if (element === SELF) continue;
    const excluded = fields[element];
    const part =
      excluded === undefined ? set[element] : isMember(excluded) ? undefined : without(set[element], excluded);
    if (part !== undefined) parts[element] = part;
  }
  return fieldWith(isMember(set), parts);
}

/** Returns a field set with its keys sorted at every level, so that named fields come before the elements of lists. */
export function sorted(set: FieldSet): FieldSet {
  const result: Record<string, FieldSet> = {};
  for (const element of Object.keys(set).toSorted()) result[element] = sorted(set[element]!);
  return result;
}

/**
 * Parses a set that a client may have written. Returns null if it is malformed. As in structured-merge-diff
 * (fieldpath/serialize.go, readIterV1), null counts as a member, and elements of an unknown type are dropped.
 */
export function parseFieldSet(value: unknown): FieldSet | null {
  if (value === null) return MEMBER;
  if (!isObject(value)) return null;
  const parts: Record<string, FieldSet> = {};
  for (const element in value) {
    if (element === SELF) continue;
    if (element[1] !== ":") return null;
    if (!"fkvi".includes(element[0]!)) continue;
    const part = hasValidContent(element) ? parseFieldSet(value[element]) : null;
    if (part === null) return null;
    parts[element] = part;
  }
  return fieldWith(SELF in value, parts) ?? MEMBER;
}

/** Whether the rest of a path element fits its type (fieldpath/serialize-pe.go, DeserializePathElement). */
function hasValidContent(element: string): boolean {
  if (element[0] === "f") return true;
  if (element[0] === "i") return /^i:[+-]?\d+$/.test(element);
  try {
    const content: unknown = JSON.parse(element.slice(2));
    return element[0] === "v" || content === null || isObject(content);
  } catch {
    return false;
  }
}

/**
 * Returns the paths of all fields in a set, formatted as in error messages: `.spec.containers[name="a"].image`. A field
 * comes before its subfields.
 */
export function pathsOf(set: FieldSet | undefined, prefix = ""): readonly string[] {
  if (set === undefined) return [];
  const elements = Object.keys(set)
    .filter((element) => element !== SELF)
    .toSorted();
  const own = elements.filter((element) => isMember(set[element])).map((element) => prefix + stepOf(element));
  return [...own, ...elements.flatMap((element) => pathsOf(set[element], prefix + stepOf(element)))];
}

/** Formats one path element for an error message, such as `.spec` or `[name="a"]`. */
export function stepOf(element: string): string {
  const content = element.slice(2);
  if (element.startsWith("f:")) return `.${content}`;
  if (element.startsWith("v:")) return `[=${content}]`;
  if (element.startsWith("i:")) return `[${content}]`;
  const keys = Object.entries((JSON.parse(content) ?? {}) as object).map(
    ([key, value]) => `${key}=${JSON.stringify(value)}`,
  );
  return `[${keys.join(",")}]`;
}
