import type { PodWorker } from "../../models/kubelet/types.ts";
import type { CriRequest } from "../../models/runtime/types.ts";
import { describeMismatch, findMismatch } from "../../src/engine/checkers/mismatch.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { containerText, hostPortsOf, isRunning, newest, podText, statusNamed } from "./kubelet/pods.ts";
import type { KubeletView } from "./kubelet/view.ts";
import { type KubeletListener, watchKubelets } from "./kubelet/watch.ts";

export const attemptsAreCounted: ClusterProperty = {
  id: "node/attempts-are-counted",
  kind: "always",
  components: ["kubelet"],
  summary:
    "Each new container or sandbox has the next attempt number, and a pod gets a sandbox only with its network and ports, and when nothing of the old one runs.",
  source:
    "kubernetes pkg/kubelet/kuberuntime/kuberuntime_container.go, startContainer: restartCount; util/util.go, PodSandboxChanged; pkg/kubelet/kubelet.go, SyncPod: networkErrors",
  monitor: (context) => watchKubelets(context, listen),
};

function listen(kubelet: KubeletView): KubeletListener {
  /**
   * For each pod and container name, the last attempt that has started. It is kept even after its container was
   * removed.
   */
  const started = new Map<string, number>();
  return {
    ended(request, { kind }) {
      if (request.kind !== "startContainer" || kind !== "done") return;
      const real = kubelet.real(request.podUid, request.containerId);
      if (real !== undefined) started.set(`${request.podUid} ${real.container}`, real.attempt);
    },
    asks(worker, request) {
      if (request.kind === "runPodSandbox") {
        const wrong = wrongSandbox(kubelet, worker, request);
        if (wrong !== null) kubelet.violate(`makes a sandbox for ${podText(worker)} ${wrong}`, worker);
      }
      if (request.kind !== "createContainer") return;
      const { container, attempt } = request;
      const isNew = attempt > (started.get(`${worker.uid} ${container}`) ?? -1);
      if (!isNew || !attemptsDue(kubelet, worker, container).includes(attempt))
        kubelet.violate(`creates ${containerText(worker, container)} as attempt ${attempt}`, worker);
    },
  };
}

function wrongSandbox(
  kubelet: KubeletView,
  worker: PodWorker,
  { attempt, hostNetwork, hostPorts }: CriRequest & { readonly kind: "runPodSandbox" },
): string | null {
  const snapshot = kubelet.snapshot(worker);
  if (isRunning(snapshot)) return "while the old one runs";
  const next = (snapshot.sandboxes[0]?.attempt ?? -1) + 1;
  if (attempt !== next) return `with the wrong ${describeMismatch("attempt", next, attempt)}`;
  if (hostNetwork !== (worker.pod.spec.hostNetwork === true))
    return `with the wrong ${describeMismatch("hostNetwork", !hostNetwork, hostNetwork)}`;
  const ports = hostNetwork ? wrongPorts(worker, hostPorts) : null;
  if (ports !== null) return `with the wrong ${ports}`;
  return hostNetwork || kubelet.state.runtime.podCIDR !== "" ? null : "before its node has a network";
}

function wrongPorts({ pod }: PodWorker, ports: readonly number[]): string | null {
  const declared = hostPortsOf(pod.spec).map(({ hostPort }) => hostPort);
  return findMismatch("hostPorts", declared.toSorted(), ports.toSorted());
}

/**
 * Returns the acceptable attempt numbers for the next container of this name. There can be two: if the runtime has lost
 * the previous container, the status may already count the restart.
 */
function attemptsDue(kubelet: KubeletView, worker: PodWorker, name: string): readonly number[] {
  const status = kubelet.statusOf(worker) ?? worker.pod.status;
  const { restartCount = 0, state, lastState } = statusNamed(status, name) ?? {};
  const real = newest(kubelet.snapshot(worker), name);
  if (real !== undefined) return [Math.max(real.attempt, restartCount) + 1];
  if ((state?.running ?? state?.terminated) !== undefined) return [restartCount + 1];
  return lastState?.terminated === undefined ? [restartCount] : [restartCount, restartCount + 1];
}
