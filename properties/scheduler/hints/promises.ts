/**
 * Defines the changes for which a plugin must have a queueing hint. Kubernetes 1.36.3 lacks the hints for all other
 * changes. The missing hints that this file names are known findings, which `scheduler/waiting-pods-fit-nowhere`
 * reports when a pod has actually waited in vain.
 */
import type { Node, Pod } from "../../../models/machinery/kinds/index.ts";
import { valueAt } from "../../../models/machinery/meta.ts";
import type { CSINode } from "../../../models/scheduler/framework/listers.ts";
import { uidOf } from "../../cluster/objects.ts";
import { priorityOf } from "../feasible.ts";
import { isAbout, type NaiveCluster, requiredTerms, wantsNode } from "../naive/filter.ts";
import type { Change } from "./changes.ts";

const AMONG_PODS = ["PodTopologySpread", "InterPodAffinity"];

/**
 * The scheduler plugins that requeue their rejected pods when a node is added, and do not look at taints themselves
 * (kubernetes#109437).
 */
const IGNORING_TAINTS = [
  "NodeName",
  "NodeAffinity",
  "NodePorts",
  "NodeResourcesFit",
  "InterPodAffinity",
  "VolumeRestrictions",
  "VolumeBinding",
  "VolumeZone",
];

/**
 * Whether Kubernetes has a queueing hint for this plugin and change, so that a pod that the plugin has rejected must be
 * retried if the change makes the plugin accept a node.
 */
export function isPromised(plugin: string, pod: Pod, change: Change): boolean {
  switch (change.kind) {
    case "nominatedPod":
      // The room is only kept from other pods of no higher priority.
      if (uidOf(change.before!) === uidOf(pod) || priorityOf(change.before!) < priorityOf(pod)) return false;
      return isPromisedForPod(plugin, pod, change.before, null);
    case "placedPod":
      return isPromisedForPod(plugin, pod, change.before, change.after);
    case "scaledDownPod":
      return plugin === "NodeResourcesFit";
    case "waitingPod":
      // nominated-pod-changes
      return uidOf(change.after) === uidOf(pod) && hasSameSpreadKeys(change.before, change.after);
    case "node":
      return isPromisedForNode(plugin, pod, change.before, change.after);
    case "untaintedNode":
      return IGNORING_TAINTS.includes(plugin);
    case "persistentvolumeclaims":
      return plugin === "VolumeBinding" || (plugin === "VolumeRestrictions" && change.before === null);
    case "persistentvolumes":
      return plugin === "VolumeBinding" || plugin === "VolumeZone";
    case "storageclasses":
    case "csistoragecapacities.storage.k8s.io":
      return plugin === "VolumeBinding";
    case "csidrivers.storage.k8s.io":
      if (plugin !== "VolumeBinding" || change.after === null) return false;
      // driver-stops-publishing-capacity
      return (pod.spec.volumes ?? []).some((one) => valueAt(one, ".csi.driver") === change.after?.metadata.name);
    case "csinodes.storage.k8s.io":
      return plugin === "NodeVolumeLimits" && keepsLimits(change.before as CSINode | null, change.after as CSINode);
    case "volumeattachments.storage.k8s.io":
      // The hint does not look at ephemeral volumes.
      return plugin === "NodeVolumeLimits" && (pod.spec.volumes ?? []).some((one) => "persistentVolumeClaim" in one);
  }
}

function isPromisedForPod(plugin: string, pod: Pod, before: Pod | null, after: Pod | null): boolean {
  if (after !== null && !AMONG_PODS.includes(plugin)) return false;
  if (before === null) return true;
  // disk-of-another-namespace
  if (plugin === "VolumeRestrictions") return before.metadata.namespace === pod.metadata.namespace;
  if (plugin !== "InterPodAffinity") return true;
  // kubernetes-139161
  if (selectsInPart(pod, before) || (after === null && selectsInPart(before, pod))) return false;
  // kubernetes-141354
  return !(wants(pod, pod) && wants(pod, before));
}

function isPromisedForNode(plugin: string, pod: Pod, before: Node | null, after: Node | null): boolean {
  // volume-limit-and-a-new-node
  if (plugin === "NodeVolumeLimits") return false;
  // spread-after-a-node-is-excluded
  if (plugin === "PodTopologySpread")
    return before === null || after === null || wantsNode(pod, before) === wantsNode(pod, after);
  if (plugin !== "InterPodAffinity") return true;
  // pods-of-a-deleted-node-in-the-way
  if (after === null) return false;
  const affinity = requiredTerms(pod, "podAffinity");
  // node-for-an-avoided-pod
  if (before === null) return affinity.length + requiredTerms(pod, "podAntiAffinity").length > 0;
  // kubernetes-141354: the pods on a node without the key count as gone.
  return !wants(pod, pod) || affinity.every(({ topologyKey }) => after.metadata.labels?.[topologyKey] !== undefined);
}

/**
 * The namespace labels that queueing hints see: none, because hints do not know the labels of namespaces
 * (kubernetes-141953).
 */
export const NO_NAMESPACES: NaiveCluster["namespaces"] = {};
const NO_OBJECTS: NaiveCluster = { nodes: [], pods: [], namespaces: NO_NAMESPACES };

function wants(pod: Pod, other: Pod): boolean {
  const terms = requiredTerms(pod, "podAffinity");
  return terms.length > 0 && terms.every((term) => isAbout(NO_OBJECTS, pod, term, other));
}

/** Whether some anti-affinity terms of the owner select the other pod, and some do not. */
function selectsInPart(owner: Pod, other: Pod): boolean {
  const terms = requiredTerms(owner, "podAntiAffinity");
  return new Set(terms.map((term) => isAbout(NO_OBJECTS, owner, term, other))).size > 1;
}

/**
 * Whether a pod has kept the values of the labels that its spread constraints name in `matchLabelKeys`. Such a label is
 * not meant to change (concepts, Pod Topology Spread Constraints).
 */
function hasSameSpreadKeys(before: Pod, after: Pod): boolean {
  const keys = (after.spec.topologySpreadConstraints ?? []).flatMap(({ matchLabelKeys = [] }) => matchLabelKeys);
  return keys.every((key) => before.metadata.labels?.[key] === after.metadata.labels?.[key]);
}

/**
 * Whether every driver that had a volume limit in a CSINode still has one. The queueing hint compares only the limits
 * that the drivers still have.
 */
function keepsLimits(before: CSINode | null, after: CSINode): boolean {
  const limited = (csiNode: CSINode | null) =>
    (csiNode?.spec?.drivers ?? [])
      .filter(({ allocatable }) => allocatable?.count !== undefined)
      .map(({ name }) => name);
  return limited(before).every((name) => limited(after).includes(name));
}
