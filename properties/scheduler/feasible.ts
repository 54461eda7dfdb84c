/** Decides on which nodes a pod fits, using the properties' own naive implementation of the scheduler's filters. */
import type { Namespace, Node, PersistentVolumeClaim, Pod, StorageClass } from "../../models/machinery/kinds/index.ts";
import { HOSTNAME_LABEL } from "../../models/machinery/well-known.ts";
import type { Exemption } from "../../src/engine/checkers/property.ts";
import type { ClusterLedger } from "../cluster/ledger.ts";
import { controllerOf, isDeleting, isTerminal, keyOf, selects } from "../cluster/objects.ts";
import { diskRefusals, hasRestrictions } from "./naive/disks.ts";
import { hardConstraintsOf, type NaiveCluster, POD_FILTERS, refusals, requiredTerms } from "./naive/filter.ts";
import type { Storage } from "./naive/storage.ts";
import { volumeRefusal } from "./volumes.ts";

/**
 * The cluster state from which properties recompute a scheduling decision: nodes, pods, storage objects and
 * nominations. Pods on nodes have `spec.nodeName`.
 */
export interface Known {
  readonly cluster: NaiveCluster;
  readonly storage: Storage;
  /** Nominated pods by the name of their node. */
  readonly nominated: ReadonlyMap<string, readonly Pod[]>;
  /**
   * The pods that were on nodes at the start of the scheduling cycle, including any that are removed to try out a
   * preemption.
   */
  readonly atStart: readonly Pod[];
}

/** The plugins that refuse the node for a pod; empty if it fits. */
export function naiveRefusals(known: Known, pod: Pod, node: Node): readonly string[] {
  const volumes = volumeRefusal(known.storage, pod, node);
  const alone = refusalsAmong(known, known.cluster.pods, pod, node);
  const all = volumes === null ? alone : [...alone, `VolumeBinding: ${volumes}`];
  if (all.length > 0) return all;
  const others = nominatedBefore(known, pod, node);
  if (others.length === 0) return all;
  return refusalsBeside(known, others, pod, node).map((plugin) => `${plugin}, with nominated pods`);
}

/** Whether no plugin refuses the node. Faster than {@link naiveRefusals}, because the first refusal is enough. */
export function fitsOn(known: Known, pod: Pod, node: Node): boolean {
  if (!POD_FILTER_LIST.every((passes) => passes(known.cluster, pod, node))) return false;
  const isPlain = (pod.spec.volumes ?? []).length === 0 && !known.nominated.has(node.metadata.name);
  return isPlain || naiveRefusals(known, pod, node).length === 0;
}

const POD_FILTER_LIST = Object.values(POD_FILTERS);

function refusalsAmong({ cluster, storage }: Known, pods: readonly Pod[], pod: Pod, node: Node): readonly string[] {
  return [...refusals({ ...cluster, pods }, pod, node), ...diskRefusals(storage, pods, pod, node)];
}

/**
 * Returns the plugins that refuse the node for a pod if the pods in `others` are placed on it first. As in Kubernetes,
 * their ReadWriteOncePod claims are ignored if no pod on a node uses them, because PreFilter then returns Skip.
 */
export function refusalsBeside(known: Known, others: readonly Pod[], pod: Pod, node: Node): readonly string[] {
  return refusalsAmong(known, [...known.cluster.pods, ...others], pod, node).filter(
    (plugin) => plugin !== "VolumeRestrictions" || hasRestrictions(known.storage, pod, known.atStart),
  );
}

/**
 * Returns the other pods that are nominated to the node and have at least this pod's priority, as if they were bound to
 * it.
 */
export function nominatedBefore({ nominated }: Known, pod: Pod, node: Node): readonly Pod[] {
  const { name } = node.metadata;
  return (nominated.get(name) ?? [])
    .filter((other) => other.metadata.uid !== pod.metadata.uid && priorityOf(other) >= priorityOf(pod))
    .map((other) => onNode(other, name));
}

export function priorityOf({ spec }: Pod): number {
  return spec.priority ?? 0;
}

export function onNode(pod: Pod, nodeName: string): Pod {
  return pod.spec.nodeName === nodeName ? pod : { ...pod, spec: { ...pod.spec, nodeName } };
}

