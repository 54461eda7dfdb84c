import { expect, test } from "vitest";
import type { KubeObject } from "../../../../../models/machinery/kinds/index.ts";
import { localDataOf } from "./storage.ts";

const accessModes = ["ReadWriteOnce"];
const provisioning = (provisioner: string) => ({ kind: "StorageClass", metadata: { name: "fast" }, provisioner });
const volume = (source: object) => ({
  kind: "PersistentVolume",
  metadata: { name: "one" },
  spec: { accessModes, storageClassName: "fast", ...source },
});

test.each([
  ["local-path", [], true],
  ["fast", [], undefined],
  ["fast", [provisioning("rancher.io/local-path")], true],
  ["fast", [provisioning("cluster.local/nfs-provisioner")], undefined],
  ["fast", [volume({ hostPath: { path: "/data" } })], false],
  ["fast", [volume({ local: { path: "/data" }, nodeAffinity: {} })], true],
  ["fast", [volume({ nfs: {} })], undefined],
  ["other", [volume({ hostPath: { path: "/data" } })], undefined],
])("whether a claim of class %s beside %j ties its pod to a node: %s", (storageClassName, objects, isPinning) => {
  const volumeClaimTemplates = [{ metadata: { name: "data" }, spec: { accessModes, storageClassName } }];
  const spec = { volumeClaimTemplates, template: { spec: { containers: [] } } };
  const workload = { apiVersion: "apps/v1", kind: "StatefulSet", metadata: { name: "db" }, spec } as KubeObject;
  expect(localDataOf(workload, objects as unknown as KubeObject[])?.isPinning).toBe(isPinning);
});

test.each([
  [{}, "a node-local PersistentVolume"],
  [{ volumeName: "one" }, "the node-local PersistentVolume one"],
])("a claim with %j has its data in %s", (binding, place) => {
  const volumeClaimTemplates = [{ spec: { accessModes, storageClassName: "fast", ...binding } }];
  const spec = { volumeClaimTemplates, template: { spec: { containers: [] } } };
  const workload = { apiVersion: "apps/v1", kind: "StatefulSet", metadata: { name: "db" }, spec } as KubeObject;
  expect(localDataOf(workload, [volume({ hostPath: {} })] as unknown as KubeObject[])?.place).toBe(place);
});
