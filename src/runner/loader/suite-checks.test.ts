import { expect, test } from "vitest";
import { SUITES } from "../../../test/fixtures/suites.ts";
import { SUITES as BUILT_IN } from "../../entries/built-in-suites.ts";
import { checkExports } from "./suite-checks.ts";

const suite = SUITES[0]!;
const situation = { ...suite.properties.at(-1)! };

test.each([
  [{ SUITES: [undefined] }, "m.js: SUITES[0]: expected a suite"],
  [{ SUITES: [{ ...suite, invariants: [situation] }] }, "invariants: unknown field (did you mean properties?)"],
  [{ SUITES: [{ ...suite, arbitary: suite.arbitrary }] }, "did you mean arbitrary?"],
  [{ SUITES: [{ ...suite, faults: ["kill"] }] }, "faults: a suite has no such field"],
  [{ SUITES: [{ ...suite, properties: [] }] }, "one or more properties"],
  [{ SUITES: [{ ...suite, properties: [...suite.properties, situation] }] }, "two situations have the id"],
  [{ suites: [suite] }, "export it in the array SUITES"],
])("a module that would lose something is refused: %#", (exports, message) => {
  expect(() => checkExports("m.js", exports, [])).toThrow(message);
});

test("a module may export the built-in suites", () => {
  expect(() => checkExports("m.js", { SUITES: BUILT_IN }, BUILT_IN)).not.toThrow();
});
