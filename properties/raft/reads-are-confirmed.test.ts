import { expect, test } from "vitest";
import { readsAreConfirmed } from "./reads-are-confirmed.ts";
import { RaftHarness, received } from "./testing.ts";

const append = (round: number) =>
  ({ kind: "appendEntries", term: 4, prevLogIndex: 0, prevLogTerm: 0, entries: [], leaderCommit: 0, round }) as const;
const answer = (round: number) =>
  received("m2", {
    kind: "appendEntriesReply",
    term: 4,
    success: true,
    matchIndex: 0,
    hintIndex: 0,
    hintTerm: 0,
    round,
  });
const read = { kind: "read", readIndex: 1, appliedIndex: 1, result: "" } as const;

/** A leader that has sent round 7 before a read `r2` is asked, and round 8 after it; `r1` was asked first of all. */
function withPendingReads(): RaftHarness {
  const harness = new RaftHarness(readsAreConfirmed, ["m1", "m2", "m3"])
    .lead("m1", 4)
    .request("m1", "r1", { kind: "read" });
  harness.now = 10;
  harness.send("m1", "m2", append(7));
  harness.now = 20;
  harness.request("m1", "r2", { kind: "read" }).send("m1", "m2", append(7)).send("m1", "m2", append(8));
  harness.now = 30;
  return harness;
}

test("holds when a quorum answers messages that were sent after the read", () => {
  expect(withPendingReads().step("m1", {}, answer(8)).reply("m1", "r2", read).violated).toBeNull();
  expect(withPendingReads().step("m1", {}, answer(7)).reply("m1", "r1", read).violated).toBeNull();
});

test("holds for a read that a follower passes on to the leader", () => {
  const run = withPendingReads()
    .request("m3", "r3", { kind: "read" })
    .send("m1", "m2", append(9))
    .step("m1", {}, answer(9));
  expect(run.reply("m3", "r3", read).violated).toBeNull();
});

test("violated without any answer", () => {
  expect(withPendingReads().reply("m1", "r2", read).violated).toBe(
    "m1 answers read r2, but no quorum has confirmed a leader since the read came in",
  );
});

test("violated by a late answer to a message that was sent before the read", () => {
  expect(withPendingReads().step("m1", {}, answer(7)).reply("m1", "r2", read).violated).toMatch(
    /^m1 answers read r2, but/,
  );
});

test("does not judge refusals, crashed members and the only voter", () => {
  expect(withPendingReads().reply("m1", "r2", { kind: "refused", reason: "" }).crash("m1").violated).toBeNull();
  const alone = new RaftHarness(readsAreConfirmed, ["m1"]).lead("m1", 1).request("m1", "r1", { kind: "read" });
  expect(alone.reply("m1", "r1", read).violated).toBeNull();
});
