/**
 * Test setups (obstacles) in which a scheduler plugin rejects a pod because of its claims or volumes, each with the
 * operations that unblock the pod.
 */
import { ATTACHMENTS } from "../../../../../models/machinery/attachments.ts";
import { REGION_LABEL } from "../../../../../models/machinery/well-known.ts";
import { weighted } from "../../../../engine/generators/arbitrary.ts";
import { fc } from "../../../../engine/harness/suite/fast-check.ts";
import type { ManifestSpec } from "../../../cluster/scenario/schema.ts";
import { kubectl, objectRef } from "../../shared/episode.ts";
import {
  claim,
  csiNode,
  DRIVER,
  IMMEDIATE_CLASS,
  inlineDisk,
  PROVISIONED_CLASS,
  ZONAL_CLASS,
  zonalVolume,
} from "../../shared/features/scheduling/volumes.ts";
import { overlay } from "../../shared/overlay.ts";
import { storageClass } from "../../shared/workloads.ts";
import { bareNode } from "../bare-nodes.ts";
import { claimMountFields } from "../workloads.ts";
import {
  createObject,
  deleteOccupant,
  type Obstacle,
  type ObstacleTable,
  occupant,
  occupantOf,
  occupied,
  onOwnNode,
  ownKey,
  relabel,
  relabelContested,
} from "./obstacle.ts";

const mounting = (claimName: string) => ({ pod: claimMountFields(claimName) });

/** Returns a volume in the first zone and its claim, pre-bound to each other. */
function pair(name: string, more: object = {}, accessMode = "ReadWriteOnce"): readonly ManifestSpec[] {
  const accessModes = [accessMode];
  const volume = zonalVolume(name, "zone-1", IMMEDIATE_CLASS);
  const spec = { ...(volume["spec"] as object), accessModes, claimRef: { namespace: "default", name } };
  return [overlay({ ...volume, spec }, more), claim(name, IMMEDIATE_CLASS, { volumeName: name, accessModes })];
}

function waitingClass(name: string, more: object = {}): ManifestSpec {
  return storageClass(name, { provisioner: DRIVER, volumeBindingMode: "WaitForFirstConsumer", ...more });
}

function attachable(name: string): readonly ManifestSpec[] {
  return pair(name, { spec: { hostPath: null, csi: { driver: DRIVER, volumeHandle: name } } });
}

function selectingClaim(name: string): ManifestSpec {
  return claim(name, ZONAL_CLASS, { selector: { matchLabels: { [ownKey(name)]: "a" } } });
}

function selectedVolume(name: string, claimName: string): ManifestSpec {
  return overlay(zonalVolume(name, "zone-1"), { metadata: { labels: { [ownKey(claimName)]: "a" } } });
}

const VOLUME_DEFECTS = [
  { capacity: { storage: "1023Mi" } },
  { volumeMode: "Block" },
  { storageClassName: PROVISIONED_CLASS },
  { claimRef: { namespace: "default", name: "other" } },
];

export const STORAGE_OBSTACLES: ObstacleTable = {
  "same-disk": occupied(inlineDisk),
  "same-claim": {
    draw: (name) =>
      fc.constant({
        wish: mounting(name),
        objects: [...pair(name, {}, "ReadWriteOncePod"), occupant(name, name, mounting(name))],
      }),
    remedies: [deleteOccupant],
  },
  "volume-limit": {
    draw: (name) =>
      fc.constant({
        wish: onOwnNode(name, claimMountFields(name)),
        objects: [
          bareNode(name, name),
          csiNode(name, 1),
          ...[name, occupantOf(name)].flatMap(attachable),
          occupant(name, name, mounting(occupantOf(name)), name),
        ],
      }),
    remedies: [deleteOccupant, (name) => kubectl.apply(0, 3, [csiNode(name, 2)])],
  },
  /**
   * A volume that no pod uses is still attached to the node, and counts towards the node's limit of attached volumes.
   */
  "left-attached": {
    draw: (name) => {
      const spec = { attacher: DRIVER, nodeName: name, source: { persistentVolumeName: `${name}-old` } };
      const attachment = { apiVersion: "storage.k8s.io/v1", kind: "VolumeAttachment", metadata: { name }, spec };
      return fc.constant({
        wish: onOwnNode(name, claimMountFields(name)),
        objects: [bareNode(name, name), csiNode(name, 1), ...[name, `${name}-old`].flatMap(attachable), attachment],
      });
    },
    remedies: [(name) => kubectl.delete(0, 3, objectRef(ATTACHMENTS, "", name))],
  },
  "no-claim": {
    draw: (name) => fc.constant({ wish: mounting(name) }),
    remedies: [(name) => createObject(claim(name, PROVISIONED_CLASS))],
  },
  "classless-claim": {
    draw: (name) =>
      fc.constant({ wish: mounting(name), objects: [overlay(claim(name, ""), { spec: { storageClassName: null } })] }),
    remedies: [
      (name) =>
        kubectl.patch(0, 3, objectRef("persistentvolumeclaims", "default", name), {
          spec: { storageClassName: PROVISIONED_CLASS },
        }),
    ],
  },
  /** The selector of the claim matches no volume. */
  "no-volume": {
    draw: (name) => fc.constant({ wish: mounting(name), objects: [zonalVolume(name, "zone-1"), selectingClaim(name)] }),
    remedies: [(name) => relabel("persistentvolumes", name, ownKey(name), "a")],
  },
  /**
   * The only volume that the claim's selector matches is unsuitable for the claim, or the volume or the claim is being
   * deleted.
   */
  "unsuitable-volume": {
    draw: (name) => {
      const wish = mounting(name);
      const held = { metadata: { finalizers: ["example.com/hold"] } };
      const objects = (more: object) => [
        overlay(selectedVolume(name, name), more),
        overlay(selectingClaim(name), held),
      ];
      const deleted = [objectRef("persistentvolumes", "", name), objectRef("persistentvolumeclaims", "default", name)];
      return fc.constantFrom<Obstacle[]>(
        ...VOLUME_DEFECTS.map((spec) => ({ wish, objects: objects({ spec }) })),
        ...deleted.map((ref) => ({ wish, objects: objects(held), preparation: kubectl.delete(0, 3, ref) })),
      );
    },
    remedies: [(name) => createObject(selectedVolume(`${name}-spare`, name))],
  },
  "no-class": {
    draw: (name) => fc.constant({ wish: mounting(name), objects: [claim(name, name)] }),
    remedies: [(name) => createObject(waitingClass(name))],
  },
  "confined-class": {
    draw: (name) => {
      const allowedTopologies = [{ matchLabelExpressions: [{ key: ownKey(name), values: ["a"] }] }];
      return fc.constant({
        wish: mounting(name),
        objects: [waitingClass(name, { allowedTopologies }), claim(name, name)],
      });
    },
    remedies: [
      (name) => kubectl.patch(0, 3, objectRef("storageclasses", "", name), { allowedTopologies: null }),
      relabelContested("a"),
    ],
  },
  "other-region": {
    draw: (name) =>
      fc.constant({
        wish: onOwnNode(name, claimMountFields(name)),
        objects: [
          bareNode(name, name, { labels: { [REGION_LABEL]: "south" } }),
          ...pair(name, { metadata: { labels: { [REGION_LABEL]: "north" } } }),
        ],
      }),
    remedies: [
      (name) => relabel("nodes", name, REGION_LABEL, "north"),
      (name) => relabel("persistentvolumes", name, REGION_LABEL, "north__south"),
    ],
  },
};

