import { chargeOf } from "../../models/apiserver/index.ts";
import type { ClusterTypes } from "../../models/cluster/types.ts";
import type {
  DaemonSet,
  Job,
  KubeObject,
  Lease,
  Node,
  PersistentVolume,
  PersistentVolumeClaim,
  Pod,
  ReplicaSet,
  ResourceQuota,
  StatefulSet,
  StorageClass,
  Taint,
} from "../../models/machinery/kinds/index.ts";
import { controllerOf } from "../../models/machinery/meta.ts";
import { isPodTerminal, podRequests, requestOf } from "../../models/machinery/pods.ts";
import { milliValue, value } from "../../models/machinery/quantity.ts";
import { matchesLabels, selectorOf } from "../../models/machinery/selectors.ts";
import { wallOf } from "../../models/machinery/time.ts";
import { NO_PROVISIONER } from "../../models/machinery/well-known.ts";
import type { ProcessView } from "../engine/simulator/system.ts";
import { lostProcessExemption } from "../kubernetes/cluster/system/exemptions.ts";
import { cachedObjects } from "../kubernetes/cluster/system/objects.ts";

type View = ProcessView<ClusterTypes>;

/**
 * Returns the reason why a cluster need not converge, or null: processes are permanently lost, a pod fits on no node or
 * in no quota, or clocks are too far apart. Object names come after the last colon, so that results can strip them and
 * count runs by reason.
 *
 * @deprecated It exempts a whole run. The liveness properties of clusters now exempt individual objects themselves.
 */
export function livenessExemption(processes: readonly View[]): string | null {
  return (
    lostProcessExemption(processes) ??
    noRoom(processes) ??
    notAdmitted(processes) ??
    noVolume(processes) ??
    clocksApart(processes)
  );
}

/**
 * Returns an exemption reason if a pending pod fits on no node, because every node is cordoned, tainted, full, or
 * excluded by anti-affinity. Otherwise returns null.
 */
function noRoom(processes: readonly View[]): string | null {
  const pods = cachedObjects<Pod>(processes, "pods");
  const nodes = cachedObjects<Node>(processes, "nodes");
  for (const pod of pods) {
    if (pod.spec.nodeName !== undefined || isPodTerminal(pod)) continue;
    if (pod.metadata.deletionTimestamp !== undefined) continue;
    if (!nodes.some((node) => mayTake(node, pod, pods) && !keepsApart(node, pod, pods, nodes)))
      return `a pod fits on no node: ${pod.metadata.namespace}/${pod.metadata.name}`;
  }
  return null;
}

/**
 * Returns an exemption reason if a ResourceQuota or a LimitRange rejects the pods of a workload. Otherwise returns
 * null.
 */
function notAdmitted(processes: readonly View[]): string | null {
  const quotas = cachedObjects<ResourceQuota>(processes, "resourcequotas");
  if (quotas.length === 0 && cachedObjects(processes, "limitranges").length === 0) return null;
  for (const { metadata, status } of cachedObjects<ReplicaSet>(processes, "replicasets")) {
    const failure = status?.conditions?.find(({ type }) => type === "ReplicaFailure");
    if (failure?.message?.includes("is forbidden: "))
      return `admission refuses a pod: ${metadata.namespace}/${metadata.name}`;
  }
  for (const resource of ["statefulsets", "daemonsets", "jobs"])
    for (const { metadata, spec } of cachedObjects<ReplicaSet>(processes, resource)) {
      const pod = { apiVersion: "v1", kind: "Pod", metadata, spec: spec.template.spec } as Pod;
      const own = quotas.filter((quota) => quota.metadata.namespace === metadata.namespace);
      if (own.some((quota) => typeof chargeOf(quota, "pods", pod, null) === "string"))
        return `a quota has no room for another pod: ${metadata.namespace}/${metadata.name}`;
    }
  // A controller whose pods were refused often tries again after up to 1000 s, even if there is room for one of them.
  for (const { metadata, spec } of quotas)
    if (value(spec?.hard?.["pods"] ?? Number.MAX_SAFE_INTEGER) < podsWantedIn(processes, metadata.namespace))
      return `a quota has no room for all pods: ${metadata.namespace}/${metadata.name}`;
  return null;
}

/** How many pods the controllers of a namespace want to have at the same time. */
function podsWantedIn(processes: readonly View[], namespace: string | undefined): number {
  const sum = <O extends KubeObject>(resource: string, wanted: (object: O) => number | undefined) =>
    cachedObjects<O>(processes, resource)
      .filter(({ metadata }) => metadata.namespace === namespace)
      .reduce((total, object) => total + (wanted(object) ?? 0), 0);
  return (
    sum<ReplicaSet>("replicasets", ({ spec }) => spec.replicas) +
    sum<StatefulSet>("statefulsets", ({ spec }) => spec.replicas) +
    sum<DaemonSet>("daemonsets", ({ status }) => status?.desiredNumberScheduled) +
    sum<Job>("jobs", ({ spec, status }) => (status?.completionTime === undefined ? spec.parallelism : 0))
  );
}

