import { expect, test } from "vitest";
import { badRequest, statusResponse } from "../../../models/machinery/status.ts";
import { ClusterHarness, objectOf, podOf } from "../../cluster/testing.ts";
import { evictionsAskTheBudget } from "./evictions-ask-the-budget.ts";
import { at, conditions } from "./testing.ts";

const budget = (status: object, spec = {}) =>
  objectOf("PodDisruptionBudget", "web", {
    spec: { selector: {}, ...spec },
    status: { observedGeneration: 1, desiredHealthy: 2, currentHealthy: 1, disruptionsAllowed: 0, ...status },
  });

function requestEviction(...objects: readonly object[]) {
  const harness = new ClusterHarness(evictionsAskTheBudget);
  for (const object of objects) harness.put(object);
  const request = { verb: "create", resource: "pods", subresource: "eviction", namespace: "default", name: "a" };
  return { harness, id: harness.call("kubectl", { ...request, object: { metadata: { name: "a" } } }) };
}

function evicted(harness: ClusterHarness, ready: boolean): string | null {
  const status = { conditions: conditions("DisruptionTarget", ...(ready ? ["Ready"] : [])) };
  return harness.put(podOf("a", { status })).put(podOf("a", { status, deleting: true })).violated;
}

test("a ready pod needs a disruption of its budget, and the mark", () => {
  const open = () => requestEviction(podOf("a"), budget({ disruptionsAllowed: 1 })).harness;
  expect(evicted(open().put(budget({ disruptedPods: { a: at(0) } })), true)).toBeNull();
  expect(evicted(open(), true)).toMatch(/without the consent of budget default\/web/);
  expect(open().put(podOf("a", { deleting: true })).violated).toMatch(/without the condition/);
});

test("the policy decides on a pod that is not ready", () => {
  const pod = podOf("a", { ready: false });
  expect(
    evicted(requestEviction(pod, budget({}, { unhealthyPodEvictionPolicy: "AlwaysAllow" })).harness, false),
  ).toBeNull();
  expect(evicted(requestEviction(pod, budget({ currentHealthy: 2 })).harness, false)).toBeNull();
  expect(evicted(requestEviction(pod, budget({})).harness, false)).toMatch(/without the consent/);
});

test("a refusal needs an exhausted budget", () => {
  const refused = (disruptionsAllowed: number) => {
    const { harness, id } = requestEviction(podOf("a"), budget({ disruptionsAllowed }));
    const status = { code: 429, details: { causes: [{ reason: "DisruptionBudget" }] } };
    return harness.answer(id, { kind: "status", status } as never).violated;
  };
  expect(refused(0)).toBeNull();
  expect(refused(1)).toMatch(/although budget web allows it/);
});

test("a pod that goes with its namespace is not evicted", () => {
  const { harness } = requestEviction(podOf("a"), budget({}));
  harness.call("controller-manager-1", { verb: "deletecollection", resource: "pods", namespace: "default" });
  expect(harness.put(podOf("a", { deleting: true })).violated).toBeNull();
});

test("an exhausted budget asks the client to try again", () => {
  const { harness, id } = requestEviction(podOf("a"), budget({}));
  const status = { code: 500, message: "This pod has more than one PodDisruptionBudget" };
  expect(harness.answer(id, { kind: "status", status } as never).violated).toMatch(/may allow it later/);
});

test("an eviction that names its pod is no bad request", () => {
  const refused = (message: string) => {
    const { harness, id } = requestEviction(podOf("a"));
    return harness.answer(id, statusResponse(badRequest(message))).violated;
  };
  expect(refused("wrong name")).toMatch(/as a bad request/);
  expect(refused("admission webhook guard denied the request: no")).toBeNull();
});
