import { expect, test } from "vitest";
import { ClusterHarness } from "../cluster/testing.ts";
import { decisionsAreTheNaiveOnes } from "./decisions-are-the-naive-ones.ts";
import { decided, nodeOf, pendingPod, schedulerState } from "./testing.ts";

const state = schedulerState([nodeOf("n1"), nodeOf("n2")], [pendingPod("x", { node: "n1", cpu: "1" })]);
const after = (pod: unknown, more: object) =>
  new ClusterHarness(decisionsAreTheNaiveOnes).step("scheduler-1", decided(state, pod, more)).violated;

test("holds for the best node, or for none if none fits", () => {
  expect(after(pendingPod("a"), { node: "n2" })).toBeNull();
  expect(after(pendingPod("a", { cpu: "3" }), {})).toBeNull();
});

test("violated if a fitting node is missed, or a better one", () => {
  expect(after(pendingPod("a"), {})).toBe(
    "default/a gets no node, although n1, n2 can take it: 0/2 nodes are available",
  );
  expect(after(pendingPod("a"), { node: "n1" })).toContain("default/a gets n1, which is not the best of n1");
});

test("holds for the nominated node, even if another one is better", () => {
  expect(after(pendingPod("a", { status: { nominatedNodeName: "n1" } }), { node: "n1" })).toBeNull();
});
