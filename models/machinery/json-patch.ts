import { isObject } from "../kernel/index.ts";
import { deepEqual } from "./equality.ts";
import type { Json } from "./kinds/index.ts";
import { isArray } from "./patch.ts";

interface Operation {
  readonly op?: string;
  readonly path?: string;
  readonly from?: string;
  readonly value?: Json;
}

/**
 * Applies a JSON patch (RFC 6902). Returns undefined if any operation cannot be applied. The result shares all
 * unchanged parts with the target.
 */
export function jsonPatch(target: Json, patch: Json): Json | undefined {
  if (!isArray(patch)) return undefined;
  let document: Json | undefined = target;
  for (const operation of patch) {
    if (!isObject(operation)) return undefined;
    document = applied(document, operation as Operation);
    if (document === undefined) return undefined;
  }
  return document;
}

function applied(document: Json, { op, path, from, value }: Operation): Json | undefined {
  const to = keysOf(path);
  if (to === null) return undefined;
  switch (op) {
    case "add":
      return value === undefined ? undefined : withValue(document, to, value, "add");
    case "replace":
      return value === undefined ? undefined : withValue(document, to, value, "replace");
    case "remove":
      return withValue(document, to, undefined, "remove");
    case "test":
      return deepEqual(valueAt(document, to) ?? null, value ?? null) ? document : undefined;
    case "copy":
    case "move": {
      const source = keysOf(from);
      const found = source === null ? undefined : valueAt(document, source);
      if (source === null || found === undefined) return undefined;
      const left = op === "copy" ? document : withValue(document, source, undefined, "remove");
      return left === undefined ? undefined : withValue(left, to, found, "add");
    }
    default:
      return undefined;
  }
}

/** The keys of a JSON pointer (RFC 6901), or null if it is none. */
function keysOf(pointer: string | undefined): readonly string[] | null {
  if (pointer === "") return [];
  if (typeof pointer !== "string" || !pointer.startsWith("/")) return null;
  return pointer
    .slice(1)
    .split("/")
    .map((key) => key.replaceAll("~1", "/").replaceAll("~0", "~"));
}

function valueAt(document: Json, keys: readonly string[]): Json | undefined {
  let value: Json | undefined = document;
  for (const key of keys) {
    if (isArray(value)) value = value[placeIn(value, key, value.length - 1) ?? -1];
    else value = isObject(value) && Object.hasOwn(value, key) ? value[key] : undefined;
  }
  return value;
}

/**
 * Returns the document with the value at a path added, replaced or removed, or undefined if the path does not exist.
 */
function withValue(
  holder: Json | undefined,
  [key, ...inner]: readonly string[],
  value: Json | undefined,
  how: "add" | "replace" | "remove",
): Json | undefined {
  if (key === undefined) return value;
  if (isArray(holder)) {
    const isNew = inner.length === 0 && how === "add";
    const at = placeIn(holder, key, isNew ? holder.length : holder.length - 1);
    if (at === null) return undefined;
    if (isNew) return holder.toSpliced(at, 0, value!);
    if (inner.length === 0 && how === "remove") return holder.toSpliced(at, 1);
    const changed = withValue(holder[at], inner, value, how);
    return changed === undefined ? undefined : holder.with(at, changed);
  }
  if (!isObject(holder)) return undefined;
  // Against the RFC, the library of Kubernetes lets `replace` add a field.
  if (!Object.hasOwn(holder, key) && (inner.length > 0 || how === "remove")) return undefined;
  if (inner.length === 0 && how === "remove") {
    const { [key]: _, ...rest } = holder;
    return rest;
  }
  const changed = withValue(holder[key], inner, value, how);
  return changed === undefined ? undefined : { ...holder, [key]: changed };
}

/** The index that a key names in a list, up to `last`, or null. `-` is the place after the last element. */
function placeIn(list: readonly Json[], key: string, last: number): number | null {
  const at = key === "-" ? list.length : /^(0|[1-9]\d*)$/.test(key) ? Number(key) : -1;
  return at >= 0 && at <= last ? at : null;
}
