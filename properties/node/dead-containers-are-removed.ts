import type { PodWorker } from "../../models/kubelet/types.ts";
import type { RuntimeContainer } from "../../models/runtime/types.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { containerText, currentSandbox, mustRestartAll, newest, podText } from "./kubelet/pods.ts";
import type { KubeletView } from "./kubelet/view.ts";
import { watchKubelets } from "./kubelet/watch.ts";

/**
 * Checks which dead containers a kubelet removes. It must keep the newest one of each name, which tells it whether to
 * restart that container or, with a restart rule, all containers.
 */
export const deadContainersAreRemoved: ClusterProperty = {
  id: "node/dead-containers-are-removed",
  kind: "always",
  components: ["kubelet"],
  summary:
    "A kubelet keeps the newest dead container of each name and removes older ones, and old sandboxes without containers; to restart all containers, it removes the cause last.",
  source:
    "kubernetes pkg/kubelet/kuberuntime/kuberuntime_gc.go, evictContainers: MaxPerPodContainer; kuberuntime_manager.go, getContainersToReset",
  monitor: (context) =>
    watchKubelets(context, (kubelet) => ({
      asks(worker, request) {
        if (request.kind === "removeContainer") {
          const real = kubelet.real(worker.uid, request.containerId);
          const wrong = real && whyNeeded(kubelet, worker, real);
          if (real && wrong) kubelet.violate(`removes ${containerText(worker, real.container)} ${wrong}`, worker);
        }
        if (request.kind !== "removePodSandbox" || worker.isRemoved) return;
        if (kubelet.snapshot(worker).containers.some(({ sandboxId }) => sandboxId === request.sandboxId))
          kubelet.violate(`removes a sandbox with containers of ${podText(worker)}, which still exists`, worker);
      },
      tickOf(worker) {
        const snapshot = kubelet.snapshot(worker);
        const { containers, sandboxes } = snapshot;
        if (worker.phase !== "sync" || containers.length + sandboxes.length < 3 || !kubelet.isIdle(worker)) return;
        const runs = worker.pod.spec.containers.some(({ name }) => newest(snapshot, name)?.state === "running");
        if (!runs || currentSandbox(snapshot) === undefined) return;
        const old = containers.find((one) => isSuperseded(containers, one));
        if (old !== undefined) kubelet.violate(`keeps an old dead ${containerText(worker, old.container)}`, worker);
        if (sandboxes.some(({ id }, at) => at > 0 && !containers.some(({ sandboxId }) => sandboxId === id)))
          kubelet.violate(`keeps an old sandbox of ${podText(worker)}, which has no containers`, worker);
      },
    })),
};

function isSuperseded(containers: readonly RuntimeContainer[], real: RuntimeContainer): boolean {
  const dead = containers.filter(({ container, state }) => container === real.container && state !== "running");
  return dead.includes(real) && dead.at(-1) !== real;
}

function whyNeeded(kubelet: KubeletView, worker: PodWorker, real: RuntimeContainer): string | null {
  const { spec } = worker.pod;
  const snapshot = kubelet.snapshot(worker);
  if (!mustRestartAll(spec, snapshot))
    return isSuperseded(snapshot.containers, real) ? null : "although no newer one has ended";
  const containers = snapshot.containers.filter((one) => one !== real);
  const isForgotten = containers.length > 0 && !mustRestartAll(spec, { ...snapshot, containers });
  return isForgotten ? "before the others that it restarts" : null;
}
