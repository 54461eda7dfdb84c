import { expect, test } from "vitest";
import { logBacktracking } from "./log-backtracking.ts";
import { appendOf, appendReplyOf, leaderOf, logOf, RaftHarness, received } from "./testing.ts";

function run(prevLogIndex: number) {
  const { progress, ...rest } = leaderOf({ b: 0 });
  const leader = { ...rest, progress: progress.map((peer) => ({ ...peer, mode: "probe" as const, nextIndex: 5 })) };
  const refusal = appendReplyOf(4, { term: 3, success: false, hintIndex: 3, hintTerm: 1 });
  return new RaftHarness(logBacktracking, ["a", "b", "c"])
    .lead("a", 3, { log: logOf(1, 2, 2, 2), leader })
    .step("a", {}, received("b", refusal))
    .send("a", "b", appendOf({ term: 3, prevLogIndex }))
    .auditLastStep("a");
}

test("a leader goes on where the hint says", () => {
  expect(run(1)).toBeNull();
  expect(run(3)).toMatch("prevLogIndex: expected 1, got 3");
});
