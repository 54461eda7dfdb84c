import { expect, test } from "vitest";
import { ClusterHarness, podOf } from "../cluster/testing.ts";
import { uidNeverReused } from "./uid-never-reused.ts";

const harness = () => new ClusterHarness(uidNeverReused).put(podOf("a"));

test("holds when a pod of the same name comes with another UID", () => {
  expect(
    harness()
      .put(podOf("a", { phase: "Failed" }))
      .remove(podOf("a"))
      .put(podOf("a", { uid: "x" })).violated,
  ).toBeNull();
});

test("violated by a UID that is used again, or changes", () => {
  expect(harness().remove(podOf("a")).put(podOf("a")).violated).toBe(
    "pods default/a is created with UID Pod-a, which belonged to another object",
  );
  expect(harness().put(podOf("b", { uid: "Pod-a" })).violated).toMatch(/which belonged to another object/);
  expect(harness().put(podOf("a", { uid: "x" })).violated).toBe("pods default/a changes its UID from Pod-a to x");
  expect(harness().put(podOf("b", { metadata: { uid: undefined } })).violated).toMatch(/without a UID/);
});
