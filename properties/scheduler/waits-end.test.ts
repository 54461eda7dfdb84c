import { expect, test } from "vitest";
import { orderedMapFrom } from "../../models/kernel/index.ts";
import { ClusterHarness, type Loose, objectOf } from "../cluster/testing.ts";
import { nodeOf, pendingPod, queued, schedulerState } from "./testing.ts";
import { waitsEnd } from "./waits-end.ts";

const pod = pendingPod("a");

test("a pod waits for its claim only while that is neither bound nor gone", () => {
  const volume = objectOf("PersistentVolume", "v", { spec: { claimRef: { namespace: "default", name: "c" } } });
  const waitingWith = (...persistentvolumeclaims: readonly Loose[]) => {
    const waiting = orderedMapFrom([["Pod-a", { queued: queued(pod)[1], node: "n1", written: [volume] }]]);
    const others = { persistentvolumeclaims, persistentvolumes: [volume] };
    const state = schedulerState([nodeOf("n1")], [pod], { others, waiting });
    return new ClusterHarness(waitsEnd, undefined, { "scheduler-1": schedulerState([], []) }).step("scheduler-1", state)
      .violated;
  };
  const claim = (more: Loose) => objectOf("PersistentVolumeClaim", "c", more);
  expect(waitingWith(claim({ spec: {} }))).toBeNull();
  expect(waitingWith(claim({ spec: { volumeName: "v" }, status: { phase: "Bound" } }))).toBe(
    "scheduler-1 lets default/a wait for its claims, although they are bound",
  );
  expect(waitingWith()).toContain("although claim c is gone");
});

test("a preemptor is tried again if its preemption ends before a victim is deleted", () => {
  const ended = (place: string, deleting: boolean) => {
    const victim = pendingPod("low", { node: "n1", deleting });
    const state = schedulerState([nodeOf("n1")], [pod, victim]);
    const preemptions = orderedMapFrom([["Pod-a", { key: "default/a", victims: [{ pod: victim }] }]]);
    const queue = { ...state.queue, pods: orderedMapFrom([queued(pod, { place })]) };
    const run = new ClusterHarness(waitsEnd, undefined, { "scheduler-1": { ...state, preemptions } });
    return run.put(victim).step("scheduler-1", { ...state, queue }).violated;
  };
  expect(ended("active", false)).toBeNull();
  expect(ended("unschedulable", true)).toBeNull();
  expect(ended("unschedulable", false)).toContain("although it has not deleted its victim default/low");
});
