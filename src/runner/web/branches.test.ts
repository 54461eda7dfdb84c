import { expect, test } from "vitest";
import { type BranchTally, isMostlyViolated, mergeBranchTally, nextBranch, steepestRise } from "./branches.ts";

test("finds the event after which a violation is certain", () => {
  const violationsAfter = (event: number) => (event < 137 ? 1 : 10);
  let branches: readonly BranchTally[] = [];
  const tryAt = (afterEvent: number) => {
    branches = mergeBranchTally(branches, { afterEvent, runs: 10, violated: violationsAfter(afterEvent) });
  };
  tryAt(0);
  tryAt(1000);
  for (let next = nextBranch(branches); next !== null; next = nextBranch(branches)) tryAt(next);
  expect(steepestRise(branches)?.map(({ afterEvent }) => afterEvent)).toEqual([136, 137]);
  expect(branches.length).toBeLessThan(15);
});

test("looks no further if chance decides nothing", () => {
  const always = [0, 1000].map((afterEvent) => ({ afterEvent, runs: 10, violated: 10 }));
  expect(nextBranch(always)).toBeNull();
  expect(isMostlyViolated(always)).toBe(true);
});
