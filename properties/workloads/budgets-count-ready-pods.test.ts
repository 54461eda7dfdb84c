import { expect, test } from "vitest";
import { ClusterHarness, objectOf, podOf } from "../cluster/testing.ts";
import { budgetsCountReadyPods } from "./budgets-count-ready-pods.ts";
import { ManagerStory } from "./testing.ts";

/** The verdict on a status with this many healthy pods, where one is ready, one is not, and one is of another app. */
function counted(currentHealthy: number): string | null {
  const object = objectOf("PodDisruptionBudget", "web", {
    spec: { selector: { matchLabels: { app: "web" } } },
    status: { currentHealthy },
  });
  const budget = { resource: "poddisruptionbudgets", namespace: "default", name: "web", subresource: "status" };
  return new ManagerStory(new ClusterHarness(budgetsCountReadyPods))
    .sees("pods", podOf("a", {}))
    .sees("pods", podOf("b", { ready: false }))
    .sees("pods", podOf("c", { labels: { app: "other" } }))
    .sends({ ...budget, verb: "update", object }).violated;
}

test("violated when a budget counts more pods than the controller sees ready", () => {
  expect(counted(0)).toBeNull();
  expect(counted(1)).toBeNull();
  expect(counted(2)).toBe("controller-manager-1 counts 2 healthy pods for budget default/web, but sees only 1 ready");
});
