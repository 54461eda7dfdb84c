/**
 * Compares the values of two versions of a machine. Each version has its own classes and functions, so only data
 * counts. A missing field equals one that is undefined.
 */

type Fields = Readonly<Record<string, unknown>>;

export interface ValueDifference {
  /** The path from the compared values, such as `.log.2.term`. */
  readonly path: string;
  readonly before: unknown;
  readonly after: unknown;
}

/** Returns the first place at which two values differ, or null. */
export function findDifference(before: unknown, after: unknown): ValueDifference | null {
  if (before === after || Object.is(before, after)) return null;
  if (typeof before === "function" && typeof after === "function") return null;
  const kind = kindOf(before);
  if (kind === null || kind !== kindOf(after)) return { path: "", before, after };
  if (kind === "date") return findDifference(Number(before), Number(after));
  if (kind === "collection") return findDifference([...(before as Set<unknown>)], [...(after as Set<unknown>)]);
  const [one, other] = [before, after] as [Fields, Fields];
  for (const key of Object.keys(one)) {
    const found = findDifference(one[key], other[key]);
    if (found !== null) return { ...found, path: `.${key}${found.path}` };
  }
  const added = Object.keys(other).find((key) => other[key] !== undefined && !Object.hasOwn(one, key));
  return added === undefined ? null : { path: `.${added}`, before: undefined, after: other[added] };
}

/**
 * Returns the innermost object or list that contains all differences of two values, or null. Equal fields are left out,
 * except in a list. The first difference alone can mislead: a request with another verb may also have another target.
 */
export function findEnclosingDifference(before: unknown, after: unknown): ValueDifference | null {
  const keys = differingKeys(before, after);
  if (keys === null || keys.length === 0) return findDifference(before, after);
  if (keys.length > 1) return { path: "", before: withoutEqual(before, after), after: withoutEqual(after, before) };
  const key = keys[0]!;
  const found = findEnclosingDifference((before as Fields)[key], (after as Fields)[key])!;
  return { ...found, path: `.${key}${found.path}` };
}

/** Returns a value without the fields that are the same in another. A list keeps all its elements. */
function withoutEqual(value: unknown, other: unknown): unknown {
  const keys = differingKeys(value, other);
  if (keys === null || Array.isArray(value)) return value;
  return Object.fromEntries(keys.map((key) => [key, withoutEqual((value as Fields)[key], (other as Fields)[key])]));
}

/** Returns the keys at which two objects or two lists differ, or null for other values. */
function differingKeys(before: unknown, after: unknown): readonly string[] | null {
  const kind = kindOf(before);
  if ((kind !== "object" && kind !== "array") || kind !== kindOf(after) || ArrayBuffer.isView(before)) return null;
  const [one, other] = [before, after] as [Fields, Fields];
  return Object.keys({ ...one, ...other }).filter((key) => findDifference(one[key], other[key]) !== null);
}

/**
 * Returns the path of a field that only one of two first states has, or that has another kind of container in each.
 *
 * @param countsClasses whether an instance of a class that each version defines for itself counts too
 */
export function findChangedShape(before: unknown, after: unknown, countsClasses: boolean): string | null {
  if (before === after || (before ?? null) === null || (after ?? null) === null) return null;
  const kind = kindOf(before);
  if (typeof before !== typeof after || kind !== kindOf(after)) return "";
  if (kind !== "object") return null;
  if (countsClasses && Object.getPrototypeOf(before) !== Object.getPrototypeOf(after)) return "";
  const [one, other] = [before, after] as [Fields, Fields];
  for (const key of Object.keys({ ...one, ...other })) {
    const isInBoth = Object.hasOwn(one, key) && Object.hasOwn(other, key);
    const below = isInBoth ? findChangedShape(one[key], other[key], countsClasses) : "";
    if (below !== null) return `.${key}${below}`;
  }
  return null;
}

/** Formats a value as JSON, with the contents of maps and sets. Bytes are only counted: they may hold a secret. */
export function formatValue(value: unknown): string {
  function replace(this: Fields, key: string, part: unknown): unknown {
    // A Buffer has already been converted by its toJSON.
    const original = this[key];
    if (ArrayBuffer.isView(original)) return `${original.byteLength} bytes`;
    return kindOf(part) === "collection" ? [...(part as Set<unknown>)] : part;
  }
  return JSON.stringify(value, replace) ?? "nothing";
}

function kindOf(value: unknown): "array" | "collection" | "date" | "object" | null {
  if (typeof value !== "object" || value === null) return null;
  if (Array.isArray(value)) return "array";
  if (value instanceof Map || value instanceof Set) return "collection";
  return value instanceof Date ? "date" : "object";
}
