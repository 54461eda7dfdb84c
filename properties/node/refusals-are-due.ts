import { mapGet } from "../../models/kernel/index.ts";
import type { PodWorker } from "../../models/kubelet/types.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { isTerminal } from "../cluster/objects.ts";
import { isRunning, podText } from "./kubelet/pods.ts";
import { lacking, othersThan } from "./kubelet/resources.ts";
import type { KubeletView } from "./kubelet/view.ts";
import { watchKubelets } from "./kubelet/watch.ts";

export const refusalsAreDue: ClusterProperty = {
  id: "node/refusals-are-due",
  kind: "always",
  components: ["kubelet"],
  summary:
    "A kubelet refuses a pod for lack of a resource only if its other pods leave too little; after a restart, only if its older and its running pods do.",
  source:
    "kubernetes pkg/kubelet/kubelet_pods.go, filterOutInactivePods; kubelet.go, HandlePodAdditions; kubernetes#105523",
  monitor: (context) =>
    watchKubelets(context, (kubelet) => ({
      changed(worker, old) {
        if (old !== undefined || worker.cause !== "rejected") return;
        const resource = /^OutOf(.+)$/.exec(worker.verdict?.reason ?? "")?.[1];
        if (resource === undefined) return;
        const holders = othersThan(kubelet, worker).filter((other) => mayHold(kubelet, other, worker));
        if (!lacking(kubelet, worker, holders).includes(resource))
          kubelet.violate(
            `refuses ${podText(worker)} for lack of ${resource}, but its other pods leave enough`,
            worker,
          );
      },
    })),
};

/**
 * Whether the kubelet may still have counted the resources of the pod `other` as in use when it decided on admitting
 * the pod `arrived` in its latest step. That is so if `other` was allowed to run, or was still running.
 */
export function mayHold(kubelet: KubeletView, other: PodWorker, arrived: PodWorker): boolean {
  const { before } = kubelet;
  const old = mapGet(before.workers, other.uid);
  if (other.source === "runtime" || old?.phase === "terminated" || old?.isRemoved) return false;
  const isFirstList = before.api.informers.some(({ spec, synced }) => spec.resource === "pods" && !synced);
  // A newer pod that already runs uses its resources, in whatever order a restarted kubelet admits its pods.
  if (isFirstList && createdAt(other) > createdAt(arrived)) return isRunning(kubelet.snapshot(other));
  const hasEnded = old === undefined ? isFirstList && isTerminal(other.pod) : old.cause === "terminal";
  if (!hasEnded && other.cause !== "rejected") return true;
  return isRunning(kubelet.snapshot(other));
}

function createdAt({ pod }: PodWorker): string {
  return pod.metadata.creationTimestamp ?? "";
}
