/** The small worlds of the controllers of volumes. */
import type { PersistentVolume, PersistentVolumeClaim, Pod } from "../../../../../models/machinery/kinds/index.ts";
import { isDeleting } from "../../../../../models/machinery/meta.ts";
import type { Objects, WorldSpec } from "../types.ts";
import {
  BINDER,
  CLAIM_SPEC,
  create,
  DELETE_POD,
  deletion,
  manifest,
  pod,
  replacement,
  STORAGE_CLASS,
} from "./objects.ts";

const claim = manifest("v1", "PersistentVolumeClaim", "data", { spec: CLAIM_SPEC });
const user = pod("a", { volumes: [{ name: "data", persistentVolumeClaim: { claimName: "data" } }] });
const attributes = manifest("storage.k8s.io/v1", "VolumeAttributesClass", "fast", {
  driverName: "csi.example.com",
  parameters: { iops: "1" },
});
const fastClaim = manifest("v1", "PersistentVolumeClaim", "data", {
  spec: { ...CLAIM_SPEC, volumeAttributesClassName: "fast" },
});

/** Each claim is bound to a volume of its own, and there is no other volume, because the class deletes released ones. */
function wrongBinding(objects: Objects): string | null {
  const volumes = objects<PersistentVolume>("persistentvolumes");
  const claims = objects<PersistentVolumeClaim>("persistentvolumeclaims");
  for (const { metadata, spec, status } of claims) {
    if (metadata.deletionTimestamp !== undefined) return `claim ${metadata.name} is still being deleted`;
    const volume = volumes.find((one) => one.metadata.name === spec.volumeName);
    if (status?.phase !== "Bound" || volume?.spec.claimRef?.uid !== metadata.uid)
      return `claim ${metadata.name} is not bound`;
  }
  return volumes.length > claims.length ? "a volume without a claim is left" : null;
}

function wrongAttachments(objects: Objects): string | null {
  const wanted = objects<Pod>("pods").filter(({ spec }) => spec.nodeName !== undefined).length;
  const { length } = objects("volumeattachments.storage.k8s.io");
  return length === wanted ? null : `there are ${length} attachments for ${wanted} pods`;
}

function wrongProtection(objects: Objects): string | null {
  const [one] = objects("volumeattributesclasses.storage.k8s.io");
  const isUsed = objects("persistentvolumeclaims").length > 0;
  if (one === undefined) return null;
  if (isDeleting(one)) return isUsed ? null : "an unused class is still being deleted";
  return (one.metadata.finalizers ?? []).length > 0 ? null : "the class has no finalizer";
}

export const STORAGE_WORLDS: readonly WorldSpec[] = [
  {
    name: "volume-binder",
    controllers: [BINDER],
    related: ["workloads/lifecycle/claims-get-the-best-volume", "workloads/lifecycle/volumes-are-reclaimed-by-policy"],
    setup: [create(STORAGE_CLASS)],
    first: [create(claim)],
    edits: [deletion(claim), replacement(claim)],
    goal: wrongBinding,
    searches: [
      { disturbances: 1, size: 1100 },
      { disturbances: 2, size: 3900, faults: ["relist", "restart", "loseAnswer"] },
    ],
  },
  {
    name: "attach-detach",
    controllers: ["persistentvolume-attach-detach", BINDER],
    related: ["workloads/lifecycle/attachments-follow-pods"],
    setup: [create(STORAGE_CLASS), create(claim)],
    first: [create(user)],
    edits: [DELETE_POD],
    goal: wrongAttachments,
    searches: [
      { disturbances: 1, size: 200 },
      { disturbances: 2, size: 1300 },
    ],
  },
  {
    name: "attributes-class-protection",
    controllers: ["volumeattributesclass-protection", BINDER],
    related: ["workloads/lifecycle/attributes-classes-are-protected"],
    first: [create(attributes), create(fastClaim)],
    edits: [deletion(attributes), deletion(fastClaim)],
    editsMax: 2,
    goal: wrongProtection,
    searches: [
      { disturbances: 2, size: 240 },
      { disturbances: 3, size: 570 },
    ],
  },
];
