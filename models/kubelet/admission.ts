import { mapEach } from "../kernel/index.ts";
import { hostPortsOf, portsConflict } from "../machinery/host-ports.ts";
import type { Pod, Taint, Toleration } from "../machinery/kinds/index.ts";
import { fitsNode } from "../machinery/node-affinity.ts";
import { type PodRequests, podRequests, qosClass, requestOf } from "../machinery/pods.ts";
import { milliValue, value } from "../machinery/quantity.ts";
import { MEMORY_PRESSURE_TAINT } from "../machinery/well-known.ts";
import { isCritical } from "./priority.ts";
import { couldRun } from "./status.ts";
import type { KubeletTurn } from "./turn.ts";
import type { PodWorker } from "./types.ts";

export interface Rejection {
  readonly reason: string;
  readonly message: string;
}

/**
 * The first reason not to admit a pod, or null (pkg/kubelet/kubelet.go, canAdmitPod; lifecycle/predicate.go). A
 * critical pod is not rejected for missing resources, because other pods are preempted for it.
 */
export function rejectionOf(turn: KubeletTurn, pod: Pod): Rejection | null {
  const pressure = pressureRejection(turn, pod);
  if (pressure !== null) return pressure;
  const [shortage] = isCritical(pod) ? [] : shortagesOf(turn, pod);
  return shortage === undefined ? nodeRejection(turn, pod) : rejectionFor(shortage);
}

/**
 * Returns the rejection of a pod because of memory pressure, or null. Under memory pressure, BestEffort pods (those
 * without requests and limits) are not admitted (eviction/eviction_manager.go, Admit).
 */
function pressureRejection(turn: KubeletTurn, pod: Pod): Rejection | null {
  if (!turn.state.node.memoryPressure || isCritical(pod)) return null;
  if (qosClass(pod) !== "BestEffort") return null;
  if (tolerates(pod, { key: MEMORY_PRESSURE_TAINT, effect: "NoSchedule" })) return null;
  return { reason: "Evicted", message: "The node had condition: [MemoryPressure]. " };
}

/**
 * Returns the kubelet's reason to reject a pod that does not suit this node, or null. It checks node selector and
 * affinity, host ports, and taints that would evict the pod at once (lifecycle/predicate.go, generalFilter).
 */
function nodeRejection(turn: KubeletTurn, pod: Pod): Rejection | null {
  const node = turn.ownNode;
  const labels = node?.metadata.labels ?? turn.config.labels;
  if (!fitsNode(pod, turn.config.node, labels))
    return {
      reason: "NodeAffinity",
      message: "Predicate NodeAffinity failed: node(s) didn't match Pod's node affinity/selector",
    };
  if (turn.config.checksHostPorts && isPortTaken(turn, pod)) {
    const message = "Predicate NodePorts failed: node(s) didn't have free ports for the requested pod ports";
    return { reason: "NodePorts", message };
  }
  for (const taint of node?.spec?.taints ?? []) {
    if (taint.effect !== "NoExecute") continue;
    if (tolerates(pod, taint)) continue;
    const message = "Predicate TaintToleration failed: node(s) had taints that the pod didn't tolerate";
    return { reason: "TaintToleration", message };
  }
  return null;
}

/**
 * Whether another pod on the node uses one of this pod's host ports. A pod holds its host ports for as long as it holds
 * its resource requests.
 */
function isPortTaken(turn: KubeletTurn, pod: Pod): boolean {
  const wanted = hostPortsOf(pod);
  if (wanted.length === 0) return false;
  const used = activeWorkers(turn).flatMap((worker) => hostPortsOf(worker.pod));
  return wanted.some((port) => portsConflict(port, used));
}

function tolerates({ spec }: Pod, taint: Taint): boolean {
  return (spec.tolerations ?? []).some((toleration) => isTolerated(taint, toleration));
}

function isTolerated({ key, value: taintValue = "", effect }: Taint, toleration: Toleration): boolean {
  if (toleration.effect !== undefined && toleration.effect !== effect) return false;
  if (toleration.key !== undefined && toleration.key !== "" && toleration.key !== key) return false;
  return toleration.operator === "Exists" || (toleration.value ?? "") === taintValue;
}

/** A resource of which a pod requests more than the node has left. */
export interface Shortage {
  readonly resource: string;
  readonly requested: number;
  readonly used: number;
  readonly capacity: number;
  readonly missing: number;
}

/** Returns the rejection for a resource shortage, worded as in lifecycle/predicate.go, InsufficientResourceError. */
function rejectionFor({ resource, requested, used, capacity }: Shortage): Rejection {
  const figures = `requested: ${requested}, used: ${used}, capacity: ${capacity}`;
  return { reason: `OutOf${resource}`, message: `Node didn't have enough resource: ${resource}, ${figures}` };
}

/**
 * Returns the resources of which the node has too little left for a pod. Other pods hold their requests until none of
 * their containers can run any more, or they are removed from the API (kubelet.go, filterOutInactivePods;
 * kubernetes#106884). Extended resources that the node does not know are ignored (removeMissingExtendedResources).
 */
export function shortagesOf(turn: KubeletTurn, pod: Pod): readonly Shortage[] {
  const active = activeWorkers(turn);
  const wanted = podRequests(pod);
  const { allocatable } = turn.config;
  const known = Object.keys(wanted.others).filter((name) => allocatable[name] !== undefined);
  return ["pods", "cpu", "memory", "ephemeral-storage", ...known].flatMap((resource) => {
    const requested = amountOf(wanted, resource);
    const used = active.reduce((sum, { requests }) => sum + amountOf(requests, resource), 0);
    const capacity = resource === "cpu" ? milliValue(allocatable[resource]) : value(allocatable[resource]);
    const missing = requested + used - capacity;
    return requested === 0 || missing <= 0 ? [] : [{ resource, requested, used, capacity, missing }];
  });
}

/** The amount of a resource that a pod with these requests takes. Every pod takes one of the node's `pods`. */
export function amountOf(requests: PodRequests, resource: string): number {
  return resource === "pods" ? 1 : requestOf(requests, resource);
}

function activeWorkers(turn: KubeletTurn): readonly PodWorker[] {
  const active: PodWorker[] = [];
  mapEach(turn.state.workers, "", null, (worker) => {
    if (isActive(turn, worker)) active.push(worker);
  });
  return active;
}

function isActive(turn: KubeletTurn, worker: PodWorker): boolean {
  return !(worker.source !== "api" || worker.isRemoved || !couldRun(worker) || holdsNothing(turn, worker));
}

/**
 * Whether a pod holds no resources: it was rejected or had ended before this kubelet started, and none of its sandboxes
 * and containers still runs (pod_workers.go, isPodStatusCacheTerminal; kubernetes#105523).
 */
function holdsNothing(turn: KubeletTurn, { cause, uid }: PodWorker): boolean {
  if (cause !== "rejected" && cause !== "terminal") return false;
  const { sandboxes, containers } = turn.snapshot(uid);
  return sandboxes.every(({ state }) => state !== "ready") && containers.every(({ state }) => state !== "running");
}

/** Compares pods by creation time, which is the order in which they are admitted (kubelet.go, HandlePodAdditions). */
export function byCreation(one: Pod, other: Pod): number {
  const a = one.metadata.creationTimestamp ?? "";
  const b = other.metadata.creationTimestamp ?? "";
  return a < b ? -1 : a > b ? 1 : 0;
}
