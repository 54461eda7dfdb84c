import { expect, test } from "vitest";
import { ClusterHarness, objectOf, podOf } from "../cluster/testing.ts";
import { danglingDependentsGo } from "./dangling-dependents-go.ts";

const set = objectOf("ReplicaSet", "web");
const harness = () =>
  new ClusterHarness(danglingDependentsGo)
    .put(set)
    .put(podOf("a", { owner: set }))
    .after(20);

test("nothing is pending while the owner exists, or the dependents are being deleted", () => {
  expect(harness().put(podOf("free")).pending).toBeNull();
  expect(
    harness()
      .remove(set)
      .put(podOf("a", { owner: set, deleting: true })).pending,
  ).toBeNull();
});

test("pending while a dependent is left, even if a new object has the owner's name", () => {
  const pending = "pods default/a still exists, but its owner ReplicaSet web with UID ReplicaSet-web does not";
  expect(harness().remove(set).pending).toBe(pending);
  expect(
    harness()
      .remove(set)
      .put(objectOf("ReplicaSet", "web", { metadata: { uid: "new" } })).pending,
  ).toBe(pending);
});
