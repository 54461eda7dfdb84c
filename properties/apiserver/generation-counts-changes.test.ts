import { expect, test } from "vitest";
import { ClusterHarness, objectOf, podOf } from "../cluster/testing.ts";
import { generationCountsChanges } from "./generation-counts-changes.ts";

const web = (replicas: number, generation: number, more = {}) =>
  objectOf("Deployment", "web", { spec: { replicas }, metadata: { generation, ...more }, status: { replicas } });
const harness = () => new ClusterHarness(generationCountsChanges).put(web(1, 1));
const deletionTimestamp = "2026-01-01T00:00:30Z";

test("holds when the generation grows with the spec, the annotations and the deletion, and for objects without one", () => {
  const run = harness()
    .put(web(2, 2))
    .put(web(2, 3, { annotations: { a: "1" } }));
  expect(run.put(web(2, 4, { annotations: { a: "1" }, deletionTimestamp, labels: { b: "1" } })).violated).toBeNull();
  const none = { generation: undefined };
  expect(
    run.put(objectOf("Node", "n", { metadata: none })).put(objectOf("Node", "n", { metadata: none, spec: {} }))
      .violated,
  ).toBeNull();
});

test("holds when a pod is bound, whether its generation grows or not", () => {
  const pending = { phase: "Pending", uid: "u" };
  for (const generation of [1, 2]) {
    const bound = podOf("a", { ...pending, node: "node-1", metadata: { generation } });
    expect(harness().put(podOf("a", pending)).put(bound).violated).toBeNull();
  }
});

test("violated when the generation stays after a change, or grows without one", () => {
  expect(harness().put(web(2, 1)).violated).toBe(
    "deployments default/web keeps its generation 1 though its spec changed",
  );
  expect(harness().put(web(1, 2)).violated).toMatch(/from generation 1 to 2 though neither/);
  expect(harness().put(web(2, 3)).violated).toMatch(/from generation 1 to 3/);
  expect(harness().put(web(1, 1, { deletionTimestamp })).violated).toMatch(/though its deletion began/);
});

test("the generation that a client has given a Service grows only with its deletion", () => {
  const service = (type: string, metadata: object) => objectOf("Service", "web", { spec: { type }, metadata });
  const after = (metadata: object) =>
    harness()
      .put(service("ClusterIP", { generation: 40 }))
      .put(service("NodePort", metadata)).violated;
  expect(after({ generation: 40 })).toBeNull();
  expect(after({ generation: 41 })).toMatch(/from generation 40 to 41/);
  expect(after({ generation: 40, deletionTimestamp })).toMatch(/though its deletion began/);
});
