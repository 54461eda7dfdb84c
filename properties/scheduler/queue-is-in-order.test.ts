import { expect, test } from "vitest";
import { orderedMapFrom } from "../../models/kernel/index.ts";
import { ClusterHarness, type Loose } from "../cluster/testing.ts";
import { queueIsInOrder } from "./queue-is-in-order.ts";
import { pendingPod, queued, schedulerState } from "./testing.ts";

/** The pods enter the queue one after the other. Then the last one is tried. */
function lastTried(...pods: readonly Loose[]): string | null {
  const state = schedulerState([], pods);
  const run = new ClusterHarness(queueIsInOrder, ["scheduler-1"], { "scheduler-1": state });
  const step = (count: number, now: number, attempt: Loose = null) => {
    const queue = { ...state.queue, pods: orderedMapFrom(pods.slice(0, count).map((pod) => queued(pod))) };
    run.step("scheduler-1", { queue, attempt }, { kind: "timer", now, wall: 0, name: "tick" });
  };
  for (let count = 1; count <= pods.length; count++) step(count, count);
  step(pods.length - 1, 9, { queued: queued(pods.at(-1))[1], pod: { pod: pods.at(-1) } });
  return run.violated;
}

test("a higher priority goes first, and then a longer wait", () => {
  expect(lastTried(pendingPod("a"), pendingPod("b", { priority: 1 }))).toBeNull();
  expect(lastTried(pendingPod("a", { priority: 1 }), pendingPod("b"))).toContain("default/a has a higher priority");
  expect(lastTried(pendingPod("a"), pendingPod("b"))).toContain("default/a has waited longer");
});

test("pods with gates, and those of other schedulers, are not tried", () => {
  expect(lastTried(pendingPod("a", { spec: { schedulingGates: [{ name: "g" }] } }))).toContain("has scheduling gates");
  expect(lastTried(pendingPod("a", { spec: { schedulerName: "other" } }))).toContain("names another scheduler");
});

test("no pod is tried before all informers have their first list", () => {
  const pod = pendingPod("a");
  const state = schedulerState([], [pod]);
  const informers = state.api.informers.map((one: Loose) => ({ ...one, synced: one.spec.resource === "pods" }));
  const run = new ClusterHarness(queueIsInOrder, ["scheduler-1"], { "scheduler-1": state });
  run.step("scheduler-1", { api: { informers }, attempt: { queued: queued(pod)[1], pod: { pod } } });
  expect(run.violated).toBe("scheduler-1 tries default/a, although it has not listed the nodes yet");
});
