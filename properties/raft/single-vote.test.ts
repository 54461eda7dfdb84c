import { expect, test } from "vitest";
import { singleVote } from "./single-vote.ts";
import { RaftHarness } from "./testing.ts";

const harness = () => new RaftHarness(singleVote, ["m1", "m2", "m3"]);

test("holds when a vote is repeated, and in the next term", () => {
  const run = harness().grant("m1", "m2", 3).grant("m1", "m2", 3).grant("m1", "m3", 4);
  expect(run.violated).toBeNull();
});

test("violated by votes for two candidates, also across a restart", () => {
  const run = harness().grant("m1", "m2", 3).crash("m1").boot("m1").grant("m1", "m3", 3);
  expect(run.violated).toBe("m1 votes for m2 and for m3 in term 3");
});

test("violated by a candidate that votes for another", () => {
  const request = { kind: "requestVote", term: 3, lastLogIndex: 0, lastLogTerm: 0, transfer: false } as const;
  expect(harness().send("m1", "m2", request).grant("m1", "m2", 3).violated).toBe(
    "m1 votes for m1 and for m2 in term 3",
  );
});

test("violated by a vote that is forgotten in a restart, whether or not the member votes again", () => {
  const voted = () => harness().step("m1", { currentTerm: 3, votedFor: "m2" }).grant("m1", "m2", 3).crash("m1");
  expect(voted().boot("m1").violated).toBeNull();
  expect(voted().boot("m1", { votedFor: null }).violated).toBe("m1 starts in term 3 and has forgotten its vote for m2");
});

test("violated by another vote in the same term", () => {
  const run = harness().step("m1", { currentTerm: 3, votedFor: "m2" });
  expect(run.step("m1", { votedFor: "m3" }).violated).toBe("m1 changes its vote in term 3 from m2 to m3");
});
