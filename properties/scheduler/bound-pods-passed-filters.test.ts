import { expect, test } from "vitest";
import { ClusterHarness } from "../cluster/testing.ts";
import { boundPodsPassedFilters } from "./bound-pods-passed-filters.ts";
import { decided, nodeOf, pendingPod, schedulerState } from "./testing.ts";

const nodes = [nodeOf("n1"), nodeOf("n2", { unschedulable: true })];
const state = schedulerState(nodes, [pendingPod("x", { node: "n1", cpu: "1" })]);
const after = (pod: unknown, more: object) =>
  new ClusterHarness(boundPodsPassedFilters).step("scheduler-1", decided(state, pod, more)).violated;

test("holds if the node fits, or if there is none", () => {
  expect(after(pendingPod("a"), { node: "n1" })).toBeNull();
  expect(after(pendingPod("a", { cpu: "9" }), {})).toBeNull();
});

test("violated if the node is full, cordoned or deleted", () => {
  expect(after(pendingPod("a", { cpu: "1500m" }), { node: "n1" })).toBe(
    "default/a gets n1, although it must not: NodeResourcesFit",
  );
  expect(after(pendingPod("a"), { node: "n2" })).toBe("default/a gets n2, although it must not: NodeUnschedulable");
  expect(after(pendingPod("a"), { node: "n3" })).toBe(
    "default/a gets n3, although it must not: the node does not exist",
  );
});

test("violated if the room belongs to nominated pods of the same or a higher priority", () => {
  const nominations = [["n1", [pendingPod("b", { priority: 5 })]]];
  expect(after(pendingPod("a"), { node: "n1", nominations })).toContain("NodeResourcesFit, with nominated pods");
  expect(after(pendingPod("a", { priority: 9 }), { node: "n1", nominations })).toBeNull();
});

test("the anti-affinity of nominated pods counts, whether or not a pod on a node has some", () => {
  const term = { topologyKey: "kubernetes.io/hostname", labelSelector: { matchLabels: { app: "web" } } };
  const affinity = { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term] } };
  const nominations = [
    ["n1", [pendingPod("b", { priority: 5, cpu: "100m", labels: { app: "b" }, spec: { affinity } })]],
  ];
  expect(after(pendingPod("a", { cpu: "100m" }), { node: "n1", nominations })).toContain(
    "InterPodAffinity, with nominated pods",
  );
  const there = pendingPod("c", { node: "n2", cpu: "100m", labels: { app: "c" }, spec: { affinity } });
  const run = new ClusterHarness(boundPodsPassedFilters);
  const decision = decided(schedulerState(nodes, [there]), pendingPod("a", { cpu: "100m" }), {
    node: "n1",
    nominations,
  });
  expect(run.step("scheduler-1", decision).violated).toContain("InterPodAffinity, with nominated pods");
});
