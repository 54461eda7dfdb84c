import { expect, test } from "vitest";
import type { Loose } from "../cluster/testing.ts";
import { KubeletHarness, requesting } from "./kubelet/testing.ts";
import { preemptionsAreNeeded } from "./preemptions-are-needed.ts";

const podWith = (cpu: string, qosClass: string, priority = 0) => ({
  spec: { priority, ...requesting(cpu) },
  status: { qosClass },
});

/** A critical pod comes to a node with four CPUs, of which two pods request three. */
function arrives(cpu: string, fields: Loose): string | null {
  return new KubeletHarness(preemptionsAreNeeded, null)
    .pod(podWith("1", "Burstable"), {}, "small")
    .pod(podWith("2", "Guaranteed"), {}, "large")
    .pod(podWith(cpu, "Burstable", 2_000_000_000), fields).violated;
}

test("a pod is preempted only if those of lower classes do not make enough room", () => {
  expect(arrives("2", { waitsFor: ["Pod-small"] })).toBeNull();
  expect(arrives("3", { waitsFor: ["Pod-large"] })).toBeNull();
  expect(arrives("1", { waitsFor: ["Pod-small"] })).toMatch(/without need or right/);
  expect(arrives("2", { waitsFor: ["Pod-large"] })).toBe(
    "kubelet-1 preempts pod default/large for pod default/web without need or right",
  );
});

test("a critical pod is refused only if no preemption makes room", () => {
  const refused = { phase: "terminating", cause: "rejected", verdict: { reason: "OutOfcpu" } };
  expect(arrives("5", refused)).toBeNull();
  expect(arrives("4", refused)).toMatch(/could make room/);
});

test("of one class, the smallest pod that makes enough room is preempted alone", () => {
  const preempts = (...waitsFor: string[]) =>
    new KubeletHarness(preemptionsAreNeeded, null)
      .pod(podWith("1", "Burstable"), {}, "small")
      .pod(podWith("2", "Burstable"), {}, "large")
      .pod(podWith("2", "Burstable", 2_000_000_000), { waitsFor }).violated;
  expect(preempts("Pod-small")).toBeNull();
  expect(preempts("Pod-large")).toMatch(/without need/);
  expect(preempts("Pod-small", "Pod-large")).toMatch(/without need/);
});

test("of two pods with the same sum of requests, either may be preempted", () => {
  const [first, second] = ["100m", "200m"].map((cpu) => ({ ...requesting(cpu).containers[0], name: cpu }));
  const split = { spec: { containers: [first, second] }, status: { qosClass: "Burstable" } };
  const run = new KubeletHarness(preemptionsAreNeeded, null)
    .pod(podWith("300m", "Burstable"), {}, "whole")
    .pod(split, {}, "split")
    .pod(podWith("3500m", "Burstable", 2_000_000_000), { waitsFor: ["Pod-split"] });
  expect(run.violated).toBeNull();
});
