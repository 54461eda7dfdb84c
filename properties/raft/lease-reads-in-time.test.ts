import { expect, test } from "vitest";
import { leaseReadsInTime } from "./lease-reads-in-time.ts";
import { appendReplyOf, clientRequest, leaderOf, logOf, RaftHarness, received } from "./testing.ts";

function run(now: number, answers: boolean) {
  const harness = new RaftHarness(leaseReadsInTime, ["a", "b", "c"])
    .configure({ readMode: "lease" })
    .lead("a", 1, { log: logOf(1), commitIndex: 1, leader: { ...leaderOf(), round: 1 } });
  harness
    .step("a", {}, received("b", appendReplyOf(1, { round: 1 })))
    .step("a", {}, clientRequest({ kind: "read" }, now));
  if (answers) harness.reply("a", "r", { kind: "read", readIndex: 1, appliedIndex: 1, result: "" });
  return harness.auditLastStep("a");
}

test("reads are answered at once exactly while the lease lasts", () => {
  expect(run(90_000, true)).toBeNull();
  expect(run(95_000, false)).toBeNull();
  expect(run(95_000, true)).toMatch("by a lease that ended");
  expect(run(90_000, false)).toMatch("does not answer a read");
});
