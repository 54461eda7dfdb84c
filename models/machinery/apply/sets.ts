/**
 * A set of fields, as `managedFields` has it (FieldsV1): `{"f:spec": {"f:replicas": {}}}`. The names are elements of paths: `f:NAME` a
 * field, `k:KEYS` the element of a list with these keys, `v:VALUE` an element of a set. A field without parts belongs to the set; one
 * with parts does if "." is among them. A set that has no fields at all is `undefined`, apart from the outermost one.
 */
export interface FieldSet {
  readonly [element: string]: FieldSet;
}

/** The mark of a field that belongs to the set itself, and not only some of its parts. */
const SELF = ".";

export const MEMBER: FieldSet = Object.freeze({});

/** A field of a set, with those of its parts that belong to the set. */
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
  // What only one set has is kept or dropped as a whole.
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

/** The fields of the first set that are not in the second one. Parts of a field stay, even if the field itself goes. */
export function difference(one: FieldSet | undefined, two: FieldSet | undefined): FieldSet | undefined {
  if (one === undefined || two === undefined) return one;
  return combined(one, two, (inOne, inTwo) => inOne && !inTwo);
}

/** The set without these fields and all their parts. */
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

/** The same set with its elements in order: fields, then elements of lists. */
export function sorted(set: FieldSet): FieldSet {
  const result: Record<string, FieldSet> = {};
  for (const element of Object.keys(set).toSorted()) result[element] = sorted(set[element]!);
  return result;
}

/** The paths of all fields in a set, as messages have them: `.spec.containers[name="a"].image`. Fields come before their parts. */
export function pathsOf(set: FieldSet | undefined, prefix = ""): readonly string[] {
  if (set === undefined) return [];
  const elements = Object.keys(set)
    .filter((element) => element !== SELF)
    .toSorted();
  const own = elements.filter((element) => isMember(set[element])).map((element) => prefix + stepOf(element));
  return [...own, ...elements.flatMap((element) => pathsOf(partsOf(set[element]!), prefix + stepOf(element)))];
}

function partsOf(set: FieldSet): FieldSet | undefined {
  const { [SELF]: _, ...parts } = set;
  return Object.keys(parts).length === 0 ? undefined : parts;
}

/** An element of a path, as messages have it. */
export function stepOf(element: string): string {
  const content = element.slice(2);
  if (element.startsWith("f:")) return `.${content}`;
  if (element.startsWith("v:")) return `[=${content}]`;
  const keys = Object.entries(JSON.parse(content) as object).map(([key, value]) => `${key}=${JSON.stringify(value)}`);
  return `[${keys.join(",")}]`;
}
