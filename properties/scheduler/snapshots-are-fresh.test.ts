import { expect, test } from "vitest";
import { ClusterHarness, type Loose } from "../cluster/testing.ts";
import { snapshotsAreFresh } from "./snapshots-are-fresh.ts";
import { nodeOf, pendingPod, schedulerState } from "./testing.ts";

const attempt = { queued: { key: "default/a" } };
const n1 = nodeOf("n1");
const good = schedulerState([n1], [pendingPod("x", { node: "n1" })]);
const taken = (state: Loose) =>
  new ClusterHarness(snapshotsAreFresh, undefined, { "scheduler-1": good }).step("scheduler-1", { ...state, attempt })
    .violated;

test("holds if the snapshot equals the cache", () => {
  expect(taken(good)).toBeNull();
});

test("violated by an old, deleted or missing node, and by other pods", () => {
  const of = (nodes: Loose[], pods: Loose[] = []) => ({ ...good, snapshot: schedulerState(nodes, pods).snapshot });
  expect(taken(of([nodeOf("n1")]))).toBe("scheduler-1 tries default/a with n1 in an old version in its snapshot");
  expect(taken(of([]))).toBe("scheduler-1 tries default/a without n1 in its snapshot");
  expect(taken(of([n1, nodeOf("n2")], [pendingPod("x", { node: "n1" })]))).toContain("with n2, which is deleted");
  expect(taken(of([n1]))).toContain('pods on n1 in its snapshot: expected ["x');
});
