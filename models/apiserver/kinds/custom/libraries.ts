import type { Json } from "../../../machinery/kinds/index.ts";
import type { FieldError } from "../../strategy.ts";
import type { Schema } from "./schema.ts";

/** The pure functions that schemas need from outside the models. */
export interface SchemaLibraries {
  /** A regular expression in Go's syntax, or what is wrong with it. */
  compilePattern(pattern: string): { test(text: string): boolean } | string;
  /** Left out: rules in CEL are not checked. */
  readonly rules?: {
    /** Checks an object, or the default of a field, by the rules of its schema. `old` undefined: it is new. */
    validate(
      schema: Schema,
      value: Json,
      old: Json | undefined,
      options?: { readonly isRoot?: boolean; readonly path?: string; readonly ratchets?: boolean },
    ): { readonly errors: readonly FieldError[]; readonly warnings: readonly string[] };
    /** Checks the rules themselves, in a schema that is valid otherwise. */
    check(schema: Schema, path: string): readonly FieldError[];
  };
}

/** For a model on its own: patterns are JavaScript's, and one that only Go can read is refused. */
export const NO_LIBRARIES: SchemaLibraries = {
  compilePattern(pattern) {
    try {
      return new RegExp(pattern, "u");
    } catch {
      return "this API server has no library for Go's regular expressions";
    }
  },
};
