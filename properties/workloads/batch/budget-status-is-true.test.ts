import { expect, test } from "vitest";
import { objectOf, podOf } from "../../cluster/testing.ts";
import { budgetStatusIsTrue } from "./budget-status-is-true.ts";
import { conditions, SyncStory } from "./testing.ts";

const story = () => new SyncStory(budgetStatusIsTrue, "disruption");
const set = objectOf("ReplicaSet", "web", { spec: { replicas: 3 } });
const pods = ["a", "b", "c"].map((name) => podOf(name, { owner: set }));
const right = {
  observedGeneration: 1,
  expectedPods: 3,
  desiredHealthy: 2,
  currentHealthy: 3,
  disruptionsAllowed: 1,
  conditions: conditions("DisruptionAllowed"),
};
const budget = objectOf("PodDisruptionBudget", "work", { spec: { minAvailable: "50%", selector: {} }, status: right });
const seen = () => story().sees(set, budget, ...pods);

test("holds for the numbers that the caches imply", () => {
  expect(seen().idles(10).writes(budget, right).violated).toBeNull();
});

test("violated by other numbers, and by disruptions although the pods cannot be counted", () => {
  expect(seen().writes(budget, { ...right, desiredHealthy: 1 }).violated).toMatch("desiredHealthy: expected 2, got 1");
  expect(seen().writes(budget, { ...right, disruptionsAllowed: 2 }).violated).toMatch(
    "disruptionsAllowed: expected 1, got 2",
  );
  expect(
    story()
      .sees(budget, ...pods)
      .writes(budget, right).violated,
  ).toMatch(/cannot count/);
});

test("violated if the status does not follow a pod", () => {
  expect(
    seen()
      .sees(podOf("a", { owner: set, ready: false }))
      .idles(6).violated,
  ).toMatch("currentHealthy: expected 2, got 3");
});
