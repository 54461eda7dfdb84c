import { expect, test } from "vitest";
import { appendsAreAnswered } from "./appends-are-answered.ts";
import { appendOf, appendReplyOf, logOf, RaftHarness, received } from "./testing.ts";

const run = (success: boolean, commitIndex: number) =>
  new RaftHarness(appendsAreAnswered, ["a", "b", "c"])
    .follow("a", "b", 1, { log: logOf(1, 1) })
    .step(
      "a",
      { commitIndex, lastApplied: commitIndex },
      received("b", appendOf({ prevLogIndex: 1, prevLogTerm: 1, leaderCommit: 2 })),
    )
    .send("a", "b", appendReplyOf(1, { success }))
    .auditLastStep("a");

test("an append that fits is accepted, and commits", () => {
  expect(run(true, 1)).toBeNull();
  expect(run(false, 0)).toMatch("refuses an append");
  expect(run(true, 0)).toMatch("commits index 0");
  expect(run(true, 2)).toMatch("commits index 2");
});
