import { expect, test } from "vitest";
import { scrub } from "../../models/store/compaction.ts";
import { historyIsRemoved } from "./history-is-removed.ts";
import { putOf, StoreHarness } from "./testing.ts";

function run(scrubs: boolean) {
  const harness = new StoreHarness(historyIsRemoved)
    .run(putOf("a", "1"))
    .run(putOf("a", "2"))
    .run({ kind: "compact", revision: 3 });
  const application = scrubs ? scrub(harness.contentAt()) : { ...harness.contentAt(), eventsFrom: 3 };
  for (const id of ["m1", "m2", "m3"]) harness.step(id, { raft: { application } });
  return harness.pending;
}

test("pending until the old versions are gone", () => {
  expect(run(true)).toBeNull();
  expect(run(false)).toMatch("m1 still has revision 2 of a");
});
