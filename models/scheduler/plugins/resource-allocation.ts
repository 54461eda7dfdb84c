/**
 * Computes a node's resource usage with a pod on it, as the scoring plugins count it
 * (plugins/noderesources/resource_allocation.go).
 */
import { requestOf } from "../../machinery/pods.ts";
import type { NodeInfo } from "../framework/node-info.ts";
import type { PodInfo } from "../framework/pod-info.ts";
import { isScalarResource } from "../framework/resource-names.ts";

export interface ResourceSpec {
  readonly name: string;
  readonly weight: number;
}

/**
 * How requests are counted. With "nonzero", a container without requests counts as a default amount; with "requested",
 * as zero.
 */
export type Reckoning = "nonzero" | "requested";

/** A resource that counts in a score, and how much of it the pod adds. */
export interface WantedResource {
  readonly name: string;
  readonly weight: number;
  readonly amount: number;
}

/**
 * Returns the resources to score, with the amounts that the pod requests. Omits extended resources that the pod does
 * not request (resource_allocation.go, calculatePodResourceRequestList).
 */
export function wantedResources(
  pod: PodInfo,
  resources: readonly ResourceSpec[],
  reckoning: Reckoning,
): readonly WantedResource[] {
  const wanted: WantedResource[] = [];
  for (const { name, weight } of resources) {
    const amount = amountFor(pod, name, reckoning);
    if (amount > 0 || !isScalarResource(name)) wanted.push({ name, weight, amount });
  }
  return wanted;
}

function amountFor(pod: PodInfo, name: string, reckoning: Reckoning): number {
  if (reckoning === "nonzero" && name === "cpu") return pod.nonzeroMilliCpu;
  if (reckoning === "nonzero" && name === "memory") return pod.nonzeroMemoryBytes;
  return requestOf(pod.requests, name);
}

/**
 * Returns a node's allocatable amount of a resource, or 0 if the node has none, in which case the resource does not
 * count in its score.
 */
export function capacityOf(info: NodeInfo, name: string): number {
  return requestOf(info.allocatable, name);
}

/** The amount that the pods on the node use (resource_allocation.go, calculateResourceAllocatableRequest). */
export function usedOf(info: NodeInfo, name: string, reckoning: Reckoning): number {
  if (reckoning === "nonzero" && name === "cpu") return info.nonzeroMilliCpu;
  if (reckoning === "nonzero" && name === "memory") return info.nonzeroMemoryBytes;
  return requestOf(info.requested, name);
}
