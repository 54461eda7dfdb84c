import { expect, test } from "vitest";
import { emptyOrderedMap, mapSet } from "../../models/kernel/index.ts";
import { ClusterHarness, type Loose, objectOf, podOf } from "../cluster/testing.ts";
import { orphansAreKept } from "./orphans-are-kept.ts";

const set = (metadata: Loose = {}) => objectOf("ReplicaSet", "web", { metadata });
const going = (finalizer: string) => set({ deletionTimestamp: "2026-01-01T00:00:00Z", finalizers: [finalizer] });
function collected(finalizer: string, seconds: number): string | null {
  const run = new ClusterHarness(orphansAreKept).put(set()).put(podOf("a", { owner: set() }));
  return collect(run.after(seconds).put(going(finalizer)).remove(set()));
}
function collect(run: ClusterHarness, namespace = "default", controller = "garbage-collector"): string | null {
  const options = { preconditions: { uid: "Pod-a" }, propagationPolicy: "Background" };
  const request = { verb: "delete", resource: "pods", namespace, name: "a", options };
  const calls = mapSet(emptyOrderedMap(), "call", { tag: { slot: 0 } });
  run.step("controller-manager-1", { api: { calls }, slots: [{ name: controller }] });
  run.call("controller-manager-1", request, "api-1", "call");
  return run.violated;
}

test("holds under another policy, and for dependents that came after the deletion began", () => {
  expect(collected("foregroundDeletion", 60)).toBeNull();
  const run = new ClusterHarness(orphansAreKept)
    .put(going("orphan"))
    .after(1)
    .put(podOf("a", { owner: set() }));
  expect(collect(run.remove(set()))).toBeNull();
});

test("holds when someone has also deleted the owner with another policy", () => {
  const run = new ClusterHarness(orphansAreKept)
    .put(set())
    .put(podOf("a", { owner: set() }))
    .after(60);
  run.put(going("orphan"));
  const request = { verb: "delete", resource: "replicasets", namespace: "default", name: "web" };
  run.call("kubectl", { ...request, options: { propagationPolicy: "Foreground" } });
  expect(collect(run.remove(set()))).toBeNull();
});

test("holds when a user has replaced the owner, and so removed its finalizer", () => {
  const replacedBy = (process: string) => {
    const run = new ClusterHarness(orphansAreKept).put(set()).put(podOf("a", { owner: set() }));
    run.after(60).put(going("orphan"));
    const named = { resource: "replicasets", namespace: "default", name: "web", subresource: "" };
    run.call(process, { verb: "update", ...named, object: set() });
    return collect(run.remove(set()));
  };
  expect(replacedBy("kubectl")).toBeNull();
  expect(replacedBy("controller-manager-1")).toMatch(/was deleted with the policy Orphan/);
});

test("holds when the reference has the wrong name or names an owner in another namespace", () => {
  const { ownerReferences } = podOf("a", { owner: set() }).metadata;
  for (const metadata of [
    { ...podOf("a").metadata, ownerReferences, namespace: "kube-public" },
    { ...podOf("a").metadata, ownerReferences: [{ ...ownerReferences![0], name: "old" }] },
  ]) {
    const run = new ClusterHarness(orphansAreKept).put(set()).put({ ...podOf("a"), metadata });
    expect(collect(run.after(60).put(going("orphan")).remove(set()), metadata.namespace)).toBeNull();
  }
});

test("holds when another controller deletes the object", () => {
  const run = new ClusterHarness(orphansAreKept).put(set()).put(podOf("a", { owner: set() }));
  expect(collect(run.after(60).put(going("orphan")).remove(set()), "default", "ttl-after-finished")).toBeNull();
});

test("violated when an orphan is collected", () => {
  expect(collected("orphan", 60)).toBe(
    "controller-manager-1 collects pods default/a, whose owner ReplicaSet web was deleted with the policy Orphan",
  );
});