/** The sources of in-tree disks, by the CSI driver that attaches them. The two forms of an EBS id name one disk. */
const MIGRATED_SOURCES: Readonly<Record<string, (disk: string, isInline: boolean) => object>> = {
  "ebs.csi.aws.com": (disk, isInline) => ({
    awsElasticBlockStore: { volumeID: `${isInline ? "" : "aws://zone-1/"}vol-${disk}` },
  }),
  "pd.csi.storage.gke.io": (pdName) => ({ gcePersistentDisk: { pdName, readOnly: true } }),
  "disk.csi.azure.com": (diskName) => ({
    azureDisk: {
      kind: "Managed",
      diskName,
      diskURI: `/subscriptions/a/resourcegroups/a/providers/microsoft.compute/disks/${diskName}`,
    },
  }),
  "cinder.csi.openstack.org": (volumeID) => ({ cinder: { volumeID } }),
  "pxd.portworx.com": (volumeID) => ({ portworxVolume: { volumeID } }),
};

const MIGRATED_DRIVERS = Object.keys(MIGRATED_SOURCES);

/** The fields and objects with which a pod uses an in-tree disk: inline, or by a claim with the pod's name. */
function migratedDisk(user: string, driver: string, disk: string, isInline: boolean) {
  const source = MIGRATED_SOURCES[driver]!(disk, isInline);
  if (isInline) return { fields: { volumes: [{ name: "data", ...source }] }, objects: [] };
  return {
    fields: claimMountFields(user),
    objects: pair(user, { spec: { hostPath: null, nodeAffinity: null, ...source } }),
  };
}

export const MIGRATION_OBSTACLES: ObstacleTable = {
  /**
   * A test in which a pod is blocked because the CSI driver can attach only one migrated in-tree disk, and another pod
   * on the node already has one. That pod's disk may also be the same as the waiting pod's, or belong to another
   * driver.
   */
  "migrated-limit": {
    draw: (name) =>
      fc
        .record({
          drivers: fc.shuffledSubarray(MIGRATED_DRIVERS, { minLength: 2, maxLength: 2 }),
          taken: weighted([4, "otherDisk"], [1, "sameDisk"], [1, "otherDriver"]),
          isInline: fc.tuple(fc.boolean(), fc.boolean()),
        })
        .map(({ drivers, taken, isInline }) => {
          const own = migratedDisk(name, drivers[0]!, name, isInline[0]);
          const disk = taken === "sameDisk" ? name : occupantOf(name);
          const other = migratedDisk(occupantOf(name), drivers[taken === "otherDriver" ? 1 : 0]!, disk, isInline[1]);
          return {
            wish: onOwnNode(name, own.fields),
            objects: [
              bareNode(name, name),
              csiNode(name, 1, MIGRATED_DRIVERS),
              ...own.objects,
              ...other.objects,
              occupant(name, name, { pod: other.fields }, name),
            ],
          };
        }),
    remedies: [deleteOccupant, (name) => kubectl.apply(0, 3, [csiNode(name, 2, MIGRATED_DRIVERS)])],
  },
};