/**
 * Returns an exemption reason if a claim's storage class has no provisioner and no free volume. Otherwise returns null.
 * A volume that was claimed once is never free again.
 */
function noVolume(processes: readonly View[]): string | null {
  const claims = cachedObjects<PersistentVolumeClaim>(processes, "persistentvolumeclaims");
  const classes = cachedObjects<StorageClass>(processes, "storageclasses");
  const free = cachedObjects<PersistentVolume>(processes, "persistentvolumes").filter(
    ({ spec }) => spec.claimRef === undefined,
  );
  for (const { metadata, spec } of claims) {
    const provisioner = classes.find((one) => one.metadata.name === spec.storageClassName)?.provisioner;
    if (spec.volumeName !== undefined || provisioner !== NO_PROVISIONER) continue;
    if (!free.some((volume) => volume.spec.storageClassName === spec.storageClassName))
      return `a claim finds no free volume: ${metadata.namespace}/${metadata.name}`;
  }
  return null;
}

/**
 * The clock difference from which a cluster is exempt from converging because of skew between a kubelet and the leading
 * controller manager. It exceeds the age of a lease that the leader keeps renewing.
 */
const APART_US = 60_000_000;

/**
 * Returns an exemption reason if clock skew delays a pod's availability, and otherwise null. The leading controller
 * manager measures `minReadySeconds` from the time at which the pod became ready by the kubelet's clock. If the
 * manager's clock is an hour behind, the pod becomes available an hour late, and a rollout waits for it.
 */
function clocksApart(processes: readonly View[]): string | null {
  const lease = cachedObjects<Lease>(processes, "leases").find(
    ({ metadata }) => metadata.name === "kube-controller-manager",
  );
  const wall = wallOf(lease?.spec?.renewTime ?? "");
  const waiting = new Set(
    ["replicasets", "statefulsets", "daemonsets"]
      .flatMap((resource) => cachedObjects<ReplicaSet>(processes, resource))
      .filter(({ spec }) => (spec.minReadySeconds ?? 0) > 0)
      .map(({ metadata }) => metadata.uid),
  );
  for (const pod of cachedObjects<Pod>(processes, "pods")) {
    const ready = pod.status?.conditions?.find(({ type, status }) => type === "Ready" && status === "True");
    if (wallOf(ready?.lastTransitionTime ?? "") > wall + APART_US && waiting.has(controllerOf(pod)?.uid))
      return `the controllers' clock is behind, and a ready pod does not count as available yet: ${pod.metadata.namespace}/${pod.metadata.name}`;
  }
  return null;
}

function mayTake(node: Node, pod: Pod, pods: readonly Pod[]): boolean {
  if (node.spec?.unschedulable === true) return false;
  if ((node.spec?.taints ?? []).some((taint) => taint.effect !== "PreferNoSchedule" && !tolerates(pod, taint)))
    return false;
  const allocatable = node.status?.allocatable ?? {};
  const there = pods.filter((other) => other.spec.nodeName === node.metadata.name && !isPodTerminal(other));
  if (there.length >= value(allocatable["pods"] ?? 110)) return false;
  const used = [...there, pod].map(podRequests);
  const sum = (resource: string) => used.reduce((total, requests) => total + requestOf(requests, resource), 0);
  return sum("cpu") <= milliValue(allocatable["cpu"] ?? 0) && sum("memory") <= value(allocatable["memory"] ?? 0);
}

/**
 * Whether required pod anti-affinity keeps `pod` off this node. Checks the rules of both `pod` and the existing pods in
 * the same topology domain.
 */
function keepsApart(node: Node, pod: Pod, pods: readonly Pod[], nodes: readonly Node[]): boolean {
  const avoids = ({ metadata, spec: { affinity } }: Pod, other: Pod, otherNode: Node) =>
    (affinity?.podAntiAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? []).some(
      ({ topologyKey, labelSelector, namespaces = [metadata.namespace ?? ""] }) => {
        const place = node.metadata.labels?.[topologyKey];
        const isNear = place !== undefined && place === otherNode.metadata.labels?.[topologyKey];
        const isMeant = namespaces.includes(other.metadata.namespace ?? "");
        return isNear && isMeant && matchesLabels(selectorOf(labelSelector), other.metadata.labels);
      },
    );
  return pods.some((other) => {
    const otherNode = nodes.find(({ metadata }) => metadata.name === other.spec.nodeName);
    if (otherNode === undefined || isPodTerminal(other)) return false;
    return avoids(pod, other, otherNode) || avoids(other, pod, otherNode);
  });
}

function tolerates({ spec: { tolerations = [] } }: Pod, taint: Taint): boolean {
  return tolerations.some(
    ({ key = "", operator = "Equal", value: wanted = "", effect = "" }) =>
      (effect === "" || effect === taint.effect) &&
      (key === "" || key === taint.key) &&
      (operator === "Exists" || wanted === (taint.value ?? "")),
  );
}
