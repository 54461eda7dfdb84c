/** Volumes that limit where a pod can run. */
import { NO_PROVISIONER, ZONE_LABEL } from "../../../../../../models/machinery/well-known.ts";
import { weighted } from "../../../../../engine/generators/arbitrary.ts";
import { type Arbitrary, fc } from "../../../../../engine/harness/suite/fast-check.ts";
import type { ManifestSpec } from "../../../../cluster/scenario/schema.ts";
import { WORKLOAD_KINDS, type WorkloadPatch } from "../../../../cluster/scenario/workload-plan.ts";
import { listOf } from "../../draws.ts";
import { anyNode, episodeStart, kubectl } from "../../episode.ts";
import { overlay } from "../../overlay.ts";
import { manifest, storageClass } from "../../workloads.ts";
import type { FeatureTable } from "../feature.ts";
import type { PlacementTable } from "./placement.ts";

/**
 * The names of the storage classes. `zonal`: its volumes already exist, each in one zone, and are bound once the pod
 * has a node. `made`: its volumes are provisioned once the pod has a node. `confined`: the same, but only in the first
 * zone. `instant`: its volumes already exist, and are bound immediately.
 */
export const ZONAL_CLASS = "zonal";
export const PROVISIONED_CLASS = "made";
export const CONFINED_CLASS = "confined";
export const IMMEDIATE_CLASS = "instant";

/** The driver that provisions volumes. */
export const DRIVER = "disks.example.com";

const WAITING = { volumeBindingMode: "WaitForFirstConsumer" };
const IN_FIRST_ZONE = [{ matchLabelExpressions: [{ key: ZONE_LABEL, values: ["zone-1"] }] }];

export const STORAGE_CLASSES = [
  storageClass(ZONAL_CLASS, { provisioner: NO_PROVISIONER, ...WAITING }),
  storageClass(PROVISIONED_CLASS, { provisioner: DRIVER, ...WAITING }),
  storageClass(CONFINED_CLASS, { provisioner: DRIVER, ...WAITING, allowedTopologies: IN_FIRST_ZONE }),
  storageClass(IMMEDIATE_CLASS, { provisioner: NO_PROVISIONER, volumeBindingMode: "Immediate" }),
];

/** A volume that can only be used in a zone. */
export function zonalVolume(name: string, zone: string, storageClassName = ZONAL_CLASS): ManifestSpec {
  const matchExpressions = [{ key: ZONE_LABEL, operator: "In", values: [zone] }];
  const spec = {
    capacity: { storage: "1Gi" },
    accessModes: ["ReadWriteOnce"],
    persistentVolumeReclaimPolicy: "Retain",
    storageClassName,
    hostPath: { path: `/data/${name}` },
    nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions }] } },
  };
  return manifest("v1", "PersistentVolume", "", name, { spec });
}

/** The label by which some claims select volumes. */
const SPEED = "example.com/speed";

/** Volumes that differ in zone, size, modes and labels. Some name their zones in a label instead of an affinity. */
export function variedVolumes(prefix: string, className: string, zones: number, countMax: number) {
  const volume = fc.record({
    zone: fc.integer({ min: 1, max: zones }).map((number) => `zone-${number}`),
    storage: weighted([3, "1Gi"], [2, "2Gi"], [1, "3Gi"]),
    isLabelled: weighted([2, false], [1, true]),
    more: weighted<object>(
      [5, {}],
      [3, { metadata: { labels: { [SPEED]: "fast" } }, spec: { accessModes: ["ReadWriteMany"] } }],
      [1, { metadata: { labels: { [ZONE_LABEL]: "zone-1__zone-2" } } }],
      [1, { spec: { volumeMode: "Block" } }],
    ),
  });
  return listOf(volume, 0, countMax).map((list) =>
    list.map(({ zone, storage, isLabelled, more }, i): ManifestSpec => {
      const labelled = { metadata: { labels: { [ZONE_LABEL]: zone } }, spec: { nodeAffinity: null } };
      const local = { spec: { hostPath: null, local: { path: `/disks/${i + 1}` } } };
      const parts = [{ spec: { capacity: { storage } } }, isLabelled ? labelled : local, more];
      return parts.reduce<ManifestSpec>(overlay, zonalVolume(`${prefix}-${i + 1}`, zone, className));
    }),
  );
}

