import type { Json } from "../../../machinery/kinds/index.ts";
import type { FieldError } from "../../strategy.ts";
import type { Schema } from "./schema.ts";

/** The pure functions that schemas need from outside the models. */
export interface SchemaLibraries {
  /** Compiles a regular expression in Go's syntax. Returns an error message if the pattern is not valid. */
  compilePattern(pattern: string): { test(text: string): boolean } | string;
  /** The implementation of CEL validation rules. If omitted, such rules are not checked. */
  readonly rules?: {
    /**
     * Checks an object, or the default value of a field, against the CEL rules of its schema. `old` is undefined for a
     * new object.
     */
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

/**
 * The fallback libraries for a model that runs on its own. Patterns are compiled as JavaScript regular expressions, so
 * a pattern that only Go can parse is rejected.
 */
export const NO_LIBRARIES: SchemaLibraries = {
  compilePattern(pattern) {
    try {
      return new RegExp(pattern, "u");
    } catch {
      return "this API server has no library for Go's regular expressions";
    }
  },
};
