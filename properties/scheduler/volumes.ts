/** A second implementation of the rules for claims and volumes, in plain loops. */
import type {
  Node,
  PersistentVolume,
  PersistentVolumeClaim,
  Pod,
  StorageClass,
} from "../../models/machinery/kinds/index.ts";
import {
  BIND_COMPLETED_ANNOTATION,
  NO_PROVISIONER,
  SELECTED_NODE_ANNOTATION,
} from "../../models/machinery/well-known.ts";
import { compareText } from "../../src/engine/simulator/collections.ts";
import { matchesNode } from "../cluster/desired.ts";
import { capacityOf, claimSizeOf, controllerOf, keyOf, quantityOf, selects } from "../cluster/objects.ts";
import { claimKeys, namedClaims, type Storage } from "./naive/storage.ts";

/** Why the claims of a pod keep it from a node, or null (kubernetes pkg/scheduler/framework/plugins/volumebinding). */
export function volumeRefusal(storage: Storage, pod: Pod, node: Node): string | null {
  for (const key of claimKeys(pod)) {
    const claim = storage.claims.get(key);
    if (claim === undefined || claim.metadata.deletionTimestamp !== undefined) return `claim ${key} is not there`;
    if (claim.status?.phase === "Lost") return `claim ${key} has lost its volume`;
    if (!namedClaims(storage, pod).includes(claim) && controllerOf(claim)?.uid !== pod.metadata.uid)
      return `claim ${key} of an ephemeral volume does not belong to the pod`;
    if (isBound(claim)) {
      const volume = storage.volumes.find(({ metadata }) => metadata.name === claim.spec.volumeName);
      if (volume === undefined) return `volume ${claim.spec.volumeName} is not there`;
      if (!isUsable(volume, node)) return `volume ${volume.metadata.name} cannot be used there`;
    } else if (!waitsForConsumer(storage, claim)) return `claim ${key} is not bound`;
  }
  for (const [claim, volume] of volumesToBind(storage, pod, node)) {
    const selected = claim.metadata.annotations?.[SELECTED_NODE_ANNOTATION];
    const { name } = claim.metadata;
    if (selected !== undefined && selected !== node.metadata.name) return `claim ${name} is assigned to ${selected}`;
    if (volume === undefined && !isMadeOnDemand(storage, claim, node)) return `claim ${name} finds no volume there`;
  }
  return null;
}

/**
 * Returns the claims of a pod that wait for their first consumer, each with the smallest volume that is left for it on
 * the node. The smallest claims choose first, and of equal volumes, the first by name. That choice can decide whether a
 * later claim finds a volume. A claim that gets no volume must be provisioned.
 */
export function volumesToBind(storage: Storage, pod: Pod, node: Node) {
  const waiting = claimKeys(pod)
    .flatMap((key) => storage.claims.get(key) ?? [])
    .filter((claim) => waitsForConsumer(storage, claim));
  const taken = new Set<string>();
  return waiting
    .toSorted((one, two) => claimSizeOf(one) - claimSizeOf(two))
    .map((claim) => {
      const isAssigned = claim.metadata.annotations?.[SELECTED_NODE_ANNOTATION] !== undefined;
      const volume = isAssigned ? undefined : volumeFor(storage, claim, node, taken);
      if (volume !== undefined) taken.add(keyOf(volume));
      return [claim, volume] as const;
    });
}

function volumeFor({ volumes }: Storage, claim: PersistentVolumeClaim, node: Node, taken: ReadonlySet<string>) {
  const fitting = volumes
    .filter((volume) => !taken.has(volume.metadata.name) && fits(volume, claim))
    .toSorted((one, two) => compareText(keyOf(one), keyOf(two)));
  const reserved = fitting.find(({ spec }) => spec.claimRef !== undefined);
  if (reserved !== undefined) return isUsable(reserved, node) ? reserved : undefined;
  return fitting.toSorted((one, two) => capacityOf(one) - capacityOf(two)).find((volume) => isUsable(volume, node));
}

