import { expect, test } from "vitest";
import type { StoreRequest } from "../../models/store/types.ts";
import { callsHappenOnce } from "./calls-happen-once.ts";
import { putOf, StoreHarness } from "./testing.ts";

const put = putOf("a", "1");
const read: StoreRequest = { kind: "txn", compare: [], success: [], failure: [] };

/** An application asks for a put, and its client makes these attempts of it. */
function withAttempts(...attempts: readonly string[]): StoreHarness {
  const harness = new StoreHarness(callsHappenOnce);
  const request = { kind: "call", session: 0, request: put, endpoint: null } as const;
  harness.ask("c1", "r1", request);
  const work = { id: "r1", request, step: "call", call: put, attempts: 1, failures: 0, code: null, memo: {} };
  const [first, ...others] = harness.client("c1").state.sessions;
  harness.stepClient("c1", { sessions: [{ ...first!, work: { ...work, doubtful: false } }, ...others] });
  for (const id of attempts) harness.call("c1", "m1", id, put);
  return harness;
}

test("holds when any one attempt is carried out", () => {
  expect(withAttempts("w1").run(put, "w1").done("c1", "r1").violated).toBeNull();
  expect(withAttempts("w1", "w2").run(put, "w2").done("c1", "r1").violated).toBeNull();
  expect(withAttempts("w1").run(put, "w1").done("c1", "r1", null, "unknown").violated).toBeNull();
  expect(withAttempts("w1").run(read, "w1").done("c1", "r1", null, "failed").violated).toBeNull();
});

test("violated when two attempts of one call are carried out", () => {
  expect(withAttempts("w1", "w2").run(put, "w1").run(put, "w2").violated).toBe(
    "the put that c1 was asked for once (r1) is carried out twice: at index 1 by attempt w1, and at index 2 by w2",
  );
});

test("violated when a write is reported as failed, and has happened or happens later", () => {
  const told = /is said to have failed, but m1 has applied it at index 1/;
  expect(withAttempts("w1").run(put, "w1").done("c1", "r1", null, "failed").violated).toMatch(told);
  expect(withAttempts("w1").done("c1", "r1", null, "failed").run(put, "w1").violated).toMatch(told);
});
