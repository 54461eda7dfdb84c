import type * as Schema from "effect/Schema";
import type { ValidationError } from "../engine/harness/suite/schema.ts";

/** @deprecated `validate` lists the valid fields itself, so the returned function has nothing to add. */
export function withValidFields(
  _schema: Schema.Constraint,
  _value: unknown,
): (error: ValidationError) => ValidationError {
  return (error) => error;
}
