import { describeMismatch, type ValidationError } from "../../engine/harness/schema.ts";
import { didYouMean } from "../../engine/narration/nearest.ts";

/**
 * Completes an error that a suite's `contradiction` has worded ("Expected …") with the value that the file has, or
 * with the name that was probably meant. The errors of `validate` are complete already.
 */
export function rewordSchemaError({ path, message }: ValidationError, value: unknown): ValidationError {
  if (!message.startsWith("Expected ")) return { path, message };
  const [, choices, name] = /^Expected one of (.+), not "?([^," ]+)"?$/.exec(message) ?? [];
  const hint = choices === undefined ? "" : didYouMean(name!, choices.split(", "));
  return { path, message: `e${message.slice(1)}${message.includes(", not ") ? hint : `, ${describeMismatch(value)}`}` };
}
