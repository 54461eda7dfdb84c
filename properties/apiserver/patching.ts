/**
 * An independent, naive implementation of JSON patch, JSON merge patch and strategic merge patch, against which the API
 * server is checked.
 */
import { isObject } from "../../models/kernel/index.ts";
import { type Fields, same } from "../cluster/objects.ts";
import { merged } from "./kinds/evaluate.ts";

type Holder = Record<string, unknown>;

/** Applies a JSON patch (RFC 6902, section 4). Returns undefined if an operation fails. */
export function afterJsonPatch(target: unknown, patch: unknown): unknown {
  const root: Holder = { "": copyOf(target) };
  return Array.isArray(patch) && patch.every((operation) => perform(root, operation)) ? root[""] : undefined;
}

function copyOf(value: unknown): unknown {
  return value === undefined ? undefined : JSON.parse(JSON.stringify(value));
}

/**
 * Performs one JSON patch operation, and returns whether it succeeded. As in evanphx/json-patch v4, and unlike in the
 * RFC, `replace` may add a field, and `test` treats a missing field as null.
 */
function perform(root: Holder, { op, path, from, value }: Fields): boolean {
  const at = () => placeOf(root, path);
  switch (op) {
    case "add":
      return at()?.add(copyOf(value)) ?? false;
    case "remove":
      return at()?.remove() ?? false;
    case "replace":
      return at()?.replace(copyOf(value)) ?? false;
    case "test":
      return typeof path === "string" && /^(\/|$)/.test(path) && same(at()?.value ?? null, value ?? null);
    case "copy":
    case "move": {
      const source = placeOf(root, from);
      if (source?.value === undefined) return false;
      if (op === "move") source.remove();
      return at()?.add(copyOf(source.value)) ?? false;
    }
    default:
      return false;
  }
}

/** The place that a JSON pointer names (RFC 6901), or null if nothing could hold a value there. */
function placeOf(root: Holder, pointer: unknown) {
  if (typeof pointer !== "string") return null;
  const names = pointer.split("/").map((name) => name.replace(/~[01]/g, (code) => (code === "~0" ? "~" : "/")));
  if (names[0] !== "") return null;
  const last = names.pop()!;
  const holder = names.reduce<unknown>(
    (value, name) => (isObject(value) || Array.isArray(value) ? (value as Holder)[name] : undefined),
    root,
  );
  if (Array.isArray(holder)) return placeInList(holder, last === "-" ? holder.length : Number(last));
  if (!isObject(holder)) return null;
  const set = (value: unknown) => value !== undefined && Reflect.set(holder, last, value);
  return {
    value: holder[last],
    add: set,
    replace: set,
    remove: () => last in holder && Reflect.deleteProperty(holder, last),
  };
}

function placeInList(list: unknown[], index: number) {
  const splice = (removed: number, ...added: unknown[]) => {
    if (!(index >= 0 && index + removed <= list.length) || added.includes(undefined)) return false;
    list.splice(index, removed, ...added);
    return true;
  };
  return {
    value: list[index],
    add: (value: unknown) => splice(0, value),
    replace: (value: unknown) => splice(1, value),
    remove: () => splice(1),
  };
}

/**
 * The two lists in a ConfigMap's metadata that a strategic merge patch merges, each with a function that returns an
 * element's merge key.
 */
const IDENTITIES: Readonly<Record<string, (element: unknown) => unknown>> = {
  finalizers: (element) => element,
  ownerReferences: (element) => (element as Fields)["uid"],
};

/** A strategic merge patch of a ConfigMap (community, contributors/devel/sig-api-machinery/strategic-merge-patch.md). */
export function afterStrategicPatch(target: unknown, patch: unknown): unknown {
  if (!isObject(patch)) return patch;
  if (patch["$patch"] === "delete") return {};
  const old = isObject(target) && patch["$patch"] !== "replace" ? target : {};
  const retained = (patch["$retainKeys"] ?? Object.keys(old)) as readonly string[];
  const result: Holder = Object.fromEntries(Object.entries(old).filter(([name]) => retained.includes(name)));
  for (const [name, value] of Object.entries(patch))
    if (value === null) delete result[name];
    else if (!name.startsWith("$") && !(name in IDENTITIES)) result[name] = afterStrategicPatch(result[name], value);
  for (const name of Object.keys(IDENTITIES))
    if (patch[name] !== null && (name in result || name in patch)) result[name] = mergedList(name, result, patch);
  return result;
}

function mergedList(name: string, target: Fields, patch: Fields): readonly unknown[] {
  const idOf = IDENTITIES[name]!;
  const listOf = (value: unknown) => value as readonly unknown[] | undefined;
  const old = listOf(target[name]) ?? [];
  const given = listOf(patch[name]) ?? [];
  const dropped = listOf(patch[`$deleteFromPrimitiveList/${name}`]) ?? [];
  const order = listOf(patch[`$setElementOrder/${name}`]) ?? given;
  const having = (directive: unknown) =>
    given.filter((one) => (isObject(one) ? one["$patch"] : undefined) === directive);
  if (having("replace").length > 0) return having(undefined);
  const elements = new Map(old.map((one) => [idOf(one), one]));
  for (const one of having(undefined)) elements.set(idOf(one), merged(elements.get(idOf(one)), one));
  for (const one of [...having("delete"), ...dropped]) elements.delete(idOf(one));
  // The named elements are in the order of the patch. Another one goes before a named one that it was before.
  const was = old.map(idOf);
  const named = order.map(idOf).filter((id) => elements.has(id));
  const others = [...elements.keys()].filter((id) => !named.includes(id));
  const ids: unknown[] = [];
  while (named.length > 0 && others.length > 0)
    ids.push(was.indexOf(others[0]) < was.indexOf(named[0]) ? others.shift() : named.shift());
  return [...ids, ...named, ...others].map((id) => elements.get(id));
}
