import { expect, test } from "vitest";
import type { CampaignPlan } from "../../engine/harness/campaign/campaign.ts";
import { LocalBatchRunner } from "../workers/batch-runner.ts";
import { WorkerDeath } from "../workers/pool.ts";
import { SharedCache } from "./shared-cache.ts";

test("each key keeps its own value, and further keys are computed each time once all slots are taken", () => {
  const one = new SharedCache();
  const other = new SharedCache(one.memory);
  const keys = Array.from({ length: 4100 }, (_, i) => String(i));
  for (const key of keys) one.get(key, () => new Set([key]));
  expect(keys.map((key) => [...other.get(key, () => new Set(["again"]))][0])).toEqual(keys.slice().fill("again", 4096));
});

test("a value that does not fit, or whose computation has failed, is computed again", () => {
  const cache = new SharedCache(new SharedArrayBuffer(100_000));
  expect(() => cache.get("fails", () => JSON.parse("{"))).toThrow(SyntaxError);
  expect(cache.get("large", () => "x".repeat(100_000))).toHaveLength(100_000);
  expect(["fails", "large"].map((key) => cache.get(key, () => "again"))).toEqual(["again", "again"]);
});

test("nobody waits for a value once a worker has died", async () => {
  let isClosed = false;
  const cache = new (class extends SharedCache {
    override close() {
      super.close();
      isClosed = true;
    }
  })();
  const pool = { workers: 2, run: () => Promise.reject(new WorkerDeath("out of memory")) };
  const options = { bail: false, selfCheck: false, runSecondsMax: 60, cache };
  await new LocalBatchRunner(pool, { suite: "any" } as CampaignPlan, options).make([0], new AbortController().signal);
  expect(isClosed).toBe(true);
  // The outer call stands for the dead worker, which has claimed the key.
  expect(cache.get("key", () => cache.get("key", () => "own"))).toBe("own");
});
