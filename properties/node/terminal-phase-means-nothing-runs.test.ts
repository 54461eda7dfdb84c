import { expect, test } from "vitest";
import { ClusterDrill, objectOf, podOf } from "../cluster/testing.ts";
import { terminalPhaseMeansNothingRuns } from "./terminal-phase-means-nothing-runs.ts";
import { containerOf, runs } from "./testing.ts";

const node = objectOf("Node", "node-1");
const pod = (phase: string) => podOf("a", { node: "node-1", phase });
const drill = () =>
  runs(new ClusterDrill(terminalPhaseMeansNothingRuns).put(node).put(pod("Running")), "runtime-1", containerOf("a"));
const dead = containerOf("a", { state: "exited" });

test("holds when its containers are dead, or its Node was deleted", () => {
  expect(runs(drill(), "runtime-1", dead).put(pod("Failed")).violated).toBeNull();
  expect(drill().remove(node).put(pod("Failed")).violated).toBeNull();
});

test("violated when a container runs or starts", () => {
  expect(drill().put(pod("Failed")).violated).toBe(
    "the phase of pod default/a is Failed, but its container main runs at runtime-1",
  );
  const over = runs(drill(), "runtime-1", dead).put(pod("Succeeded"));
  expect(runs(over, "runtime-1", dead, containerOf("a", { attempt: 1 })).violated).toMatch(
    /but the phase of the pod is Succeeded/,
  );
});

test("holds when the phase comes from a kubelet that has restarted since", () => {
  const asked = (run = drill()) => {
    const patch = { metadata: { uid: "Pod-a" }, status: { phase: "Failed" } };
    run.call("kubelet-1", { verb: "patch", resource: "pods", subresource: "status", patch });
    return run;
  };
  expect(asked().restart("kubelet-1").put(pod("Failed")).violated).toBeNull();
  expect(asked().put(pod("Failed")).violated).not.toBeNull();
  expect(asked().crash("kubelet-1").put(pod("Failed")).violated).not.toBeNull();
  expect(asked(asked().restart("kubelet-1")).put(pod("Failed")).violated).not.toBeNull();
});

test("holds when the pod garbage collector has missed a node that registers late", () => {
  const collected = (run: ClusterDrill) => {
    const patch = { metadata: { uid: "Pod-a" }, status: { phase: "Failed" } };
    run.call("controller-manager-1", { verb: "patch", resource: "pods", subresource: "status", patch });
    return run.put(pod("Failed")).violated;
  };
  const late = () =>
    runs(new ClusterDrill(terminalPhaseMeansNothingRuns).put(pod("Running")).put(node), "runtime-1", containerOf("a"));
  expect(collected(late())).toBeNull();
  expect(collected(drill())).not.toBeNull();
  expect(late().put(pod("Failed")).violated).not.toBeNull();
});
