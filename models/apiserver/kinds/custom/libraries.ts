import type { Json } from "../../../machinery/kinds/index.ts";
import type { FieldError } from "../../strategy.ts";
import type { Schema } from "./schema.ts";

/**
 * The implementations of Go regular expressions and of CEL that the validation of custom resources needs. They are pure
 * functions, passed in from outside the models.
 */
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
    /**
     * Checks that the CEL validation rules in a CustomResourceDefinition's schema are themselves valid. The rest of the
     * schema must already be valid.
     */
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
