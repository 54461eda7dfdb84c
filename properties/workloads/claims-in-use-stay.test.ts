import { expect, test } from "vitest";
import { ClusterHarness, type Loose, objectOf, podOf } from "../cluster/testing.ts";
import { claimsInUseStay } from "./claims-in-use-stay.ts";

const claim = (metadata: Loose = {}) => objectOf("PersistentVolumeClaim", "data", { metadata });
const going = claim({ deletionTimestamp: "2026-01-01T00:00:30Z" });
const pod = (more: Loose = {}) =>
  podOf("p", {
    node: "node-1",
    spec: { volumes: [{ name: "d", persistentVolumeClaim: { claimName: "data" } }] },
    ...more,
  });
const harness = () => new ClusterHarness(claimsInUseStay).put(claim());

test("violated when a claim goes before a pod that had it, even a completed one", () => {
  for (const phase of ["Running", "Succeeded", "Failed"])
    expect(harness().put(pod({ phase })).put(going).remove(going).violated).toBe(
      "claim default/data is gone, but pod default/p still uses it",
    );
});

test("holds when the pod is gone, has no node, or was bound later", () => {
  expect(harness().put(pod()).put(going).remove(pod()).remove(going).violated).toBeNull();
  expect(
    harness()
      .put(pod({ node: undefined }))
      .put(going)
      .remove(going).violated,
  ).toBeNull();
  expect(harness().put(going).put(pod()).remove(going).violated).toBeNull();
});
