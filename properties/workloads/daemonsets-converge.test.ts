import { expect, test } from "vitest";
import { ClusterHarness, objectOf, podOf } from "../cluster/testing.ts";
import { daemonSetsConverge } from "./daemonsets-converge.ts";

const set = (ready: number) =>
  objectOf("DaemonSet", "log", {
    spec: { template: { spec: { containers: [], nodeSelector: { disk: "ssd" } } } },
    status: { observedGeneration: 1, numberReady: ready, desiredNumberScheduled: ready },
  });
const node = (name: string, disk: string) => objectOf("Node", name, { metadata: { labels: { disk } }, spec: {} });
const pod = (name: string, on: string, more = {}) => podOf(name, { owner: set(0), node: on, ...more });
const harness = (ready: number) =>
  new ClusterHarness(daemonSetsConverge).put(set(ready)).put(node("n1", "ssd")).put(node("n2", "hdd"));

test("nothing is pending with one ready pod on each matching node", () => {
  expect(harness(1).put(pod("a", "n1")).pending).toBeNull();
});

test("pending while a pod is missing, not ready, or superfluous", () => {
  expect(harness(1).pending).toBe("DaemonSet default/log has no pod on n1");
  expect(harness(1).put(pod("a", "n1", { phase: "Pending" })).pending).toMatch(
    /is not complete: pod default\/a is Pending/,
  );
  expect(harness(1).put(pod("a", "n1")).put(pod("b", "n2")).pending).toMatch(/has pod default\/b on n2/);
  expect(harness(1).put(pod("a", "n1")).put(pod("b", "n1")).pending).toMatch(/has pod default\/b on n1/);
  expect(harness(0).put(pod("a", "n1")).pending).toMatch(/says 0 ready of 0, but there should be 1/);
});

test("a pod may stay on a node with a NoSchedule taint, and must leave one with a NoExecute taint", () => {
  const tainted = (effect: string) => ({ ...node("n1", "ssd"), spec: { taints: [{ key: "busy", effect }] } });
  expect(harness(0).put(tainted("NoSchedule")).put(pod("a", "n1")).pending).toBeNull();
  expect(harness(0).put(tainted("NoExecute")).put(pod("a", "n1")).pending).toMatch(/has pod default\/a on n1/);
});

test("a failed pod must be replaced, unless its successors will fail, too", () => {
  const failing = (spec: object, cpu = "1") => {
    const containers = [{ name: "main", resources: { requests: { cpu } } }];
    const roomy = { ...node("n1", "ssd"), status: { allocatable: { cpu: "4", pods: 110 } } };
    const template = { spec: { ...set(1).spec.template.spec, ...spec, containers } };
    return harness(1)
      .put(roomy)
      .put({ ...set(1), spec: { template } })
      .put(pod("a", "n1", { phase: "Failed", spec: { containers } }));
  };
  expect(failing({ nodeName: "n1" }).pending).toMatch(/pod default\/a is Failed/);
  expect(failing({ nodeName: "n1" }, "8").pending).toBeNull();
  expect(failing({ readinessGates: [{ conditionType: "example.com/never" }] }).pending).toBeNull();
});

test("an unreachable node keeps its pod, but gets no new one", () => {
  const taints = ["NoSchedule", "NoExecute"].map((effect) => ({ key: "node.kubernetes.io/unreachable", effect }));
  const lost = () => harness(0).put({ ...node("n1", "ssd"), spec: { taints } });
  expect(lost().pending).toBeNull();
  expect(lost().put(pod("a", "n1", { ready: false })).pending).toBeNull();
});

test("a pod that never gets ready is not exempt if a rolling update should replace it by one that does", () => {
  const broken = pod("a", "n1", { ready: false, spec: { readinessGates: [{ conditionType: "example.com/never" }] } });
  const pendingWith = (type: string) =>
    harness(0)
      .put({
        ...set(0),
        spec: { ...set(0).spec, updateStrategy: { type } },
        status: { ...set(1).status, numberReady: 0 },
      })
      .put(broken).pending;
  expect(pendingWith("OnDelete")).toBeNull();
  expect(pendingWith("RollingUpdate")).toMatch(/pod default\/a/);
});
