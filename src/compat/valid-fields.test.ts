import * as Schema from "effect/Schema";
import { expect, test } from "vitest";
import { validate } from "../engine/harness/suite/schema.ts";
import { withValidFields } from "./valid-fields.ts";

test("an unknown field still gets the list of valid fields, once", () => {
  const schema = Schema.Struct({ seed: Schema.Number });
  const value = { seed: 1, seeds: 2 };
  const checked = validate(schema, value);
  expect(checked.kind === "flawed" && checked.errors.map(withValidFields(schema, value))).toEqual([
    { path: ["seeds"], message: "unknown field (did you mean seed?): expected one of seed" },
  ]);
});
