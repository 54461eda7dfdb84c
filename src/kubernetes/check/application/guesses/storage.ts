/** Infers whether the data of a workload can follow its pod to another node or zone. */
import type {
  KubeObject,
  PersistentVolume,
  PersistentVolumeClaim,
  StorageClass,
} from "../../../../../models/machinery/kinds/index.ts";
import { classOfClaim, classOfVolume, hasClass } from "../../../../../models/machinery/storage-class.ts";
import { NO_PROVISIONER } from "../../../../../models/machinery/well-known.ts";
import { allowsManyNodes } from "../../../cluster/driver/disks.ts";
import { isDefaultClass } from "../../../cluster/manifests/infrastructure.ts";
import { besides, claimNamesOf, claimTemplatesOf, hasClaims, volumesOf } from "../selection.ts";
import { writtenFolderOf } from "./replication.ts";

/** Data that stays on the node on which it was written. */
export interface LocalData {
  /** The place of the data, such as `the hostPath /srv/db`. */
  readonly place: string;
  /** Whether the volume ties the pod to its node. Otherwise, a pod on another node starts without the data. */
  readonly isPinning: boolean;
}

/** Matches the names of StorageClasses and provisioners whose volumes are folders or disks of one node. */
const NODE_LOCAL = /(^|[-/])local([-.]|$)|hostpath|lvm/;

export function localDataOf(workload: KubeObject, objects: readonly KubeObject[]): LocalData | null {
  const folder = writtenFolderOf(workload);
  if (folder !== null) return { place: `the hostPath ${folder}`, isPinning: false };
  return claimsOf(workload, objects).flatMap((claim) => localDataIn(claim, objects) ?? [])[0] ?? null;
}

/** Whether a workload has a volume that only one node can use at a time. Such a disk usually belongs to one zone. */
export function hasDisk(workload: KubeObject, objects: readonly KubeObject[]): boolean {
  return !claimsOf(workload, objects).every(allowsManyNodes);
}

/** The kinds of volume that keep nothing for the next pod. */
const EPHEMERAL: readonly string[] = ["emptyDir", "ephemeral", "configMap", "secret", "projected", "downwardAPI"];

/** Whether everything that a pod of the workload writes is deleted with that pod. */
export function startsEmpty(workload: KubeObject): boolean {
  const isEphemeral = (volume: object) => Object.keys(volume).every((key) => key === "name" || EPHEMERAL.includes(key));
  return !hasClaims(workload) && volumesOf(workload).every(isEphemeral);
}

/** Returns the claims and claim templates of a workload. A claim that is not among the manifests has an empty spec. */
function claimsOf(workload: KubeObject, objects: readonly KubeObject[]): readonly PersistentVolumeClaim[] {
  const given = besides(workload, objects).filter(({ kind }) => kind === "PersistentVolumeClaim");
  const mounted = claimNamesOf(workload).map(
    (name) => given.find(({ metadata }) => metadata.name === name) ?? { metadata: { name } },
  );
  const claims: readonly object[] = [...mounted, ...claimTemplatesOf(workload)];
  return claims.map((claim) => ({ metadata: {}, spec: {}, ...claim }) as PersistentVolumeClaim);
}

function localDataIn(claim: PersistentVolumeClaim, objects: readonly KubeObject[]): LocalData | null {
  const storageClass = objects.find((one) =>
    hasClass(claim) ? one.kind === "StorageClass" && one.metadata.name === classOfClaim(claim) : isDefaultClass(one),
  ) as StorageClass | undefined;
  const className = storageClass?.metadata.name ?? classOfClaim(claim);
  const volumes = volumesFor(claim, className, objects);
  if (volumes.length > 0) {
    if (!volumes.every(({ spec }) => "hostPath" in spec || "local" in spec)) return null;
    const { metadata, spec } = volumes[0]!;
    // Any claim of its class may get a volume that is not reserved.
    const isCertain = volumes.length === 1 && Boolean(claim.spec.volumeName || spec.claimRef);
    const place = isCertain ? `the node-local PersistentVolume ${metadata.name}` : "a node-local PersistentVolume";
    return { place, isPinning: spec.nodeAffinity !== undefined };
  }
  const { provisioner = NO_PROVISIONER } = storageClass ?? {};
  if (allowsManyNodes(claim) || !NODE_LOCAL.test(provisioner === NO_PROVISIONER ? className : provisioner)) return null;
  return { place: `a volume of the node-local class ${className}`, isPinning: true };
}

/** Returns the PersistentVolumes among the manifests to which a claim may be bound. */
function volumesFor(
  claim: PersistentVolumeClaim,
  className: string,
  objects: readonly KubeObject[],
): readonly PersistentVolume[] {
  const volumes = objects.filter((one): one is PersistentVolume => one.kind === "PersistentVolume");
  if (claim.spec.volumeName) return volumes.filter(({ metadata }) => metadata.name === claim.spec.volumeName);
  // The claims of a StatefulSet begin with the name of their template.
  const reserved = volumes.filter(({ spec }) => `${spec.claimRef?.name}-`.startsWith(`${claim.metadata.name}-`));
  if (reserved.length > 0) return reserved;
  return volumes.filter(
    (volume) =>
      volume.spec.claimRef === undefined &&
      classOfVolume(volume) === className &&
      claim.spec.accessModes?.every((mode) => volume.spec.accessModes?.includes(mode)),
  );
}
