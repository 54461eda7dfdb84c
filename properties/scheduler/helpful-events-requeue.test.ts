import { expect, test } from "vitest";
import { orderedMapFrom } from "../../models/kernel/index.ts";
import { HOSTNAME_LABEL } from "../../models/machinery/well-known.ts";
import { ClusterHarness, type Loose } from "../cluster/testing.ts";
import { helpfulEventsRequeue } from "./helpful-events-requeue.ts";
import { nodeOf, pendingPod, queued, schedulerState } from "./testing.ts";

const open = nodeOf("n1");
const cordoned = nodeOf("n1", { unschedulable: true });
/** Too large for the node, so that it never fits. */
const pod = pendingPod("a", { cpu: "9", metadata: { labels: { app: "a" } } });

function avoiding(...apps: readonly string[]): Loose {
  const terms = apps.map((app) => ({ topologyKey: HOSTNAME_LABEL, labelSelector: { matchLabels: { app } } }));
  const affinity = { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: terms } };
  return pendingPod("b", { node: "n1", spec: { affinity } });
}

function stateOf(node: Loose, others: readonly Loose[], plugin: string, place = "unschedulable"): Loose {
  const state = schedulerState([node], [pod, ...others]);
  const [key, entry] = queued(pod, { place, unschedulablePlugins: [plugin] });
  if (place === "attempt") return { ...state, attempt: { queued: entry } };
  const unschedulable = orderedMapFrom(place === "unschedulable" ? [["0", key]] : []);
  return { ...state, queue: { ...state.queue, pods: orderedMapFrom([[key, entry]]), unschedulable } };
}

function after(first: Loose, ...states: readonly Loose[]): string | null {
  const run = new ClusterHarness(helpfulEventsRequeue, undefined, { "scheduler-1": first });
  for (const state of states) run.step("scheduler-1", state);
  return run.violated;
}

test("a change that helps one plugin queues the pod, although another one still refuses", () => {
  const before = stateOf(open, [avoiding("a")], "InterPodAffinity");
  expect(after(before, stateOf(open, [], "InterPodAffinity", "backoff"))).toBeNull();
  expect(after(before, stateOf(open, [], "InterPodAffinity"))).toBe(
    "scheduler-1 does not try default/a again, although the removal of Pod default/b can make InterPodAffinity accept n1",
  );
});

test("holds for a change that helps no plugin that has rejected the pod", () => {
  expect(after(stateOf(open, [avoiding("c")], "InterPodAffinity"), stateOf(open, [], "InterPodAffinity"))).toBeNull();
  expect(after(stateOf(cordoned, [], "NodeResourcesFit"), stateOf(open, [], "NodeResourcesFit"))).toBeNull();
});

test("leaves the hints that Kubernetes lacks to waiting-pods-fit-nowhere", () => {
  const before = stateOf(open, [avoiding("a", "c")], "InterPodAffinity");
  expect(after(before, stateOf(open, [], "InterPodAffinity"))).toBeNull();
});

test("a node that loses a taint counts as new for a plugin that ignores taints", () => {
  const tainted = nodeOf("n1", { taints: [{ key: "t", effect: "NoSchedule" }] });
  const ended = (others: readonly Loose[], place: string) =>
    after(stateOf(tainted, others, "InterPodAffinity"), stateOf(open, others, "InterPodAffinity", place));
  expect(ended([], "backoff")).toBeNull();
  expect(ended([], "unschedulable")).toContain("the removal of a taint from Node n1 can make InterPodAffinity accept");
  expect(ended([avoiding("a")], "unschedulable")).toBeNull();
});

test("a change during an attempt counts when the pod comes back", () => {
  const plugin = "NodeUnschedulable";
  const begun = stateOf(cordoned, [], plugin, "attempt");
  const changed = { ...stateOf(open, [], plugin, "attempt"), attempt: begun.attempt };
  const ended = (place: string) =>
    after(stateOf(cordoned, [], plugin, "active"), begun, changed, stateOf(open, [], plugin, place));
  expect(ended("backoff")).toBeNull();
  expect(ended("unschedulable")).toContain("the change of Node n1 can make NodeUnschedulable accept n1");
});

test("the deletion of a nominated pod counts only if its status shows the nomination", () => {
  const deleted = (status: Loose) => {
    const nominated = avoiding("a");
    const waiting = { ...nominated, spec: { ...nominated.spec, nodeName: undefined }, status };
    const before = stateOf(open, [waiting], "InterPodAffinity");
    const nominator = { byPod: orderedMapFrom([[waiting.metadata.uid, { node: "n1" }]]) };
    return after({ ...before, queue: { ...before.queue, nominator } }, stateOf(open, [], "InterPodAffinity"));
  };
  expect(deleted({ nominatedNodeName: "n1" })).toContain("the end of the nomination of Pod default/b");
  expect(deleted({})).toBeNull();
});

test("a pod is queued when another one gives up the room that it needs", () => {
  const beside = (cpu: string, place?: string) =>
    stateOf(nodeOf("n1", { cpu: "10" }), [pendingPod("b", { node: "n1", cpu })], "NodeResourcesFit", place);
  expect(after(beside("3"), beside("2"))).toBeNull();
  expect(after(beside("3"), beside("1", "backoff"))).toBeNull();
  expect(after(beside("3"), beside("1"))).toMatch("the resize of Pod default/b can make NodeResourcesFit accept n1");
});
