import { expect, test } from "vitest";
import { ClusterHarness, type Loose } from "../cluster/testing.ts";
import { preemptsWhenAllowed } from "./preempts-when-allowed.ts";
import { decided, nodeOf, pendingPod, schedulerState } from "./testing.ts";

const low = pendingPod("low", { node: "n1", cpu: "2" });
const preempting = { nominated: "n1", victims: [low] };
const after = (there: Loose, more: Loose, decision: Loose) =>
  new ClusterHarness(preemptsWhenAllowed).step(
    "scheduler-1",
    decided(schedulerState([nodeOf("n1")], [there]), pendingPod("a", { priority: 10, ...more }), decision),
  ).violated;

test("a pod preempts if that makes room", () => {
  expect(after(low, {}, preempting)).toBeNull();
  expect(after(low, { cpu: "3" }, {})).toBeNull();
  expect(after(low, {}, {})).toBe("default/a preempts no pods, although that would make room on n1");
});

test("a pod with the policy Never does not", () => {
  const never = { spec: { preemptionPolicy: "Never" } };
  expect(after(low, never, {})).toBeNull();
  expect(after(low, never, preempting)).toContain("its preemptionPolicy is Never");
});

test("nor does a pod whose victims are terminating", () => {
  const conditions = [{ type: "DisruptionTarget", status: "True", reason: "PreemptionByScheduler" }];
  const leaving = pendingPod("low", { node: "n1", cpu: "2", deleting: true, status: { conditions } });
  const nominated = { status: { nominatedNodeName: "n1" } };
  expect(after(leaving, nominated, {})).toBeNull();
  expect(after(leaving, nominated, preempting)).toContain("its victims on n1 are still terminating");
});

test("the policy of a pod that has replaced the tried one counts", () => {
  const never = { spec: { preemptionPolicy: "Never" } };
  const changedPod = (more: Loose) => pendingPod("a", { priority: 10, ...more });
  expect(after(low, {}, { ...preempting, changedPod: changedPod(never) })).toContain("its preemptionPolicy is Never");
  expect(after(low, never, { ...preempting, changedPod: changedPod({}) })).toBeNull();
});

test("a pod that was changed or deleted during its attempt need not preempt", () => {
  expect(after(low, {}, { changedPod: pendingPod("a", { priority: 10, labels: { app: "other" } }) })).toBeNull();
  expect(after(low, {}, { changedPod: null })).toBeNull();
});
