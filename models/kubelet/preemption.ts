/**
 * Selects the pods to preempt so that a critical pod fits on the node (kubernetes
 * pkg/kubelet/preemption/preemption.go).
 */
import { mapEach } from "../kernel/index.ts";
import type { Pod } from "../machinery/kinds/index.ts";
import { type PodRequests, qosClass } from "../machinery/pods.ts";
import { amountOf, type Shortage, shortagesOf } from "./admission.ts";
import { CRITICAL_PRIORITY } from "./priority.ts";
import type { KubeletTurn } from "./turn.ts";
import type { PodWorker } from "./types.ts";

/** The amount of one resource that a node must free by preemption before a critical pod fits. */
type Need = Pick<Shortage, "resource" | "missing">;

/**
 * Returns the pods to preempt so that `pod` fits, as few as possible: BestEffort pods first, then Burstable, then
 * Guaranteed (getPodsToPreempt). Returns null if the pod would not fit even after preempting all candidates.
 */
export function victimsFor(turn: KubeletTurn, pod: Pod): readonly PodWorker[] | null {
  const needs: readonly Need[] = shortagesOf(turn, pod);
  const byClass: Record<ReturnType<typeof qosClass>, PodWorker[]> = { BestEffort: [], Burstable: [], Guaranteed: [] };
  mapEach(turn.state.workers, "", null, (worker) => {
    if (worker.source === "api" && worker.phase === "sync" && isPreemptable(pod, worker.pod))
      byClass[qosClass(worker.pod)].push(worker);
  });
  const { BestEffort: bestEffort, Burstable: burstable, Guaranteed: guaranteed } = byClass;
  if (without(needs, [...bestEffort, ...burstable, ...guaranteed]).length > 0) return null;
  const fromGuaranteed = nearest(guaranteed, without(needs, [...bestEffort, ...burstable]));
  const fromBurstable = nearest(burstable, without(needs, [...bestEffort, ...fromGuaranteed]));
  const fromBestEffort = nearest(bestEffort, without(needs, [...fromBurstable, ...fromGuaranteed]));
  return [...fromBestEffort, ...fromBurstable, ...fromGuaranteed];
}

/**
 * Whether `preemptor` may preempt the other pod: the other pod is not critical, or has a lower priority
 * (pkg/kubelet/types/pod_update.go, Preemptable).
 */
function isPreemptable(preemptor: Pod, { spec: { priority = 0 } }: Pod): boolean {
  return priority < CRITICAL_PRIORITY || (preemptor.spec.priority ?? 0) > priority;
}

/** Returns the resources that are still missing after the given pods have terminated. */
function without(needs: readonly Need[], workers: readonly PodWorker[]): readonly Need[] {
  return needs.flatMap(({ resource, missing }) => {
    const left = workers.reduce((sum, { requests }) => sum - amountOf(requests, resource), missing);
    return left > 0 ? [{ resource, missing: left }] : [];
  });
}

/**
 * Picks victims one at a time until nothing is missing: the pod that leaves the smallest shortage, and among equals the
 * pod with the smallest requests (getPodsToPreemptByDistance).
 */
function nearest(workers: readonly PodWorker[], wanted: readonly Need[]): readonly PodWorker[] {
  const chosen: PodWorker[] = [];
  let needs = wanted;
  while (needs.length > 0) {
    let best: PodWorker | null = null;
    for (const worker of workers)
      if (!chosen.includes(worker) && (best === null || isNearer(needs, worker, best))) best = worker;
    if (best === null) break;
    chosen.push(best);
    needs = without(needs, [best]);
  }
  return chosen;
}

function isNearer(needs: readonly Need[], one: PodWorker, other: PodWorker): boolean {
  const difference = distance(needs, one) - distance(needs, other);
  return difference === 0 ? isSmaller(one.requests, other.requests) : difference < 0;
}

function distance(needs: readonly Need[], { requests }: PodWorker): number {
  return needs.reduce((sum, { resource, missing }) => {
    const left = Math.max(0, missing - amountOf(requests, resource)) / missing;
    return sum + left * left;
  }, 0);
}

/**
 * Whether the first pod requests less than the second, for choosing a preemption victim. Memory is compared first, then
 * CPU. If both are equal, the first argument, which is the later pod, counts as smaller (smallerResourceRequest).
 */
function isSmaller(one: PodRequests, other: PodRequests): boolean {
  if (one.memoryBytes !== other.memoryBytes) return one.memoryBytes < other.memoryBytes;
  return one.milliCpu <= other.milliCpu;
}
