import { expect, test } from "vitest";
import { callsTimeOut } from "./calls-time-out.ts";
import { answerOf, called, fired, putOf, StoreDrill } from "./testing.ts";

function run(now: number, timesOut: boolean) {
  const drill = new StoreDrill(callsTimeOut)
    .step("m1", { server: { timers: ["calls"] } }, called(putOf("a", "1")))
    .step("m1", {}, fired("calls", now));
  if (timesOut) drill.send("m1", "c1", answerOf("timeout"));
  return drill.judged("m1");
}

test("a call times out at the first check after its deadline", () => {
  expect(run(1_000_000, true)).toBeNull();
  expect(run(900_000, false)).toBeNull();
  expect(run(900_000, true)).toMatch("times r out after 900 ms");
  expect(run(1_000_000, false)).toMatch("still has not answered r");
});
