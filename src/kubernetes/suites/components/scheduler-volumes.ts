/** The claims, volumes and disks in the scheduler's small clusters. */
import * as keys from "../../../../models/machinery/well-known.ts";
import { merged } from "../../../engine/generators/arbitrary.ts";
import { fc } from "../../../engine/harness/suite/fast-check.ts";
import { listOf, mixture } from "../shared/draws.ts";
import { manifest, storageClass } from "../shared/workloads.ts";
import { few, fewParts, oneOf, withProbability } from "./component.ts";
import type { Aspect } from "./scheduler.ts";

const CSI_DRIVER = "csi.example.com";
export const CSI_DRIVERS = [CSI_DRIVER, "pd.csi.storage.gke.io"];
const IN_TREE_PROVISIONER = "kubernetes.io/gce-pd";

const size = fc.constantFrom("1Gi", "2Gi", "3Gi");

const anyZone = fc.constantFrom("zone-1", "zone-2");
const volumeZones = fc.oneof(anyZone, anyZone, fc.constant("zone-1__zone-3"));
const anyRegion = fc.constantFrom("region-1", "region-1", "region-2");

/** Generates a label of a zone or a region, under its current or its beta name. A volume may be in two zones. */
const placeLabel = fc.oneof(
  fc.record({ [keys.ZONE_LABEL]: volumeZones }),
  fc.record({ [keys.BETA_ZONE_LABEL]: volumeZones }),
  fc.oneof(fc.record({ [keys.REGION_LABEL]: anyRegion }), fc.record({ [keys.BETA_REGION_LABEL]: anyRegion })),
);

/** Generates the labels that a node has besides its zone. A beta label may be missing, or differ from the current one. */
const nodePlace = merged(
  merged(
    withProbability(0.3, fc.record({ [keys.BETA_ZONE_LABEL]: anyZone })),
    withProbability(0.3, fc.record({ [keys.BETA_REGION_LABEL]: anyRegion })),
  ),
  withProbability(0.6, fc.record({ [keys.REGION_LABEL]: anyRegion })),
).map((labels) => ({ metadata: { labels } }));

/** Generates the part of a volume that ties it to a place: a node affinity, a label, or nothing. */
const place = mixture(
  [2, anyZone.map(affinityTo)],
  [2, fc.record({ labels: fewParts(placeLabel) })],
  [1, fc.constant({})],
);

function affinityTo(zone: string): object {
  const nodeSelectorTerms = [{ matchExpressions: [{ key: keys.ZONE_LABEL, operator: "In", values: [zone] }] }];
  return { nodeAffinity: { required: { nodeSelectorTerms } } };
}

type Place = { readonly labels?: object };

function volumeOf(name: string, { labels, ...affinity }: Place, fields: object, phase: string, driver = CSI_DRIVER) {
  const spec = { ...affinity, ...fields, csi: { driver, volumeHandle: name } };
  return manifest("v1", "PersistentVolume", "", name, { metadata: labels && { labels }, spec, status: { phase } });
}

function claimOf(metadata: object, storage: string, spec: object, phase: string) {
  const own = { resources: { requests: { storage } }, ...spec };
  return { apiVersion: "v1", kind: "PersistentVolumeClaim", metadata, spec: own, status: { phase } };
}

/** Generates the part of a pod that mounts one or both of two claims, and perhaps a volume without a claim. */
export function mounting(prefix: string, share = 0.5) {
  const claim = fc
    .constantFrom(`${prefix}-0`, `${prefix}-1`)
    .map((name) => ({ name, persistentVolumeClaim: { claimName: name } }));
  const volumes = fc
    .tuple(fc.subarray([{ name: "scratch", csi: { driver: CSI_DRIVER } }]), few(claim))
    .map((lists) => lists.flat());
  return withProbability(share, fc.record({ spec: fc.record({ volumes }) }));
}

const boundClaims = listOf(
  fc.tuple(place, fc.constantFrom("ReadWriteOnce", "ReadWriteOncePod"), fc.constantFrom(CSI_DRIVER, ...CSI_DRIVERS)),
  2,
).map((all) =>
  all.flatMap(([where, mode, driver], i) => {
    const name = `bound-${i}`;
    const claimRef = { namespace: "default", name };
    const metadata = { name, annotations: { [keys.BIND_COMPLETED_ANNOTATION]: "yes" } };
    return [
      volumeOf(name, where, { accessModes: [mode], capacity: { storage: "1Gi" }, claimRef }, "Bound", driver),
      claimOf(metadata, "1Gi", { accessModes: [mode], volumeName: name }, "Bound"),
    ];
  }),
);

