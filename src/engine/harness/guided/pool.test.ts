import { expect, test } from "vitest";
import type { Scenario } from "../scenario.ts";
import { ScenarioPool } from "./pool.ts";

const scenario = (title: string) => ({ title }) as Scenario;

test("a scenario is kept only for a new behaviour, and one with a rare behaviour is mutated most", () => {
  const pool = new ScenarioPool(1);
  expect(pool.parentOf(0)).toBeNull();
  pool.add(scenario("common"), new Map([[1, 10]]));
  pool.add(scenario("nothing new"), new Map([[1, 20]]));
  pool.add(
    scenario("rare"),
    new Map([
      [1, 30],
      [2, 40],
    ]),
  );
  expect(pool.scenarios.map(({ title }) => title)).toEqual(["rare", "common"]);
  const parents = Array.from({ length: 200 }, (_, run) => pool.parentOf(run));
  expect(parents.filter((parent) => parent === null).length).toBeGreaterThan(70);
  expect(parents.filter((parent) => parent?.atMs === 40).length).toBeGreaterThan(70);
  expect(parents.filter((parent) => parent?.atMs === 10).length).toBeLessThan(20);
});
