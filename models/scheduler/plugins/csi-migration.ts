/** In-tree volumes that CSI drivers serve (staging/src/k8s.io/csi-translation-lib/plugins). */
import type { Json, PersistentVolume, Volume } from "../../machinery/kinds/index.ts";
import { BETA_ZONE_LABEL, ZONE_LABEL } from "../../machinery/well-known.ts";
import type { CSINode } from "../framework/listers.ts";

type Fields = { readonly [field: string]: Json };

/** A volume as its CSI driver identifies it. */
export interface CSIVolume {
  readonly driver: string;
  readonly handle: string;
}

interface Migration {
  /** The name of the in-tree plugin, which is also the provisioner of its storage classes. */
  readonly plugin: string;
  readonly driver: string;
  /** The name of the field of a Volume or a PersistentVolume that holds this plugin's volume source. */
  readonly source: string;
  readonly handleOf: (fields: Fields, zone: string) => string;
}

const textOf = (value: Json | undefined): string => (typeof value === "string" ? value : "");

/**
 * Returns the CSI handle of an EBS volume: the last part of an id such as `aws://zone/vol-1` (aws_ebs.go,
 * KubernetesVolumeIDToEBSVolumeID).
 */
function awsHandle({ volumeID }: Fields): string {
  const text = textOf(volumeID);
  return text.startsWith("aws://") ? text.slice(text.lastIndexOf("/") + 1) : text;
}

/**
 * The in-tree volume plugins that the scheduler treats as migrated to CSI, each with its CSI driver
 * (nodevolumelimits/utils.go, isCSIMigrationOn).
 */
const MIGRATIONS: readonly Migration[] = [
  {
    plugin: "kubernetes.io/aws-ebs",
    driver: "ebs.csi.aws.com",
    source: "awsElasticBlockStore",
    handleOf: awsHandle,
  },
  {
    plugin: "kubernetes.io/gce-pd",
    driver: "pd.csi.storage.gke.io",
    source: "gcePersistentDisk",
    handleOf: ({ pdName }, zone) => `projects/UNSPECIFIED/zones/${zone}/disks/${textOf(pdName)}`,
  },
  {
    plugin: "kubernetes.io/azure-disk",
    driver: "disk.csi.azure.com",
    source: "azureDisk",
    handleOf: ({ diskURI }) => textOf(diskURI),
  },
  {
    plugin: "kubernetes.io/cinder",
    driver: "cinder.csi.openstack.org",
    source: "cinder",
    handleOf: ({ volumeID }) => textOf(volumeID),
  },
  {
    plugin: "kubernetes.io/portworx-volume",
    driver: "pxd.portworx.com",
    source: "portworxVolume",
    handleOf: ({ volumeID }) => textOf(volumeID),
  },
];

/**
 * Whether a node uses CSI for the migrated in-tree plugins. Any node with a CSINode does so for all of them, regardless
 * of which ones its annotation lists (nodevolumelimits/utils.go, isCSIMigrationOn).
 */
function isMigrated(csiNode: CSINode | null): boolean {
  return csiNode !== null;
}

function migrationOf(sources: Fields): { readonly migration: Migration; readonly fields: Fields } | null {
  for (const migration of MIGRATIONS) {
    const fields = sources[migration.source];
    if (typeof fields === "object" && fields !== null) return { migration, fields: fields as Fields };
  }
  return null;
}

/** Whether a CSI driver can serve the inline volume (translate.go, IsInlineMigratable). */
export function isInlineMigratable(volume: Volume): boolean {
  return migrationOf(volume as unknown as Fields) !== null;
}

/** The CSI driver for an inline volume, or null. */
export function driverOfInline(volume: Volume): string | null {
  return migrationOf(volume as unknown as Fields)?.migration.driver ?? null;
}

/**
 * The CSI volume behind an inline volume; null if no driver serves it on that node (csi.go,
 * checkAttachableInlineVolume).
 */
export function csiVolumeOfInline(volume: Volume, csiNode: CSINode | null): CSIVolume | null {
  return translated(volume as unknown as Fields, csiNode, "UNSPECIFIED");
}

/** The CSI volume behind a persistent volume; null if no driver serves it on that node (csi.go, getCSIDriverInfo). */
export function csiVolumeOf({ spec, metadata }: PersistentVolume, csiNode: CSINode | null): CSIVolume | null {
  const csi = spec.csi as Fields | undefined;
  if (csi !== undefined) return { driver: textOf(csi["driver"]), handle: textOf(csi["volumeHandle"]) };
  const { labels } = metadata;
  const zone = labels?.[ZONE_LABEL] ?? labels?.[BETA_ZONE_LABEL] ?? "UNSPECIFIED";
  return translated(spec as unknown as Fields, csiNode, zone);
}

function translated(sources: Fields, csiNode: CSINode | null, zone: string): CSIVolume | null {
  const found = migrationOf(sources);
  if (found === null || !isMigrated(csiNode)) return null;
  return { driver: found.migration.driver, handle: found.migration.handleOf(found.fields, zone) };
}

/**
 * The CSI driver for the provisioner of a class; empty if it is an in-tree plugin that is not migrated (csi.go,
 * getCSIDriverInfoFromSC).
 */
export function driverOfProvisioner(provisioner: string, csiNode: CSINode | null): string {
  const migration = MIGRATIONS.find(({ plugin }) => plugin === provisioner);
  if (migration === undefined) return provisioner;
  return isMigrated(csiNode) ? migration.driver : "";
}
