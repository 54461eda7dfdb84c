import { expect, test } from "vitest";
import { orderedMapFrom } from "../../models/kernel/index.ts";
import { ClusterHarness, type Loose, withMeta } from "../cluster/testing.ts";
import { nodeOf, pendingPod, queued, schedulerState } from "./testing.ts";
import { waitingPodsFitNowhere } from "./waiting-pods-fit-nowhere.ts";

const pod = (cpu: string) => pendingPod("a", { cpu });
function waiting(cpu: string, more: Loose = {}): Loose {
  const state = schedulerState([nodeOf("n1")], [pod(cpu)]);
  const entry = queued(pod(cpu), { place: "unschedulable", ...more });
  const unschedulable = orderedMapFrom([["0", "default/a"]]);
  return { ...state, queue: { ...state.queue, pods: orderedMapFrom([entry]), unschedulable } };
}
const flushed = (state: Loose, seconds: number) =>
  new ClusterHarness(waitingPodsFitNowhere, undefined, { "scheduler-1": state }).step(
    "scheduler-1",
    { ...state, queue: schedulerState([], []).queue },
    { kind: "timer", now: seconds * 1e6, wall: 0, name: "queue" },
  ).violated;

test("violated by a fitting pod that is flushed, or still unschedulable at the end", () => {
  const said = "default/a fits on n1, but scheduler-1 still has it as unschedulable, and does not try it again";
  expect(flushed(waiting("1"), 300)).toBe(said);
  const run = new ClusterHarness(waitingPodsFitNowhere, undefined, { "scheduler-1": waiting("1") });
  expect(run.atEnd().violated).toBe(said);
});

test("holds for a pod that does not fit, is gated, or was not flushed", () => {
  expect(flushed(waiting("9"), 300)).toBeNull();
  expect(flushed(waiting("1", { gatingPlugin: "DefaultPreemption" }), 300)).toBeNull();
  expect(flushed(waiting("1"), 200)).toBeNull();
});

test("holds while the pod that it wants near is only assumed", () => {
  const term = { topologyKey: "kubernetes.io/hostname", labelSelector: { matchLabels: { app: "friend" } } };
  const affinity = { podAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term] } };
  const lonely = pendingPod("a", { spec: { affinity } });
  const friend = withMeta(pendingPod("b", { node: "n1" }), { labels: { app: "friend" } });
  const { queue } = waiting("1");
  expect(flushed(schedulerState([nodeOf("n1")], [lonely], { assumed: [friend], queue }), 300)).toBeNull();
  expect(flushed(schedulerState([nodeOf("n1")], [lonely, friend], { queue }), 300)).toContain("fits on n1");
});

test("holds if one assumed pod has caused a skew that a later assumed pod has removed", () => {
  const labels = { app: "web" };
  const spread = { topologyKey: "kubernetes.io/hostname", maxSkew: 1, whenUnsatisfiable: "DoNotSchedule" };
  const topologySpreadConstraints = [{ ...spread, labelSelector: { matchLabels: labels } }];
  const own = withMeta(pendingPod("a", { cpu: "1", spec: { topologySpreadConstraints } }), { labels });
  const assumed = ["n1", "n2"].map((node) => withMeta(pendingPod(`on-${node}`, { node }), { labels }));
  const nodes = [nodeOf("n1"), { ...nodeOf("n2"), spec: { unschedulable: true } }];
  const { queue } = waiting("1");
  expect(flushed(schedulerState(nodes, [own], { assumed, queue }), 300)).toBeNull();
  expect(flushed(schedulerState(nodes, [own, ...assumed], { queue }), 300)).toContain("fits on n1");
});
