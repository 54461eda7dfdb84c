import { expect, test } from "vitest";
import { ClusterHarness, objectOf, podOf } from "../cluster/testing.ts";
import { jobOf, jobPodOf } from "./batch/testing.ts";
import { deletedObjectsGo } from "./deleted-objects-go.ts";

const going = (...finalizers: readonly string[]) => podOf("a", { deleting: true, metadata: { finalizers } });
const harness = () => new ClusterHarness(deletedObjectsGo).put(podOf("a"));

test("nothing is pending when a deleted object is gone, or a foreign finalizer holds it", () => {
  expect(harness().after(20).pending).toBeNull();
  expect(harness().put(going()).after(5).pending).toBeNull();
  expect(harness().put(going()).remove(going()).pending).toBeNull();
  expect(harness().put(going("example.com/mine")).after(20).pending).toBeNull();
});

test("pending while a deleted object still exists", () => {
  expect(harness().put(going()).after(20).pending).toBe(
    "pods default/a is being deleted, and should have been gone by 2026-01-01T00:00:30Z",
  );
  expect(harness().put(going("foregroundDeletion")).after(20).pending).toMatch(/with finalizers foregroundDeletion/);
});

test("a failed pod may stay while its index waits for the next one", () => {
  const failed = jobPodOf("a", { index: 0, exitCode: 1, deleting: true });
  const job = jobOf({ completionMode: "Indexed", backoffLimitPerIndex: 1 });
  const run = new ClusterHarness(deletedObjectsGo).put(job).put(failed).after(60);
  expect(run.pending).toBeNull();
  expect(run.put(jobPodOf("b", { index: 0 })).pending).toMatch(/default\/a is being deleted/);
});

test("a failed pod must not wait for the next one in a namespace that is being deleted", () => {
  const job = jobOf({ completionMode: "Indexed", backoffLimitPerIndex: 1, suspend: true });
  const run = new ClusterHarness(deletedObjectsGo)
    .put(job)
    .put(jobPodOf("a", { index: 0, exitCode: 1, deleting: true }));
  expect(run.put(objectOf("Namespace", "default")).after(60).pending).toBeNull();
  const metadata = { deletionTimestamp: "2026-01-01T00:00:00Z" };
  expect(run.put(objectOf("Namespace", "default", { metadata })).after(60).pending).toMatch(/is being deleted/);
});

function withBinder(): ClusterHarness {
  const run = new ClusterHarness(deletedObjectsGo);
  Object.assign(run.process("controller-manager-1").config, { controllers: ["persistentvolume-binder"] });
  return run;
}

test("a deleted claim that no pod uses must go", () => {
  const metadata = { deletionTimestamp: "2026-01-01T00:00:00Z", finalizers: ["kubernetes.io/pvc-protection"] };
  const run = withBinder().put(objectOf("PersistentVolumeClaim", "data", { metadata }));
  expect(run.after(20).pending).toMatch(/^persistentvolumeclaims default\/data is being deleted/);
});

test("an owner may wait for a claim that a pod of somebody else uses", () => {
  const deleted = (finalizer: string) => ({ deletionTimestamp: "2026-01-01T00:00:00Z", finalizers: [finalizer] });
  const set = objectOf("StatefulSet", "db", { metadata: deleted("foregroundDeletion") });
  const owner = { apiVersion: "apps/v1", kind: "StatefulSet", name: "db", uid: set.metadata.uid };
  const metadata = {
    ...deleted("kubernetes.io/pvc-protection"),
    ownerReferences: [{ ...owner, blockOwnerDeletion: true }],
  };
  const user = podOf("db-0", {
    node: "a",
    spec: { volumes: [{ name: "d", persistentVolumeClaim: { claimName: "data" } }] },
  });
  const run = withBinder()
    .put(set)
    .put(objectOf("PersistentVolumeClaim", "data", { metadata }));
  expect(run.put(user).after(20).pending).toBeNull();
  expect(run.remove(user).pending).toMatch(/^statefulsets default\/db is being deleted/);
});
