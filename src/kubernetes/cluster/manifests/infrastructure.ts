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

/** Every cluster has these. */
const NAMESPACES = ["default", "kube-system", "kube-public", "kube-node-lease"];

/**
 * The objects that a cluster has before these are applied: their namespaces, a default StorageClass, and the classes
 * that their claims name. Only those that are needed and not given.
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

function isDefaultClass(object: KubeObject): boolean {
  return object.kind === "StorageClass" && annotationOf(object, DEFAULT_STORAGE_CLASS_ANNOTATION) === "true";
}

/** A class as managed clusters have it: volumes are made where their pod runs, and may grow. */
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

/** How many nodes and zones a cluster needs for pods that must not share one. */
export function topologyNeeded(objects: readonly KubeObject[]): { readonly nodes: number; readonly zones: number } {
  let [nodes, zones] = [1, 1];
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
