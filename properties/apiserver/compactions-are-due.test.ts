import { expect, test } from "vitest";
import { orderedMapFrom } from "../../models/kernel/index.ts";
import { ClusterHarness, type Loose } from "../cluster/testing.ts";
import { compactionsAreDue } from "./compactions-are-due.ts";

const competition = { kind: "txn", compare: [{ key: "compact_rev_key" }] };

/** A server with an interval of 10 µs, whose first round is due at 10. */
function server() {
  const calls = orderedMapFrom([["round", { resumeAt: 0, request: competition }]]);
  const state = { calls, wakeAt: 10, compactor: { dueAt: 10, revision: 0 }, config: { compactionIntervalUs: 10 } };
  const harness = new ClusterHarness(compactionsAreDue, ["api-1"], { "api-1": state });
  const ask = (request: Loose) => harness.send("api-1", "m1", { kind: "call", id: "", request });
  const answer = (now: number, id = "other", response: Loose = { kind: "range" }) =>
    harness.step("api-1", {}, { kind: "receive", now, message: { kind: "answer", id, response } } as Loose);
  const plan = (dueAt: number) => harness.step("api-1", { compactor: { dueAt } });
  const round = (now: number, revision: number, succeeded: boolean) => {
    plan(now + 10);
    ask(competition);
    return answer(now, "round", { kind: "txn", succeeded, revision });
  };
  return { ask, answer, plan, round };
}

test("the winner compacts up to the revision of its round before", () => {
  const after = (succeeded: boolean, ...revisions: readonly number[]) => {
    const { ask, answer, round } = server();
    round(10, 5, false);
    round(20, 9, succeeded);
    for (const revision of revisions) ask({ kind: "compact", revision });
    return answer(21).violated;
  };
  expect([after(true, 5), after(false)]).toEqual([null, null]);
  expect(after(true)).toBe("api-1 has won, and does not compact up to revision 5");
  expect(after(true, 9)).toMatch("revision 9, which it has not won");
  expect(after(false, 5)).toMatch("revision 5, which it has not won");
});

test.each([
  [20, true, null],
  [20, false, "api-1 skips a round of the compaction"],
  [15, true, "api-1 plans its next compaction too early"],
  [25, true, "api-1 plans its next compaction too late"],
])("after the first round, the next is due at %i (it has competed: %s)", (dueAt, competes, violated) => {
  const { ask, answer, plan } = server();
  plan(dueAt);
  if (competes) ask(competition);
  expect(answer(10).violated).toBe(violated);
});
