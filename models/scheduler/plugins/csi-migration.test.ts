import { expect, test } from "vitest";
import type { CSINode } from "../framework/listers.ts";
import { csiVolumeOfInline, driverOfProvisioner } from "./csi-migration.ts";

test("an in-tree disk is a CSI volume on every node with a CSINode, also without the annotation of migrated plugins", () => {
  const csiNode = { metadata: { name: "n1" } } as CSINode;
  const volume = { name: "data", awsElasticBlockStore: { volumeID: "aws://zone-1/vol-1" } };
  expect(csiVolumeOfInline(volume, csiNode)).toEqual({ driver: "ebs.csi.aws.com", handle: "vol-1" });
  expect(csiVolumeOfInline(volume, null)).toBeNull();
  expect(driverOfProvisioner("kubernetes.io/aws-ebs", csiNode)).toBe("ebs.csi.aws.com");
  expect(driverOfProvisioner("kubernetes.io/aws-ebs", null)).toBe("");
});
