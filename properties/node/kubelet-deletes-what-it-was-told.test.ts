import { expect, test } from "vitest";
import { ClusterHarness, type Loose, podOf } from "../cluster/testing.ts";
import { kubeletDeletesWhatItWasTold } from "./kubelet-deletes-what-it-was-told.ts";

function deletes(from: string, options: Loose, pod: Loose = {}): string | null {
  const run = new ClusterHarness(kubeletDeletesWhatItWasTold).put(
    podOf("a", { node: "node-1", deleting: true, phase: "Failed", ...pod }),
  );
  run.call(from, { verb: "delete", resource: "pods", namespace: "default", name: "a", options });
  return run.violated;
}

test("holds for pods of its own node with their UID, and for other processes", () => {
  expect(deletes("kubelet-1", { preconditions: { uid: "Pod-a" } })).toBeNull();
  expect(deletes("kubectl", {})).toBeNull();
});

test("violated by a delete without a UID, or of another node's pod", () => {
  expect(deletes("kubelet-1", {})).toBe("kubelet-1 deletes pod default/a by its name, without a UID");
  expect(deletes("kubelet-2", { preconditions: { uid: "Pod-a" } })).toMatch(/which was never bound to node-2/);
  expect(deletes("kubelet-1", { preconditions: { uid: "x" } })).toMatch(/UID x, which was never/);
});

test("violated by a delete of a pod that nobody has deleted, or whose end the API does not show", () => {
  for (const pod of [{ deleting: false }, { phase: "Running" }])
    expect(deletes("kubelet-1", { preconditions: { uid: "Pod-a" } }, pod)).toMatch(/before it is marked for deletion/);
});

test("holds for a pod that the write of its last status has removed", () => {
  const pod = podOf("a", { node: "node-1", deleting: true });
  const run = new ClusterHarness(kubeletDeletesWhatItWasTold).put(pod).remove(pod);
  const options = { preconditions: { uid: "Pod-a" } };
  run.call("kubelet-1", { verb: "delete", resource: "pods", namespace: "default", name: "a", options });
  expect(run.violated).toBeNull();
});
