import { mapGet } from "../../models/kernel/index.ts";
import type { PodWorker } from "../../models/kubelet/types.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { podText } from "./kubelet/pods.ts";
import { lacking, othersThan } from "./kubelet/resources.ts";
import type { KubeletView } from "./kubelet/view.ts";
import { watchKubelets } from "./kubelet/watch.ts";

/**
 * Checks that a kubelet admits a pod only if it fits. This property checks the admission decision;
 * `node/running-pods-fit` checks the pods that actually run.
 */
export const admittedPodsFit: ClusterProperty = {
  id: "node/admitted-pods-fit",
  kind: "always",
  components: ["kubelet"],
  summary:
    "A kubelet admits a pod only if it fits beside all pods that may still run, apart from those that it preempts.",
  source:
    "kubernetes pkg/kubelet/lifecycle/predicate.go, Admit; kubelet_pods.go, filterOutInactivePods; kubernetes#106884",
  monitor: (context) =>
    watchKubelets(context, (kubelet) => ({
      changed(worker, old) {
        if (old !== undefined || worker.phase !== "sync") return;
        const holders = othersThan(kubelet, worker).filter((other) => mustHold(kubelet, other));
        const [resource] = lacking(kubelet, worker, holders);
        if (resource !== undefined)
          kubelet.violate(`admits ${podText(worker)}, but its other pods leave too little of ${resource}`, worker);
      },
    })),
};

/**
 * Whether the kubelet must count a pod's requests as in use: the pod has held its resources throughout the latest step,
 * or since it was admitted in that step.
 */
function mustHold({ before }: KubeletView, { uid, phase, cause, isRemoved }: PodWorker): boolean {
  if (phase === "sync") return true;
  const old = mapGet(before.workers, uid);
  if (old === undefined || old.phase === "terminated" || isRemoved) return false;
  return cause === "preempted" ? old.phase === "terminating" : cause !== "rejected" && cause !== "terminal";
}
