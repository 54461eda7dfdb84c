import { expect, test } from "vitest";
import { promotionCaughtUp } from "./promotion-caught-up.ts";
import { configurationOf, logOf, RaftHarness } from "./testing.ts";

const learning = configurationOf(["m1", "m2"], [], ["m3"]);
const promoted = [
  { index: 0, configuration: learning },
  { index: 21, configuration: configurationOf(["m1", "m2", "m3"]) },
];
const log = logOf(...Array.from({ length: 20 }, () => 1));
const leader = () => new RaftHarness(promotionCaughtUp, ["m1", "m2", "m3"], learning).lead("m1", 1, { log });

test("holds when the learner lacks a few entries", () => {
  const run = leader().step("m3", { log: logOf(...Array.from({ length: 12 }, () => 1)) });
  expect(run.step("m1", { configurations: promoted }).violated).toBeNull();
});

test("violated when the learner's disk lacks more, whatever it has in memory", () => {
  const run = leader().stepUnwritten("m3", { log });
  expect(run.step("m1", { configurations: promoted }).violated).toBe("m1 promotes m3, which has the log up to 0 of 20");
});

test("holds when the learner has followed a later leader since", () => {
  const promotesWith = (currentTerm: number) =>
    leader()
      .step("m3", { currentTerm, log: logOf(1) })
      .step("m1", { configurations: promoted }).violated;
  expect(promotesWith(2)).toBeNull();
  expect(promotesWith(1)).toMatch(/up to 1 of 20/);
});
