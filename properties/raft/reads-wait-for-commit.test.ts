import { expect, test } from "vitest";
import { readsWaitForCommit } from "./reads-wait-for-commit.ts";
import { leaderOf, logOf, RaftHarness } from "./testing.ts";

function run(commitIndex: number, readIndex: number) {
  const leader = { ...leaderOf(), pendingReads: [{ id: "r", from: "a", readIndex, round: 1 }] };
  return new RaftHarness(readsWaitForCommit, ["a", "b", "c"]).lead("a", 2, { log: logOf(1, 2), commitIndex, leader })
    .violated;
}

test("a read gets the commit index, once that is of the leader's term", () => {
  expect(run(1, -1)).toBeNull();
  expect(run(2, 2)).toBeNull();
  expect(run(1, 1)).toMatch("no entry of its term");
  expect(run(2, 1)).toMatch("index 1, with index 2 committed");
});
