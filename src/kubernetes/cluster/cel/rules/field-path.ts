/** The `fieldPath` of a rule (apiextensions-apiserver apiserver/schema/cel/validation.go, ValidFieldPath). */
import { type Schema, schemaOfOthers } from "../../../../../models/apiserver/kinds/custom/schema.ts";
import { unquoted } from "../language/lexer.ts";

const STEP = /\.([^.[\]]+)|\[('(?:[^'\\]|\\[abfnrtv'\\])*')\]/gy;

/**
 * Returns a rule's field path in the notation of error messages: `.a['b.c']` becomes `a[b.c]` if `a` is a map. Returns
 * null if the schema has no such field.
 */
export function normalizedFieldPath(fieldPath: string, root: Schema): string | null {
  const steps = [...fieldPath.matchAll(STEP)];
  if (steps.map(([text]) => text).join("") !== fieldPath) return null;
  let schema: Schema | undefined = root;
  let path = "";
  for (const [, plain, quoted] of steps) {
    const name = plain ?? (unquoted({ kind: "string", text: quoted!, at: 0 }) as string);
    const properties: Schema["properties"] = schema.properties;
    if (properties === undefined) schema = schemaOfOthers(schema);
    else schema = Object.hasOwn(properties, name) ? properties[name] : undefined;
    if (schema === undefined) return null;
    path = properties === undefined ? `${path}[${name}]` : childPath(path, name);
  }
  return path;
}

export function childPath(path: string, name: string): string {
  return path === "" ? name : `${path}.${name}`;
}
