import { expect, test } from "vitest";
import { readsAreForwarded } from "./reads-are-forwarded.ts";
import { clientRequest, RaftHarness } from "./testing.ts";

function run(forwardReads: boolean, forwards: boolean) {
  const harness = new RaftHarness(readsAreForwarded, ["a", "b", "c"])
    .configure({ forwardReads })
    .follow("a", "b", 1)
    .step("a", {}, clientRequest({ kind: "read" }));
  if (forwards) harness.send("a", "b", { kind: "readIndex", term: 1, id: "r" });
  else harness.reply("a", "r", { kind: "notLeader", leaderHint: "b" });
  return harness.auditLastStep("a");
}

test("a follower passes a read on exactly with forwardReads", () => {
  expect(run(true, true)).toBeNull();
  expect(run(false, false)).toBeNull();
  expect(run(true, false)).toMatch("does not pass read r on");
  expect(run(false, true)).toMatch("does not name the leader");
});
