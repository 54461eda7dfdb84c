import type { NodeInfo } from "../framework/node-info.ts";
import { type Plugin, SCORE_MAX } from "../framework/plugin.ts";
import { SKIP } from "../framework/status.ts";
import { capacityOf, type ResourceSpec, usedOf, type WantedResource, wantedResources } from "./resource-allocation.ts";

export interface NodeResourcesBalancedAllocationArgs {
  readonly resources: readonly ResourceSpec[];
}

/**
 * Prefers nodes on which the pod evens out the use of the different resources
 * (plugins/noderesources/balanced_allocation.go).
 */
export function nodeResourcesBalancedAllocation({
  resources,
}: NodeResourcesBalancedAllocationArgs): Plugin<never, readonly WantedResource[]> {
  return {
    name: "NodeResourcesBalancedAllocation",
    preScore: ({ pod }) => {
      const wanted = wantedResources(pod, resources, "requested");
      // Otherwise pods without requests would gather on one node.
      return wanted.every(({ amount }) => amount === 0)
        ? { status: SKIP, state: null }
        : { status: null, state: wanted };
    },
    score: (wanted, _, info) => {
      const change = balanceOf(info, wanted!, 1) - balanceOf(info, wanted!, 0);
      return SCORE_MAX / 2 + Math.trunc((SCORE_MAX / 2 + change) / 2);
    },
  };
}

/**
 * Returns the balance score of a node: 100 times (1 - standard deviation) of the requested fractions of its resources.
 * `pods` is 1 to include the new pod, and 0 to exclude it (balanced_allocation.go, balancedResourceScore).
 */
function balanceOf(info: NodeInfo, wanted: readonly WantedResource[], pods: 0 | 1): number {
  let count = 0;
  let sum = 0;
  let first = 0;
  let second = 0;
  for (let i = 0; i < wanted.length; i++) {
    const fraction = fractionOf(info, wanted[i]!, pods);
    if (fraction < 0) continue;
    if (count === 0) first = fraction;
    else second = fraction;
    sum += fraction;
    count++;
  }
  let deviation = 0;
  if (count === 2) deviation = Math.abs((first - second) / 2);
  else if (count > 2) {
    const mean = sum / count;
    let squares = 0;
    for (const one of wanted) {
      const fraction = fractionOf(info, one, pods);
      if (fraction >= 0) squares += (fraction - mean) * (fraction - mean);
    }
    deviation = Math.sqrt(squares / count);
  }
  return Math.trunc((1 - deviation) * SCORE_MAX);
}

/**
 * Returns the requested fraction of a resource on a node, at most 1, including the new pod if `pods` is 1. Returns -1
 * if the node does not have the resource.
 */
function fractionOf(info: NodeInfo, { name, amount }: WantedResource, pods: 0 | 1): number {
  const capacity = capacityOf(info, name);
  if (capacity === 0) return -1;
  return Math.min((usedOf(info, name, "requested") + amount * pods) / capacity, 1);
}
