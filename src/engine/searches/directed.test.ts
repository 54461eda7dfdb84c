import * as Schema from "effect/Schema";
import { expect, test } from "vitest";
import { LEVEL, type Level } from "../harness/campaign/change-effect.ts";
import { fc } from "../harness/suite/fast-check.ts";
import type { Scenario } from "../harness/suite/scenario.ts";
import { directedComponentRuns, directedRuns } from "./directed.ts";
import type { Job } from "./strategy.ts";

const JOB = { run: 0, generate: (work: () => unknown) => work(), goesOn: () => true };

/** Returns the component of each attempt, if the runs of the components reach these levels. */
function orderWith(levels: readonly Level[], folders: readonly string[] = []): readonly number[] {
  const order: number[] = [];
  const components = Object.fromEntries(levels.map((_, index) => [index, fc.constant({ index })]));
  const job = {
    ...JOB,
    plan: { seed: 1, change: { folders } },
    suite: { properties: [{}], componentRuns: { components, count: () => 40 } },
    execute({ index }: { readonly index: number }) {
      order.push(index);
      return { effect: { level: levels[index] } };
    },
  };
  for (const attempt of directedComponentRuns.attempts(job as unknown as Job)) void attempt.make();
  return order;
}

function attemptsWith(levels: readonly Level[]): readonly number[] {
  const order = orderWith(levels);
  return levels.map((_, index) => order.filter((one) => one === index).length);
}

test("a component with the name of a changed folder goes first, and the others are still tried", () => {
  // The budget is 200 attempts, and the weights alone would give the named component the first 400.
  expect(orderWith([LEVEL.none, LEVEL.effects], ["1"]).indexOf(0)).toBe(100);
  expect(orderWith([LEVEL.function, LEVEL.none], ["1"]).slice(0, 3)).toEqual([1, 0, 0]);
});

test("a component that differs gets more attempts than one that reaches the change, and others get hardly any", () => {
  const [unrelated, reaching, differing] = attemptsWith([LEVEL.none, LEVEL.function, LEVEL.effects]);
  expect(unrelated).toBe(1);
  expect(reaching).toBeGreaterThan(30);
  expect(differing).toBeGreaterThan(3 * reaching!);
  expect(attemptsWith([LEVEL.none, LEVEL.none])).toEqual([15, 15]);
});

test("the first variation of a run ends at its differing step, apart from the operations that every run has", () => {
  const workload = [{ atMs: 5 }, { atMs: 20, isNeeded: true }, { atMs: 30 }];
  const scenario = { seed: 1, schedule: {}, phases: { chaosMs: 99 }, faults: [{ atMs: 10 }, { atMs: 11 }], workload };
  const variationsOf = (step: object | null) => {
    const shrinkLimits = { chaosMs: 0, isInEveryRun: (operation: object) => "isNeeded" in operation };
    const job = {
      ...JOB,
      plan: { change: { variations: 4 } },
      suite: { shrinkLimits, schema: Schema.Unknown, contradiction: () => null },
      mainResult: { verdict: { kind: "holds" }, effect: { scenario, step } },
    };
    return [...directedRuns.attempts(job as unknown as Job)].map((attempt) => attempt.scenario as Scenario);
  };
  expect(variationsOf(null)).toEqual([]);
  const variations = variationsOf({ atMs: 10 });
  expect(variations).toHaveLength(4);
  expect(variations[0]).toMatchObject({
    phases: { chaosMs: 21 },
    faults: [{ atMs: 10 }],
    workload: workload.slice(0, 2),
  });
});
