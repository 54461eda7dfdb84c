import { expect, test } from "vitest";
import { heartbeatsReachAll } from "./heartbeats-reach-all.ts";
import { appendOf, fired, RaftHarness } from "./testing.ts";

function run(...peers: string[]) {
  const harness = new RaftHarness(heartbeatsReachAll, ["a", "b", "c"]).lead("a", 1).step("a", {}, fired("heartbeat"));
  for (const to of peers) harness.send("a", to, appendOf());
  return harness.auditLastStep("a");
}

test("every peer gets the heartbeat", () => {
  expect(run("b", "c")).toBeNull();
  expect(run("b")).toMatch("a sends c no heartbeat");
});
