import { expect, test } from "vitest";
import { callsTimeOut } from "./calls-time-out.ts";
import { answerOf, called, fired, putOf, StoreHarness } from "./testing.ts";

function run(now: number, timesOut: boolean) {
  const harness = new StoreHarness(callsTimeOut)
    .step("m1", { server: { timers: ["calls"] } }, called(putOf("a", "1")))
    .step("m1", {}, fired("calls", now));
  if (timesOut) harness.send("m1", "c1", answerOf("timeout"));
  return harness.auditLastStep("m1");
}

test("a call times out at the first check after its deadline", () => {
  expect(run(1_000_000, true)).toBeNull();
  expect(run(900_000, false)).toBeNull();
  expect(run(900_000, true)).toMatch("times r out after 900 ms");
  expect(run(1_000_000, false)).toMatch("still has not answered r");
});
