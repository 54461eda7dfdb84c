import { pruned } from "../../../../models/apiserver/kinds/custom/complete.ts";
import type { JsonObject } from "../../../../models/apiserver/kinds/custom/schema.ts";
import { isObject } from "../../../../models/kernel/index.ts";
import type { Json } from "../../../../models/machinery/kinds/index.ts";
import { type FieldType, structOfKind } from "../../../../models/machinery/types/index.ts";
import { apiVersionOf } from "./discovery/resources.ts";
import { kindAt, type ResourcePath } from "./resource-paths.ts";

/**
 * Removes the fields that the kind at a path does not have, as the API server does with a request. The value may be a
 * patch. `unknown` has the paths of the removed fields.
 */
export function withoutUnknownFields(place: ResourcePath, value: Json): { value: Json; unknown: readonly string[] } {
  const unknown: string[] = [];
  const schema = place.subresource === "scale" ? undefined : place.resource.defined?.schema;
  if (schema !== undefined) return { value: pruned(schema, value, true, unknown), unknown };
  const wanted = kindAt(place);
  const struct = structOfKind(apiVersionOf(wanted), wanted.kind);
  if (struct === undefined) return { value, unknown };
  return { value: knownIn({ kind: "struct", of: struct }, value, "", unknown), unknown };
}

function knownIn(type: FieldType, value: Json, path: string, unknown: string[]): Json {
  if (type.kind === "list" && Array.isArray(value))
    return shared(
      value,
      value.map((item, i) => knownIn(type.of, item, `${path}[${i}]`, unknown)),
    );
  if (type.kind === "basic" || !isObject(value)) return value;
  const result: Record<string, Json> = {};
  for (const [name, inner] of Object.entries(value as JsonObject)) {
    const at = path === "" ? name : `${path}.${name}`;
    const field = type.kind === "map" ? type.of : type.kind === "struct" ? type.of.fields.get(name)?.type : undefined;
    // Directives of a strategic merge patch.
    if (name.startsWith("$") && field === undefined) result[name] = inner;
    else if (field === undefined) unknown.push(at);
    else result[name] = knownIn(field, inner, at, unknown);
  }
  return shared(value as JsonObject, result);
}

/**
 * Returns `before` if `after` has the same fields and values, so that unchanged objects keep their identity. Otherwise
 * returns `after`.
 */
function shared<T extends object>(before: T, after: T): T {
  const names = Object.keys(before) as (keyof T)[];
  const isSame = names.length === Object.keys(after).length && names.every((name) => before[name] === after[name]);
  return isSame ? before : after;
}
