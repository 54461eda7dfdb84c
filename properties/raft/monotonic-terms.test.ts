import { expect, test } from "vitest";
import { monotonicTerms } from "./monotonic-terms.ts";
import { RaftHarness } from "./testing.ts";

const harness = () => new RaftHarness(monotonicTerms, ["m1", "m2"]);

test("holds when terms grow, also across a restart", () => {
  const run = harness().follow("m1", null, 3).grant("m1", "m2", 3).follow("m1", null, 4);
  expect(run.crash("m1").boot("m1").violated).toBeNull();
});

test("holds when a member forgets a term in which it sent nothing", () => {
  const run = harness().stepUnwritten("m1", { currentTerm: 3 }).crash("m1").boot("m1");
  expect(run.violated).toBeNull();
});

test("violated when it decreases", () => {
  expect(harness().follow("m1", null, 3).follow("m1", null, 2).violated).toBe("m1 goes back from term 3 to term 2");
});

test("violated by a restart with a term before that of a vote that was sent", () => {
  const run = harness().stepUnwritten("m1", { currentTerm: 3 }).grant("m1", "m2", 3).crash("m1").boot("m1");
  expect(run.violated).toBe("m1 restarts in term 0, after it has spoken in term 3");
});
