import type { PodWorker } from "../../models/kubelet/types.ts";
import type { Container } from "../../models/machinery/kinds/index.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { restartsAfter } from "../cluster/containers.ts";
import { isDeleting, isTerminal, microsOf } from "../cluster/objects.ts";
import {
  containerText,
  currentSandbox,
  mustRestartAll,
  newest,
  podText,
  runsToEnd,
  SECOND_US,
  showsEnd,
} from "./kubelet/pods.ts";
import type { KubeletView } from "./kubelet/view.ts";
import { watchKubelets } from "./kubelet/watch.ts";

/**
 * Checks that a kubelet stops pods and containers only for a valid reason. Separate properties check evictions,
 * preemptions and rejections.
 */
export const stopsHaveAReason: ClusterProperty = {
  id: "node/stops-have-a-reason",
  kind: "always",
  components: ["kubelet"],
  summary:
    "A kubelet stops a pod only if it is deleted, finished or past its deadline, and a single container only for a new image, a failed hook or enough failed probes.",
  source:
    "kubernetes pkg/kubelet/pod_workers.go, UpdatePod; pkg/kubelet/kuberuntime/kuberuntime_manager.go, computePodActions; pkg/kubelet/active_deadline.go; HandlePodCleanups",
  monitor: (context) =>
    watchKubelets(context, (kubelet) => {
      const stopping = new Set<string>();
      return {
        changed(worker, old) {
          const isLate = worker.verdict?.reason === "DeadlineExceeded" && old?.verdict !== worker.verdict;
          const deadlineUs = (worker.pod.spec.activeDeadlineSeconds ?? Infinity) * SECOND_US;
          if (isLate && kubelet.wall - microsOf(worker.startTime) < deadlineUs)
            kubelet.violate(`fails ${podText(worker)} before its deadline`, worker);
          if (worker.phase !== "sync" && (old?.phase ?? "sync") === "sync" && !mayTerminate(kubelet, worker))
            kubelet.violate(`terminates ${podText(worker)} without a reason`, worker);
        },
        began(worker, { what, about }) {
          if (what === "stopPodSandbox" || what === "removePodSandbox") {
            const running = kubelet.snapshot(worker).containers.find((one) => one.state === "running");
            if (running?.sandboxId === about)
              kubelet.violate(`ends the sandbox of ${containerText(worker, running.container)}, which runs`, worker);
            if (
              worker.phase === "sync" &&
              about === currentSandbox(kubelet.snapshot(worker))?.id &&
              !mayStopAll(kubelet, worker)
            )
              kubelet.violate(`ends the sandbox of ${podText(worker)} without a reason`, worker);
          }
          if ((what !== "preStop" && what !== "stopContainer") || worker.phase !== "sync" || stopping.has(about))
            return;
          stopping.add(about);
          const found = kubelet.containerOf(worker, about);
          if (found && kubelet.whyKill(found.spec, found.real) === null && !mayStopAll(kubelet, worker))
            kubelet.violate(`stops ${containerText(worker, found.spec.name)} without a reason`, worker);
        },
      };
    }),
};

function mayTerminate(kubelet: KubeletView, worker: PodWorker): boolean {
  const { pod, verdict } = worker;
  if (verdict !== null || isDeleting(pod) || isTerminal(pod)) return true;
  if (!kubelet.isInApi(worker)) return kubelet.pods?.synced === true;
  const status = kubelet.statusOf(worker);
  const isLost = status?.containerStatuses?.some(({ state }) => state?.terminated?.reason === "ContainerStatusUnknown");
  return showsEnd(pod.spec, status) || isLost === true;
}

/**
 * Whether the kubelet may stop all of a pod's containers together: the pod needs another sandbox, all its containers
 * must restart, or none is left to run.
 */
function mayStopAll(kubelet: KubeletView, worker: PodWorker): boolean {
  const { spec } = worker.pod;
  const snapshot = kubelet.snapshot(worker);
  if (currentSandbox(snapshot) === undefined || mustRestartAll(spec, snapshot)) return true;
  const endOf = (container: Container): "final" | "restarts" | null => {
    const real = newest(snapshot, container.name);
    if (real?.state === "exited") return restartsAfter(spec, container, real.exitCode) ? "restarts" : "final";
    const why = real?.state === "running" ? kubelet.whyKill(container, real) : null;
    if (why === null) return null;
    return why !== "image" && (container.restartPolicy ?? spec.restartPolicy) === "Never" ? "final" : "restarts";
  };
  const hasFailed = (init: Container) =>
    runsToEnd(spec, init) && endOf(init) === "final" && newest(snapshot, init.name)?.exitCode !== 0;
  if (spec.initContainers?.some(hasFailed) || spec.containers.every((one) => endOf(one) === "final")) return true;
  return kubelet.state.runtime.restartUnit === "pod" && spec.containers.some((one) => endOf(one) !== null);
}
