/** The claims, volumes and disks in the scheduler's small clusters. */
import * as keys from "../../../../models/machinery/well-known.ts";
import { merged } from "../../../engine/generators/arbitrary.ts";
import { fc } from "../../../engine/harness/fast-check.ts";
import { listOf, oneOf, withProbability } from "./component.ts";
import type { Aspect } from "./scheduler.ts";

export const CSI_DRIVER = "csi.example.com";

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
const place = fc.oneof(
  { weight: 2, arbitrary: anyZone.map(affinityTo) },
  { weight: 2, arbitrary: fc.record({ labels: placeLabel }) },
  fc.constant({}),
);

function affinityTo(zone: string): object {
  const nodeSelectorTerms = [{ matchExpressions: [{ key: keys.ZONE_LABEL, operator: "In", values: [zone] }] }];
  return { nodeAffinity: { required: { nodeSelectorTerms } } };
}

function volumeOf(name: string, { labels, ...affinity }: { labels?: object }, spec: object, phase: string) {
  return {
    apiVersion: "v1",
    kind: "PersistentVolume",
    metadata: { name, ...(labels && { labels }) },
    spec: { ...affinity, ...spec, csi: { driver: CSI_DRIVER, volumeHandle: name } },
    status: { phase },
  };
}

function claimOf(metadata: object, storage: string, spec: object, phase: string) {
  const own = { resources: { requests: { storage } }, ...spec };
  return { apiVersion: "v1", kind: "PersistentVolumeClaim", metadata, spec: own, status: { phase } };
}

/** Generates the part of a pod that mounts one of two claims. */
export function mounting(prefix: string, share = 0.5) {
  const claimName = fc.constantFrom(`${prefix}-0`, `${prefix}-1`);
  const volume = fc.record({ name: fc.constant(prefix), persistentVolumeClaim: fc.record({ claimName }) });
  return withProbability(share, fc.record({ spec: fc.record({ volumes: listOf(volume, 1, 1) }) }));
}

const boundClaims = listOf(fc.tuple(place, fc.constantFrom("ReadWriteOnce", "ReadWriteOncePod")), 2, 2).map((all) =>
  all.flatMap(([where, mode], i) => {
    const name = `bound-${i}`;
    const claimRef = { namespace: "default", name };
    const metadata = { name, annotations: { [keys.BIND_COMPLETED_ANNOTATION]: "yes" } };
    return [
      volumeOf(name, where, { accessModes: [mode], capacity: { storage: "1Gi" }, claimRef }, "Bound"),
      claimOf(metadata, "1Gi", { accessModes: [mode], volumeName: name }, "Bound"),
    ];
  }),
);

const delayedClaims = fc
  .tuple(
    fc.constantFrom(keys.NO_PROVISIONER, keys.NO_PROVISIONER, CSI_DRIVER),
    listOf(size, 2, 2),
    listOf(fc.tuple(place, size), 0, 3),
  )
  .map(([provisioner, claims, volumes]) => {
    const common = { accessModes: ["ReadWriteOnce"], storageClassName: "delayed" };
    return [
      {
        apiVersion: "storage.k8s.io/v1",
        kind: "StorageClass",
        metadata: { name: "delayed" },
        provisioner,
        volumeBindingMode: "WaitForFirstConsumer",
      },
      ...claims.map((storage, i) => claimOf({ name: `delayed-${i}` }, storage, common, "Pending")),
      ...volumes.map(([where, storage], i) =>
        volumeOf(`free-${i}`, where, { ...common, capacity: { storage } }, "Available"),
      ),
    ];
  });

const disk = oneOf(
  { gcePersistentDisk: { pdName: "one" } },
  { gcePersistentDisk: { pdName: "one", readOnly: true } },
  { gcePersistentDisk: { pdName: "two" } },
  { awsElasticBlockStore: { volumeID: "one" } },
);

export const VOLUME_ASPECTS: Readonly<Record<string, Aspect>> = {
  boundClaims: { pod: mounting("bound"), node: nodePlace, objects: boundClaims },
  delayedClaims: { pod: mounting("delayed"), objects: delayedClaims },
  disks: {
    pod: withProbability(
      0.6,
      disk.map((source) => ({ spec: { volumes: [{ name: "disk", ...source }] } })),
    ),
  },
};
