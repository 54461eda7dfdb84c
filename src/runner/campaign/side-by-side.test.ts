import { setImmediate } from "node:timers/promises";
import { expect, test } from "vitest";
import type { TaskRunner } from "../tasks/tasks.ts";
import { runSideBySide } from "./side-by-side.ts";

/** Returns a pool of two workers, and the suites whose tasks were running whenever a task began. */
function createPool() {
  const running: string[] = [];
  const seen: string[] = [];
  const run = async (_kind: string, { suite }: { suite: string }) => {
    running.push(suite);
    seen.push(running.toSorted().join(""));
    await setImmediate();
    running.splice(running.indexOf(suite), 1);
  };
  return { pool: { workers: 2, load: async () => {}, run } as TaskRunner, seen };
}

test("each suite has one worker, until no other suite is left", async () => {
  const { pool, seen } = createPool();
  const tasks = Object.entries({ a: 10, b: 2, c: 2 });
  const results = await runSideBySide(tasks, pool, new AbortController().signal, async ([suite, length], share) => {
    await Promise.all(Array.from({ length }, () => share.run("load", { suite })));
    return suite;
  });
  expect(results).toEqual(["a", "b", "c"]);
  expect(seen).toHaveLength(14);
  expect([...new Set(seen)]).toEqual(["a", "ab", "ac", "aa"]);
});

test("no suite begins after an interrupt", async () => {
  const interrupt = new AbortController();
  const results = await runSideBySide(["a", "b", "c"], createPool().pool, interrupt.signal, async (suite) => {
    await setImmediate();
    interrupt.abort();
    return suite;
  });
  expect(results).toEqual(["a", "b"]);
});
