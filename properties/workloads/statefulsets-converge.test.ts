import { expect, test } from "vitest";
import { ClusterHarness, type Loose, objectOf, podOf } from "../cluster/testing.ts";
import { statefulSetsConverge } from "./statefulsets-converge.ts";

const set = (more: Loose = {}) =>
  objectOf("StatefulSet", "db", {
    spec: {
      replicas: 2,
      template: { spec: { containers: [] } },
      volumeClaimTemplates: [{ metadata: { name: "data" } }],
      ...more,
    },
    status: { observedGeneration: 1, replicas: 2, readyReplicas: 2, updateRevision: "r2" },
  });
const pod = (ordinal: number, { revision = "r2", ...more }: Loose = {}) =>
  podOf(`db-${ordinal}`, { owner: set(), node: "node-1", labels: { "controller-revision-hash": revision }, ...more });
const claim = (ordinal: number) => objectOf("PersistentVolumeClaim", `data-db-${ordinal}`);
const harness = () =>
  new ClusterHarness(statefulSetsConverge).put(set()).put(pod(0)).put(pod(1)).put(claim(0)).put(claim(1));

test("nothing is pending when all ordinals are ready, with their claims, at the wanted revision", () => {
  expect(harness().pending).toBeNull();
  const partition = { updateStrategy: { rollingUpdate: { partition: 1 } } };
  expect(
    harness()
      .put(set(partition))
      .put(pod(0, { revision: "r1" })).pending,
  ).toBeNull();
});

test("pending while a pod is missing, superfluous, not ready, or of another revision", () => {
  expect(harness().remove(pod(1)).pending).toBe("StatefulSet default/db has no pod db-1");
  expect(harness().put(pod(2)).pending).toBe("StatefulSet default/db wants 2 pods, but default/db-2 exists, too");
  expect(harness().put(pod(1, { phase: "Pending" })).pending).toMatch(/is not complete: pod default\/db-1 is Pending/);
  expect(harness().put(pod(0, { revision: "r1" })).pending).toMatch(/at revision r1, where r2 is wanted/);
  expect(harness().remove(claim(1)).pending).toBe("StatefulSet default/db has no claim default/data-db-1");
});

test("a surplus pod that never gets ready must go, unless an ordered set has another one that is not ready", () => {
  const broken = (ordinal: number) =>
    pod(ordinal, { ready: false, spec: { readinessGates: [{ conditionType: "example.com/never" }] } });
  expect(harness().put(pod(2)).put(broken(3)).pending).toMatch(/exists, too/);
  expect(harness().put(broken(2)).put(broken(3)).pending).toBeNull();
  const parallel = set({ podManagementPolicy: "Parallel" });
  expect(harness().put(parallel).put(broken(2)).put(broken(3)).pending).toMatch(/exists, too/);
});
