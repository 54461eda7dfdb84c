import { expect, test } from "vitest";
import { ClusterHarness, type Loose, objectOf, podOf, withMeta } from "../cluster/testing.ts";
import { SyncStory } from "./batch/testing.ts";
import { evictionRespectsBudget } from "./eviction-respects-budget.ts";

const budget = (disruptionsAllowed: number, disruptedPods: Loose = {}, more: Loose = {}) =>
  objectOf("PodDisruptionBudget", "web", {
    metadata: { generation: more.generation ?? 1 },
    spec: { selector: { matchLabels: { app: "web" } } },
    status: { observedGeneration: 1, disruptionsAllowed, currentHealthy: 3, desiredHealthy: 2, disruptedPods },
  });
const evicted = { a: "2026-01-01T00:00:00Z" };
const harness = () => new ClusterHarness(evictionRespectsBudget).put(podOf("a")).put(budget(1));

test("holds when each eviction is counted, and remembered until the pod goes", () => {
  expect(
    harness()
      .put(budget(0, evicted))
      .put(podOf("a", { deleting: true }))
      .put(budget(0)).violated,
  ).toBeNull();
});

test("violated by an eviction that is not counted, by too many allowed ones, and by an outdated status", () => {
  expect(harness().put(budget(1, evicted)).violated).toBe(
    "budget default/web lets a be evicted, but allows 1 more evictions after 1",
  );
  expect(harness().put(budget(0)).put(budget(-1, evicted)).violated).toMatch(/allows -1 disruptions/);
  expect(harness().put(budget(2)).violated).toMatch(/has 3 healthy pods and needs 2/);
  expect(
    harness()
      .put(budget(1, {}, { generation: 2 }))
      .put(budget(0, evicted, { generation: 2 })).violated,
  ).toMatch(/by a status for generation 1/);
});

test("violated when an eviction is forgotten too early, or granted without a deletion", () => {
  expect(harness().put(budget(0, evicted)).put(budget(1)).violated).toBe(
    "budget default/web forgets that a was evicted, but the pod still exists",
  );
  const run = harness();
  const id = run.call("kubectl", {
    verb: "create",
    resource: "pods",
    namespace: "default",
    name: "a",
    subresource: "eviction",
    object: objectOf("Eviction", "a", {}, "policy/v1"),
    dryRun: false,
  });
  const status = { kind: "Status", apiVersion: "v1", status: "Success", message: "", reason: "", code: 201 } as const;
  expect(run.answer(id, { kind: "status", status }).violated).toMatch(/is granted, but the pod is not deleted/);
});

test("a pod that was created after the eviction was sent is a successor of the evicted one", () => {
  const run = harness();
  const id = run.call("kubectl", {
    verb: "create",
    resource: "pods",
    namespace: "default",
    name: "a",
    subresource: "eviction",
    object: objectOf("Eviction", "a", {}, "policy/v1"),
    dryRun: false,
  });
  const status = { kind: "Status", apiVersion: "v1", status: "Success", message: "", reason: "", code: 201 } as const;
  const successor = withMeta(podOf("a"), { uid: "successor" });
  expect(run.put(successor).answer(id, { kind: "status", status }).violated).toBeNull();
});

test("violated if the last disruption is taken and the condition still allows one", () => {
  const taken = budget(0, evicted);
  const status = { ...taken.status, conditions: [{ type: "DisruptionAllowed", status: "True" }] };
  expect(harness().put({ ...taken, status }).violated).toMatch(/keeps the condition DisruptionAllowed/);
});

test("a controller may forget an eviction only if its cache lacks the pod, or the time is over by its clock", () => {
  const forgets = (cached: string, aheadSeconds: number) => {
    const run = new SyncStory(evictionRespectsBudget, "disruption", "default/web").jumps(aheadSeconds);
    run.harness.put(podOf("a")).put(budget(1));
    run.sees(podOf(cached));
    run.sees(withMeta(budget(0, evicted), { resourceVersion: `${run.harness.revision + 1}` }));
    return run.writes(budget(0, evicted), budget(1).status).harness.put(budget(1)).violated;
  };
  expect(forgets("b", 0)).toBeNull();
  expect(forgets("a", 120)).toBeNull();
  expect(forgets("a", 119)).toMatch(/forgets that a was evicted/);
});