/** Whether a volume suits a claim on a node as well as the best one. None does if that is reserved for the claim. */
export function isAsGood(
  { volumes }: Storage,
  name: string,
  best: PersistentVolume,
  claim: PersistentVolumeClaim,
  node: Node,
): boolean {
  const volume = volumes.find((one) => keyOf(one) === name);
  if (volume === undefined || best.spec.claimRef !== undefined) return false;
  return capacityOf(volume) === capacityOf(best) && fits(volume, claim) && isUsable(volume, node);
}

/** Whether a volume suits a claim on some node: it is reserved for the claim, or free. */
function fits(volume: PersistentVolume, claim: PersistentVolumeClaim): boolean {
  const { spec, metadata, status } = volume;
  if (metadata.deletionTimestamp !== undefined || capacityOf(volume) < claimSizeOf(claim)) return false;
  if ((spec.volumeMode ?? "Filesystem") !== (claim.spec.volumeMode ?? "Filesystem")) return false;
  const { claimRef } = spec;
  if (claimRef !== undefined)
    return (
      claimRef.namespace === claim.metadata.namespace &&
      claimRef.name === claim.metadata.name &&
      (claimRef.uid ?? claim.metadata.uid) === claim.metadata.uid
    );
  if ((status?.phase ?? "Available") !== "Available") return false;
  if ((spec.storageClassName ?? "") !== (claim.spec.storageClassName ?? "")) return false;
  if (claim.spec.selector !== undefined && !selects(claim.spec.selector, metadata.labels)) return false;
  return (claim.spec.accessModes ?? []).every((mode) => spec.accessModes?.includes(mode));
}

export function isUsable({ spec }: PersistentVolume, node: Node): boolean {
  const terms = spec.nodeAffinity?.required?.nodeSelectorTerms;
  return terms === undefined || terms.some((term) => matchesNode(term, node));
}

export function isBound(claim: PersistentVolumeClaim): boolean {
  if ((claim.spec.volumeName ?? "") === "") return false;
  return claim.metadata.annotations?.[BIND_COMPLETED_ANNOTATION] !== undefined || claim.status?.phase === "Bound";
}

function classOf({ classes }: Storage, { spec }: PersistentVolumeClaim): StorageClass | undefined {
  return classes.get(spec.storageClassName ?? "");
}

function waitsForConsumer(storage: Storage, claim: PersistentVolumeClaim): boolean {
  const isNamed = (claim.spec.volumeName ?? "") !== "";
  return !isNamed && classOf(storage, claim)?.volumeBindingMode === "WaitForFirstConsumer";
}

interface TopologyTerm {
  readonly matchLabelExpressions?: readonly { readonly key: string; readonly values: readonly string[] }[];
}

function isMadeOnDemand(storage: Storage, claim: PersistentVolumeClaim, node: Node): boolean {
  const { provisioner = "", allowedTopologies = [] } = classOf(storage, claim) ?? {};
  if (provisioner === "" || provisioner === NO_PROVISIONER) return false;
  const driver = storage.drivers?.find(({ metadata }) => metadata.name === provisioner);
  const hasRoom = storage.capacities?.some(
    ({ storageClassName, nodeTopology, capacity, maximumVolumeSize = capacity }) =>
      storageClassName === claim.spec.storageClassName &&
      quantityOf(maximumVolumeSize) >= claimSizeOf(claim) &&
      selects(nodeTopology, node.metadata.labels),
  );
  if (driver?.spec?.storageCapacity && !hasRoom) return false;
  const allows = ({ matchLabelExpressions = [] }: TopologyTerm) =>
    matchesNode({ matchExpressions: matchLabelExpressions.map((one) => ({ ...one, operator: "In" })) }, node);
  return allowedTopologies.length === 0 || (allowedTopologies as readonly TopologyTerm[]).some(allows);
}
