import { expect, test } from "vitest";
import { configurationOf, RaftHarness, received } from "./testing.ts";
import { transferStartsElection } from "./transfer-starts-election.ts";

const timeoutNow = received("m1", { kind: "timeoutNow", term: 4 });
const harness = () =>
  new RaftHarness(transferStartsElection, ["m1", "m2", "m3"], configurationOf(["m1", "m2"], [], ["m3"]))
    .lead("m1", 4)
    .follow("m2", "m1", 4)
    .follow("m3", "m1", 4);

test("holds when the target campaigns in the next term", () => {
  expect(harness().step("m2", { role: "candidate", currentTerm: 5 }, timeoutNow).violated).toBeNull();
});

test("violated when it asks for pre-votes, or does nothing", () => {
  const told = "m2 is to take over from the leader of term 4, and does not campaign";
  expect(harness().step("m2", { role: "preCandidate" }, timeoutNow).violated).toBe(told);
  expect(harness().step("m2", {}, timeoutNow).violated).toBe(told);
});

test("does not judge learners, and requests from an earlier term", () => {
  expect(harness().step("m3", {}, timeoutNow).violated).toBeNull();
  expect(harness().follow("m2", null, 5).step("m2", {}, timeoutNow).violated).toBeNull();
});
