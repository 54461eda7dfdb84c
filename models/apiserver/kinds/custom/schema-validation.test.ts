import { expect, test } from "vitest";
import type { Errors } from "../fields.ts";
import { NO_LIBRARIES, type SchemaLibraries } from "./libraries.ts";
import type { Schema } from "./schema.ts";
import { validateSchema } from "./schema-validation.ts";

test("a schema is validated once, unless its path, its subresource or the libraries differ", () => {
  const schema: Schema = { type: "object", minProperties: 1, properties: { a: { type: "string", pattern: "a" } } };
  let calls = 0;
  const refusing: SchemaLibraries = { compilePattern: () => `refusal ${++calls}` };
  const errorsOf = (path: string, hasStatus: boolean, libraries: SchemaLibraries) => {
    const errors: Errors = [];
    validateSchema(schema, path, hasStatus, libraries, errors);
    return JSON.stringify(errors);
  };
  const first = errorsOf("one", false, refusing);
  expect(first).toContain("refusal 1");
  expect(errorsOf("one", false, refusing)).toBe(first);
  expect(errorsOf("other", false, refusing)).toContain("other.properties");
  expect(errorsOf("one", false, NO_LIBRARIES)).toBe("[]");
  expect(errorsOf("one", true, NO_LIBRARIES)).toContain("status subresource");
});
