import * as Effect from "effect/Effect";
import * as Schema from "effect/Schema";

/** A schema with a description, which `seatrial schema` prints beside it. */
export function described<S extends Schema.Top>(schema: S, description: string): S["Rebuild"] {
  return schema.annotate({ description });
}

/** A described member of a union whose members are told apart by their field `kind`. */
export function variant<const K extends string, F extends Schema.Struct.Fields>(
  kind: K,
  description: string,
  fields: F,
) {
  return described(Schema.Struct({ kind: Schema.Literal(kind), ...fields }), description);
}

/** A described field that may be left out, and has no default. */
export function optional<S extends Schema.Top>(schema: S, description: string) {
  return Schema.optionalKey(described(schema, description));
}

/** Makes a schema field optional, with `value` as its default. */
export function withDefault<S extends Schema.Constraint>(schema: S, value: S["Encoded"], description?: string) {
  // The annotations only document the default in the JSON Schema. They do not apply it.
  const annotations = description === undefined ? { default: value } : { default: value, description };
  const annotated = (schema as unknown as Schema.Top).annotate(annotations) as unknown as S;
  return Schema.withDecodingDefaultKey<S>(Effect.succeed(value))(annotated);
}

/** An integer in a range, both ends included. */
export function integer(minimum: number, maximum: number) {
  return Schema.Int.check(Schema.isBetween({ minimum, maximum }));
}

/** A number in a range, both ends included. */
export function numberIn(minimum: number, maximum: number) {
  return Schema.Finite.check(Schema.isBetween({ minimum, maximum }));
}

export const Probability = numberIn(0, 1);

/** A point in time or a duration in milliseconds, up to a week; fractions of a microsecond are rounded. */
export const Milliseconds = numberIn(0, 604_800_000);
