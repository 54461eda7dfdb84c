import type { ValidationError } from "../harness/schema.ts";
import { didYouMean } from "../narration/nearest.ts";

/**
 * Rewords an error of the schema library for the person who wrote the file.
 *
 * @param value the value at the flaw's path; undefined if there is none
 */
export function rewordSchemaError({ path, message }: ValidationError, value: unknown): ValidationError {
  const kinds = kindsIn(message);
  if (kinds.length > 0) return aboutKind(path, kinds, value);
  if (message === "Missing key") return { path, message: "this field is required" };
  if (message === "Unknown field") return { path, message: "unknown field" };
  const choices = choicesIn(message);
  if (choices.length > 1) {
    const hint = typeof value === "string" ? didYouMean(value, choices) : "";
    return { path, message: `expected one of ${choices.join(", ")}, not ${shown(value)}${hint}` };
  }
  const expected = message.replace(/^Expected /, "expected ");
  const named = /^expected one of (.+), not ([^, ]+)$/.exec(expected);
  if (named !== null)
    return { path, message: expected + didYouMean(named[2]!.replaceAll('"', ""), named[1]!.split(", ")) };
  return {
    path,
    message: expected === message || /, not /.test(message) ? expected : `${expected}, not ${shown(value)}`,
  };
}

/** The valid values of `kind`, if the message lists the members of a union. */
function kindsIn(message: string): readonly string[] {
  return [...message.matchAll(/readonly "kind": "([^"]+)"/g)].map((match) => match[1]!);
}

/** The valid texts, if the message lists literals. */
function choicesIn(message: string): readonly string[] {
  const list = /^Expected ("[^"]*"(?: \| "[^"]*")*)$/.exec(message)?.[1];
  return list === undefined ? [] : list.split(" | ").map((text) => JSON.parse(text) as string);
}

function aboutKind(path: ValidationError["path"], kinds: readonly string[], value: unknown): ValidationError {
  const list = kinds.join(", ");
  if (typeof value !== "object" || value === null || Array.isArray(value))
    return { path, message: `expected an object whose kind is one of ${list}, not ${shown(value)}` };
  const { kind } = value as { readonly kind?: unknown };
  if (kind === undefined) return { path, message: `the field kind is missing: expected one of ${list}` };
  const hint = typeof kind === "string" ? didYouMean(kind, kinds) : "";
  return { path: [...path, "kind"], message: `expected one of ${list}, not ${shown(kind)}${hint}` };
}

/** A value, short enough for a line. */
function shown(value: unknown): string {
  if (value === undefined) return "nothing";
  if (Array.isArray(value)) return value.length === 0 ? "an empty list" : "a list";
  if (typeof value === "object" && value !== null) return "an object";
  const text = JSON.stringify(value);
  return text.length > 40 ? `${text.slice(0, 37)}...` : text;
}
