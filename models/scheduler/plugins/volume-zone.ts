import type { PersistentVolume, Pod } from "../../machinery/kinds/index.ts";
import { classOfClaim } from "../../machinery/storage-class.ts";
import {
  BETA_REGION_LABEL as OLD_REGION,
  BETA_ZONE_LABEL as OLD_ZONE,
  REGION_LABEL as REGION,
  ZONE_LABEL as ZONE,
} from "../../machinery/well-known.ts";
import type { Listers } from "../framework/listers.ts";
import { labelIn } from "../framework/node-affinity.ts";
import { found, type Plugin, refusal } from "../framework/plugin.ts";
import { SKIP, type Status, unresolvable } from "../framework/status.ts";
import { notFound } from "./claims.ts";

/** A label of a volume that limits where it can be used, with the values that a node may have. */
interface VolumePlace {
  readonly key: string;
  readonly values: readonly string[];
}

const LABELS = [OLD_ZONE, OLD_REGION, ZONE, REGION];
const CONFLICT = unresolvable("node(s) had no available volume zone");

/** A node must be in the zone and region of the volumes of the pod (plugins/volumezone/volume_zone.go). */
export const volumeZone: Plugin<readonly VolumePlace[]> = {
  name: "VolumeZone",
  preFilter: ({ pod, listers }) => {
    const places = placesOf(pod.pod, listers);
    if ("code" in places) return refusal(places);
    return places.length === 0 ? refusal(SKIP) : found(places);
  },
  filter: (state, { pod, listers }, { node: { metadata } }) => {
    if ((pod.pod.spec.volumes ?? []).length === 0) return null;
    if (!LABELS.some((key) => labelIn(metadata.labels, key) !== undefined)) return null;
    const places = state ?? placesOf(pod.pod, listers);
    if ("code" in places) return places;
    for (const { key, values } of places) {
      const value = labelIn(metadata.labels, key) ?? labelIn(metadata.labels, newerLabel(key));
      if (value === undefined || !values.includes(value)) return CONFLICT;
    }
    return null;
  },
};

/** The current name of a beta topology label (volume_zone.go, translateToGALabel). */
function newerLabel(key: string): string {
  if (key === OLD_REGION) return REGION;
  return key === OLD_ZONE ? ZONE : key;
}

function placesOf(pod: Pod, { claims, volumes, classes }: Listers): readonly VolumePlace[] | Status {
  const places: VolumePlace[] = [];
  for (const { persistentVolumeClaim } of pod.spec.volumes ?? []) {
    if (persistentVolumeClaim === undefined) continue;
    const name = persistentVolumeClaim.claimName;
    if (name === "") return unresolvable("PersistentVolumeClaim had no name");
    const claim = claims.get(pod.metadata.namespace ?? "", name);
    if (claim === null) return unresolvable(notFound("persistentvolumeclaims", name));
    const { volumeName = "" } = claim.spec;
    if (volumeName === "") {
      const className = classOfClaim(claim);
      if (className === "") return unresolvable("PersistentVolumeClaim had no pv name and storageClass name");
      const storageClass = classes.get("", className);
      if (storageClass === null) return unresolvable(notFound("storageclasses.storage.k8s.io", className));
      const mode = storageClass.volumeBindingMode;
      if (mode === undefined) return unresolvable(`VolumeBindingMode not set for StorageClass "${className}"`);
      if (mode === "WaitForFirstConsumer") continue;
      return unresolvable("PersistentVolume had no name");
    }
    const volume = volumes.get("", volumeName);
    if (volume === null) return unresolvable(notFound("persistentvolumes", volumeName));
    places.push(...placesOfVolume(volume));
  }
  return places;
}

/**
 * The zone and region labels of a volume. Several zones are joined by `__` (volume_zone.go, getPVTopologies;
 * component-helpers volume/helpers, LabelZonesToSet).
 */
export function placesOfVolume({ metadata }: PersistentVolume): readonly VolumePlace[] {
  return LABELS.flatMap((key) => {
    const value = labelIn(metadata.labels, key);
    if (value === undefined) return [];
    const values = value.split("__").map((zone) => zone.trim());
    return values.includes("") ? [] : [{ key, values }];
  });
}
