export function sumBy<T>(items: readonly T[], numberOf: (item: T) => number): number {
  return items.reduce((sum, item) => sum + numberOf(item), 0);
}

/** Orders texts in the same way in every locale. */
export function compareText(a: string, b: string): number {
  return a < b ? -1 : Number(a > b);
}

export function sortedByKey<T>(record: Readonly<Record<string, T>>): Record<string, T> {
  return Object.fromEntries(Object.entries(record).sort(([a], [b]) => compareText(a, b)));
}

/** Returns the number of items in a sorted list whose `numberOf` is at most `limit`. */
export function countUpTo<T>(sorted: ArrayLike<T>, limit: number, numberOf: (item: T) => number): number {
  let low = 0;
  let high = sorted.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (numberOf(sorted[middle]!) <= limit) low = middle + 1;
    else high = middle;
  }
  return low;
}

export function addCount(counts: Record<string, number>, name: string): void {
  counts[name] = (counts[name] ?? 0) + 1;
}

/** Adds the counts of `from` to those of `to`, and returns `to`. */
export function addCounts(
  to: Record<string, number>,
  from: Readonly<Record<string, number>> = {},
): Record<string, number> {
  for (const name of Object.keys(from)) to[name] = (to[name] ?? 0) + from[name]!;
  return to;
}

/**
 * Reads a field within a `for…in` loop. For a plain `object[key]` in such a loop, the V8 of Node.js 24 may gather no type
 * feedback, and then optimizes and deoptimizes the function without end.
 */
export function fieldOf(object: object, key: string): unknown {
  return object[key as keyof object];
}

/** Returns the paths at which two values differ. */
export function differingFields(one: unknown, other: unknown, path = "$"): readonly string[] {
  if (one === other) return [];
  if (typeof one !== "object" || typeof other !== "object" || one === null || other === null) return [path];
  return Object.keys({ ...one, ...other }).flatMap((key) =>
    differingFields(Reflect.get(one, key), Reflect.get(other, key), `${path}.${key}`),
  );
}

/** Whether a value is an object or an array. */
export function isComposite(value: unknown): value is object {
  return typeof value === "object" && value !== null;
}

export function totalOf(counts: Readonly<Record<string, number>>): number {
  return sumBy(Object.values(counts), (count) => count);
}