const modes = few(fc.constantFrom("ReadWriteOnce", "ReadWriteOnce", "ReadWriteOnce", "ReadWriteOnce", "ReadOnlyMany"));

const topology = few(
  fc.oneof(
    fc.record({ key: fc.constant(keys.ZONE_LABEL), values: few(anyZone) }),
    fc.record({ key: fc.constant(keys.HOSTNAME_LABEL), values: few(fc.constantFrom("node-1", "node-2")) }),
  ),
  ({ key }) => key,
).map((matchLabelExpressions) => ({ matchLabelExpressions }));

function storageObject(kind: string, name: string, fields: object) {
  return { apiVersion: "storage.k8s.io/v1", kind, metadata: { name }, ...fields };
}

function delayedClass(provisioner: string, fields: object = {}) {
  return storageClass("delayed", { provisioner, ...fields, volumeBindingMode: "WaitForFirstConsumer" });
}

function delayedClaim(index: number, storage: string, accessModes: readonly string[]) {
  return claimOf({ name: `delayed-${index}` }, storage, { storageClassName: "delayed", accessModes }, "Pending");
}

const delayedClaims = fc
  .tuple(
    fc.constantFrom(keys.NO_PROVISIONER, keys.NO_PROVISIONER, CSI_DRIVER),
    withProbability(0.5, fc.record({ allowedTopologies: few(topology, (one) => one.matchLabelExpressions.length) })),
    listOf(fc.tuple(size, modes), 2),
    listOf(fc.tuple(place, size, modes), 0, 3),
  )
  .map(([provisioner, confinement, claims, volumes]) => [
    delayedClass(provisioner, confinement),
    ...claims.map(([storage, accessModes], i) => delayedClaim(i, storage, accessModes)),
    ...volumes.map(([where, storage, accessModes], i) =>
      volumeOf(`free-${i}`, where, { storageClassName: "delayed", accessModes, capacity: { storage } }, "Available"),
    ),
  ]);

const capacity = merged(
  fc.record({ storageClassName: fc.constantFrom("delayed", "delayed", "other"), capacity: size }),
  merged(
    withProbability(0.3, fc.record({ maximumVolumeSize: size })),
    oneOf(
      {},
      { nodeTopology: {} },
      { nodeTopology: {} },
      { nodeTopology: { matchLabels: { [keys.ZONE_LABEL]: "zone-1" } } },
    ),
  ),
);

/** Claims without volumes, whose provisioner is an in-tree plugin or a driver that publishes its free capacity. */
export const PROVISIONED_CLAIMS: Aspect = {
  objects: fc
    .tuple(fc.constantFrom(CSI_DRIVER, CSI_DRIVER, IN_TREE_PROVISIONER), listOf(size, 2), few(capacity))
    .map(([provisioner, sizes, capacities]) => [
      delayedClass(provisioner),
      storageObject("CSIDriver", CSI_DRIVER, { spec: { storageCapacity: true } }),
      ...sizes.map((storage, i) => delayedClaim(i, storage, ["ReadWriteOnce"])),
      ...capacities.map((fields, i) => storageObject("CSIStorageCapacity", `pool-${i}`, fields)),
    ]),
};

/** A volume that no pod uses is still attached to the first node. */
export const LEFTOVER_ATTACHMENT: Aspect = {
  objects: fc.constantFrom(...CSI_DRIVERS).map((attacher) => [
    volumeOf("leftover", {}, { accessModes: ["ReadWriteOnce"], capacity: { storage: "1Gi" } }, "Released", attacher),
    storageObject("VolumeAttachment", "leftover", {
      spec: { attacher, nodeName: "node-1", source: { persistentVolumeName: "leftover" } },
    }),
  ]),
};

const disk = oneOf(
  { gcePersistentDisk: { pdName: "one" } },
  { gcePersistentDisk: { pdName: "one", readOnly: true } },
  { gcePersistentDisk: { pdName: "two" } },
  { awsElasticBlockStore: { volumeID: "one" } },
  { rbd: { monitors: ["a", "b"], image: "one" } },
  { rbd: { monitors: ["b", "c"], image: "one" } },
);

export const VOLUME_ASPECTS: Readonly<Record<string, Aspect>> = {
  boundClaims: { pod: mounting("bound"), node: nodePlace, objects: boundClaims },
  delayedClaims: { pod: mounting("delayed"), objects: delayedClaims },
  disks: {
    pod: withProbability(
      0.6,
      few(disk).map((all) => ({ spec: { volumes: all.map((source, i) => ({ name: `disk-${i}`, ...source })) } })),
    ),
  },
};
