/** What the pods of a kubelet request of its node. */
import { mapEach } from "../../../models/kernel/index.ts";
import type { PodWorker } from "../../../models/kubelet/types.ts";
import { quantityOf, requestOf } from "../../cluster/objects.ts";
import type { KubeletView } from "./view.ts";

/** The workers of a kubelet but one. */
export function othersThan({ state }: KubeletView, worker: PodWorker): readonly PodWorker[] {
  const others: PodWorker[] = [];
  mapEach(state.workers, "", null, (one) => {
    if (one !== worker) others.push(one);
  });
  return others;
}

/** The resources of which a pod requests more than these others leave. Extended ones that the node lacks do not count. */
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
