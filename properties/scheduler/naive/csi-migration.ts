/** The in-tree disks that count against the limit of a CSI driver (nodevolumelimits/csi.go; csi-translation-lib). */
import type { StringMap } from "../../../models/machinery/kinds/index.ts";
import { BETA_ZONE_LABEL, ZONE_LABEL } from "../../../models/machinery/well-known.ts";

/**
 * The in-tree plugins that have migrated to CSI: the CSI driver, the plugin that it replaces, the volume source, and
 * the field that names the disk.
 */
const PLUGINS = [
  { driver: "ebs.csi.aws.com", plugin: "kubernetes.io/aws-ebs", source: "awsElasticBlockStore", field: "volumeID" },
  { driver: "pd.csi.storage.gke.io", plugin: "kubernetes.io/gce-pd", source: "gcePersistentDisk", field: "pdName" },
  { driver: "disk.csi.azure.com", plugin: "kubernetes.io/azure-disk", source: "azureDisk", field: "diskURI" },
  { driver: "cinder.csi.openstack.org", plugin: "kubernetes.io/cinder", source: "cinder", field: "volumeID" },
  { driver: "pxd.portworx.com", plugin: "kubernetes.io/portworx-volume", source: "portworxVolume", field: "volumeID" },
] as const;

/** Returns the CSI driver that provisions the volumes of a storage class with this provisioner. */
export function driverFor(provisioner: string | undefined): string | undefined {
  return PLUGINS.find(({ plugin }) => plugin === provisioner)?.driver ?? provisioner;
}

/**
 * The handle of the disk that the driver attaches for a volume, if it attaches one.
 *
 * @param sources an inline volume, or the spec of a PersistentVolume
 * @param labels of the PersistentVolume
 */
export function migratedDisks(driver: string, sources: object, labels: StringMap = {}): readonly string[] {
  const row = PLUGINS.find((one) => one.driver === driver);
  if (row === undefined) return [];
  const { source, field } = row;
  const disk = (sources as Readonly<Record<string, StringMap | undefined>>)[source]?.[field];
  if (disk === undefined) return [];
  if (source === "awsElasticBlockStore") return [disk.replace(/^aws:\/\/.*\//, "")];
  const zone = labels[ZONE_LABEL] ?? labels[BETA_ZONE_LABEL] ?? "UNSPECIFIED";
  return [source === "gcePersistentDisk" ? `projects/UNSPECIFIED/zones/${zone}/disks/${disk}` : disk];
}
