import { type Micros, mapEach, mapGet, mapHas } from "../../models/kernel/index.ts";
import type { PodWorker } from "../../models/kubelet/types.ts";
import type { Pod } from "../../models/machinery/kinds/index.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { containersOf, isSidecar } from "../cluster/containers.ts";
import { cachedObject } from "../cluster/informers.ts";
import { isDeleting, isTerminal, microsOf, same } from "../cluster/objects.ts";
import {
  containerText,
  isInit,
  mustRestartAll,
  newest,
  podText,
  runsToEnd,
  SECOND_US,
  showsEnd,
} from "./kubelet/pods.ts";
import type { KubeletView } from "./kubelet/view.ts";
import { watchKubelets } from "./kubelet/watch.ts";

const REASONS = {
  image: "new image",
  liveness: "liveness probe",
  startup: "startup probe",
  postStart: "failed postStart hook",
} as const;

export const stopsAreNotLate: ClusterProperty = {
  id: "node/stops-are-not-late",
  kind: "always",
  components: ["kubelet"],
  summary:
    "A kubelet at once stops pods that are deleted, finished or past their deadline, and containers with a new image, failed probes or a failed hook, and soon removes what is left. It notices each change of a pod, and gives up a call at its timeout.",
  source:
    "kubernetes pkg/kubelet/pod_workers.go, UpdatePod; pkg/kubelet/kuberuntime/kuberuntime_manager.go, computePodActions; pkg/kubelet/active_deadline.go; kubelet_pods.go, HandlePodCleanups",
  monitor: (context) =>
    watchKubelets(context, (kubelet) => {
      /** The grace period of the last request to stop each container. */
      const graces = new Map<string, Micros>();
      return {
        asks(_worker, request) {
          if (request.kind === "stopContainer") graces.set(request.containerId, request.graceUs);
        },
        tick() {
          const { runtime, workers } = kubelet.state;
          if (!runtime.isSynced || kubelet.pods?.synced !== true) return;
          mapEach(runtime.pods, "", null, (_, uid) => {
            if (!mapHas(workers, uid) && hasStayed(kubelet, uid, 1))
              kubelet.violate(`leaves alone the containers of UID ${uid}, which has no pod`);
          });
        },
        tickOf(worker) {
          const undone =
            ignoredChange(kubelet, worker) ??
            overdueCall(kubelet, worker, graces) ??
            (worker.phase === "sync" ? undoneWhileActive(kubelet, worker) : undoneLater(kubelet, worker));
          if (undone !== null) kubelet.violate(`does not ${undone}`, worker);
        },
      };
    }),
};

/**
 * Describes a change of a pod that the informer shows and its worker lacks, or returns null. The other properties read
 * the worker's copy of the pod, and so would agree with a kubelet that ignores the change.
 */
function ignoredChange({ state }: KubeletView, worker: PodWorker): string | null {
  const { pod, namespace, name, uid, phase } = worker;
  const cached = cachedObject(state, "pods", `${namespace}/${name}`) as Pod | null;
  if (cached === pod || cached?.metadata.uid !== uid || phase === "terminated") return null;
  if (cached.metadata.deletionGracePeriodSeconds !== pod.metadata.deletionGracePeriodSeconds)
    return `notice the new grace period of ${podText(worker)}`;
  const isSame = same(cached.spec, pod.spec) && same(cached.status?.conditions, pod.status?.conditions);
  return isSame ? null : `notice the change of ${podText(worker)}`;
}

/**
 * Describes a call for which a worker waits beyond its timeout, or returns null. The other properties demand nothing of
 * a worker that waits. Hooks have limits of their own.
 */
function overdueCall(kubelet: KubeletView, worker: PodWorker, graces: ReadonlyMap<string, Micros>): string | null {
  for (const id of worker.calls) {
    const { what, about = "" } = mapGet(kubelet.state.calls, id) ?? {};
    if (what === undefined) return `go on with ${podText(worker)} after its call has ended`;
    if (what === "postStart" || what === "preStop") continue;
    const graceUs = what === "stopContainer" ? (graces.get(about) ?? 0) : 0;
    if (kubelet.heldUs(`call ${id}`) > kubelet.config.runtimeRequestTimeoutUs + graceUs)
      return `give up the call ${what} for ${podText(worker)} after its timeout`;
  }
  return null;
}

/**
 * Whether something that the kubelet should clean up, identified by `what`, has remained for more than `rounds`
 * housekeeping periods, while the kubelet had a current view of its runtime.
 */
function hasStayed(kubelet: KubeletView, what: string, rounds: number): boolean {
  const us = Math.min(kubelet.heldUs(`${what} stays`), kubelet.now - kubelet.syncedNow);
  return us > rounds * kubelet.config.housekeepingUs + SECOND_US;
}

function undoneWhileActive(kubelet: KubeletView, worker: PodWorker): string | null {
  const pod = cachedObject(kubelet.state, "pods", `${worker.namespace}/${worker.name}`) as Pod | null;
  if (pod?.metadata.uid !== worker.uid || isDeleting(pod) || isTerminal(pod))
    return `terminate ${podText(worker)}, which the API shows as deleted or ended`;
  if (!kubelet.isIdle(worker)) return null;
  const { spec } = pod;
  const status = kubelet.statusOf(worker);
  if (spec.activeDeadlineSeconds !== undefined && status?.startTime !== undefined && !kubelet.hasJumped)
    if (kubelet.wall - microsOf(status.startTime) > spec.activeDeadlineSeconds * SECOND_US)
      return `terminate ${podText(worker)}, which is past its deadline`;
  const snapshot = kubelet.snapshot(worker);
  if (mustRestartAll(spec, snapshot)) return `restart all containers of ${podText(worker)}`;
  if (showsEnd(spec, status) && status?.phase !== "Pending") return `terminate ${podText(worker)}, which has finished`;
  for (const container of containersOf(spec)) {
    const real = newest(snapshot, container.name);
    const why = real?.state === "running" && !runsToEnd(spec, container) ? kubelet.whyKill(container, real) : null;
    if (why !== null) return `stop ${containerText(worker, container.name)} for its ${REASONS[why]}`;
  }
  return null;
}

function undoneLater(kubelet: KubeletView, worker: PodWorker): string | null {
  if (!kubelet.state.runtime.isSynced) return null;
  // Only sidecars wait for other containers.
  for (const spec of worker.phase === "terminating" ? containersOf(worker.pod.spec) : []) {
    const real = newest(kubelet.snapshot(worker), spec.name);
    const waits = isInit(worker.pod.spec, spec) && isSidecar(spec);
    if (!waits && real?.state === "running" && kubelet.callAbout(worker, real.id) === undefined)
      return `stop ${containerText(worker, spec.name)} together with the others`;
  }
  if (worker.calls.length > 0) return null;
  if (worker.phase === "terminating") return `go on with the termination of ${podText(worker)}`;
  // Allow two rounds of housekeeping: the first removes the sandboxes, and the second removes the worker.
  const isLeft =
    !kubelet.isInApi(worker) && hasStayed(kubelet, `${worker.uid} ${kubelet.snapshot(worker).sandboxes.length}`, 2);
  return isLeft ? `remove what is left of ${podText(worker)}` : null;
}
