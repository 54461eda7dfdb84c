import { expect, test } from "vitest";
import { ClusterHarness, objectOf } from "../cluster/testing.ts";
import { recoveredNodesAreUntainted } from "./recovered-nodes-are-untainted.ts";

const node = (status: string, ...taints: readonly string[]) =>
  objectOf("Node", "node-1", {
    spec: { taints: taints.map((key) => ({ key, effect: "NoExecute" })) },
    status: { conditions: [{ type: "Ready", status }] },
  });
const harness = () => new ClusterHarness(recoveredNodesAreUntainted);

test("nothing is pending when the node is ready without such taints, or its kubelet is down", () => {
  expect(harness().put(node("True", "example.com/mine")).pending).toBeNull();
  expect(harness().put(node("Unknown", "node.kubernetes.io/unreachable")).crash("kubelet-1").pending).toBeNull();
});

test("pending while the node is not ready, or still has such a taint", () => {
  expect(harness().put(node("Unknown")).pending).toBe("node node-1 is not ready, but its kubelet is up");
  expect(harness().put(node("True", "node.kubernetes.io/unreachable")).pending).toBe(
    "node node-1 is ready, but still has the taint node.kubernetes.io/unreachable:NoExecute",
  );
});
