import { expect, test } from "vitest";
import { emptyOrderedMap, mapSet } from "../../models/kernel/index.ts";
import { ClusterHarness, podOf } from "../cluster/testing.ts";
import { terminalPhaseAbsorbing } from "./terminal-phase-absorbing.ts";

const harness = () => new ClusterHarness(terminalPhaseAbsorbing).put(podOf("a")).put(podOf("a", { phase: "Failed" }));

test("holds when the phase stays, or another pod takes the name", () => {
  expect(
    harness()
      .put(podOf("a", { phase: "Failed", deleting: true }))
      .remove(podOf("a"))
      .put(podOf("a", { uid: "x" })).violated,
  ).toBeNull();
});

test("violated when the phase changes", () => {
  expect(harness().put(podOf("a", { phase: "Succeeded" })).violated).toBe(
    "the phase of pod default/a goes from Failed to Succeeded",
  );
  expect(harness().put(podOf("a")).violated).toMatch(/from Failed to Running/);
});

function sends(run: ClusterHarness, from: string, phase: string): ClusterHarness {
  const patch = { metadata: { uid: "Pod-a" }, status: { phase } };
  run.call(from, { verb: "patch", resource: "pods", namespace: "default", name: "a", subresource: "status", patch });
  return run;
}
const running = () => new ClusterHarness(terminalPhaseAbsorbing).put(podOf("a"));

test("a status may change the phase if it was sent before the pod ended", () => {
  const run = sends(sends(running(), "kubelet-1", "Running"), "kubelet-1", "Failed");
  expect(run.put(podOf("a", { phase: "Failed" })).put(podOf("a")).violated).toBeNull();
});

test("a kubelet may overwrite an end, unless that is its own or from before its start", () => {
  const revives = (run: ClusterHarness) => sends(run, "kubelet-1", "Running").put(podOf("a")).violated;
  expect(revives(harness())).toBeNull();
  expect(revives(harness().restart("kubelet-1"))).toMatch(/from Failed to Running/);
  expect(revives(sends(harness(), "kubelet-1", "Failed"))).toMatch(/from Failed to Running/);
});

test("a controller may fail a pod that has succeeded only if its cache does not show that", () => {
  const fails = (phase: string) => {
    const objects = mapSet(emptyOrderedMap(), "default/a", podOf("a", { phase }));
    const run = running().put(podOf("a", { phase: "Succeeded" }));
    run.step("controller-manager-1", { api: { informers: [{ spec: { resource: "pods" }, objects }] } });
    return sends(run, "controller-manager-1", "Failed").put(podOf("a", { phase: "Failed" })).violated;
  };
  expect(fails("Running")).toBeNull();
  expect(fails("Succeeded")).toMatch(/from Succeeded to Failed/);
});
