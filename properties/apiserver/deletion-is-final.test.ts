import { expect, test } from "vitest";
import { ClusterHarness, podOf, withMeta } from "../cluster/testing.ts";
import { deletionIsFinal } from "./deletion-is-final.ts";

const going = podOf("a", { deleting: true, metadata: { finalizers: ["x"] } });
const harness = () =>
  new ClusterHarness(deletionIsFinal).put(podOf("a", { metadata: { finalizers: ["x"] } })).put(going);
const changed = (metadata: object) => harness().put(withMeta(going, metadata)).violated;

test("holds when the deletion moves forward, loses finalizers, or gets another propagation policy", () => {
  expect(changed({ deletionTimestamp: "2026-01-01T00:00:01Z", finalizers: [] })).toBeNull();
  expect(changed({ finalizers: ["x", "foregroundDeletion"] })).toBeNull();
  expect(changed({ deletionTimestamp: "2026-01-01T00:00:40Z", deletionGracePeriodSeconds: 1 })).toBeNull();
});

test("violated when the deletion is taken back, postponed, or gets a new finalizer", () => {
  expect(changed({ deletionTimestamp: undefined })).toBe("the deletion of pods default/a is taken back");
  expect(changed({ deletionTimestamp: "2026-01-01T00:01:00Z" })).toMatch(/is postponed from/);
  expect(changed({ finalizers: ["x", "y"] })).toBe("finalizer y is added to pods default/a, which is being deleted");
});
