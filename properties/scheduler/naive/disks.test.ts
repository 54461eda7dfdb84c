import { expect, test } from "vitest";
import { ZONE_LABEL } from "../../../models/machinery/well-known.ts";
import { type Loose, objectOf } from "../../cluster/testing.ts";
import { storageOf } from "../feasible.ts";
import { nodeOf, pendingPod } from "../testing.ts";
import { diskRefusals } from "./disks.ts";

const withVolume = (source: Loose, node?: string) =>
  pendingPod("p", { node, spec: { volumes: [{ name: "v", ...source }] } });
const claiming = (claimName: string, node?: string) => withVolume({ persistentVolumeClaim: { claimName } }, node);
const claim = (name: string, spec: Loose) => objectOf("PersistentVolumeClaim", name, { spec });
const objects: Loose = {
  persistentvolumeclaims: [
    claim("once", { accessModes: ["ReadWriteOncePod"] }),
    claim("far", { volumeName: "far" }),
    claim("one", { storageClassName: "made" }),
    claim("two", { storageClassName: "made" }),
  ],
  persistentvolumes: [
    objectOf("PersistentVolume", "far", { metadata: { labels: { [ZONE_LABEL]: "b__c" } }, spec: {} }),
  ],
  storageclasses: [{ metadata: { name: "made" }, provisioner: "d" }],
  "csinodes.storage.k8s.io": [
    { metadata: { name: "n1" }, spec: { drivers: [{ name: "d", allocatable: { count: 1 } }] } },
  ],
};
const storage = storageOf((resource) => objects[resource]);
const refused = (pod: Loose, others: Loose[], zone = "a") => diskRefusals(storage, others, pod, nodeOf("n1", { zone }));

test("pods on a node share a disk only if both read it", () => {
  const disk = (readOnly: boolean, node?: string) => withVolume({ gcePersistentDisk: { pdName: "a", readOnly } }, node);
  expect(refused(disk(true), [disk(true, "n1"), disk(false, "n2")])).toEqual([]);
  expect(refused(disk(true), [disk(false, "n1")])).toEqual(["VolumeRestrictions"]);
});

test("one pod in the cluster uses a ReadWriteOncePod claim", () => {
  expect(refused(claiming("once"), [])).toEqual([]);
  expect(refused(claiming("once"), [claiming("once", "n2")])).toEqual(["VolumeRestrictions"]);
});

test("a volume counts once against the limit of its driver", () => {
  expect(refused(claiming("one"), [claiming("one", "n1")])).toEqual([]);
  expect(refused(claiming("two"), [claiming("one", "n1")])).toEqual(["NodeVolumeLimits"]);
});

test("an attached volume counts against the limit without a pod", () => {
  const left = objectOf("PersistentVolume", "left", { spec: { csi: { driver: "d", volumeHandle: "left" } } });
  const attachedTo = (nodeName: string) => {
    const spec = { attacher: "d", nodeName, source: { persistentVolumeName: "left" } };
    const attachments = [{ spec } as Loose];
    return diskRefusals({ ...storage, volumes: [left], attachments }, [], claiming("one"), nodeOf("n1"));
  };
  expect(attachedTo("n2")).toEqual([]);
  expect(attachedTo("n1")).toEqual(["NodeVolumeLimits"]);
});

test("the node is in one of the zones of a volume", () => {
  expect(refused(claiming("far"), [], "c")).toEqual([]);
  expect(refused(claiming("far"), [])).toEqual(["VolumeZone"]);
});

test("an in-tree disk counts once against the limit of the driver that replaces its plugin", () => {
  const ebs = (volumeID: string) => ({ awsElasticBlockStore: { volumeID } });
  const migrated: Loose = {
    ...objects,
    persistentvolumes: [objectOf("PersistentVolume", "far", { spec: ebs("aws://a/vol-1") })],
    storageclasses: [{ metadata: { name: "made" }, provisioner: "kubernetes.io/aws-ebs" }],
    "csinodes.storage.k8s.io": [
      { metadata: { name: "n1" }, spec: { drivers: [{ name: "ebs.csi.aws.com", allocatable: { count: 1 } }] } },
    ],
  };
  const known = storageOf((resource) => migrated[resource]);
  const beside = (pod: Loose) => diskRefusals(known, [claiming("far", "n1")], pod, nodeOf("n1"));
  expect(beside(withVolume(ebs("vol-1")))).toEqual([]);
  expect(beside(withVolume({ cinder: { volumeID: "vol-2" } }))).toEqual([]);
  expect(beside(withVolume(ebs("vol-2")))).toEqual(["NodeVolumeLimits"]);
  expect(beside(claiming("one"))).toEqual(["NodeVolumeLimits"]);
});
