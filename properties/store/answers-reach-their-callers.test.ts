import { expect, test } from "vitest";
import type { StoreResponse } from "../../models/store/types.ts";
import { answersReachTheirCallers } from "./answers-reach-their-callers.ts";
import { rangeOf, StoreHarness } from "./testing.ts";

const request = rangeOf("a");
const answer: StoreResponse = { kind: "range", revision: 1, kvs: [], count: 0, more: false };

/** The client works on r1 and gives up; then it works on r2. */
function story(): StoreHarness {
  const harness = new StoreHarness(answersReachTheirCallers);
  const doing = (id: string) => {
    const body = { kind: "call", session: 0, request, endpoint: null } as const;
    const work = { id, request: body, step: "call", call: request, attempts: 1, failures: 0, code: null, memo: {} };
    const [first, ...others] = harness.client("c1").state.sessions;
    harness.stepClient("c1", { sessions: [{ ...first!, work: { ...work, doubtful: false } }, ...others] });
  };
  doing("r1");
  harness.call("c1", "m1", "w1", request).giveUp("c1");
  doing("r2");
  return harness.call("c1", "m1", "w2", request);
}

test("holds when the answer to a call decides the work for which it was made", () => {
  const harness = story().take("c1", "m1", { kind: "answer", id: "w2", response: answer });
  expect(harness.reply("c1", "r2", answer).violated).toBeNull();
});

test("violated when a late answer to an earlier call decides the work", () => {
  const harness = story().take("c1", "m1", { kind: "answer", id: "w1", response: answer });
  expect(harness.reply("c1", "r2", answer).violated).toBe("c1 answers r2 with what r1 had asked for (call w1)");
});
