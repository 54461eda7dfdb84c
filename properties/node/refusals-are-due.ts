import { mapDifference, mapEach, mapGet } from "../../models/kernel/index.ts";
import type { KubeletState, PodWorker } from "../../models/kubelet/types.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { isTerminal, quantityOf, requestOf } from "../cluster/objects.ts";
import { runningLedgerOf } from "../cluster/running.ts";

export const refusalsAreDue: ClusterProperty = {
  id: "node/refusals-are-due",
  kind: "always",
  summary: "A kubelet refuses a pod for lack of CPU or memory only if its other pods leave too little.",
  source: "kubernetes pkg/kubelet/kubelet_pods.go, filterOutInactivePods; kubernetes#105523",
  monitor(context) {
    const running = runningLedgerOf(context);
    return running.with({
      concerns: { changes: ["workers"], messages: [], notes: [] },
      onStep({ id }, before, after) {
        if (after.kind !== "kubelet" || (before as KubeletState).workers === after.workers) return;
        mapDifference((before as KubeletState).workers, after.workers, (uid, old, now) => {
          const resource = /^OutOf(cpu|memory)$/.exec(now?.verdict?.reason ?? "")?.[1];
          if (old !== undefined || now?.cause !== "rejected" || resource === undefined) return;
          let requested = requestOf(now.pod, resource);
          mapEach(after.workers, "", null, (other) => {
            const isEnding = mapGet((before as KubeletState).workers, other.uid)?.phase === "terminating";
            if (other.uid !== uid && (isEnding || holds(other) || hasSandbox(after, other)))
              requested += requestOf(other.pod, resource);
          });
          const available = after.config.allocatable[resource];
          if (available === undefined || requested > quantityOf(available) * (1 + 1e-9)) return;
          context.violate(
            `${id} refuses pod ${now.namespace}/${now.name} for lack of ${resource}, but all its pods together request ${requested}, and it has ${available}`,
            { uid },
          );
        });
      },
    });
    /** Whether a pod holds resources: it may run, or some of its containers still do. */
    function holds({ uid, source, cause, pod }: PodWorker): boolean {
      return source === "api" && ((cause !== "rejected" && !isTerminal(pod)) || running.of(uid).length > 0);
    }
  },
};

function hasSandbox({ runtime }: KubeletState, { uid }: PodWorker): boolean {
  return mapGet(runtime.pods, uid)?.sandboxes.some(({ state }) => state === "ready") === true;
}
