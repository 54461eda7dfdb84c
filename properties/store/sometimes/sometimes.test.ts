import { expect, test } from "vitest";
import { note as clientNote } from "../../../models/client/notes.ts";
import type { Note } from "../../../models/kernel/index.ts";
import { note as raftNote } from "../../../models/raft/notes.ts";
import { note as storeNote } from "../../../models/store/notes.ts";
import type { RangeResponse } from "../../../models/store/types.ts";
import { putOf, rangeOf, StoreHarness } from "../testing.ts";
import { storeSituations } from "./index.ts";

const put = putOf("a", "1");
const nothing = (revision: number): RangeResponse => ({ kind: "range", revision, kvs: [], count: 0, more: false });
const called = (harness: StoreHarness) => harness.call("c1", "m1", "w1", put);
const reading = (harness: StoreHarness) => harness.call("c1", "m1", "r1", rangeOf("a"));
const answered = (harness: StoreHarness) => harness.answer("m1", "c1", "r1", nothing(1));
const refused = (harness: StoreHarness) => called(harness).refuse("m1", "c1", "w1", "notLeader");
const swap = (harness: StoreHarness, id: string, operand: number) => {
  const compare = [{ key: "a", target: "mod", result: "equal", operand }] as const;
  return harness.write("c1", "m1", id, { kind: "txn", compare, success: [put], failure: [] });
};
const readAt = (harness: StoreHarness, revision: number) => {
  const success = [put, rangeOf("a", { revision })];
  return harness.write("c1", "m1", "t1", { kind: "txn", compare: [], success, failure: [] });
};
const withPendingRead = (harness: StoreHarness, kind: "client" | "member") => {
  const read = { id: "x", asker: { kind, process: "c1" }, request: rangeOf("a"), deadline: 0 };
  return harness.step("m1", { server: { reads: { asked: { id: "r", at: 0, reads: [read] }, waiting: [] } } });
};
const old = (harness: StoreHarness) => harness.call("c2", "m2", "r1", rangeOf("a", { serializable: true }));
const note = ({ name }: Note) =>
  [(harness: StoreHarness) => harness, (harness: StoreHarness) => harness.note("m1", name)] as const;

/** By situation: what almost leads there, and what does. */
const WAYS: Readonly<
  Record<string, readonly [not: (harness: StoreHarness) => unknown, reached: (harness: StoreHarness) => unknown]>
> = {
  "backend-ahead-of-snapshot": note(storeNote.backendAheadOfSnapshot),
  "read-by-lease-served": note(raftNote.readLeaseServed),
  "read-of-compacted": note(storeNote.readCompacted),
  "forward-came-twice": note(storeNote.forwardDuplicate),
  "read-waits-for-next-batch": note(storeNote.readBatchJoined),
  "leadership-transfer-aborted": note(raftNote.transferAborted),
  "connection-refused": note(clientNote.callConnectionRefused),
  "cas-conflict": note(clientNote.casConflict),
  "transfer-not-enough": note(clientNote.transferNotEnough),
  "set-element-found": note(clientNote.setAddFound),
  "queue-found-empty": note(clientNote.queueEmpty),
  "leader-proclaimed": note(clientNote.lockProclaimed),
  "unknown-outcome-happened": [
    (harness) => called(harness).giveUp("c1").run(put, "other"),
    (harness) => called(harness).giveUp("c1").run(put, "w1"),
  ],
  "unknown-outcome-never-happened": [
    (harness) => called(harness).giveUp("c1").run(put, "w1").atEnd(),
    (harness) => called(harness).giveUp("c1").atEnd(),
  ],
  "call-retried-elsewhere": [
    (harness) => refused(harness).write("c1", "m1", "w2", put),
    (harness) => refused(harness).write("c1", "m2", "w2", put),
  ],
  "read-served-by-follower": [
    (harness) => answered(reading(harness.lead("m1", 1))),
    (harness) => answered(reading(harness)),
  ],
  "stale-leader-asked": [
    (harness) => called(harness.lead("m1", 2).lead("m2", 1)),
    (harness) => called(harness.lead("m1", 1).lead("m2", 2)),
  ],
  "two-leaders-while-read": [
    (harness) => answered(reading(harness.lead("m1", 1))),
    (harness) => answered(reading(harness.lead("m1", 1).lead("m2", 2))),
  ],
  "crashed-with-unsynced-writes": [
    (harness) => harness.run(put).crash("m1"),
    (harness) => {
      const member = harness.run(put).member("m1");
      member.state = { ...member.state, raft: { ...member.state.raft, currentTerm: 9 } };
      harness.crash("m1");
    },
  ],
  "leader-crashed-before-answer": [
    (harness) => harness.write("c1", "m1", "w1", put).crash("m1"),
    (harness) => called(harness).run(put, "w1").crash("m1"),
  ],
  "state-installed-with-clients": [
    (harness) => harness.note("m1", "store/state-installed"),
    (harness) => withPendingRead(harness, "client").note("m1", "store/state-installed"),
  ],
  "compacted-while-read": [
    (harness) => answered(reading(harness)).run({ kind: "compact", revision: 1 }),
    (harness) => reading(harness).run({ kind: "compact", revision: 1 }),
  ],
  "transaction-refused-as-compacted": [
    (harness) => readAt(harness.run(put).run(put).run({ kind: "compact", revision: 3 }), 3),
    (harness) => readAt(harness.run(put).run(put).run({ kind: "compact", revision: 3 }), 2),
  ],
  "new-leader-asked": [
    (harness) => withPendingRead(harness, "member").note("m1", raftNote.readWaitsForCommit.name),
    (harness) => withPendingRead(harness, "client").note("m1", raftNote.readWaitsForCommit.name),
  ],
  "both-branches-taken": [
    (harness) => swap(swap(harness, "t1", 0), "t2", 2),
    (harness) => swap(swap(harness, "t1", 0), "t2", 0),
  ],
  "serializable-read-behind": [
    (harness) => old(harness).write("c1", "m1", "w1", put).answer("m2", "c2", "r1", nothing(1)),
    (harness) => old(harness.write("c1", "m1", "w1", put)).answer("m2", "c2", "r1", nothing(1)),
  ],
};

test.each(storeSituations)("$id", (property) => {
  const ways = WAYS[property.id.replace("store/sometimes/", "")];
  expect(ways, "has a story here").toBeDefined();
  const [not, reached] = ways!;
  const almost = new StoreHarness(property);
  not(almost);
  expect(almost.reached).toBe(false);
  const harness = new StoreHarness(property);
  reached(harness);
  expect(harness.reached).toBe(true);
});