export function claimSpec(storageClassName: string) {
  return { storageClassName, accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
}

/** Generates fields of a claim's spec that restrict which volumes match it. */
export const claimDemand: Arbitrary<object> = weighted<object>(
  [6, {}],
  [2, { resources: { requests: { storage: "2Gi" } } }],
  [1, { selector: { matchLabels: { [SPEED]: "fast" } } }],
  [1, { accessModes: ["ReadWriteMany"] }],
  [1, { volumeMode: "Block" }],
);

export function claim(name: string, storageClassName: string, more: object = {}): ManifestSpec {
  return manifest("v1", "PersistentVolumeClaim", "default", name, {
    spec: { ...claimSpec(storageClassName), ...more },
  });
}

function claimTemplates(specs: readonly object[]): WorkloadPatch {
  const volumeClaimTemplates = specs.map((spec, i) => ({ metadata: { name: `placed-${i + 1}` }, spec }));
  return { spec: { volumeClaimTemplates } };
}

/**
 * Generates an inline disk volume. Pods on the same node can share such a disk only if all of them mount it read-only.
 */
export const inlineDisk: Arbitrary<WorkloadPatch> = fc
  .tuple(weighted([3, "a"], [1, "b"]), fc.boolean())
  .chain(([name, readOnly]) =>
    fc.constantFrom<object[]>(
      { gcePersistentDisk: { pdName: name, readOnly } },
      { awsElasticBlockStore: { volumeID: `vol-${name}`, readOnly } },
      { iscsi: { targetPortal: "portal.example", iqn: `iqn.2026-01.example:${name}`, lun: 0, readOnly } },
      { rbd: { monitors: ["monitor.example"], pool: "pool", image: name, readOnly } },
    ),
  )
  .map((source) => ({ pod: { volumes: [{ name: "inline-disk", ...source }] } }));

export const VOLUME_PLACEMENTS: PlacementTable = { inlineDisk: { blocks: true, draw: () => inlineDisk } };

/** Returns a CSINode, which states how many volumes of each driver a node can attach. */
export function csiNode(name: string, count: number, driverNames: readonly string[] = [DRIVER]): ManifestSpec {
  const drivers = driverNames.map((driver) => ({ name: driver, nodeID: name, allocatable: { count } }));
  return { apiVersion: "storage.k8s.io/v1", kind: "CSINode", metadata: { name }, spec: { drivers } };
}

/** Features that bring their own claims and volumes. All of them may leave pods without a node. */
export const CLAIM_FEATURES: FeatureTable = {
  /** Gives each pod of a StatefulSet one or two claims of its own. There may be too few volumes for them. */
  placedClaims: {
    kinds: ["StatefulSet"],
    forWorkload: ({ name }, { system }) =>
      weighted<string>([3, ZONAL_CLASS], [1, IMMEDIATE_CLASS], [2, PROVISIONED_CLASS], [1, CONFINED_CLASS]).chain(
        (className) => {
          const isStatic = className === ZONAL_CLASS || className === IMMEDIATE_CLASS;
          const demands = listOf(isStatic ? claimDemand : fc.constant({}), 1, 2);
          const volumes = variedVolumes(`placed-${name}`, className, system.zones, isStatic ? 8 : 0);
          return fc.tuple(demands, volumes).map(([drawn, objects]) => ({
            ...claimTemplates(drawn.map((demand) => ({ ...claimSpec(className), ...demand }))),
            objects: [...STORAGE_CLASSES, ...objects],
          }));
        },
      ),
  },
  /** Limits each node to a few attached provisioned volumes. Later, the limit of one node is raised. */
  volumeLimits: {
    forCluster: (context) => {
      const { nodes } = context.cast;
      const counts = fc.tuple(...nodes.map(() => fc.integer({ min: 0, max: 2 })));
      return fc.tuple(counts, anyNode(context), episodeStart(context, 0)).map(([drawn, raised, atMs]) => ({
        objects: nodes.map((name, i) => csiNode(name, drawn[i]!)),
        workload: [kubectl.apply(atMs, 1, [csiNode(raised, 4)])],
      }));
    },
  },
  /** All pods with this feature want one claim, which only one pod at a time may use. */
  exclusiveClaim: {
    kinds: WORKLOAD_KINDS,
    forWorkload: ({ namespace }) => {
      const exclusive = claim("exclusive", PROVISIONED_CLASS, { accessModes: ["ReadWriteOncePod"] });
      return fc.constant({
        pod: { volumes: [{ name: "exclusive", persistentVolumeClaim: { claimName: "exclusive", readOnly: true } }] },
        objects: [...STORAGE_CLASSES, overlay(exclusive, { metadata: { namespace } })],
      });
    },
  },
};
