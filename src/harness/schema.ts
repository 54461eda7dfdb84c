import * as Schema from "effect/Schema";
import * as SchemaIssue from "effect/SchemaIssue";

export { described, integer, Milliseconds, numberIn, Probability, withDefault } from "../simulator/schema.ts";

/** What is wrong with a value, and where. */
export interface ValidationError {
  readonly path: readonly (string | number)[];
  /** What was expected. */
  readonly message: string;
}

/** A value that fits its schema, or its flaws. */
export type Validated<T> =
  | { readonly kind: "fits"; readonly value: T }
  | { readonly kind: "flawed"; readonly flaws: readonly ValidationError[] };

const format = SchemaIssue.makeFormatterStandardSchemaV1();

/** Checks a value against a schema and fills in defaults. Finds all flaws; unknown fields are flaws, too. */
export function validate<S extends Schema.ConstraintDecoder<unknown>>(schema: S, value: unknown): Validated<S["Type"]> {
  const result = Schema.decodeUnknownResult(schema, { errors: "all", onExcessProperty: "error" })(value);
  if (result._tag === "Success") return { kind: "fits", value: result.success };
  const flaws = format(result.failure.issue).issues.map(({ path, message }) => ({
    path: (path ?? []).map((key) => (typeof key === "number" ? key : String(typeof key === "object" ? key.key : key))),
    message: message.replace("Expected no excess property", "Unknown field"),
  }));
  return { kind: "flawed", flaws };
}

/** The value with its defaults. Throws with all flaws if it does not fit; `what` says what the value is. */
export function decode<S extends Schema.ConstraintDecoder<unknown>>(
  schema: S,
  value: unknown,
  what: string,
): S["Type"] {
  const checked = validate(schema, value);
  if (checked.kind === "flawed") throw new Error(`${what}: ${JSON.stringify(checked.flaws)}`);
  return checked.value;
}

/** A path as a person writes it: `faults[2].atMs`. */
export function renderPath(path: readonly (string | number)[]): string {
  return path.map((key, i) => (typeof key === "number" ? `[${key}]` : i === 0 ? key : `.${key}`)).join("");
}
