import { expect, test } from "vitest";
import { ClusterDrill, type Loose, objectOf, podOf, withMeta } from "../cluster/testing.ts";
import { evictionRespectsBudget } from "./eviction-respects-budget.ts";
import { ManagerStory } from "./testing.ts";

const budget = (disruptionsAllowed: number, disruptedPods: Loose = {}, more: Loose = {}) =>
  objectOf("PodDisruptionBudget", "web", {
    metadata: { generation: more.generation ?? 1 },
    spec: { selector: { matchLabels: { app: "web" } } },
    status: { observedGeneration: 1, disruptionsAllowed, currentHealthy: 3, desiredHealthy: 2, disruptedPods },
  });
const evicted = { a: "2026-01-01T00:00:00Z" };
const drill = () => new ClusterDrill(evictionRespectsBudget).put(podOf("a")).put(budget(1));

test("holds when each eviction is counted, and remembered until the pod goes or the time is over", () => {
  expect(
    drill()
      .put(budget(0, evicted))
      .put(podOf("a", { deleting: true }))
      .put(budget(0)).violated,
  ).toBeNull();
  expect(drill().put(budget(0, evicted)).after(130).put(budget(1)).violated).toBeNull();
});

test("violated by an eviction that is not counted, by too many allowed ones, and by an outdated status", () => {
  expect(drill().put(budget(1, evicted)).violated).toBe(
    "budget default/web lets a be evicted, but allows 1 more evictions after 1",
  );
  expect(drill().put(budget(0)).put(budget(-1, evicted)).violated).toMatch(/allows -1 disruptions/);
  expect(drill().put(budget(2)).violated).toMatch(/has 3 healthy pods and needs 2/);
  expect(
    drill()
      .put(budget(1, {}, { generation: 2 }))
      .put(budget(0, evicted, { generation: 2 })).violated,
  ).toMatch(/by a status for generation 1/);
});

test("violated when an eviction is forgotten too early, or granted without a deletion", () => {
  expect(drill().put(budget(0, evicted)).put(budget(1)).violated).toBe(
    "budget default/web forgets that a was evicted, but the pod still exists",
  );
  const run = drill();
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

test("a budget remembers an eviction as long as configured", () => {
  const after = (seconds: number) => {
    const run = drill();
    const manager: Loose = run.process("controller-manager-1");
    manager.config = { ...manager.config, settings: { disruption: { deletionTimeoutUs: 20_000_000 } } };
    return run.put(budget(0, evicted)).after(seconds).put(budget(1)).violated;
  };
  expect(after(10)).toMatch(/forgets that a was evicted/);
  expect(after(19)).toBeNull();
});

test("a pod that was created after the eviction was sent is a successor of the evicted one", () => {
  const run = drill();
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
  expect(drill().put({ ...taken, status }).violated).toMatch(/keeps the condition DisruptionAllowed/);
});

test("a controller may forget the eviction of a pod only if its cache lacks the pod", () => {
  const forgets = (cached: Loose) => {
    const run = new ManagerStory(drill().put(budget(0, evicted)));
    const resource = "poddisruptionbudgets";
    run.sees(resource, withMeta(budget(0, evicted), { resourceVersion: `${run.drill.revision}` })).sees("pods", cached);
    run.sends({
      verb: "update",
      resource,
      namespace: "default",
      name: "web",
      subresource: "status",
      object: budget(1),
    });
    return run.drill.put(budget(1)).violated;
  };
  expect(forgets(podOf("b"))).toBeNull();
  expect(forgets(podOf("a"))).toMatch(/forgets that a was evicted/);
});
