import { copyWith } from "../../kernel/index.ts";

/** Sets the fields that an object lacks. Returns the same object if it has them all. */
export function filled<T extends object>(object: T, defaults: Partial<T>): T {
  let copy: T | null = null;
  for (const key of Object.keys(defaults) as (keyof T)[]) {
    if (object[key] !== undefined) continue;
    copy ??= copyWith(object, {});
    copy[key] = defaults[key]!;
  }
  return copy ?? object;
}

/**
 * Replaces a field by the result of a function, if the object has the field. Returns the same object if nothing
 * changes.
 */
export function mapped<T extends object, K extends keyof T>(
  object: T,
  key: K,
  change: (value: Exclude<T[K], undefined>) => Exclude<T[K], undefined>,
): T {
  const value = object[key];
  if (value === undefined) return object;
  const changed = change(value as Exclude<T[K], undefined>);
  return changed === value ? object : copyWith(object, { [key]: changed } as unknown as Partial<T>);
}

/** Replaces each item by the result of a function. Returns the same list if nothing changes. */
export function mappedList<T>(list: readonly T[], change: (item: T, index: number) => T): readonly T[] {
  let copy: T[] | null = null;
  for (let index = 0; index < list.length; index++) {
    const item = list[index]!;
    const changed = change(item, index);
    if (changed === item) continue;
    copy ??= [...list];
    copy[index] = changed;
  }
  return copy ?? list;
}

/** The fields of an object whose kind has no TypeScript type. */
export type Fields = Readonly<Record<string, unknown>>;

/** Replaces the structs at a path by the results of a function. `*` stands for each item of a list. */
export function mappedAt<T>(value: T, path: string, change: (fields: Fields) => Fields): T {
  const below = (inner: unknown, [name, ...rest]: readonly string[]): unknown => {
    if (name === undefined) return change(inner as Fields);
    if (name === "*") return mappedList(inner as readonly unknown[], (item) => below(item, rest));
    return mapped(inner as Fields, name, (field) => below(field, rest));
  };
  return below(value, path.split(".")) as T;
}

/** Returns `old` with the fields in `names` taken from `now`. Such a field is removed if `now` does not have it. */
export function taking<T extends object>(old: T, now: T, names: readonly string[]): T {
  const kept = Object.entries(old).filter(([name]) => !names.includes(name));
  return Object.fromEntries([...kept, ...Object.entries(now).filter(([name]) => names.includes(name))]) as T;
}
