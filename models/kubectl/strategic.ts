import { isObject } from "../kernel/index.ts";
import { deepEqual } from "../machinery/equality.ts";
import type { Json } from "../machinery/kinds/index.ts";
import { isArray, type JsonObject, mergeKeyOf } from "../machinery/patch.ts";

/** Which differences a patch contains: added and changed values, or removed ones. */
type Part = "changes" | "deletions";

/**
 * The patch that `apply` sends (apimachinery util/strategicpatch, CreateThreeWayMergePatch). It deletes fields that the
 * last manifest had and the new one lacks, sets fields of the manifest that differ from the stored object, and leaves
 * all others alone.
 *
 * @param original the manifest applied last
 * @param modified the manifest to apply
 * @param current the stored object
 * @param keyed merge lists by their keys, as for built-in kinds; otherwise a list is replaced as a whole
 */
export function threeWayPatch(original: Json, modified: Json, current: Json, keyed: boolean): JsonObject {
  const deletions = difference("", original, modified, "deletions", keyed);
  const changes = difference("", current, modified, "changes", keyed);
  return joined("", asObject(deletions), asObject(changes), keyed) as JsonObject;
}

/**
 * Returns the patch from `from` to `to` that contains only the changes or only the deletions, as `part` says. Returns
 * undefined if there are none.
 */
function difference(field: string, from: Json, to: Json, part: Part, keyed: boolean): Json | undefined {
  if (isObject(from) && isObject(to)) return objectDifference(from, to, part, keyed);
  if (isArray(from) && isArray(to)) {
    const key = keyed ? mergeKeyOf(field, [...from, ...to]) : null;
    if (key !== null) return listDifference(from as JsonObject[], to as JsonObject[], key, part);
  }
  return part === "deletions" || deepEqual(from, to) ? undefined : to;
}

function objectDifference(from: JsonObject, to: JsonObject, part: Part, keyed: boolean): JsonObject | undefined {
  const patch: Record<string, Json> = {};
  if (part === "deletions") for (const key of Object.keys(from)) if (!Object.hasOwn(to, key)) patch[key] = null;
  for (const key of Object.keys(to)) {
    const before = from[key];
    if (before === undefined) {
      if (part === "changes") patch[key] = to[key]!;
      continue;
    }
    const inner = difference(key, before, to[key]!, part, keyed);
    if (inner !== undefined) patch[key] = inner;
  }
  return Object.keys(patch).length === 0 ? undefined : patch;
}

function listDifference(
  from: readonly JsonObject[],
  to: readonly JsonObject[],
  key: string,
  part: Part,
): Json | undefined {
  const patch: Json[] = [];
  const same = (list: readonly JsonObject[], element: JsonObject) => list.find((other) => other[key] === element[key]);
  if (part === "deletions")
    for (const element of from)
      if (same(to, element) === undefined) patch.push({ [key]: element[key]!, $patch: "delete" });
  for (const element of to) {
    const before = same(from, element);
    if (before === undefined) {
      if (part === "changes") patch.push(element);
      continue;
    }
    const inner = objectDifference(before, element, part, true);
    if (inner !== undefined) patch.push({ [key]: element[key]!, ...inner });
  }
  return patch.length === 0 ? undefined : patch;
}

/** Merges two patches. If both set the same field, the second patch wins. */
function joined(field: string, first: Json, second: Json, keyed: boolean): Json {
  if (isObject(first) && isObject(second)) {
    const result: Record<string, Json> = { ...first };
    for (const key of Object.keys(second))
      result[key] = Object.hasOwn(first, key) ? joined(key, first[key]!, second[key]!, keyed) : second[key]!;
    return result;
  }
  if (!isArray(first) || !isArray(second)) return second;
  const key = keyed ? mergeKeyOf(field, [...first, ...second]) : null;
  if (key === null) return second;
  const result: Json[] = [...first];
  for (const element of second as readonly JsonObject[]) {
    const at = result.findIndex((other) => isObject(other) && other[key] === element[key]);
    if (at < 0) result.push(element);
    else result[at] = joined("", result[at]!, element, keyed);
  }
  return result;
}

function asObject(value: Json | undefined): JsonObject {
  return value !== undefined && isObject(value) ? value : {};
}
