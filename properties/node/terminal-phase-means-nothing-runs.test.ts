import { expect, test } from "vitest";
import { ClusterHarness, objectOf, podOf } from "../cluster/testing.ts";
import { terminalPhaseMeansNothingRuns } from "./terminal-phase-means-nothing-runs.ts";
import { containerOf, runs } from "./testing.ts";

const node = objectOf("Node", "node-1");
const pod = (phase: string) => podOf("a", { node: "node-1", phase });
const harness = () =>
  runs(new ClusterHarness(terminalPhaseMeansNothingRuns).put(node).put(pod("Running")), "runtime-1", containerOf("a"));
const dead = containerOf("a", { state: "exited" });

test("holds when its containers are dead, or its Node was deleted", () => {
  expect(runs(harness(), "runtime-1", dead).put(pod("Failed")).violated).toBeNull();
  expect(harness().remove(node).put(pod("Failed")).violated).toBeNull();
});

test("violated when a container runs or starts", () => {
  expect(harness().put(pod("Failed")).violated).toBe(
    "the phase of pod default/a is Failed, but its container main runs at runtime-1",
  );
  const over = runs(harness(), "runtime-1", dead).put(pod("Succeeded"));
  expect(runs(over, "runtime-1", dead, containerOf("a", { attempt: 1 })).violated).toMatch(
    /but the phase of the pod is Succeeded/,
  );
});

test("holds when the phase comes from a kubelet that has restarted since", () => {
  const withStartRequested = (run = harness()) => {
    const patch = { metadata: { uid: "Pod-a" }, status: { phase: "Failed" } };
    run.call("kubelet-1", { verb: "patch", resource: "pods", subresource: "status", patch });
    return run;
  };
  expect(withStartRequested().restart("kubelet-1").put(pod("Failed")).violated).toBeNull();
  expect(withStartRequested().put(pod("Failed")).violated).not.toBeNull();
  expect(withStartRequested().crash("kubelet-1").put(pod("Failed")).violated).not.toBeNull();
  expect(withStartRequested(withStartRequested().restart("kubelet-1")).put(pod("Failed")).violated).not.toBeNull();
});

test("holds when the pod garbage collector has missed a node that registers late", () => {
  const collected = (run: ClusterHarness) => {
    const patch = { metadata: { uid: "Pod-a" }, status: { phase: "Failed" } };
    run.call("controller-manager-1", { verb: "patch", resource: "pods", subresource: "status", patch });
    return run.put(pod("Failed")).violated;
  };
  const late = () =>
    runs(
      new ClusterHarness(terminalPhaseMeansNothingRuns).put(pod("Running")).put(node),
      "runtime-1",
      containerOf("a"),
    );
  expect(collected(late())).toBeNull();
  expect(collected(harness())).not.toBeNull();
  expect(late().put(pod("Failed")).violated).not.toBeNull();
});

test("after a deleted node is back, only the pod garbage collector may still end its pods", () => {
  const back = () => harness().remove(node).put(node);
  expect(back().put(pod("Failed")).violated).toMatch(/but its container main runs/);
  const run = back();
  const patch = { metadata: { uid: "Pod-a" }, status: { phase: "Failed" } };
  const target = { resource: "pods", namespace: "default", name: "a" };
  run.call("controller-manager-1", { verb: "patch", ...target, subresource: "status", patch });
  expect(run.put(pod("Failed")).violated).toBeNull();
});
