import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { isBeingEvicted, isCritical, podText } from "./kubelet/pods.ts";
import { workersOf } from "./kubelet/resources.ts";
import { watchKubelets } from "./kubelet/watch.ts";

export const evictionsAreDue: ClusterProperty = {
  id: "node/evictions-are-due",
  kind: "always",
  components: ["kubelet"],
  summary:
    "A kubelet evicts a pod within one round if memory is below the threshold, only then, and never a critical pod.",
  source:
    "kubernetes concepts, Node-pressure Eviction: hard eviction thresholds, eviction monitoring interval; pkg/kubelet/eviction/eviction_manager.go, synchronize, evictPod",
  monitor: (context) =>
    watchKubelets(context, (kubelet) => {
      /** When the kubelet last chose a pod to evict, or when an evicted pod last stopped. */
      let victimNow = -Infinity;
      return {
        changed(worker, old) {
          if (worker.cause !== "evicted" || old?.phase === worker.phase) return;
          victimNow = kubelet.now;
          if (old?.phase !== "sync") return;
          if (isCritical(worker.pod)) kubelet.violate(`evicts critical ${podText(worker)}`, worker);
          if (kubelet.shortNow === Infinity) kubelet.violate(`evicts ${podText(worker)} with enough memory`, worker);
        },
        tick() {
          const { now, shortNow, syncedNow, config, state } = kubelet;
          const sinceNow = now - config.evictionUs;
          if (Math.max(shortNow, syncedNow, victimNow) >= sinceNow) return;
          const workers = workersOf(state);
          const candidate = workers.findLast(
            (one) => one.phase === "sync" && one.addedNow < sinceNow && !isCritical(one.pod),
          );
          if (candidate !== undefined && !workers.some(isBeingEvicted))
            kubelet.violate(`is short of memory, and does not evict ${podText(candidate)}`);
        },
      };
    }),
};
