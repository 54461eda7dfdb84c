import * as Schema from "effect/Schema";
import type { ValidationError } from "../harness/schema.ts";
import { didYouMean } from "../narration/nearest.ts";

/** The parts of a JSON Schema that say which fields are valid. */
interface JsonSchema {
  readonly properties?: Readonly<Record<string, JsonSchema>>;
  readonly items?: JsonSchema;
  readonly anyOf?: readonly JsonSchema[];
  readonly enum?: readonly unknown[];
}

/** Adds the names of the valid fields to the message of each unknown-field error. */
export function withValidFields(schema: Schema.Constraint, value: unknown): (flaw: ValidationError) => ValidationError {
  let root: JsonSchema | null = null;
  return (flaw) => {
    if (flaw.message !== "Unknown field") return flaw;
    root ??= Schema.toJsonSchemaDocument(schema, { onExcessProperty: "error" }).schema as JsonSchema;
    const known = fieldsAt(root, value, flaw.path.slice(0, -1));
    if (known.length === 0) return flaw;
    const hint = didYouMean(String(flaw.path.at(-1)), known);
    return { ...flaw, message: `unknown field${hint}: expected one of ${known.join(", ")}` };
  };
}

function fieldsAt(schema: JsonSchema | undefined, value: unknown, path: ValidationError["path"]): readonly string[] {
  if (schema === undefined) return [];
  if (schema.anyOf !== undefined) {
    const { kind } = (value ?? {}) as { readonly kind?: unknown };
    const meant = schema.anyOf.filter(({ properties }) => properties?.["kind"]?.enum?.includes(kind));
    return meant.length === 1 ? fieldsAt(meant[0], value, path) : [];
  }
  const [key, ...rest] = path;
  if (key === undefined) return Object.keys(schema.properties ?? {});
  const next = typeof key === "number" ? schema.items : schema.properties?.[key];
  return fieldsAt(next, (value as Readonly<Record<string | number, unknown>>)[key], rest);
}
