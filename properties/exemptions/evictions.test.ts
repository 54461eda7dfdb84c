import { expect, test } from "vitest";
import { ClusterHarness, type Loose, objectOf, podOf } from "../cluster/testing.ts";
import { replicaSetsConverge } from "../workloads/replicasets-converge.ts";

const TAINT = { key: "maintenance", effect: "NoExecute" };
const TIMED = { ...TAINT, operator: "Exists", tolerationSeconds: 2 };
const EVICTED = { conditions: [{ type: "DisruptionTarget", status: "True", reason: "DeletionByTaintManager" }] };

const node = (...taints: Loose[]) => objectOf("Node", "node-1", { spec: { taints } });
const owner = objectOf("ReplicaSet", "web", { spec: { replicas: 1, template: { spec: { containers: [] } } } });
const pod = (name: string, toleration: Loose, status: Loose = {}) =>
  podOf(name, { owner, node: "node-1", ready: false, spec: { tolerations: [toleration] }, status });
const tainted = () => new ClusterHarness(replicaSetsConverge).put(node(TAINT)).put(owner);

/** A pod is evicted, and its successor with this toleration gets the same node. */
function returned(toleration: Loose): ClusterHarness {
  const evicted = pod("a", TIMED, EVICTED);
  return tainted().put(evicted).remove(evicted).put(pod("b", toleration));
}

test("a workload is exempt while its pods keep returning to a taint that evicts them", () => {
  expect(returned(TIMED).pending).toBeNull();
  expect(returned(TIMED).exemptions).toMatchObject([
    { object: "ReplicaSet default/web", reason: "pods keep returning to a taint that evicts them" },
  ]);
});

test("but not before a pod has returned", () => {
  expect(tainted().put(pod("a", TIMED)).pending).toMatch(/not ready/);
  expect(tainted().put(pod("a", TIMED, EVICTED)).pending).toMatch(/not ready/);
});

test("nor if the successor tolerates the taint for ever, or not at all", () => {
  expect(returned({ ...TAINT, operator: "Exists" }).pending).toMatch(/not ready/);
  expect(returned({ ...TIMED, key: "other" }).pending).toMatch(/not ready/);
});

test("the exemption ends with the taint, or when the next pod is overdue", () => {
  expect(returned(TIMED).put(node()).pending).toMatch(/not ready/);
  expect(returned(TIMED).after(61).pending).toBeNull();
  expect(returned(TIMED).after(63).pending).toMatch(/not ready/);
});
