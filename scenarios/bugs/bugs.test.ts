import { expect, test } from "vitest";
import { SUITES } from "../../src/entries/built-in-suites.ts";
import { loadCatalogue } from "../../src/runner/bugs/catalogue.ts";
import { loadFindings, propertiesBroken } from "../../src/runner/bugs/known-findings.ts";

const bugs = loadCatalogue().map(({ bug }) => bug);

/** The ids of a suite's properties that a run can violate. */
function propertiesOf(name: string): readonly string[] {
  const suite = SUITES.find((one) => one.name === name)!;
  return suite.properties.filter(({ kind }) => kind !== "sometimes").map(({ id }) => id);
}

test.each(bugs.map((bug) => [bug.id, bug] as const))(
  "%s names the properties of its suite that it violates",
  (_, bug) => {
    expect(bug.violates).not.toEqual([]);
    expect(propertiesOf(bug.suite)).toEqual(expect.arrayContaining([...bug.violates]));
  },
);

test("every property that a run can violate is violated by a seeded bug, or by the scenario of a known finding", () => {
  const broken = new Set([...bugs.flatMap(({ violates }) => violates), ...propertiesBroken(loadFindings(SUITES))]);
  const properties = new Set(SUITES.flatMap(({ name }) => propertiesOf(name)));
  const advice = "Add a seeded bug to scenarios/bugs that names this property in `violates`, and run UPDATE=1 npm test";
  expect(
    [...properties].filter((id) => !broken.has(id)),
    advice,
  ).toEqual([]);
});
