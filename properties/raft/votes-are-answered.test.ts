import { expect, test } from "vitest";
import { logOf, RaftHarness, received } from "./testing.ts";
import { votesAreAnswered } from "./votes-are-answered.ts";

function run(lastLogIndex: number, voteGranted: boolean) {
  const request = received("b", { kind: "requestVote", term: 2, lastLogIndex, lastLogTerm: 1, transfer: true });
  return new RaftHarness(votesAreAnswered, ["a", "b", "c"])
    .follow("a", "c", 1, { log: logOf(1, 1) })
    .step("a", { currentTerm: 2 }, request)
    .send("a", "b", { kind: "requestVoteReply", term: 2, voteGranted })
    .auditLastStep("a");
}

test("a vote is granted exactly to a log that is up-to-date", () => {
  expect(run(2, true)).toBeNull();
  expect(run(1, false)).toBeNull();
  expect(run(1, true)).toMatch("its own log is more up-to-date");
  expect(run(2, false)).toMatch("without a reason");
});
