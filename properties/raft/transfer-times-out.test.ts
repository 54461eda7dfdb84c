import { expect, test } from "vitest";
import { clientRequest, fired, leaderOf, RaftHarness } from "./testing.ts";
import { transferTimesOut } from "./transfer-times-out.ts";

function run(heartbeats: number, abortAt: number) {
  const harness = new RaftHarness(transferTimesOut, ["a", "b", "c"])
    .lead("a", 1)
    .step(
      "a",
      { leader: { ...leaderOf(), leadTransferee: "b" } },
      clientRequest({ kind: "transferLeadership", to: "b" }),
    );
  for (let i = 0; i < heartbeats; i++) harness.step("a", {}, fired("heartbeat"));
  return harness.step("a", { leader: leaderOf() }, fired("transfer", abortAt)).auditLastStep("a");
}

test("a transfer lasts for one election timeout", () => {
  expect(run(10, 100_000)).toBeNull();
  expect(run(5, 50_000)).toMatch("aborts the transfer to b after 50 ms");
  expect(run(30, 300_000)).toMatch("still transfers");
});
