import { mapGet } from "../../models/kernel/index.ts";
import type { PodWorker } from "../../models/kubelet/types.ts";
import type { Container, Uid } from "../../models/machinery/kinds/index.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { containersOf, isSidecar, restartsAfter } from "../cluster/containers.ts";
import { containerText, isInit, newest, runsToEnd, SECOND_US } from "./kubelet/pods.ts";
import type { KubeletView } from "./kubelet/view.ts";
import { watchKubelets } from "./kubelet/watch.ts";

/**
 * Checks that init containers, sidecars and main containers start in order. Each sandbox is initialized only once, so a
 * sidecar that exits later does not block the containers after it.
 */
export const containersStartInOrder: ClusterProperty = {
  id: "node/containers-start-in-order",
  kind: "always",
  components: ["kubelet"],
  summary:
    "A container is created after the init containers before it have succeeded, the sidecars have started, and their postStart hooks have ended.",
  source:
    'kubernetes concepts, Init Containers: "Each init container must complete successfully before the next one starts"; Sidecar Containers; pkg/kubelet/kuberuntime/kuberuntime_container.go, computeInitContainerActions',
  monitor: (context) =>
    watchKubelets(context, (kubelet) => {
      /**
       * For each sandbox that this kubelet has made, the names of the containers that have passed a startup probe. In
       * other sandboxes, an earlier kubelet may have probed them.
       */
      const started = new Map<string, Set<string>>();
      return {
        asks(worker, request) {
          if (request.kind !== "createContainer") return;
          const wrong = whyNot(kubelet, worker, request.container, request.sandboxId, started.get(request.sandboxId));
          if (wrong !== null) kubelet.violate(`creates ${containerText(worker, request.container)} ${wrong}`, worker);
        },
        ended(request, outcome) {
          if (outcome.kind === "sandbox") started.set(outcome.sandboxId, new Set());
          if (request.kind === "startContainer" && outcome.kind === "done")
            checkPostStart(kubelet, request.podUid, request.containerId);
          if (request.kind !== "probe" || request.probe !== "startup") return;
          const real = kubelet.real(request.podUid, request.containerId);
          if (real && outcome.kind === "probed" && outcome.success) started.get(real.sandboxId)?.add(real.container);
        },
      };
    }),
};

/**
 * Checks that the kubelet runs a container's postStart hook. The hook must begin in the step in which the runtime
 * confirms the start, and must have no time limit.
 */
function checkPostStart(kubelet: KubeletView, uid: Uid, containerId: string): void {
  const worker = mapGet(kubelet.state.workers, uid);
  const found = worker?.phase === "sync" ? kubelet.containerOf(worker, containerId) : undefined;
  const hook = found?.spec.lifecycle?.postStart;
  if (worker === undefined || found === undefined || hook === undefined) return;
  const call = kubelet.callAbout(worker, containerId);
  const us = call?.what === "postStart" ? call.deadlineNow - kubelet.now : -1;
  const seconds = hook.tcpSocket === undefined ? hook.sleep?.seconds : 0;
  if (seconds === undefined ? us <= kubelet.config.runtimeRequestTimeoutUs : us !== seconds * SECOND_US)
    kubelet.violate(`does not run the postStart hook of ${containerText(worker, found.spec.name)} to its end`, worker);
}

function whyNot(
  kubelet: KubeletView,
  worker: PodWorker,
  name: string,
  sandboxId: string,
  started: ReadonlySet<string> | undefined,
): string | null {
  if (worker.calls.length > 1) return "while another call or hook of its pod is in progress";
  const { spec } = worker.pod;
  if (spec.initContainers === undefined) return null;
  const snapshot = kubelet.snapshot(worker);
  const all = containersOf(spec);
  const at = all.findIndex((one) => one.name === name);
  const realOf = (container: Container) => newest(snapshot, container.name, sandboxId);
  const container = all[at]!;
  const own = realOf(container);
  const later = isInit(spec, container) ? all.slice(at + 1) : spec.containers;
  const hasGoneOn = later.some((one) => realOf(one) !== undefined);
  if (runsToEnd(spec, container)) {
    const isOver = own?.state === "exited" && (own.exitCode === 0 || !restartsAfter(spec, container, own.exitCode));
    if (isOver || hasGoneOn) return "again in the same sandbox";
  }
  if (hasGoneOn || own !== undefined) return null;
  for (const init of spec.initContainers.slice(0, at)) {
    const real = realOf(init);
    if (real === undefined) return `before ${init.name} has run`;
    if (!isSidecar(init)) {
      if (real.state !== "exited" || real.exitCode !== 0) return `before ${init.name} has succeeded`;
    } else if (init.startupProbe !== undefined && started?.has(init.name) === false && !kubelet.hasJumped)
      return `before ${init.name} has passed its startup probe`;
  }
  return null;
}
