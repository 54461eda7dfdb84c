import { expect, test } from "vitest";
import { ClusterHarness, type Loose, objectOf, podOf } from "../cluster/testing.ts";
import { evictionsByTaintAreDue } from "./evictions-by-taint-are-due.ts";
import { ManagerStory } from "./testing.ts";

const MINE = { key: "mine", effect: "NoExecute" };
const LOST = { key: "node.kubernetes.io/unreachable", effect: "NoExecute" };
const tolerations = [
  { key: "mine", operator: "Exists" },
  { key: LOST.key, operator: "Exists", tolerationSeconds: 300 },
];

function evicted(...taints: readonly Loose[]): string | null {
  const run = new ClusterHarness(evictionsByTaintAreDue);
  const conditions = [{ type: "DisruptionTarget", status: "True", reason: "DeletionByTaintManager" }];
  const patch = { verb: "patch", resource: "pods", namespace: "default", name: "a", subresource: "status" };
  new ManagerStory(run)
    .sees("pods", podOf("a", { node: "node-1", spec: { tolerations } }))
    .sees("nodes", objectOf("Node", "node-1", { spec: { taints } }))
    .sends({ ...patch, type: "strategic", patch: { status: { conditions } } });
  return run.violated;
}

test("holds while the node has a taint that the pod tolerates only for some time, or not at all", () => {
  expect(evicted(MINE, LOST)).toBeNull();
  expect(evicted({ key: "other", effect: "NoExecute" })).toBeNull();
});

test("violated when the pod tolerates all remaining taints for ever", () => {
  expect(evicted(MINE)).toMatch(/evicts pod default\/a for a taint, but the pod tolerates all taints of node node-1/);
  expect(evicted()).toMatch(/tolerates all/);
});
