import { mapDifference, mapGet } from "../../models/kernel/index.ts";
import type { KubeletState, PodWorker } from "../../models/kubelet/types.ts";
import type { Uid } from "../../models/machinery/kinds/index.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { requestOf } from "../cluster/objects.ts";
import { isBeingEvicted, isCritical, podText } from "./kubelet/pods.ts";
import { workersOf } from "./kubelet/resources.ts";

export const evictionTakesTheFirst: ClusterProperty = {
  id: "node/eviction-takes-the-first",
  kind: "always",
  components: ["kubelet"],
  summary:
    "A kubelet short of memory evicts one pod at a time: those above their requests first, then by priority, then by excess.",
  source: "kubernetes pkg/kubelet/eviction/helpers.go, rankMemoryPressure: exceedMemoryRequests, priority, memory",
  monitor(context) {
    return {
      concerns: { changes: ["workers"], messages: [], notes: [] },
      onStep({ id }, before, after) {
        if (after.kind !== "kubelet" || (before as KubeletState).workers === after.workers) return;
        const victims: PodWorker[] = [];
        mapDifference((before as KubeletState).workers, after.workers, (_, old, now) => {
          if (now?.cause === "evicted" && old?.phase === "sync") victims.push(now);
        });
        const [victim] = victims;
        if (victim === undefined) return;
        const known = before as KubeletState;
        const other = victims.length > 1 ? victims[1]! : workersOf(known).find(isBeingEvicted);
        if (other !== undefined) {
          context.violate(`${id} evicts ${podText(victim)} while ${podText(other)} is being evicted`, {});
          return;
        }
        const first = firstOf(known, victim.uid);
        if (first !== undefined)
          context.violate(`${id} evicts ${podText(victim)} before ${podText(first)}`, {
            evicted: rankOf(known, victim),
            first: rankOf(known, first),
          });
      },
    };
  },
};

/**
 * Returns a pod that the kubelet should have evicted under memory pressure before the one with this UID, or undefined
 * if there is none.
 */
function firstOf(kubelet: KubeletState, uid: Uid): PodWorker | undefined {
  const victim = rankOf(kubelet, mapGet(kubelet.workers, uid)!);
  return workersOf(kubelet).find((worker) => {
    if (worker.uid === uid || worker.phase !== "sync" || worker.source !== "api") return false;
    return !isCritical(worker.pod) && isBefore(rankOf(kubelet, worker), victim);
  });
}

interface Rank {
  readonly priority: number;
  /** The memory that the pod uses above its request. */
  readonly aboveBytes: number;
}

function rankOf({ runtime }: KubeletState, worker: PodWorker): Rank {
  let used = 0;
  for (const { memoryBytes } of mapGet(runtime.pods, worker.uid)?.containers ?? []) used += memoryBytes;
  return { priority: worker.pod.spec.priority ?? 0, aboveBytes: used - requestOf(worker.pod, "memory") };
}

function isBefore(one: Rank, other: Rank): boolean {
  const a = one.aboveBytes > 0;
  const b = other.aboveBytes > 0;
  if (a !== b) return a;
  if (one.priority !== other.priority) return one.priority < other.priority;
  return one.aboveBytes > other.aboveBytes;
}
