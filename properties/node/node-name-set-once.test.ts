import { expect, test } from "vitest";
import { ClusterHarness, podOf } from "../cluster/testing.ts";
import { nodeNameSetOnce } from "./node-name-set-once.ts";

const harness = () => new ClusterHarness(nodeNameSetOnce).put(podOf("a")).put(podOf("a", { node: "node-1" }));

test("holds for a pod that is bound once, and for a new pod of the same name", () => {
  expect(harness().put(podOf("a", { node: "node-1", phase: "Failed" })).violated).toBeNull();
  expect(
    harness()
      .remove(podOf("a"))
      .put(podOf("a", { uid: "x", node: "node-2" })).violated,
  ).toBeNull();
});

test("violated by a second binding", () => {
  expect(harness().put(podOf("a", { node: "node-2" })).violated).toBe(
    "pod default/a was bound to node-1, and is then bound to node-2",
  );
  expect(harness().put(podOf("a")).violated).toMatch(/is then bound to none/);
});
