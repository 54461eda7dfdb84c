import { expect, test } from "vitest";
import { snapshotsAreDue } from "./snapshots-are-due.ts";
import { compacted, logOf, RaftHarness, snapshotOf } from "./testing.ts";

function run(lastApplied: number, compactedTo: number | null) {
  const log = logOf(1, 1, 1);
  const taken =
    compactedTo === null ? {} : { snapshot: snapshotOf(lastApplied, 1, ["a"]), log: compacted(log, compactedTo) };
  return new RaftHarness(snapshotsAreDue, ["a", "b", "c"])
    .configure({ snapshotEntries: 3, snapshotCatchUpEntries: 1 })
    .step("a", { log, lastApplied, ...taken }).violated;
}

test("a snapshot is taken when due, and keeps some entries", () => {
  expect(run(2, null)).toBeNull();
  expect(run(3, 2)).toBeNull();
  expect(run(3, null)).toMatch("snapshot.index: expected 3, got 0");
  expect(run(2, 1)).toMatch("snapshot.index: expected 0, got 2");
  expect(run(3, 3)).toMatch("log.prevIndex: expected 2, got 3");
});
