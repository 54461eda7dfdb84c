import { expect, test } from "vitest";
import { objectOf, podOf } from "../cluster/testing.ts";
import { TermStory } from "./lifecycle/testing.ts";
import { noEvictionInFullDisruption } from "./no-eviction-in-full-disruption.ts";

const node = (name: string, ready: boolean) =>
  objectOf("Node", name, { spec: {}, status: { conditions: [{ type: "Ready", status: ready ? "True" : "Unknown" }] } });
const NAMES = ["node-1", "node-2", "node-3"];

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

const pod = (ready: boolean) => podOf("a", { node: "node-3", ready });
const last = node("node-3", false);
/** The controller finds the node of a pod silent. */
const findsSilent = (...ready: readonly string[]) =>
  term("node-3", ...ready)
    .put(pod(true))
    .asks("update", last)
    .after(1);
const marks = (run: TermStory) => run.put(last).asks("update", pod(false)).violated;

test("holds when a pod is marked as not ready while some node is ready", () => {
  expect(marks(findsSilent("node-1"))).toBeNull();
});

test("holds when a stale cache showed another node as ready when the last one was found unknown", () => {
  expect(marks(findsSilent("node-1").put(node("node-1", false)))).toBeNull();
  expect(marks(findsSilent("node-1").remove(node("node-1", true)))).toBeNull();
});

test("violated when the pods of the last ready node are marked as well", () => {
  expect(marks(findsSilent())).toBe("marks pod default/a as not ready, but no node is ready");
});
