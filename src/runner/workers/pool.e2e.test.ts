import { expect, test, vi } from "vitest";
import { WorkerDeath, WorkerPool } from "./pool.ts";

test("a worker ends even if it is stopped while the inspector interrupts its endless loop", async () => {
  const pool = new WorkerPool({ workers: 1, suites: [] });
  const isInterrupted = new Int32Array(new SharedArrayBuffer(4));
  const module = new URL("../../../test/fixtures/interrupted-loop.ts", import.meta.url).href;
  const outcome = pool.run("call", { module, name: "loopForEver", argument: isInterrupted }).catch((error) => error);
  await vi.waitUntil(() => Atomics.load(isInterrupted, 0) === 1, { timeout: 50_000 });
  await pool.close();
  expect(await outcome).toBeInstanceOf(WorkerDeath);
}, 60_000);
