import * as Schema from "effect/Schema";
import { described, optional } from "../../simulator/schema.ts";

const Patterns = Schema.Array(Schema.String);

/** The code under test. A pattern that ends with a slash matches all that begins with it, and any other only itself. */
export const CoverageSubjectSchema = Schema.Struct({
  name: Schema.String,
  paths: described(Patterns, "Its files and folders among seatrial's models. A folder ends with a slash."),
  rules: optional(
    Patterns,
    "Its rules, or their prefixes with a final slash. By default, it has all rules of the suite.",
  ),
  except: optional(Patterns, "The files and rules that match, but belong to other code."),
});

export type CoverageSubject = typeof CoverageSubjectSchema.Type;

export function hasPath({ paths, except = [] }: CoverageSubject, path: string): boolean {
  return matches(paths, path) && !matches(except, path);
}

export function hasRule({ rules, except = [] }: CoverageSubject, rule: string): boolean {
  return (rules === undefined || matches(rules, rule)) && !matches(except, rule);
}

function matches(patterns: readonly string[], name: string): boolean {
  return patterns.some((pattern) => (pattern.endsWith("/") ? name.startsWith(pattern) : name === pattern));
}
