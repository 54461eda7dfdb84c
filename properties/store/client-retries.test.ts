import { expect, test } from "vitest";
import { clientRetries } from "./client-retries.ts";
import { newWork, rangeOf, StoreHarness } from "./testing.ts";

function run(attempts: number, repeats: boolean) {
  const harness = new StoreHarness(clientRetries);
  const request = rangeOf("a");
  const work = { ...newWork("w", { kind: "call", session: 0, request, endpoint: null }), call: request, attempts };
  const session = { ...harness.client("c1").state.sessions[0]!, work };
  const attempt = { id: "r", endpoint: "m1", request, sentAt: 0 };
  const next = repeats ? { ...session, attempt } : { ...session, work: null };
  const others = harness.client("c1").state.sessions.slice(1);
  return harness.stepClient("c1", { sessions: [session, ...others] }).stepClient("c1", { sessions: [next, ...others] })
    .violated;
}

test("a call is repeated until the last attempt", () => {
  expect(run(9, true)).toBeNull();
  expect(run(10, false)).toBeNull();
  expect(run(9, false)).toMatch("gives up w after 9 of 10");
  expect(run(10, true)).toMatch("repeats w after 10 of 10");
});
