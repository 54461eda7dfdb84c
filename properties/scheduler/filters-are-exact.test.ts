import { expect, test } from "vitest";
import { ClusterHarness, type Loose } from "../cluster/testing.ts";
import { filtersAreExact } from "./filters-are-exact.ts";
import { decided, nodeOf, pendingPod, schedulerState } from "./testing.ts";

const state = schedulerState([nodeOf("n1"), nodeOf("n2"), nodeOf("n3", { unschedulable: true })], []);
const after = (next: Loose) => new ClusterHarness(filtersAreExact).step("scheduler-1", next).violated;

test("exactly the nodes that pass are scored", () => {
  const scored = (...nodes: readonly string[]) =>
    after(decided(state, pendingPod("a"), { node: "n1", scores: nodes.map((node) => ({ node, total: 1 })) }));
  expect(scored("n1", "n2")).toBeNull();
  expect(scored("n1", "n2", "n3")).toBe("default/a may get n3, although it must not: NodeUnschedulable");
  expect(scored("n1")).toBe("default/a may not get n2, although that node passes every filter");
});

test("a rejected pod names the first plugin that refuses each node, and no other", () => {
  const naming = (...unschedulablePlugins: readonly string[]) => {
    const next = decided(state, pendingPod("a", { cpu: "3" }));
    return after({ ...next, lastDecision: { ...next.lastDecision, unschedulablePlugins } });
  };
  expect(naming("NodeResourcesFit", "NodeUnschedulable")).toBeNull();
  expect(naming("NodeResourcesFit")).toBe(
    "default/a waits for NodeResourcesFit, but not for NodeUnschedulable, which is the first to refuse n3",
  );
  expect(naming("NodePorts", "NodeResourcesFit", "NodeUnschedulable")).toBe(
    "default/a waits for NodePorts, which is not the first to refuse any node",
  );
});
