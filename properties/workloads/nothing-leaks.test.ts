import { expect, test } from "vitest";
import { ClusterHarness, objectOf, podOf } from "../cluster/testing.ts";
import { containerOf, runs } from "../node/testing.ts";
import { nothingLeaks } from "./nothing-leaks.ts";

const harness = () =>
  runs(new ClusterHarness(nothingLeaks).put(podOf("a", { node: "node-1" })), "runtime-1", containerOf("a"));

test("nothing is pending while the pod exists, its node is down, or the API never knew it", () => {
  expect(harness().pending).toBeNull();
  expect(harness().remove(podOf("a")).after(11).crash("kubelet-1").pending).toBeNull();
  expect(runs(harness(), "runtime-2", containerOf("static")).after(11).pending).toBeNull();
});

test("pending while a container, address, volume or eviction of a deleted object is left", () => {
  expect(harness().remove(podOf("a")).after(11).pending).toBe(
    "runtime-1 runs container main of pod default/a of UID Pod-a, which is gone",
  );
  const sandboxes = [{ podUid: "Pod-a", podNamespace: "default", podName: "a", state: "ready", ip: "10.0.0.1" }];
  expect(harness().remove(podOf("a")).after(11).step("runtime-1", { containers: [], sandboxes }).pending).toMatch(
    /its address 10.0.0.1/,
  );
  const volume = objectOf("PersistentVolume", "v", {
    spec: { claimRef: { namespace: "default", name: "c", uid: "u" } },
    status: { phase: "Bound" },
  });
  expect(harness().put(volume).pending).toBe("volume v is bound to claim default/c, which is gone");
  const budget = objectOf("PodDisruptionBudget", "b", { status: { disruptedPods: { z: "2026-01-01T00:00:00Z" } } });
  expect(harness().put(budget).pending).toBe("budget default/b remembers the eviction of z, which is gone");
  const conditions = [{ type: "DisruptionAllowed", status: "False", reason: "SyncFailed" }];
  expect(harness().put({ ...budget, status: { ...budget.status, conditions } }).pending).toBeNull();
});

test("the kubelet gets ten seconds from a pod's end or removal, whichever is first", () => {
  expect(harness().after(60).remove(podOf("a")).after(10).pending).toBeNull();
  const failed = podOf("a", { node: "node-1", phase: "Failed" });
  expect(harness().put(failed).after(6).remove(failed).after(5).pending).toMatch(/which is gone/);
});
