import { isObject } from "../../../../models/kernel/index.ts";

/**
 * Adds a part to a value, so that independent parts compose. Objects are merged field by field, and `null` removes a
 * field. A list element that has the `name` of an existing one is merged into it; any other is appended.
 */
export function overlay<T>(value: T, part: unknown): T {
  if (part === undefined) return value;
  if (Array.isArray(part)) return overlayList(Array.isArray(value) ? value : [], part) as T;
  if (!isObject(part)) return part as T;
  const merged: Record<string, unknown> = isObject(value) ? { ...value } : {};
  for (const [key, inner] of Object.entries(part))
    if (inner === null) delete merged[key];
    else if (inner !== undefined) merged[key] = overlay(merged[key], inner);
  return merged as T;
}

/** Returns an object without the fields that are null or undefined, at any depth. */
export function withoutNulls(fields: object): Readonly<Record<string, unknown>> {
  return overlay({}, fields);
}

function overlayList(list: readonly unknown[], part: readonly unknown[]): readonly unknown[] {
  const merged = [...list];
  for (const element of part) {
    const name = nameOf(element);
    const index = name === undefined ? -1 : merged.findIndex((other) => nameOf(other) === name);
    if (index < 0) merged.push(element);
    else merged[index] = overlay(merged[index], element);
  }
  return merged;
}

function nameOf(element: unknown): unknown {
  return isObject(element) ? element["name"] : undefined;
}
