/** The filters that compare the volumes of a pod with those of other pods, and with the zone of a node. */
import type { Node, PersistentVolume, Pod } from "../../../models/machinery/kinds/index.ts";
import { BETA_REGION_LABEL, BETA_ZONE_LABEL, REGION_LABEL, ZONE_LABEL } from "../../../models/machinery/well-known.ts";
import { driverFor, migratedDisks } from "./csi-migration.ts";
import { claimKeys, namedClaims, type Storage } from "./storage.ts";

interface Source {
  readonly pdName?: string;
  readonly volumeID?: string;
  readonly iqn?: string;
  readonly monitors?: readonly string[];
  readonly pool?: string;
  readonly image?: string;
  readonly readOnly?: boolean;
}

/**
 * Returns the disks that a pod names directly in its volumes. Two pods on the same node can use the same disk only if
 * `isShared` is true for both.
 */
function inlineDisks({ spec }: Pod): readonly { readonly id: string; readonly isShared: boolean }[] {
  return (spec.volumes ?? []).flatMap((volume) => {
    const sources = ["gcePersistentDisk", "awsElasticBlockStore", "iscsi", "rbd"];
    const [gce, aws, iscsi, rbd] = sources.map((source) => volume[source] as Source | undefined);
    if (gce) return [{ id: `gce ${gce.pdName}`, isShared: gce.readOnly === true }];
    if (aws) return [{ id: `aws ${aws.volumeID}`, isShared: false }];
    if (iscsi) return [{ id: `iscsi ${iscsi.iqn}`, isShared: iscsi.readOnly === true }];
    return (rbd?.monitors ?? []).map((monitor) => ({
      id: `rbd ${monitor} ${rbd?.pool ?? "rbd"} ${rbd?.image}`,
      isShared: rbd?.readOnly === true,
    }));
  });
}

/** Whether one of the other pods uses a ReadWriteOncePod claim of this pod. */
function isClaimTaken(storage: Storage, pod: Pod, others: readonly Pod[]): boolean {
  return namedClaims(storage, pod).some(
    ({ metadata, spec }) =>
      spec.accessModes?.includes("ReadWriteOncePod") &&
      others.some((other) => claimKeys(other).includes(`${metadata.namespace}/${metadata.name}`)),
  );
}

/** Whether the plugin VolumeRestrictions takes part in a cycle that begins with these pods on nodes (PreFilter). */
export function hasRestrictions(storage: Storage, pod: Pod, pods: readonly Pod[]): boolean {
  return inlineDisks(pod).length > 0 || isClaimTaken(storage, pod, pods);
}

/**
 * The plugins that refuse the node because of disks.
 *
 * @param pods the pods on all nodes
 */
export function diskRefusals(storage: Storage, pods: readonly Pod[], pod: Pod, node: Node): readonly string[] {
  if ((pod.spec.volumes ?? []).length === 0) return [];
  const there = pods.filter(({ spec }) => spec.nodeName === node.metadata.name);
  const used = there.flatMap(inlineDisks);
  const isDiskTaken = inlineDisks(pod).some(({ id, isShared }) =>
    used.some((other) => other.id === id && !(isShared && other.isShared)),
  );
  return [
    ...(isDiskTaken || isClaimTaken(storage, pod, pods) ? ["VolumeRestrictions"] : []),
    ...(exceedsLimit(storage, there, pod, node) ? ["NodeVolumeLimits"] : []),
    ...(isInZones(storage, pod, node) ? [] : ["VolumeZone"]),
  ];
}

function volumeNamed({ volumes }: Storage, name: string | undefined): PersistentVolume | undefined {
  return volumes.find(({ metadata }) => metadata.name === name);
}

/**
 * Whether placing the pod on the node would add a volume that takes a CSI driver above its attachment limit for that
 * node.
 */
function exceedsLimit(storage: Storage, there: readonly Pod[], pod: Pod, node: Node): boolean {
  const drivers = storage.csiNodes?.find(({ metadata }) => metadata.name === node.metadata.name)?.spec?.drivers ?? [];
  return drivers.some(({ name, allocatable }) => {
    const used = there.flatMap((one) => volumesOf(storage, one, name));
    // As in Kubernetes, a volume of the pod counts twice if it is attached and no pod there uses it.
    const added = new Set(volumesOf(storage, pod, name).filter((volume) => !used.includes(volume))).size;
    const present = new Set([...used, ...attachedTo(storage, node, name)]).size;
    return added > 0 && present + added > (allocatable?.count ?? Number.POSITIVE_INFINITY);
  });
}

/** The volumes that a driver has attached to the node, whether or not a pod uses them. */
function attachedTo(storage: Storage, node: Node, driver: string): readonly string[] {
  return (storage.attachments ?? []).flatMap(({ spec }) => {
    if (spec?.nodeName !== node.metadata.name || spec.attacher !== driver) return [];
    return csiSourceOf(volumeNamed(storage, spec.source?.persistentVolumeName))?.volumeHandle ?? [];
  });
}

function csiSourceOf(volume: PersistentVolume | undefined) {
  return volume?.spec.csi as { readonly driver: string; readonly volumeHandle: string } | undefined;
}

/** The volumes of a pod that belong to a driver. A claim without a volume stands for the one that it will get. */
function volumesOf(storage: Storage, pod: Pod, driver: string): readonly string[] {
  const inline = (pod.spec.volumes ?? []).flatMap((volume) => migratedDisks(driver, volume));
  const claimed = claimKeys(pod).flatMap((key) => {
    const claim = storage.claims.get(key);
    if (claim === undefined) return [];
    const volume = volumeNamed(storage, claim.spec.volumeName);
    if (volume === undefined)
      return driverFor(storage.classes.get(claim.spec.storageClassName ?? "")?.provisioner) === driver ? [key] : [];
    const csi = csiSourceOf(volume);
    if (csi === undefined) return migratedDisks(driver, volume.spec, volume.metadata.labels);
    return csi.driver === driver ? [csi.volumeHandle] : [];
  });
  return [...inline, ...claimed];
}

/**
 * The zone and region labels of a volume, each paired with the node label that is used if the node does not have the
 * same label.
 */
const PLACES = [
  [ZONE_LABEL, ZONE_LABEL],
  [REGION_LABEL, REGION_LABEL],
  [BETA_ZONE_LABEL, ZONE_LABEL],
  [BETA_REGION_LABEL, REGION_LABEL],
] as const;

/**
 * Whether a node is in the zones and regions of the pod's volumes. A node without any zone or region label can use all
 * volumes.
 */
function isInZones(storage: Storage, pod: Pod, { metadata: { labels = {} } }: Node): boolean {
  if (PLACES.every(([key]) => labels[key] === undefined)) return true;
  return namedClaims(storage, pod).every(({ spec }) =>
    PLACES.every(([key, newer]) => {
      const places = volumeNamed(storage, spec.volumeName)?.metadata.labels?.[key]?.split("__");
      return places === undefined || places.includes("") || places.includes(labels[key] ?? labels[newer] ?? "");
    }),
  );
}
