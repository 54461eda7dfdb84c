import { describeMismatch, type ValidationError } from "../engine/harness/suite/schema.ts";
import { didYouMean } from "../engine/narration/nearest.ts";

/**
 * Completes the "Expected …" error that a suite reports for contradictory scenario fields (see its `contradiction`), by
 * adding the value that the file has, or the name that was probably meant. Schema errors from `validate` are already
 * complete.
 */
export function rewordSchemaError({ path, message }: ValidationError, value: unknown): ValidationError {
  if (!message.startsWith("Expected ")) return { path, message };
  const [, choices, name] = /^Expected one of (.+), not "?([^," ]+)"?$/.exec(message) ?? [];
  const hint = choices === undefined ? "" : didYouMean(name!, choices.split(", "));
  return { path, message: `e${message.slice(1)}${message.includes(", not ") ? hint : `, ${describeMismatch(value)}`}` };
}
