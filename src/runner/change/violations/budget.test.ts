import { expect, test } from "vitest";
import type { CampaignPlan } from "../../../engine/harness/campaign/campaign.ts";
import { ComparisonBudget } from "./budget.ts";

const EVENTS_PER_RUN = 5000;

const runsOf = (numbers: readonly number[], events = EVENTS_PER_RUN) =>
  numbers.map((run) => ({ run, hash: "", events }));

/** Returns how many runs the comparisons may add at a violation in run 3. */
function affordableRuns(runs: number, ended = runsOf([0, 1, 2, 3]), shard = { index: 0, of: 1 }): number {
  const budget = new ComparisonBudget({ runs, shard } as CampaignPlan);
  budget.record(ended);
  budget.earnUpTo(3);
  let spent = 0;
  for (; budget.isBelow(1); spent++) budget.spend(EVENTS_PER_RUN);
  return spent;
}

test("the cost of comparisons follows the planned runs, above a minimum", () => {
  expect([30, 200, 1000].map((runs) => affordableRuns(runs))).toEqual([24, 80, 400]);
  expect(affordableRuns(1000, runsOf([1, 3]), { index: 1, of: 2 })).toBe(200);
});

test("a run that was cut short counts in full once it has been repeated", () => {
  const budget = new ComparisonBudget({ runs: 1000, shard: { index: 0, of: 1 } } as CampaignPlan);
  budget.record(runsOf([0], 1));
  budget.earnUpTo(0);
  for (let spent = 0; spent < 399; spent++) budget.spend(EVENTS_PER_RUN);
  expect(budget.isBelow(1)).toBe(false);
  budget.record(runsOf([0]));
  expect(budget.isBelow(1)).toBe(true);
});

test("later runs that have already ended do not change the budget", () => {
  expect(affordableRuns(1000, [...runsOf([4, 5], 10 * EVENTS_PER_RUN), ...runsOf([2, 3, 0, 1])])).toBe(400);
});
