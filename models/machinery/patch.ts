import { copyWith, isObject } from "../kernel/index.ts";
import { deepEqual } from "./equality.ts";
import type { Json } from "./kinds/index.ts";
import type { Field, FieldType } from "./types/index.ts";

export type JsonObject = { readonly [key: string]: Json };
type MutableObject = { [key: string]: Json };

/**
 * The keys by which the API merges lists of objects, by the name of the field (`patchMergeKey` in
 * staging/src/k8s.io/api/core/v1/types.go and meta/v1/types.go). The first key that all elements have is used. Lists
 * without such a key are replaced as a whole.
 */
const MERGE_KEYS: Readonly<Record<string, readonly string[]>> = {
  addresses: ["type"],
  conditions: ["type"],
  containers: ["name"],
  env: ["name"],
  ephemeralContainers: ["name"],
  hostAliases: ["ip"],
  imagePullSecrets: ["name"],
  initContainers: ["name"],
  ownerReferences: ["uid"],
  podIPs: ["ip"],
  ports: ["containerPort", "port"],
  resourceClaims: ["name"],
  schedulingGates: ["name"],
  secrets: ["name"],
  topologySpreadConstraints: ["topologyKey"],
  volumeDevices: ["devicePath"],
  volumeMounts: ["mountPath"],
  volumes: ["name"],
};

/** Lists of plain values that are merged as sets. */
const MERGED_SETS: readonly string[] = ["finalizers"];

/**
 * Applies a merge patch (RFC 7386): objects are merged, null removes a field, and everything else replaces. The result
 * shares all unchanged parts with the target.
 */
export function mergePatch(target: Json | undefined, patch: Json): Json {
  if (!isObject(patch)) return patch;
  const base: JsonObject = isObject(target) ? target : {};
  let result: MutableObject | null = isObject(target) ? null : {};
  for (const key of Object.keys(patch)) {
    const part = patch[key]!;
    const before = Object.hasOwn(base, key) ? base[key] : undefined;
    if (part === null) {
      if (before === undefined) continue;
      result ??= copyWith(base, {});
      delete result[key];
      continue;
    }
    const after = mergePatch(before, part);
    if (after === before) continue;
    result ??= copyWith(base, {});
    result[key] = after;
  }
  return result ?? base;
}

/** The merge patch that turns `from` into `to`, or null if they are equal. */
export function mergePatchBetween(from: unknown, to: unknown): Json | null {
  if (deepEqual(from, to)) return null;
  if (!isObject(from) || !isObject(to)) return to as Json;
  const patch: MutableObject = {};
  for (const key of Object.keys(from)) if (!Object.hasOwn(to, key)) patch[key] = null;
  for (const key of Object.keys(to)) {
    const part = mergePatchBetween(Object.hasOwn(from, key) ? from[key] : undefined, to[key]);
    if (part !== null) patch[key] = part;
    else if (to[key] === null && Object.hasOwn(from, key) && from[key] !== null) patch[key] = null;
  }
  return patch;
}

/**
 * Applies a strategic merge patch (apimachinery util/strategicpatch). It differs from a merge patch in two ways. Lists
 * with a merge key are merged by that key. It also supports directives: `$patch: delete | replace`,
 * `$deleteFromPrimitiveList/…`, `$retainKeys`, and `$setElementOrder/…`, which sorts a list.
 *
 * @param type the type of the target. If omitted, the merge keys of lists are derived from their field names
 */
export function strategicMergePatch(target: Json | undefined, patch: Json, type?: FieldType): Json {
  return mergedValue({ name: "", type }, target, patch);
}

/** The field that is currently being merged: its name, and its type and declaration if they are known. */
interface Place {
  readonly name: string;
  readonly type: FieldType | undefined;
  readonly field?: Field | undefined;
}

function placeIn({ type }: Place, name: string): Place {
  if (type?.kind === "map") return { name, type: type.of };
  const field = type?.kind === "struct" ? type.of.fields.get(name) : undefined;
  return { name, type: field?.type, field };
}

/**
 * Returns the type information with which a strategic merge patch merges the elements of a list field. The result has
 * the list's element type, if that is known, and an empty name, because an element has no field name.
 */
function elementOf({ type }: Place): Place {
  return { name: "", type: type?.kind === "list" ? type.of : undefined };
}

function mergedValue(place: Place, target: Json | undefined, patch: Json): Json {
  // Nothing is merged into a list that is missing, so elements with the same key stay apart.
  if (isArray(patch) && target === undefined && place.field !== undefined)
    return patch.filter((one) => !isObject(one) || one["$patch"] === undefined).map(withoutDirectives);
  if (isArray(patch)) return mergedList(place, isArray(target) ? target : [], patch);
  if (!isObject(patch)) return patch;
  if (place.field?.patch.strategy === "replace") return withoutDirectives(patch);
  return mergedObject(place, isObject(target) ? target : {}, patch);
}

