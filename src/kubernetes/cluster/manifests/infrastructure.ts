import type {
  KubeObject,
  PersistentVolumeClaim,
  PodSpec,
  StatefulSet,
  StorageClass,
} from "../../../../models/machinery/kinds/index.ts";
import { annotationOf } from "../../../../models/machinery/meta.ts";
import { classOfClaim, hasClass } from "../../../../models/machinery/storage-class.ts";
import { DEFAULT_STORAGE_CLASS_ANNOTATION, HOSTNAME_LABEL } from "../../../../models/machinery/well-known.ts";
import { desiredPodCount, podSpecOf } from "./pod-specs.ts";

/** The namespaces that every cluster has. */
const NAMESPACES = ["default", "kube-system", "kube-public", "kube-node-lease"];

/**
 * Returns the objects that must exist before `objects` are applied: their namespaces, a default StorageClass, and the
 * StorageClasses that their claims name. Objects that are not needed, or are already among `objects`, are omitted.
 */
export function prerequisitesOf(objects: readonly KubeObject[]): readonly KubeObject[] {
  const given = new Set(objects.map(({ kind, metadata }) => `${kind} ${metadata.name}`));
  const namespaces = new Set(objects.map(({ metadata }) => metadata.namespace ?? "default"));
  const claims = objects.flatMap(claimsIn);
  const classes = new Set(claims.map(classOfClaim).filter((name) => name !== ""));
  const needsDefault = claims.some((claim) => !hasClass(claim)) && !objects.some(isDefaultClass);
  return [
    ...[...namespaces]
      .filter((name) => !NAMESPACES.includes(name) && !given.has(`Namespace ${name}`))
      .map((name): KubeObject => ({ apiVersion: "v1", kind: "Namespace", metadata: { name } })),
    ...[...classes].filter((name) => !given.has(`StorageClass ${name}`)).map((name) => storageClass(name, false)),
    ...(needsDefault ? [storageClass("standard", true)] : []),
  ];
}

function claimsIn(object: KubeObject): readonly PersistentVolumeClaim[] {
  if (object.kind === "PersistentVolumeClaim") return [object as PersistentVolumeClaim];
  if (object.kind !== "StatefulSet") return [];
  return ((object as StatefulSet).spec.volumeClaimTemplates ?? []) as readonly PersistentVolumeClaim[];
}

export function isDefaultClass(object: KubeObject): boolean {
  return object.kind === "StorageClass" && annotationOf(object, DEFAULT_STORAGE_CLASS_ANNOTATION) === "true";
}

/**
 * Returns a StorageClass like those of managed clusters: volumes are provisioned where their pod runs, and can be
 * expanded.
 */
export function storageClass(name: string, isDefault: boolean): KubeObject {
  const made = {
    apiVersion: "storage.k8s.io/v1",
    kind: "StorageClass",
    metadata: { name, ...(isDefault ? { annotations: { [DEFAULT_STORAGE_CLASS_ANNOTATION]: "true" } } : {}) },
    provisioner: "disks.example.com",
    volumeBindingMode: "WaitForFirstConsumer",
    allowVolumeExpansion: true,
  };
  return made as unknown as StorageClass;
}

/** Returns how many nodes and zones a cluster needs for pods that must run on different nodes or in different zones. */
export function topologyNeeded(objects: readonly KubeObject[]): { readonly nodes: number; readonly zones: number } {
  let nodes = 1;
  let zones = 1;
  for (const object of objects) {
    const spec = podSpecOf(object);
    const wanted = desiredPodCount(object);
    for (const key of spec === null ? [] : keysKeptApart(spec))
      if (key === HOSTNAME_LABEL) nodes = Math.max(nodes, wanted);
      else if (key.endsWith("/zone")) zones = Math.max(zones, wanted);
  }
  return { nodes: Math.max(nodes, zones), zones };
}

function keysKeptApart({ affinity }: PodSpec): readonly string[] {
  const terms = affinity?.podAntiAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? [];
  return terms.map(({ topologyKey }) => topologyKey);
}
