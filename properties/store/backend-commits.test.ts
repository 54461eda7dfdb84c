import { expect, test } from "vitest";
import { backendCommits } from "./backend-commits.ts";
import { fired, putOf, StoreDrill } from "./testing.ts";

const written = () =>
  new StoreDrill(backendCommits)
    .step("m1", { server: { timers: ["backend"] } })
    .commit(putOf("a", "1"))
    .apply("m1");

test("the backend commits when its timer fires", () => {
  const run = (committedIndex: number) =>
    written().step("m1", { server: { committedIndex } }, fired("backend")).judged("m1");
  expect(run(1)).toBeNull();
  expect(run(0)).toMatch("does not commit 1 commands");
});

test("a defragmentation is on disk before its answer", () => {
  const run = (syncs: boolean) => {
    const drill = written();
    const steps = () => syncs && drill.commitBackend("m1");
    return drill.operate("m1", { kind: "defragment" }, steps, { kind: "defragment", revision: 2 }).violated;
  };
  expect(run(true)).toBeNull();
  expect(run(false)).toMatch("index 0 of 1 on disk");
});
