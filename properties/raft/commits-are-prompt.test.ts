import { expect, test } from "vitest";
import { commitsArePrompt } from "./commits-are-prompt.ts";
import { appendOf, appendReplyOf, leaderOf, logOf, RaftHarness, received } from "./testing.ts";

function run(commitIndex: number, told: string[]) {
  const harness = new RaftHarness(commitsArePrompt, ["a", "b", "c"]).lead("a", 1, {
    log: logOf(1),
    leader: leaderOf({ b: 0, c: 0 }),
  });
  harness.step("a", { commitIndex, leader: leaderOf({ b: 1, c: 0 }) }, received("b", appendReplyOf(1)));
  for (const to of told) harness.send("a", to, appendOf({ leaderCommit: 1 }));
  return harness.auditLastStep("a");
}

test("what a quorum has is committed and announced", () => {
  expect(run(1, ["b", "c"])).toBeNull();
  expect(run(0, [])).toMatch("does not commit index 1");
  expect(run(1, ["b"])).toMatch("does not tell c");
});
