import { expect, test } from "vitest";
import { deleteRequest, patchRequest } from "../../models/machinery/client/requests.ts";
import { ClusterHarness, type Loose, objectOf, podOf, withMeta } from "../cluster/testing.ts";
import { operatorDatabasesConverge } from "./operator-databases-converge.ts";
import { claim, database, labels } from "./operator-testing.ts";

const instance = (ordinal: number, storage = "2Gi", more: Loose = {}): Loose => {
  const pod = podOf(`orders-${ordinal}`, {
    ready: true,
    spec: { containers: [{ name: "database", image: "db:1" }] },
    ...more,
  });
  return { ...pod, metadata: { ...pod.metadata, labels, annotations: { "example.com/storage": storage } } };
};

function harness(isOn = true): ClusterHarness {
  const run = new ClusterHarness(operatorDatabasesConverge);
  const manager: Loose = run.process("controller-manager-1");
  manager.config = { ...manager.config, controllers: isOn ? ["*", "database-operator"] : ["*"] };
  return run.put(objectOf("StorageClass", "disk"));
}

test("nothing is pending when a database has what it wants", () => {
  const run = harness().put(database(1)).put(claim(0)).put(instance(0));
  expect(run.pending).toBeNull();
  expect(run.put(claim(1)).pending).toBe(
    "database default/orders wants 1 instances, but default/data-orders-1 of persistentvolumeclaims exists",
  );
  expect(run.put(database(2)).pending).toBe("database default/orders has no instance orders-1");
});

test("pending while an instance lags behind its claim, or a claim behind its database", () => {
  const run = harness().put(database(1)).put(claim(0)).put(instance(0, "1Gi"));
  expect(run.pending).toBe("database default/orders has instance orders-0 started with 1Gi, where its claim has 2Gi");
  expect(run.put(claim(0, "1Gi")).pending).toMatch(/with a claim of 1Gi, where 2Gi is wanted/);
});

test("nothing is pending when claims cannot get volumes", () => {
  expect(harness().remove(objectOf("StorageClass", "disk")).put(database(1)).pending).toBeNull();
  const deleted = withMeta(database(1), { deletionTimestamp: "2026-01-01T00:00:00Z" });
  expect(harness().remove(objectOf("StorageClass", "disk")).put(deleted).pending).toMatch(/is being deleted/);
});

test("pending while a claim of a deleted database is left, but only where an operator runs", () => {
  const gone = (isOn: boolean) => harness(isOn).put(database(1)).put(claim(0)).remove(database(1)).pending;
  expect(gone(true)).toBe("claim default/data-orders-0 is left of database orders, which is gone");
  expect(gone(false)).toBeNull();
});

test("nothing is pending if a claim is larger than its database now asks for", () => {
  expect(harness().put(database(1)).put(claim(0, "3Gi")).put(instance(0, "3Gi")).pending).toBeNull();
});

test("the claim of a running instance may be terminating only if a user has deleted it", () => {
  const deletedBy = (process: string) => {
    const run = harness().put(database(1)).put(claim(0)).put(instance(0));
    run.call(process, deleteRequest("persistentvolumeclaims", "default", "data-orders-0"));
    return run.put(withMeta(claim(0), { deletionTimestamp: "2026-01-01T00:00:00Z" })).pending;
  };
  expect(deletedBy("kubectl")).toBeNull();
  expect(deletedBy("controller-manager-1")).toMatch(/whose claim is being deleted/);
});

test("a deleted database need not go while a pod stays from which a user has removed the owner", () => {
  const patchedBy = (process: string) => {
    const run = harness().put(database(1)).put(claim(0)).put(instance(0));
    run.call(process, patchRequest("pods", "default", "orders-0", { metadata: { ownerReferences: null } }));
    return run.put(withMeta(database(1), { deletionTimestamp: "2026-01-01T00:00:00Z" })).pending;
  };
  expect(patchedBy("kubectl")).toBeNull();
  expect(patchedBy("controller-manager-1")).toMatch(/is being deleted/);
});
