/** Hints of the plugins that look at claims and volumes (kubernetes pkg/scheduler/framework/plugins, EventsToRegister). */
import { deepEqual } from "../../machinery/equality.ts";
import type { KubeObject, PersistentVolume, PersistentVolumeClaim, StorageClass } from "../../machinery/kinds/index.ts";
import { annotationOf } from "../../machinery/meta.ts";
import { value } from "../../machinery/quantity.ts";
import { MIGRATED_PLUGINS_ANNOTATION } from "../../machinery/well-known.ts";
import type { CSIDriver, CSINode, CSIStorageCapacity, VolumeAttachment } from "../framework/listers.ts";
import { claimNameOf } from "../framework/pod-info.ts";
import { driverOfInline, isInlineMigratable } from "../plugins/csi-migration.ts";
import { placesOfVolume } from "../plugins/volume-zone.ts";
import type { Hint, Interest } from "./index.ts";

/** Requeues the pod if it uses the changed claim, by name or through an ephemeral volume. */
const isItsClaim: Hint = (pod, _, object) => {
  const { namespace, name } = (object as PersistentVolumeClaim).metadata;
  const names = (pod.spec.volumes ?? []).map((volume) => claimNameOf(pod.metadata.name, volume));
  return namespace === pod.metadata.namespace && names.includes(name);
};

/**
 * Requeues the pod if it names the changed claim. Claims of ephemeral volumes do not count (volume_restrictions.go,
 * volume_zone.go).
 */
const isNamedClaim: Hint = (pod, _, object) => {
  const { namespace, name } = (object as PersistentVolumeClaim).metadata;
  if (namespace !== pod.metadata.namespace) return false;
  return (pod.spec.volumes ?? []).some((volume) => volume.persistentVolumeClaim?.claimName === name);
};

/**
 * Requeues the pod if the StorageClass is new, or its `allowedTopologies` have changed (volume_binding.go,
 * isSchedulableAfterStorageClassChange).
 */
const classUsable: Hint = (_, old, object) =>
  old === null || !deepEqual((old as StorageClass).allowedTopologies, (object as StorageClass).allowedTopologies);

/**
 * Requeues the pod if a new StorageClass has the binding mode WaitForFirstConsumer (volume_zone.go,
 * isSchedulableAfterStorageClassAdded).
 */
const classWaits: Hint = (_, __, object) => (object as StorageClass).volumeBindingMode === "WaitForFirstConsumer";

/**
 * Requeues the pod if the volume is new, or its zones or regions have changed (volume_zone.go,
 * isSchedulableAfterPersistentVolumeChange).
 */
const placesChanged: Hint = (_, old, object) => {
  const places = (volume: KubeObject) =>
    placesOfVolume(volume as PersistentVolume).map(({ key, values }) => [key, [...new Set(values)].sort()]);
  return old === null || !deepEqual(places(old), places(object!));
};

/**
 * Requeues the pod if a CSI driver's volume limit on the node has increased (nodevolumelimits/csi.go,
 * isSchedulableAfterCSINodeUpdated).
 */
const limitRaised: Hint = (_, old, object) => {
  const limits = new Map((old as CSINode).spec?.drivers?.map(({ name, allocatable }) => [name, allocatable?.count]));
  return ((object as CSINode).spec?.drivers ?? []).some(
    ({ name, allocatable }) => (allocatable?.count ?? 0) > (limits.get(name) ?? 0),
  );
};

/**
 * Requeues the pod if the CSINode is new, or its list of in-tree plugins that are migrated to CSI has changed
 * (volume_binding.go, isSchedulableAfterCSINodeChange).
 */
const migrated: Hint = (_, old, object) =>
  old === null || migratedPlugins(old) !== migratedPlugins(object as KubeObject);

function migratedPlugins(object: KubeObject): string | null {
  return annotationOf(object, MIGRATED_PLUGINS_ANNOTATION);
}

/**
 * Requeues the pod if the CSI driver of one of its inline volumes has stopped publishing its storage capacity
 * (volume_binding.go, isSchedulableAfterCSIDriverChange).
 */
const capacityIgnored: Hint = (pod, old, object) =>
  (old as CSIDriver | null)?.spec?.storageCapacity === true &&
  (object as CSIDriver).spec?.storageCapacity !== true &&
  (pod.spec.volumes ?? []).some(
    ({ csi }) => (csi as { driver?: string } | undefined)?.driver === object!.metadata.name,
  );

/**
 * Requeues the pod if a CSI driver has published new or increased storage capacity (volume_binding.go,
 * isSchedulableAfterCSIStorageCapacityChange).
 */
const capacityGrew: Hint = (_, old, object) => {
  if (old === null) return true;
  const before = limitOf(old as CSIStorageCapacity);
  const now = limitOf(object as CSIStorageCapacity);
  return now !== undefined && (before === undefined || value(now) > value(before));
};

function limitOf({ capacity, maximumVolumeSize }: CSIStorageCapacity) {
  return maximumVolumeSize ?? capacity;
}

/**
 * Requeues the pod if a volume was detached, and the pod has any claim, or an inline volume of the same driver
 * (nodevolumelimits/csi.go, isSchedulableAfterVolumeAttachmentDeleted).
 */
const detached: Hint = (pod, old) => {
  const attacher = (old as VolumeAttachment).spec?.attacher;
  return (pod.spec.volumes ?? []).some(
    (volume) =>
      volume.persistentVolumeClaim !== undefined || (isInlineMigratable(volume) && driverOfInline(volume) === attacher),
  );
};

export const STORAGE_HINTS: readonly Interest[] = [
  { plugin: "VolumeRestrictions", resource: "node", actions: ["add"], hint: null },
  { plugin: "VolumeRestrictions", resource: "claim", actions: ["add"], hint: isNamedClaim },
  { plugin: "NodeVolumeLimits", resource: "csiNode", actions: ["add"], hint: null },
  { plugin: "NodeVolumeLimits", resource: "csiNode", actions: ["update"], hint: limitRaised },
  { plugin: "NodeVolumeLimits", resource: "claim", actions: ["add"], hint: isItsClaim },
  { plugin: "NodeVolumeLimits", resource: "volumeAttachment", actions: ["delete"], hint: detached },
  { plugin: "VolumeBinding", resource: "storageClass", actions: ["add", "update"], hint: classUsable },
  { plugin: "VolumeBinding", resource: "claim", actions: ["add", "update"], hint: isItsClaim },
  { plugin: "VolumeBinding", resource: "volume", actions: ["add", "update"], hint: null },
  { plugin: "VolumeBinding", resource: "node", actions: ["add", "updateLabel"], hint: null },
  { plugin: "VolumeBinding", resource: "csiNode", actions: ["add", "update"], hint: migrated },
  { plugin: "VolumeBinding", resource: "csiDriver", actions: ["update"], hint: capacityIgnored },
  { plugin: "VolumeBinding", resource: "csiStorageCapacity", actions: ["add", "update"], hint: capacityGrew },
  { plugin: "VolumeZone", resource: "storageClass", actions: ["add"], hint: classWaits },
  { plugin: "VolumeZone", resource: "node", actions: ["add", "updateLabel"], hint: null },
  { plugin: "VolumeZone", resource: "claim", actions: ["add", "update"], hint: isNamedClaim },
  { plugin: "VolumeZone", resource: "volume", actions: ["add", "update"], hint: placesChanged },
];
