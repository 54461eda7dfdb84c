import { expect, test } from "vitest";
import { callsAreRouted } from "./calls-are-routed.ts";
import { answerOf, called, putOf, StoreHarness } from "./testing.ts";

function run(leaderId: string | null, refuses: boolean) {
  const harness = new StoreHarness(callsAreRouted)
    .step("m1", { raft: { leaderId } })
    .step("m1", {}, called(putOf("a", "1")));
  if (refuses) harness.send("m1", "c1", answerOf("noLeader"));
  return harness.auditLastStep("m1");
}

test("a write is refused exactly without a leader", () => {
  expect(run(null, true)).toBeNull();
  expect(run("m2", false)).toBeNull();
  expect(run(null, false)).toMatch("as taken, not as noLeader");
  expect(run("m2", true)).toMatch("as noLeader, not as taken");
});