function mergedObject(place: Place, target: JsonObject, patch: JsonObject): Json {
  if (patch["$patch"] === "replace") return withoutDirectives(patch);
  if (patch["$patch"] === "delete") return {};
  const result: MutableObject = copyWith(target, {});
  const retained = patch["$retainKeys"];
  if (isArray(retained)) for (const key of Object.keys(result)) if (!retained.includes(key)) delete result[key];
  let isOrdered = false;
  for (const key of Object.keys(patch)) {
    const part = patch[key]!;
    if (key.startsWith("$")) {
      if (key.startsWith("$deleteFromPrimitiveList/")) deleteFromList(result, key.slice(key.indexOf("/") + 1), part);
      isOrdered = true;
    } else if (part !== null) result[key] = mergedValue(placeIn(place, key), result[key], part);
    else if (Object.hasOwn(result, key)) delete result[key];
  }
  if (isOrdered)
    for (const key of Object.keys(patch))
      if (key.startsWith("$setElementOrder/"))
        orderList(
          result,
          placeIn(place, key.slice(key.indexOf("/") + 1)),
          patch[key]!,
          target[key.slice(key.indexOf("/") + 1)],
        );
  return result;
}

function mergedList(place: Place, target: readonly Json[], patch: readonly Json[]): Json {
  if (isMergedSet(place))
    return ordered([...target, ...patch.filter((one) => !target.includes(one))], patch, target, null);
  if (patch.some((one) => isObject(one) && one["$patch"] === "replace"))
    return patch.filter((one) => !isObject(one) || one["$patch"] !== "replace").map(withoutDirectives);
  const key = keyAt(place, patch);
  if (key === null) return patch;
  if (!patch.every(isObject)) return patch;
  let result: Json[] = [...target];
  for (const element of patch as readonly JsonObject[]) {
    const isNamed = (one: Json) => isObject(one) && one[key] === element[key];
    const index = result.findIndex(isNamed);
    if (element["$patch"] === "delete") result = result.filter((one) => !isNamed(one));
    else if (index < 0) result.push(withoutDirectives(element));
    else result[index] = mergedObject(elementOf(place), result[index] as JsonObject, element);
  }
  return ordered(result, patch, target, key);
}

function isMergedSet({ name, field }: Place): boolean {
  if (field === undefined) return MERGED_SETS.includes(name);
  return field.patch.strategy.startsWith("merge") && field.patch.mergeKey === "";
}

function keyAt({ name, field }: Place, elements: readonly Json[]): string | null {
  if (field === undefined) return mergeKeyOf(name, elements);
  return field.patch.strategy.startsWith("merge") && field.patch.mergeKey !== "" ? field.patch.mergeKey : null;
}

/** The key by which the elements of a field are merged, or null if the list is replaced as a whole. */
export function mergeKeyOf(field: string, elements: readonly Json[]): string | null {
  const keys = Object.hasOwn(MERGE_KEYS, field) ? MERGE_KEYS[field]! : [];
  return keys.find((key) => elements.every((one) => isObject(one) && Object.hasOwn(one, key))) ?? null;
}

function deleteFromList(object: MutableObject, field: string, values: Json): void {
  const list = object[field];
  if (isArray(list) && isArray(values)) object[field] = list.filter((one) => !values.includes(one));
}

function orderList(object: MutableObject, place: Place, order: Json, before: Json | undefined): void {
  const list = object[place.name];
  if (isArray(list) && isArray(order) && order.length > 0)
    object[place.name] = ordered(list, order, isArray(before) ? before : [], keyAt(place, order));
}

/**
 * Sorts a list in the order that the patch gives. Elements that only the server's list has stay in front of the
 * elements that they preceded before (strategicpatch, normalizeElementOrder, mergeSortedSlice).
 *
 * @param server the list before the patch
 * @param key the merge key that identifies elements, or null if they are primitive values
 */
function ordered(
  list: readonly Json[],
  order: readonly Json[],
  server: readonly Json[],
  key: string | null,
): readonly Json[] {
  const placeIn = (all: readonly Json[], one: Json): number =>
    all.findIndex((other) =>
      key === null ? other === one : isObject(one) && isObject(other) && other[key] === one[key],
    );
  const listed = list.filter((one) => placeIn(order, one) >= 0);
  const sorted = listed.toSorted((one, two) => placeIn(order, one) - placeIn(order, two));
  const others = list.filter((one) => placeIn(order, one) < 0);
  const result: Json[] = [];
  for (const one of sorted) {
    const at = placeIn(server, one);
    while (others.length > 0 && at >= 0 && placeIn(server, others[0]!) < at) result.push(others.shift()!);
    result.push(one);
  }
  return [...result, ...others];
}

function withoutDirectives(value: Json): Json {
  if (isArray(value)) return value.map(withoutDirectives);
  if (!isObject(value)) return value;
  const result: MutableObject = {};
  for (const key of Object.keys(value))
    if (!key.startsWith("$") && value[key] !== null) result[key] = withoutDirectives(value[key]!);
  return result;
}

export function isArray(value: unknown): value is readonly Json[] {
  return Array.isArray(value);
}
