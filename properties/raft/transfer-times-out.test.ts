import { expect, test } from "vitest";
import { asked, Drill, fired, leaderOf } from "./testing.ts";
import { transferTimesOut } from "./transfer-times-out.ts";

function run(heartbeats: number, abortAt: number) {
  const drill = new Drill(transferTimesOut, ["a", "b", "c"])
    .lead("a", 1)
    .step("a", { leader: { ...leaderOf(), leadTransferee: "b" } }, asked({ kind: "transferLeadership", to: "b" }));
  for (let i = 0; i < heartbeats; i++) drill.step("a", {}, fired("heartbeat"));
  return drill.step("a", { leader: leaderOf() }, fired("transfer", abortAt)).judged("a");
}

test("a transfer lasts for one election timeout", () => {
  expect(run(10, 100_000)).toBeNull();
  expect(run(5, 50_000)).toMatch("aborts the transfer to b after 50 ms");
  expect(run(30, 300_000)).toMatch("still transfers");
});
