import { expect, test } from "vitest";
import { campaignsFollowVotes } from "./campaigns-follow-votes.ts";
import { RaftHarness, received } from "./testing.ts";

function run(voteGranted: boolean, role: "leader" | "candidate") {
  const harness = new RaftHarness(campaignsFollowVotes, ["a", "b", "c"])
    .configure({ preVote: false })
    .step("a", { role: "candidate", currentTerm: 1 });
  for (const to of ["b", "c"])
    harness.send("a", to, { kind: "requestVote", term: 1, lastLogIndex: 0, lastLogTerm: 0, transfer: false });
  return harness
    .step("a", { role }, received("b", { kind: "requestVoteReply", term: 1, voteGranted }))
    .auditLastStep("a");
}

test("a candidate leads exactly with a quorum", () => {
  expect(run(true, "leader")).toBeNull();
  expect(run(false, "candidate")).toBeNull();
  expect(run(false, "leader")).toMatch("is a leader, not a candidate");
  expect(run(true, "candidate")).toMatch("is a candidate, not a leader");
});
