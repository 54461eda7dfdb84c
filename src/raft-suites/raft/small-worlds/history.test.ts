import { expect, test } from "vitest";
import { chain } from "../../../../models/raft/index.ts";
import { appendEntry, compactTo, EMPTY_LOG, logAfter } from "../../../../models/raft/log.ts";
import type { Entry } from "../../../../models/raft/types.ts";
import { type MemberView, raftHistory } from "./history.ts";

const noop = (term: number): Entry => ({ kind: "noop", term });
const write = (term: number, command: string): Entry => ({ kind: "command", term, command });

function follower(currentTerm: number, entries: readonly Entry[], more: Partial<MemberView> = {}): MemberView {
  const log = entries.reduce(appendEntry, EMPTY_LOG);
  return { isLeader: false, currentTerm, log, commitIndex: 0, lastApplied: 0, application: chain.initial, ...more };
}

const leader = (term: number, entries: readonly Entry[]) => follower(term, entries, { isLeader: true });
const committing = (term: number, entries: readonly Entry[]) =>
  follower(term, entries, { commitIndex: entries.length });

/** Returns the first property that the changes violate. A single view is that of a member that starts. */
function violated(...changes: readonly (MemberView | readonly [MemberView, MemberView])[]): string | null {
  const ids: string[] = [];
  let history = raftHistory.initial;
  for (const change of changes) {
    const [before, after] = "log" in change ? [null, change] : change;
    history = raftHistory.next(history, before, after, (id) => ids.push(id));
  }
  return ids[0] ?? null;
}

test("a term has one election", () => {
  const first = leader(1, [noop(1)]);
  expect(violated(first, [first, leader(1, [noop(1), write(1, "x")])])).toBeNull();
  expect(violated(first, [follower(1, []), first])).toBe("raft/election-safety");
});

test("logs match up to a shared entry, also where they are compacted", () => {
  expect(violated(follower(1, [write(1, "x")]), follower(1, [write(1, "y")]))).toBe("raft/log-matching");
  const one = follower(3, [noop(1), noop(3)]);
  const other = follower(3, [noop(2), noop(3)]);
  expect(violated(one, { ...one, log: compactTo(one.log, 1) })).toBeNull();
  expect(violated(one, follower(2, [noop(2)]), { ...other, log: compactTo(other.log, 1) })).toBe("raft/log-matching");
  expect(violated(one, { ...one, log: logAfter(2, 2) })).toBe("raft/log-matching");
});

test("the leaders of later terms have a committed entry, even if it is committed after their election", () => {
  expect(violated(committing(1, [noop(1)]), leader(2, [noop(2)]))).toBe("raft/leader-completeness");
  expect(violated(leader(2, [noop(2)]), committing(1, [noop(1)]))).toBe("raft/leader-completeness");
  expect(violated(committing(2, [noop(2)]), leader(1, [noop(1)]))).toBeNull();
  const lateCommit = [committing(3, [noop(1)]), leader(2, [noop(2)]), committing(1, [noop(1)])];
  expect([violated(...lateCommit.slice(0, 2)), violated(...lateCommit)]).toEqual([null, "raft/leader-completeness"]);
});

test("a member keeps a committed entry once it has reached the term of the commit", () => {
  const losing = (term: number) => [follower(term, [noop(1)]), follower(term, [])] as const;
  expect(violated(committing(2, [noop(1)]), losing(2))).toBe("raft/committed-entries-stay");
  expect(violated(committing(2, [noop(1)]), losing(1))).toBeNull();
});

test("members commit the same entries, and apply each of them once", () => {
  expect(violated(committing(1, [noop(1)]), committing(2, [noop(2)]))).toBe("raft/state-machine-safety");
  const skipping = { ...committing(1, [write(1, "x")]), lastApplied: 1 };
  expect(violated(skipping)).toBe("raft/state-machine-safety");
  expect(violated({ ...skipping, application: chain.apply(chain.initial, "x", 1, false).state })).toBeNull();
});
