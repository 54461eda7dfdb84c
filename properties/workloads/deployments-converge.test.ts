import { expect, test } from "vitest";
import { ClusterHarness, type Loose, objectOf, ownedBy, podOf } from "../cluster/testing.ts";
import { deploymentsConverge } from "./deployments-converge.ts";

const template = (image: string, hash?: string) => ({
  metadata: { labels: { app: "web", ...(hash === undefined ? {} : { "pod-template-hash": hash }) } },
  spec: { containers: [{ name: "main", image }] },
});
const web = (replicas: number, available: number, more: Loose = {}) =>
  objectOf("Deployment", "web", {
    spec: { replicas, template: template("web:2"), ...more },
    status: { observedGeneration: 1, replicas: available, updatedReplicas: available, availableReplicas: available },
  });
const set = (name: string, image: string, replicas: number) =>
  objectOf("ReplicaSet", name, { metadata: ownedBy(web(0, 0)), spec: { replicas, template: template(image, name) } });
const harness = () => new ClusterHarness(deploymentsConverge);

test("nothing is pending when all replicas have the template and are available, or the Deployment is paused", () => {
  expect(
    harness()
      .put(web(2, 2))
      .put(set("new", "web:2", 2))
      .put(set("old", "web:1", 0)).pending,
  ).toBeNull();
  expect(harness().put(web(2, 0, { paused: true })).pending).toBeNull();
});

test("pending while the rollout is not complete", () => {
  expect(
    harness()
      .put(web(2, 2))
      .put(set("old", "web:1", 2)).pending,
  ).toBe("Deployment default/web has no ReplicaSet of its template");
  expect(
    harness()
      .put(web(2, 2))
      .put(set("new", "web:2", 2))
      .put(set("old", "web:1", 1)).pending,
  ).toMatch(/still has ReplicaSet default\/old/);
  expect(
    harness()
      .put(web(2, 2))
      .put(set("new", "web:2", 1)).pending,
  ).toMatch(/wants 2 replicas/);
  const run = harness()
    .put(web(2, 1))
    .put(set("new", "web:2", 2));
  run.put(objectOf("Node", "node-1", { status: { allocatable: { pods: 110 } } })).put(
    podOf("a", {
      owner: set("new", "web:2", 2),
      phase: "Pending",
      status: { conditions: [{ type: "PodScheduled", status: "False", message: "0/3 nodes are available" }] },
    }),
  );
  expect(run.pending).toBe(
    "Deployment default/web has 1 of 2 available: pod default/a is not bound: 0/3 nodes are available",
  );
});

test("a rollout to a program that never gets ready is named as exempt before its first pod, and stays pending", () => {
  const stuck = (more: Loose) =>
    harness()
      .put(web(1, 1, more))
      .put(set("old", "web:1", 1));
  const gated = { ...template("web:2"), spec: { containers: [], readinessGates: [{ conditionType: "never" }] } };
  expect(stuck({ template: gated }).pending).toMatch(/has no ReplicaSet of its template/);
  expect(stuck({ template: gated }).exemptions).toMatchObject([{ reason: "a program never gets ready" }]);
  expect(stuck({ template: gated, paused: true }).exemptions).toEqual([]);
  expect(stuck({}).exemptions).toMatchObject([{ reason: "a pod fits on no node" }]);
  const node = objectOf("Node", "node-1", {
    spec: {},
    status: { allocatable: { cpu: "1", memory: "1Gi", pods: "9" } },
  });
  expect(stuck({}).put(node).exemptions).toEqual([]);
});
