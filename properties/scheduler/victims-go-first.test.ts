import { expect, test } from "vitest";
import { ClusterHarness } from "../cluster/testing.ts";
import { decided, nodeOf, pendingPod, schedulerState } from "./testing.ts";
import { victimsGoFirst } from "./victims-go-first.ts";

const low = pendingPod("low", { node: "n1", cpu: "2" });
const pod = pendingPod("a", { priority: 10 });
const state = schedulerState([nodeOf("n1")], [low]);
const preempted = (more = {}) =>
  new ClusterHarness(victimsGoFirst)
    .put(low)
    .step("scheduler-1", decided(state, pod, { nominated: "n1", victims: [low], ...more }));
const retried = (run: ClusterHarness) => run.step("scheduler-1", decided(state, pod)).violated;

test("victims are deleted first, unless the preemption has failed", () => {
  expect(retried(preempted().remove(low))).toBeNull();
  expect(retried(preempted().note("scheduler-1", "scheduler/preemption-failed"))).toBeNull();
  expect(retried(preempted())).toBe("default/a is tried again, but its victim default/low is not deleted");
});

test("lower nominations to the node are cleared", () => {
  const nominations = [["n1", [pendingPod("b", { priority: 5, status: { nominatedNodeName: "n1" } })]]];
  expect(retried(preempted({ nominations }).remove(low))).toContain("left a less important pod nominated");
  const run = preempted({ nominations }).remove(low);
  const patch = { metadata: { uid: "Pod-b" }, status: { nominatedNodeName: null } };
  run.call("scheduler-1", { verb: "patch", resource: "pods", subresource: "status", patch });
  expect(retried(run)).toBeNull();
});
