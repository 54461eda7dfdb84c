import { expect, test } from "vitest";
import { evictionsAreDue } from "./evictions-are-due.ts";
import { KubeletHarness, real } from "./kubelet/testing.ts";

/** The node has 8192 MiB, of which the system uses 256, and the threshold is 100. */
const uses = (mebibytes: number, priority = 0) =>
  new KubeletHarness(evictionsAreDue, { priority }).runs(real("main", { memoryBytes: mebibytes * 2 ** 20 }));
const evicted = { phase: "terminating", cause: "evicted" };

test("a pod is evicted only below the threshold, and not if it is critical", () => {
  expect(uses(7837).worker(evicted).violated).toBeNull();
  expect(uses(7836).worker(evicted).violated).toBe("kubelet-1 evicts pod default/web with enough memory");
  expect(uses(7837, 2_000_000_000).worker(evicted).violated).toMatch(/evicts critical pod/);
});

test("a pod is evicted within one round", () => {
  expect(uses(7837).tick(9).violated).toBeNull();
  expect(uses(7837).tick(11).violated).toMatch(/does not evict pod default\/web/);
});
