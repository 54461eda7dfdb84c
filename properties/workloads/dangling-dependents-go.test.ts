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

test("a dependent whose owner is of a custom kind is pending only once the kind is defined", () => {
  const part = objectOf("Part", "absent", { apiVersion: "example.com/v1" });
  const undefinedKind = harness()
    .put(podOf("b", { owner: part }))
    .after(20);
  expect(undefinedKind.pending).toBeNull();
  const metadata = { name: "parts.example.com", uid: "definition" };
  const definition = { apiVersion: "apiextensions.k8s.io/v1", kind: "CustomResourceDefinition", metadata };
  expect(undefinedKind.put(definition).pending).toContain("its owner Part absent");
});
