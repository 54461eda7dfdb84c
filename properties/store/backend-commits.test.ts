import { expect, test } from "vitest";
import { backendCommits } from "./backend-commits.ts";
import { fired, putOf, StoreHarness } from "./testing.ts";

const written = () =>
  new StoreHarness(backendCommits)
    .step("m1", { server: { timers: ["backend"] } })
    .commit(putOf("a", "1"))
    .apply("m1");

test("the backend commits when its timer fires", () => {
  const run = (committedIndex: number) =>
    written().step("m1", { server: { committedIndex } }, fired("backend")).auditLastStep("m1");
  expect(run(1)).toBeNull();
  expect(run(0)).toMatch("does not commit 1 commands");
});

test("a defragmentation is on disk before its answer", () => {
  const run = (syncs: boolean) => {
    const harness = written();
    const steps = () => syncs && harness.commitBackend("m1");
    return harness.operate("m1", { kind: "defragment" }, steps, { kind: "defragment", revision: 2 }).violated;
  };
  expect(run(true)).toBeNull();
  expect(run(false)).toMatch("index 0 of 1 on disk");
});
