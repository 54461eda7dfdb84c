import { expect, test } from "vitest";
import { committedEntriesStay } from "./committed-entries-stay.ts";
import { logOf, RaftHarness } from "./testing.ts";

const log = logOf(1, 1, 2);
const harness = () =>
  new RaftHarness(committedEntriesStay, ["m1", "m2"])
    .step("m1", { log })
    .step("m2", { log })
    .step("m1", { commitIndex: 2 });

test("holds when uncommitted entries are cut off", () => {
  expect(harness().step("m2", { log: logOf(1, 1) }).violated).toBeNull();
});

test("holds when the entry that is cut off is not the committed one", () => {
  const run = new RaftHarness(committedEntriesStay, ["m1", "m2"]).step("m2", { log: logOf(1, 3, 3) });
  expect(run.step("m1", { log, commitIndex: 2 }).step("m2", { log: logOf(1) }).violated).toBeNull();
});

test("violated when a committed entry is cut off", () => {
  expect(harness().step("m2", { log: logOf(1) }).violated).toBe(
    "m2 loses index 2 of term 1, which m1 knows to be committed",
  );
});

test("violated when one step replaces a committed entry, and the log gets no shorter", () => {
  expect(harness().step("m2", { log: logOf(1, 1, 3) }).violated).toBeNull();
  expect(harness().step("m2", { log: logOf(1, 3, 3) }).violated).toMatch("m2 loses index 2 of term 1");
});

test("violated when an older snapshot replaces a compacted log", () => {
  const compacted = (prevIndex: number) => ({ log: { ...logOf(), prevIndex, prevTerm: 1 } });
  const run = harness().step("m2", compacted(2));
  expect(run.violated).toBeNull();
  expect(run.step("m2", compacted(1)).violated).toMatch("m2 loses index 2 of term 1");
});

test("a deposed leader may overwrite the copy of a member that has not reached the term of the commit", () => {
  const cutIn = (currentTerm: number) =>
    harness()
      .step("m1", { currentTerm: 4 })
      .step("m2", { currentTerm, log: logOf(1) }).violated;
  expect(cutIn(3)).toBeNull();
  expect(cutIn(4)).toMatch(/m2 loses index 2/);
});