/** Whether the default scheduler must find a node for the pod. */
export function waitsForNode(pod: Pod): boolean {
  const { nodeName = "", schedulerName = "default-scheduler", schedulingGates = [] } = pod.spec;
  if (nodeName !== "" || schedulerName !== "default-scheduler" || schedulingGates.length > 0) return false;
  return !isDeleting(pod) && !isTerminal(pod);
}

/** Returns the filters' view of the cluster, built from the objects in the store. */
export function knownToStore(ledger: ClusterLedger): Known {
  const pods: Pod[] = [];
  const nominated = new Map<string, Pod[]>();
  for (const { object } of ledger.all<Pod>("pods").values()) {
    const node = object.status?.nominatedNodeName ?? "";
    if ((object.spec.nodeName ?? "") !== "") {
      if (!isTerminal(object)) pods.push(object);
    } else if (node !== "" && waitsForNode(object)) nominated.set(node, [...(nominated.get(node) ?? []), object]);
  }
  const objects = <O>(resource: string) => ledger.objects(resource) as O[];
  return {
    cluster: { nodes: objects<Node>("nodes"), pods, namespaces: labelsOf(objects("namespaces")) },
    storage: storageOf(objects),
    nominated,
    atStart: pods,
  };
}

export function labelsOf(namespaces: readonly Namespace[]): NaiveCluster["namespaces"] {
  return Object.fromEntries(namespaces.map(({ metadata }) => [metadata.name, metadata.labels ?? {}]));
}

/** The storage resources from which {@link storageOf} builds the input for the scheduler's volume filters. */
export const STORAGE_RESOURCES = [
  "persistentvolumeclaims",
  "persistentvolumes",
  "storageclasses",
  "csinodes.storage.k8s.io",
  "csidrivers.storage.k8s.io",
  "csistoragecapacities.storage.k8s.io",
  "volumeattachments.storage.k8s.io",
] as const;

export function storageOf(objects: <O>(resource: string) => readonly O[]): Storage {
  return {
    claims: new Map(objects<PersistentVolumeClaim>("persistentvolumeclaims").map((one) => [keyOf(one), one])),
    volumes: objects("persistentvolumes"),
    classes: new Map(objects<StorageClass>("storageclasses").map((one) => [one.metadata.name, one])),
    csiNodes: objects("csinodes.storage.k8s.io"),
    drivers: objects("csidrivers.storage.k8s.io"),
    capacities: objects("csistoragecapacities.storage.k8s.io"),
    attachments: objects("volumeattachments.storage.k8s.io"),
  };
}

/**
 * Returns the nominated pods that may never be bound. That can happen in two ways. A pod elsewhere in the zone may keep
 * them away, and after it is preempted, its replacement may go to another node of the zone (there is no "cross node
 * preemption"). Or the replacement of a victim may be bound during their backoff, if their nomination does not keep it
 * away (see {@link mayReturn}).
 */
export function contestedPods(ledger: ClusterLedger): readonly Pod[] {
  const pods = ledger.objects<Pod>("pods");
  return pods.filter((pod) => {
    if ((pod.status?.nominatedNodeName ?? "") === "" || !waitsForNode(pod)) return false;
    if (wideTerms(pod).length > 0) return true;
    if (pods.some((other) => priorityOf(other) < priorityOf(pod) && mayReturn(pod, other))) return true;
    return pods.some((other) =>
      wideTerms(other).some(({ labelSelector }) => selects(labelSelector, pod.metadata.labels)),
    );
  });
}

/**
 * Whether a replacement of the victim would block the preemptor again, and still pass the filters. The filters do not
 * consider a nominated pod's spread constraints.
 */
function mayReturn(preemptor: Pod, victim: Pod): boolean {
  const { labels, namespace } = victim.metadata;
  if (controllerOf(victim) === undefined || namespace !== preemptor.metadata.namespace) return false;
  return hardConstraintsOf(preemptor).some(({ labelSelector }) => selects(labelSelector, labels));
}

/**
 * Returns the report entry that exempts a pod from having to be scheduled, because the victims of a preemption may keep
 * returning and the preemption may repeat forever.
 */
export function contestedExemption(pod: Pod): Exemption {
  return { object: `Pod ${keyOf(pod)}`, reason: "the victims of a preemption may keep returning" };
}

/** The required anti-affinity terms that reach beyond a single node. */
function wideTerms(pod: Pod) {
  return requiredTerms(pod, "podAntiAffinity").filter(({ topologyKey }) => topologyKey !== HOSTNAME_LABEL);
}
