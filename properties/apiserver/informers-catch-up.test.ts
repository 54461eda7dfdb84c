import { expect, test } from "vitest";
import { emptyOrderedMap, mapSet } from "../../models/kernel/index.ts";
import { ClusterHarness, type Loose, podOf, withMeta } from "../cluster/testing.ts";
import { informersCatchUp } from "./informers-catch-up.ts";

function harness(names: readonly string[], more: Loose = {}): ClusterHarness {
  let objects = emptyOrderedMap<Loose>();
  for (const name of names)
    objects = mapSet(objects, `default/${name}`, withMeta(podOf(name), { resourceVersion: "2" }));
  const spec = { resource: "pods", labelSelector: "", fieldSelector: "" };
  const informer = { spec, phase: "watching", objects, synced: true, resourceVersion: "2", ...more };
  return new ClusterHarness(informersCatchUp)
    .put(podOf("a"))
    .step("scheduler-1", { api: { bootedAt: 0, informers: [informer] } });
}

test("nothing is pending when all informers are up to date, or a change is on its way", () => {
  expect(harness(["a"]).after(60).pending).toBeNull();
  expect(harness([]).after(1).pending).toBeNull();
  expect(harness([], { phase: "idle", synced: false }).after(60).pending).toBeNull();
});

test("pending while an informer lacks a change, or fails again and again", () => {
  expect(harness([]).after(60).pending).toBe(
    "the informer of scheduler-1 for pods, watching at version 2, has not seen the last change of default/a",
  );
  expect(harness(["a"]).remove(podOf("a")).after(60).pending).toMatch(/last change of default\/a/);
  expect(harness(["a"], { phase: "listing", failures: 7 }).pending).toMatch(/has failed to list and watch 7 times/);
  expect(harness([], { phase: "listing", synced: false }).pending).toMatch(/has not completed its first list/);
});

test("an informer that was complete is compared again when the store or its cache changes", () => {
  const spec = { resource: "pods", labelSelector: "", fieldSelector: "" };
  const stale = harness(["a"]).after(60);
  const forgetful = harness(["a"], { spec }).after(60);
  expect([stale.pending, forgetful.pending]).toEqual([null, null]);
  expect(stale.put(podOf("b")).pending).toBeNull();
  expect(stale.after(60).pending).toMatch(/last change of default\/b/);
  const informers = [{ spec, phase: "watching", objects: emptyOrderedMap(), synced: true, resourceVersion: "2" }];
  expect(forgetful.step("scheduler-1", { api: { bootedAt: 0, informers } }).pending).toMatch(
    /last change of default\/a/,
  );
});
