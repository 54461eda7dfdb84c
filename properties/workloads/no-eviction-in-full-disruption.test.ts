import { expect, test } from "vitest";
import { ClusterDrill, objectOf, podOf } from "../cluster/testing.ts";
import { TermStory } from "./lifecycle/testing.ts";
import { noEvictionInFullDisruption } from "./no-eviction-in-full-disruption.ts";
import { ManagerStory } from "./testing.ts";

const node = (name: string, ready: boolean) =>
  objectOf("Node", name, { spec: {}, status: { conditions: [{ type: "Ready", status: ready ? "True" : "Unknown" }] } });
const NAMES = ["node-1", "node-2", "node-3"];

const newDrill = () =>
  new ClusterDrill(noEvictionInFullDisruption, undefined, { "controller-manager-1": { election: { leading: false } } });

function story(...ready: readonly string[]): ManagerStory {
  const drill = newDrill();
  for (const name of NAMES) drill.put(node(name, true));
  for (const name of NAMES) drill.put(node(name, ready.includes(name)));
  const run = new ManagerStory(drill);
  for (const name of NAMES) run.sees("nodes", node(name, ready.includes(name)));
  return run;
}

/** A leader has seen for 20 s that only these nodes are ready. */
const term = (...ready: readonly string[]) =>
  new TermStory(noEvictionInFullDisruption, "node-lifecycle")
    .put(...NAMES.map((name) => node(name, ready.includes(name))))
    .after(20);
const taints = (run: TermStory, name: string) => {
  const patch = { spec: { taints: [{ key: "node.kubernetes.io/unreachable", effect: "NoExecute" }] } };
  return run.asks("patch", node(name, false), { patch });
};

test("holds while some node is ready, or was a moment ago, and one node per interval is tainted", () => {
  expect(taints(taints(term("node-1"), "node-2").after(10), "node-3").violated).toBeNull();
  expect(taints(term("node-1").put(node("node-1", false)).after(5), "node-2").violated).toBeNull();
});

test("violated by a taint while no node is ready", () => {
  expect(taints(term(), "node-1").violated).toBe("taints node-1 to evict its pods, but no node is ready");
});

test("violated by two taints in one interval", () => {
  expect(taints(taints(term("node-1"), "node-2").after(5), "node-3").violated).toMatch(/node-3 5000 ms after node-2/);
});

const pod = (ready: boolean) =>
  podOf("a", {
    spec: { nodeName: "node-3" },
    status: { conditions: [{ type: "Ready", status: ready ? "True" : "False" }] },
  });
const marks = (run: ManagerStory) => {
  run.sees("pods", pod(true));
  const named = { namespace: "default", name: "a", subresource: "status" };
  return run.sends({ verb: "update", resource: "pods", ...named, object: pod(false) }).violated;
};

test("holds when a pod is marked as not ready while some node is ready", () => {
  expect(marks(story("node-1"))).toBeNull();
});

test("holds when a stale cache showed another node as ready when the last one was found unknown", () => {
  const drill = newDrill().put(node("node-2", false)).put(node("node-3", true));
  const run = new ManagerStory(drill.after(1)).sees("nodes", node("node-2", true)).sees("nodes", node("node-3", true));
  const object = node("node-3", false);
  run.sends({ verb: "update", resource: "nodes", namespace: "", name: "node-3", subresource: "status", object });
  drill.put(object);
  expect(marks(run.sees("nodes", node("node-2", false)).sees("nodes", object))).toBeNull();
});

test("violated when the pods of the last ready node are marked as well", () => {
  expect(marks(story())).toBe("controller-manager-1 marks pod default/a as not ready, but no node is ready");
});
