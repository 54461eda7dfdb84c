import { expect, test } from "vitest";
import { seenVariantsOf } from "./missed-steps.ts";
import type { Scenario } from "./scenario.ts";

const create = (spec: object) => ({ kind: "apply", atMs: 10_000, objects: [{ metadata: { name: "a" }, spec }] });
const edit = (atMs: number, spec: object, name = "a") => ({
  kind: "patch",
  type: "merge",
  atMs,
  name,
  patch: { spec },
});
const variants = (gapMs: number, ...steps: readonly object[]) =>
  seenVariantsOf({ faults: [], workload: [{ kind: "watchGap", atMs: gapMs }, ...steps] } as unknown as Scenario);

test("an operator that misses a creation sees an object that has the later edits", () => {
  const steps = [create({ x: 1 }), edit(20_000, { x: 2 }), edit(30_000, { y: 3 })];
  expect(variants(9000, ...steps)).toContainEqual([create({ x: 2 }), steps[2]]);
  expect(variants(9000, ...steps)).toContainEqual([create({ x: 2, y: 3 })]);
  expect(variants(19_000, ...steps), "it has seen the creation").toEqual([[steps[0], steps[2]]]);
});

test("the edit of another object stays a step", () => {
  const other = edit(20_000, { x: 2 }, "b");
  expect(variants(9000, create({ x: 1 }), other)).toEqual([[other]]);
});
