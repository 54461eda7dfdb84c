import { expect, test } from "vitest";
import { emptyOrderedMap, mapSet } from "../../models/kernel/index.ts";
import { ClusterHarness, type Loose, podOf } from "../cluster/testing.ts";
import { terminatingNeverRestarted } from "./terminating-never-restarted.ts";

const workers = (phase: string) => ({
  workers: mapSet(emptyOrderedMap<Loose>(), "Pod-a", { uid: "Pod-a", namespace: "default", name: "a", phase }),
});
const none = { workers: emptyOrderedMap<Loose>() };
const harness = () =>
  new ClusterHarness(terminatingNeverRestarted).put(podOf("a", { node: "node-1" })).step("kubelet-1", workers("sync"));
const starts = (run: ClusterHarness) =>
  run.send("kubelet-1", "runtime-1", {
    kind: "criCall",
    id: "c1",
    request: { kind: "startContainer", podUid: "Pod-a", containerId: "x" },
  }).violated;

test("holds while the pod is not terminating", () => {
  expect(starts(harness())).toBeNull();
});

test("holds when a crashed kubelet forgets a decision that the API does not show", () => {
  expect(starts(harness().step("kubelet-1", workers("terminating")).restart("kubelet-1", none))).toBeNull();
});

test("violated when the pod starts again, even after a restart of the kubelet, or when its worker goes back", () => {
  expect(starts(harness().step("kubelet-1", workers("terminating")))).toBe(
    "kubelet-1 asks its runtime to startContainer for pod default/a, which it had begun to terminate",
  );
  const deleted = harness()
    .put(podOf("a", { node: "node-1", deleting: true }))
    .step("kubelet-1", workers("terminating"));
  expect(starts(deleted.restart("kubelet-1", none))).toMatch(/for pod Pod-a/);
  expect(harness().step("kubelet-1", workers("terminated")).step("kubelet-1", workers("sync")).violated).toBe(
    "the worker of pod default/a at kubelet-1 goes from terminated back to sync",
  );
});
