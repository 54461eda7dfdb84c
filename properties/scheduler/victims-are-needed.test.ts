import { expect, test } from "vitest";
import { ClusterHarness, type Loose, objectOf } from "../cluster/testing.ts";
import { decided, nodeOf, pendingPod, schedulerState } from "./testing.ts";
import { ordersOf, victimsAreNeeded } from "./victims-are-needed.ts";

const on = (node: string, name: string, cpu: string, priority: number, labels = { app: name }) =>
  pendingPod(name, { node, cpu, priority, labels, status: { startTime: "2026-01-01T00:00:10Z" } });
const nodes = [nodeOf("n1"), nodeOf("n2")];
const low = on("n1", "low", "1", 1);
const tiny = on("n1", "tiny", "500m", 2);
const high = on("n2", "high", "2", 9);
const after = (pods: readonly object[], more: object, others = {}) =>
  new ClusterHarness(victimsAreNeeded).step(
    "scheduler-1",
    decided(schedulerState(nodes, pods, { others }), pendingPod("a", { cpu: "1", priority: 10 }), more),
  ).violated;

test("holds for as few victims as possible, the least important first", () => {
  expect(after([low, tiny, high], { nominated: "n1", victims: [low] })).toBeNull();
});

test("violated by a victim of the same priority, by one too many, and by the wrong node", () => {
  const equal = on("n1", "equal", "2", 10);
  expect(after([equal, high], { nominated: "n1", victims: [equal] })).toBe(
    "equal of priority 10 is preempted for default/a of priority 10",
  );
  expect(after([low, tiny, high], { nominated: "n1", victims: [low, tiny] })).toBe(
    'the preemption for default/a on n1 has the wrong victims: expected ["default/low"], got ["default/low","default/tiny"]',
  );
  expect(after([low, tiny, high], { nominated: "n2", victims: [high] })).toBe(
    "high on n2 are preempted for default/a, but low on n1 would cost less, by the highest priority",
  );
});

test("if the pod has changed during its attempt, the victims only have to be less important than the later pod", () => {
  const tooMany = { nominated: "n1", victims: [low, tiny] };
  const changedTo = (priority: number) => ({ ...tooMany, changedPod: pendingPod("a", { priority }) });
  expect(after([low, tiny, high], changedTo(10))).toBeNull();
  expect(after([low, tiny, high], changedTo(2))).toBe("tiny of priority 2 is preempted for default/a of priority 2");
});

test("violated by a victim if the pod fits without one", () => {
  expect(after([tiny, high], { nominated: "n1", victims: [tiny] })).toBe(
    "tiny on n1 are preempted for default/a, but it fits there without a victim",
  );
});

test("pods that a budget protects are the last victims", () => {
  const one = on("n1", "one", "1", 1, { app: "kept" });
  const two = on("n1", "two", "1", 1, { app: "free" });
  const budget = objectOf("PodDisruptionBudget", "b", {
    spec: { selector: { matchLabels: { app: "kept" } } },
    status: { disruptionsAllowed: 0 },
  });
  const others = { poddisruptionbudgets: [budget] };
  expect(after([one, two, high], { nominated: "n1", victims: [two] }, others)).toBeNull();
  expect(after([one, two, high], { nominated: "n1", victims: [one] }, others)).toContain(
    'victims: expected ["default/two"], got ["default/one"]; the PodDisruptionBudgets (default/b disruptionsAllowed=0) cover default/one',
  );
});

test("a pod that a budget spares may come at any place among equally important victims", () => {
  const orders = [...ordersOf(["s"], ["a", "b", "c"])].map((order) => order.join(""));
  expect([...new Set(orders)].sort()).toEqual(["abcs", "absc", "asbc", "sabc"]);
});

test("the victims may come between the spared pods, and are tried last at first", () => {
  const orders = [...ordersOf(["s", "t"], ["a"])].map((order) => order.join(""));
  expect([...new Set(orders)]).toEqual(["sta", "sat", "ast"]);
});

test("violated by victims of a possible order that cost more than those of another node", () => {
  const big = on("n1", "big", "1", 1);
  const one = on("n1", "one", "500m", 1);
  const two = on("n1", "two", "500m", 1);
  const decision = { nominated: "n1", victims: [one, two] };
  expect(after([one, two, big, high], decision)).toBeNull();
  expect(after([one, two, big, on("n2", "other", "2", 1)], decision)).toBe(
    "one, two on n1 are preempted for default/a, but other on n2 would cost less, by the sum of priorities",
  );
});

const withPort = (pod: Loose) => {
  const containers = [{ ...pod.spec.containers[0], ports: [{ containerPort: 80, hostPort: 80 }] }];
  return { ...pod, spec: { ...pod.spec, containers } };
};
const budgetOfKept = objectOf("PodDisruptionBudget", "b", {
  spec: { selector: { matchLabels: { app: "kept" } } },
  status: { disruptionsAllowed: 1 },
});
const kept = (name: string) => on("n1", name, "500m", 1, { app: "kept" });

/** Judges the decision for a pod that needs a host port, with a budget that allows one disruption. */
function afterConflict(pods: readonly Loose[], decision: Loose) {
  const state = schedulerState(nodes, pods, { others: { poddisruptionbudgets: [budgetOfKept] } });
  const pod = withPort(pendingPod("a", { cpu: "500m", priority: 10 }));
  return new ClusterHarness(victimsAreNeeded).step("scheduler-1", decided(state, pod, decision)).violated;
}

test("another node may cost more in one order of its equally important pods", () => {
  const listener = withPort(kept("listener"));
  expect(afterConflict([listener, kept("other"), high], { nominated: "n2", victims: [high] })).toBeNull();
  expect(afterConflict([listener, high], { nominated: "n2", victims: [high] })).toContain("listener on n1 would cost");
});

test("the victims may violate a budget in only some orders of equally important pods", () => {
  const listener = withPort(kept("listener"));
  expect(afterConflict([kept("other"), listener, high], { nominated: "n1", victims: [listener] })).toBeNull();
});
