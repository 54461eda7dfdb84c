import { expect, test } from "vitest";
import { orderedMapFrom } from "../../models/kernel/index.ts";
import { ClusterHarness, type Loose } from "../cluster/testing.ts";
import { noPodIsLost } from "./no-pod-is-lost.ts";
import { nodeOf, pendingPod, queued, schedulerState } from "./testing.ts";

const a = pendingPod("a");
const state = schedulerState([nodeOf("n1")], [a]);
const seen = (after: Loose) =>
  new ClusterHarness(noPodIsLost, undefined, { "scheduler-1": schedulerState([], []) }).step("scheduler-1", after)
    .violated;

test("violated by a waiting pod that is in none of the places", () => {
  expect(seen(state)).toBe("scheduler-1 knows that default/a waits for a node, but does nothing about it");
});

test("holds while the pod is queued, tried or being bound", () => {
  expect(seen({ ...state, queue: { ...state.queue, pods: orderedMapFrom([queued(a)]) } })).toBeNull();
  expect(seen({ ...state, attempt: { queued: { key: "default/a", uid: a.metadata.uid } } })).toBeNull();
  expect(seen({ ...state, bindings: orderedMapFrom([[a.metadata.uid, {}]]) })).toBeNull();
  expect(seen({ ...state, phase: "standby" })).toBeNull();
});

test("a finished binding counts only if the store has the pod on a node", () => {
  const pods = orderedMapFrom([[a.metadata.uid, { bindingFinished: true }]]);
  const storedAs = (pod: Loose) =>
    new ClusterHarness(noPodIsLost, undefined, { "scheduler-1": schedulerState([], []) })
      .put(pod)
      .step("scheduler-1", { ...state, cache: { ...state.cache, pods } }).violated;
  expect(storedAs(pendingPod("a", { node: "n1" }))).toBeNull();
  expect(storedAs(a)).toMatch(/does nothing about it/);
});
