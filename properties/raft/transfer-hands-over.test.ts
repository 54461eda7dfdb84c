import { expect, test } from "vitest";
import { clientRequest, leaderOf, logOf, RaftHarness } from "./testing.ts";
import { transferHandsOver } from "./transfer-hands-over.ts";

function run(matchIndex: number, tells: boolean) {
  const leader = leaderOf({ b: matchIndex });
  const harness = new RaftHarness(transferHandsOver, ["a", "b", "c"]).lead("a", 1, { log: logOf(1, 1), leader });
  harness
    .step("a", { leader: { ...leader, leadTransferee: "b" } }, clientRequest({ kind: "transferLeadership", to: "b" }))
    .reply("a", "r", { kind: "transferStarted", to: "b" });
  if (tells) harness.send("a", "b", { kind: "timeoutNow", term: 1 });
  return harness.auditLastStep("a");
}

test("the target is told exactly when it has the whole log", () => {
  expect(run(2, true)).toBeNull();
  expect(run(1, false)).toBeNull();
  expect(run(1, true)).toMatch("has the log up to 1 of 2");
  expect(run(2, false)).toMatch("does not tell b");
});
