/** Compares the resource requests of a kubelet's pods with the capacity of its node. */
import { mapEntries } from "../../../models/kernel/index.ts";
import type { KubeletState, PodWorker } from "../../../models/kubelet/types.ts";
import { quantityOf, requestOf } from "../../cluster/objects.ts";
import type { KubeletView } from "./view.ts";

export function workersOf({ workers }: KubeletState): readonly PodWorker[] {
  return mapEntries(workers).map(([, worker]) => worker);
}

/** Returns all pod workers of a kubelet except `worker`. */
export function othersThan({ state }: KubeletView, worker: PodWorker): readonly PodWorker[] {
  return workersOf(state).filter((one) => one !== worker);
}

/**
 * Returns the resources of which a pod requests more than the pods in `beside` leave free. Extended resources that the
 * node does not have are ignored.
 */
export function lacking({ config }: KubeletView, { pod }: PodWorker, beside: readonly PodWorker[]): readonly string[] {
  const { allocatable } = config;
  return [...new Set([...Object.keys(allocatable), "ephemeral-storage"])].filter((resource) => {
    if (resource === "pods") return beside.length >= quantityOf(allocatable[resource]);
    const own = requestOf(pod, resource);
    if (own === 0) return false;
    const all = beside.reduce((sum, other) => sum + requestOf(other.pod, resource), own);
    return all > quantityOf(allocatable[resource]) * (1 + 1e-9);
  });
}
