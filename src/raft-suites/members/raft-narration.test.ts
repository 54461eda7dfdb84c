import { expect, test } from "vitest";
import { emptyVector } from "../../../models/kernel/index.ts";
import type { RaftDurable, RaftRecord, RaftState } from "../../../models/raft/types.ts";
import { narrateMemberExit, recordText } from "./raft-narration.ts";

const log = { prevIndex: 0, prevTerm: 0, entries: emptyVector() };
const written = (currentTerm: number, votedFor: string | null) =>
  ({ hardState: { currentTerm, votedFor }, snapshot: null, log }) as unknown as RaftDurable<unknown>;
const record = (currentTerm: number, votedFor: string): RaftRecord<unknown> => ({
  kind: "hardState",
  hardState: { currentTerm, votedFor },
});

test("a second vote in the same term stands out, and so does a write without a sync", () => {
  const say = (term: number, vote: string, sync = true) =>
    recordText({ record: record(term, vote), sync }, written(1, "m4")).what;
  expect(say(1, "m5")).toBe("writes term 1, and its vote for m5, after it has voted for m4");
  expect(say(2, "m5")).toBe("writes term 2, and its vote for m5");
  expect(say(1, "m4", false)).toBe("writes term 1, and its vote for m4, but does not sync it");
});

test("a member that ends loses what its disk does not have", () => {
  const state = { currentTerm: 1, votedFor: "m2", log } as unknown as RaftState<unknown>;
  expect(narrateMemberExit("m5", state, written(0, null))).toMatchObject([
    { what: "loses what is not on its disk: term 1 and its vote for m2" },
  ]);
  expect(narrateMemberExit("m5", state, written(1, "m2"))).toEqual([]);
});
