import { expect, test } from "vitest";
import { ClusterHarness, type Loose, objectOf, podOf } from "../cluster/testing.ts";
import { gcSparesLiveOwners } from "./gc-spares-live-owners.ts";

const set = (metadata: Loose = {}) => objectOf("ReplicaSet", "web", { metadata });
const collects = (run: ClusterHarness) => {
  const options = { preconditions: { uid: "Pod-a", resourceVersion: "3" }, propagationPolicy: "Background" };
  run.call("controller-manager-1", { verb: "delete", resource: "pods", namespace: "default", name: "a", options });
  return run.violated;
};
const harness = (owner: Loose) => new ClusterHarness(gcSparesLiveOwners).put(owner).put(podOf("a", { owner: set() }));

test("holds when the owner is gone, was replaced, or waits for its dependents to go", () => {
  expect(collects(harness(set()).remove(set()))).toBeNull();
  expect(collects(harness(set({ uid: "other" })))).toBeNull();
  expect(
    collects(harness(set({ deletionTimestamp: "2026-01-01T00:00:00Z", finalizers: ["foregroundDeletion"] }))),
  ).toBeNull();
});

test("violated when the owner exists", () => {
  expect(collects(harness(set()))).toBe(
    "controller-manager-1 collects pods default/a as garbage, but its owner ReplicaSet web still exists",
  );
});

test("holds when the owner waited for its dependents a moment ago", () => {
  const going = (finalizer: string) => set({ deletionTimestamp: "2026-01-01T00:00:00Z", finalizers: [finalizer] });
  const changed = () => harness(going("foregroundDeletion")).put(going("orphan"));
  expect(collects(changed())).toBeNull();
  expect(collects(changed().after(60))).toMatch(/its owner ReplicaSet web still exists/);
});

test("violated when the object gets another owner before it is deleted, unless the API server refuses the deletion", () => {
  const run = harness(set()).remove(set());
  expect(collects(run)).toBeNull();
  const other = objectOf("ReplicaSet", "other");
  run.put(other).put(podOf("a", { owner: other }));
  expect(run.violated).toBeNull();
  expect(run.remove(podOf("a")).violated).toMatch(/has collected pods default\/a, which has a new owner/);
});
