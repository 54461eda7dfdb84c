import { expect, test } from "vitest";
import { snapshotsAreInstalled } from "./snapshots-are-installed.ts";
import { compacted, logOf, RaftHarness, received, snapshotOf } from "./testing.ts";

const snapshot = snapshotOf(2, 1, ["a", "b", "c"]);
const run = (changes: object) =>
  new RaftHarness(snapshotsAreInstalled, ["a", "b", "c"])
    .step("a", { log: logOf(1, 1, 1) })
    .step("a", changes, received("b", { kind: "installSnapshot", term: 1, snapshot, round: 0 })).violated;

test("a log that has the snapshot stays", () => {
  expect(run({ lastApplied: 2 })).toBeNull();
  expect(run({})).toMatch("has applied index 0");
  expect(run({ lastApplied: 2, snapshot, log: compacted(logOf(1, 1), 2) })).toMatch("a replaces its log");
});
