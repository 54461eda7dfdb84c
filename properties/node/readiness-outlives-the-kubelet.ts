import type { PodWorker } from "../../models/kubelet/types.ts";
import type { PodStatus, Uid } from "../../models/machinery/kinds/index.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { containersOf } from "../cluster/containers.ts";
import { isReady } from "../cluster/objects.ts";
import { containerText, newest, statusNamed } from "./kubelet/pods.ts";
import { KEPT_US, type KubeletView } from "./kubelet/view.ts";
import { watchKubelets } from "./kubelet/watch.ts";

/**
 * Checks that a restart of the kubelet does not change the readiness of pods. A container may become unready only
 * because it has stopped, or because its readiness probe has failed often enough. A restart of the kubelet is a valid
 * cause only for containers that had started less than 10 s before, or if the kubelet has not heard that the pod was
 * ready.
 */
export const readinessOutlivesTheKubelet: ClusterProperty = {
  id: "node/readiness-outlives-the-kubelet",
  kind: "always",
  components: ["kubelet"],
  summary: "A restart of its kubelet makes no ready pod unready, and no unready pod ready.",
  source:
    "kubernetes pkg/kubelet/prober/prober_manager.go, setReadyStateOnKubeletRestart: what was ready stays so until a probe says otherwise; KEP-4781, kubernetes#78733, #100277",
  monitor: (context) =>
    watchKubelets(context, (kubelet) => {
      /** The pods that the API has shown as ready. */
      const seenReady = new Set<Uid>();
      return {
        changed({ uid, pod }) {
          if (isReady(pod)) seenReady.add(uid);
        },
        reported(worker, status, old) {
          if (!seenReady.has(worker.uid)) checkUnready(kubelet, worker, status);
          if (worker.phase !== "sync" || (old === undefined && !isReady(worker.pod))) return;
          for (const { name } of containersOf(worker.pod.spec)) {
            const before = statusNamed(old ?? worker.pod.status, name);
            const now = statusNamed(status, name);
            if (before?.ready !== true || now?.ready === true || before.containerID !== now?.containerID) continue;
            const real = newest(kubelet.snapshot(worker), name);
            if (real?.state !== "running" || real.startedAt >= kubelet.state.bootedWall - KEPT_US) continue;
            if (kubelet.probes.of(real.id, "readiness")?.result === false) continue;
            const what = containerText(worker, name);
            kubelet.violate(
              `reports ${what} as not ready, but it was ready and nothing has happened to it since`,
              worker,
            );
          }
        },
      };
    }),
};

/**
 * Checks that, in a pod that the API has not shown as ready, a container with a readiness probe is reported as ready
 * only after passing that probe.
 */
function checkUnready(kubelet: KubeletView, worker: PodWorker, status: PodStatus): void {
  for (const { name, readinessProbe } of containersOf(worker.pod.spec)) {
    if (readinessProbe === undefined || statusNamed(status, name)?.ready !== true) continue;
    const real = newest(kubelet.snapshot(worker), name);
    if (real !== undefined && kubelet.probes.of(real.id, "readiness")?.result !== true)
      kubelet.violate(
        `reports ${containerText(worker, name)} as ready, but neither a probe nor the API says so`,
        worker,
      );
  }
}
