/** The rules for ReplicaSets, written independently from the Kubernetes documentation. */
import type { Micros } from "../../../models/kernel/index.ts";
import type { Pod, ReplicaSet } from "../../../models/machinery/kinds/index.ts";
import { isActive, isDeleting, isReady, isTerminal, selects } from "../../cluster/objects.ts";
import { type Counts, count, isAvailable } from "./counts.ts";

/** The `replicas` of a spec. */
export function sizeOf({ spec }: { readonly spec: { readonly replicas?: number } }): number {
  return spec.replicas ?? 1;
}

export function replicaSetCounts(set: ReplicaSet, pods: readonly Pod[], wall: Micros): Counts {
  const active = pods.filter(isActive);
  const matchLabels = set.spec.template.metadata?.labels ?? {};
  return {
    observedGeneration: set.metadata.generation ?? 0,
    replicas: active.length,
    fullyLabeledReplicas: count(active, ({ metadata }) => selects({ matchLabels }, metadata.labels)),
    readyReplicas: count(active, isReady),
    availableReplicas: count(active, (pod) => isAvailable(pod, set, wall)),
    terminatingReplicas: count(pods, (pod) => isDeleting(pod) && !isTerminal(pod)),
  };
}
