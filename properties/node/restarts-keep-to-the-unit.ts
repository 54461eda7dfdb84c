import { mapGet } from "../../models/kernel/index.ts";
import type { Uid } from "../../models/machinery/kinds/index.ts";
import type { CriRequest, RuntimeState } from "../../models/runtime/types.ts";
import type { ClusterContext, ClusterProcess, ClusterProperty } from "../cluster/cluster-property.ts";
import { realText } from "./kubelet/pods.ts";

/**
 * Checks that docker and containerd restart single containers, and that rkt restarts the whole pod. With docker and
 * containerd, a pod may only get a new sandbox if something other than its kubelet has ended the old one. With rkt,
 * only the main containers restart with their pod.
 */
export const restartsKeepToTheUnit: ClusterProperty = {
  id: "node/restarts-keep-to-the-unit",
  kind: "always",
  components: ["kubelet"],
  summary: "Docker and containerd restart one container and keep the pod's sandbox; rkt restarts the whole pod.",
  source:
    "kubernetes pkg/kubelet/kuberuntime/kuberuntime_manager.go, computePodActions: the sandbox is kept unless it has changed; kubernetes 1.x pkg/kubelet/rkt/rkt.go, SyncPod",
  monitor(context) {
    /**
     * For each host, the pods whose only ready sandbox the kubelet has stopped although they should keep running. A new
     * sandbox for such a pod means that the kubelet has restarted the whole pod.
     */
    const stopped = new Map<string, Set<Uid>>();
    return {
      concerns: { changes: [], messages: ["criCall"], notes: [] },
      onSend(kubelet, _to, message) {
        if (message.kind !== "criCall" || kubelet.state.kind !== "kubelet") return;
        const { request } = message;
        if (!("podUid" in request)) return;
        const runtime = runtimeOf(context, kubelet.host);
        if (runtime === null) return;
        if (runtime.config.runtime === "rkt") checkPodUnit(context, kubelet, runtime, request);
        else checkContainerUnit(context, kubelet, runtime, request, stopped);
      },
    };
  },
};

function checkContainerUnit(
  context: ClusterContext,
  kubelet: ClusterProcess,
  { sandboxes, config }: RuntimeState,
  request: CriRequest & { readonly podUid: Uid },
  stopped: Map<string, Set<Uid>>,
): void {
  if (kubelet.state.kind !== "kubelet") return;
  const { podUid } = request;
  const known = stopped.getOrInsertComputed(kubelet.host, () => new Set());
  if (request.kind === "stopPodSandbox") {
    const ready = sandboxes.filter((one) => one.podUid === podUid && one.state === "ready");
    const isOnly = ready.length === 1 && ready[0]!.id === request.sandboxId;
    if (isOnly && mapGet(kubelet.state.workers, podUid)?.phase === "sync") known.add(podUid);
    else known.delete(podUid);
  } else if (request.kind === "runPodSandbox" && known.delete(podUid) && request.attempt > 0)
    context.violate(
      `${kubelet.id} restarts the whole pod ${request.podNamespace}/${request.podName}, but ${config.runtime} restarts single containers`,
      { uid: podUid, attempt: request.attempt },
    );
}

function checkPodUnit(
  context: ClusterContext,
  kubelet: ClusterProcess,
  { containers }: RuntimeState,
  request: CriRequest,
): void {
  if (request.kind !== "startContainer") return;
  const started = containers.find(({ id }) => id === request.containerId);
  if (started === undefined || kubelet.state.kind !== "kubelet") return;
  const inits = mapGet(kubelet.state.workers, started.podUid)?.pod.spec.initContainers;
  if (inits?.some(({ name }) => name === started.container)) return;
  const before = containers.find(
    ({ id, sandboxId, container, startedAt }) =>
      id !== started.id && sandboxId === started.sandboxId && container === started.container && startedAt > 0,
  );
  if (before === undefined) return;
  context.violate(`${kubelet.id} restarts only ${realText(started)}, but rkt restarts whole pods`, {
    uid: started.podUid,
    attempt: started.attempt,
  });
}

function runtimeOf({ processes }: ClusterContext, host: string): RuntimeState | null {
  for (const process of processes) if (process.host === host && process.state?.kind === "runtime") return process.state;
  return null;
}
