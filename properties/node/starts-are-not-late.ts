import { type Micros, mapGet } from "../../models/kernel/index.ts";
import type { PodWorker } from "../../models/kubelet/types.ts";
import type { Container, Uid } from "../../models/machinery/kinds/index.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { needsOfVariables, needsOfVolumes } from "../cluster/secrets.ts";
import { dueContainers } from "./kubelet/due-containers.ts";
import { backoffUs, containerText, currentSandbox, newest, podText, SECOND_US } from "./kubelet/pods.ts";
import { isListing, unmet } from "./kubelet/secrets.ts";
import type { KubeletView } from "./kubelet/view.ts";
import { type KubeletListener, watchKubelets } from "./kubelet/watch.ts";

/**
 * Checks that the kubelet starts sandboxes and containers as soon as it can. Pods that wait for a network, volumes or
 * Secrets are exempt, and so are containers whose image must not be pulled.
 */
export const startsAreNotLate: ClusterProperty = {
  id: "node/starts-are-not-late",
  kind: "always",
  components: ["kubelet"],
  summary:
    "A sandbox or container that is due is started at once, or when its backoff ends; one that was killed for a new image or a probe is due whatever its exit code.",
  source:
    "kubernetes concepts, Pod Lifecycle: How Pods handle problems with containers, Container restarts; pkg/kubelet/kuberuntime/kuberuntime_manager.go, SyncPod, doBackOff",
  monitor: (context) => watchKubelets(context, listen),
};

function listen(kubelet: KubeletView): KubeletListener {
  const { config } = kubelet;
  /**
   * For each pod, the number of its runtime calls that have failed, and until when the kubelet may wait before it
   * retries.
   */
  const failed = new Map<Uid, { readonly times: number; readonly untilNow: Micros }>();
  /** The number of restarts, by pod and container. */
  const restarts = new Map<string, number>();
  /** By pod: a container that was killed in order to start it again, until the next start begins. */
  const replaced = new Map<Uid, string>();
  const mayWait = (worker: PodWorker, container: Container) => {
    const { name, imagePullPolicy } = container;
    if (imagePullPolicy === "Never" || unmet(kubelet, worker, () => needsOfVariables(container))) return true;
    const real = newest(kubelet.snapshot(worker), name);
    if (real?.state !== "exited") return false;
    // A restart that fails lengthens the backoff too.
    const mayHaveFailed = failed.has(worker.uid) || (config.awaitsSecrets && needsOfVariables(container).length > 0);
    const times = mayHaveFailed ? Infinity : (restarts.get(`${worker.uid} ${name}`) ?? 0);
    const isForgotten = real.finishedAt - real.createdAt > 2 * config.backoffMaxUs && times !== Infinity;
    const waitUs = isForgotten ? 0 : longestBackoffUs(times, config.backoffUs, config.backoffMaxUs);
    return waitUs > 0 && kubelet.wall < real.finishedAt + waitUs;
  };
  return {
    ended(request, { kind }) {
      if (request.kind === "probe" || !("podUid" in request)) return;
      if (request.kind === "stopContainer" && lacksVariables(kubelet, request.podUid, request.containerId)) {
        const stopped = kubelet.real(request.podUid, request.containerId)?.container;
        if (replaced.get(request.podUid) === stopped) replaced.delete(request.podUid);
      }
      if (kind !== "error" && kind !== "timeout" && kind !== "broken") return;
      const { times = 0, untilNow = 0 } = failed.get(request.podUid) ?? {};
      const isPull = request.kind === "pullImage";
      const waitUs = isPull
        ? longestBackoffUs(times + 1, config.imageBackoffUs, config.imageBackoffMaxUs)
        : config.syncBackoffUs;
      failed.set(request.podUid, { times: times + 1, untilNow: Math.max(untilNow, kubelet.now + waitUs) });
    },
    began(worker, { what, about }) {
      if (what === "pullImage" || what === "createContainer") replaced.delete(worker.uid);
      if (what === "stopContainer" && startsAgainAtOnce(kubelet, worker, about))
        replaced.set(worker.uid, kubelet.real(worker.uid, about)!.container);
      const name = what === "stopPodSandbox" && !failed.has(worker.uid) ? replaced.get(worker.uid) : undefined;
      if (name !== undefined && worker.phase === "sync" && about === currentSandbox(kubelet.snapshot(worker))?.id)
        kubelet.violate(`does not start ${containerText(worker, name)} again, which it has killed for that`, worker);
      if (what !== "createContainer" || newest(kubelet.snapshot(worker), about)?.state !== "exited") return;
      const key = `${worker.uid} ${about}`;
      restarts.set(key, (restarts.get(key) ?? 0) + 1);
    },
    tickOf(worker) {
      if (worker.phase !== "sync" || !kubelet.isIdle(worker) || kubelet.hasJumped) return;
      if (kubelet.now < (failed.get(worker.uid)?.untilNow ?? -Infinity)) return;
      const sandbox = currentSandbox(kubelet.snapshot(worker));
      if (sandbox === undefined) {
        if (mayHaveSandbox(kubelet, worker) && kubelet.heldUs(`${worker.uid} sandbox`) > SECOND_US)
          kubelet.violate(`makes no sandbox for ${podText(worker)}, which has not ended`, worker);
        return;
      }
      const late = dueContainers(kubelet, worker, sandbox.id).find((container) => !mayWait(worker, container));
      if (late !== undefined)
        kubelet.violate(`does not start ${containerText(worker, late.name)}, which is due`, worker);
    },
  };
}

/**
 * Returns the longest backoff that is possible after `failures` failures. A backoff that was reset starts at `firstUs`
 * again, which may be configured above `maxUs`.
 */
function longestBackoffUs(failures: number, firstUs: Micros, maxUs: Micros): Micros {
  return backoffUs(failures, firstUs, Math.max(firstUs, maxUs));
}

/** Whether a container cannot be created again, because a Secret or ConfigMap of its variables is missing. */
function lacksVariables(kubelet: KubeletView, uid: Uid, containerId: string): boolean {
  const worker = mapGet(kubelet.state.workers, uid);
  const spec = worker && kubelet.containerOf(worker, containerId)?.spec;
  return spec !== undefined && unmet(kubelet, worker!, () => needsOfVariables(spec)) !== undefined;
}

function mayHaveSandbox(kubelet: KubeletView, worker: PodWorker): boolean {
  const { config, state } = kubelet;
  const { spec } = worker.pod;
  if (isListing(kubelet) || unmet(kubelet, worker, () => needsOfVolumes(worker.pod))) return false;
  const awaitsVolume = config.awaitsVolumes && spec.volumes?.some((one) => one.persistentVolumeClaim ?? one.ephemeral);
  return !awaitsVolume && (spec.hostNetwork === true || state.runtime.podCIDR !== "");
}

/**
 * Whether the kubelet must restart a main container immediately after stopping it: it is stopped for a changed image or
 * a failed probe, may restart, and has neither a backoff nor an image to wait for.
 */
function startsAgainAtOnce(kubelet: KubeletView, worker: PodWorker, containerId: string): boolean {
  const { spec: container, real } = kubelet.containerOf(worker, containerId) ?? {};
  const { spec } = worker.pod;
  if (container === undefined || real?.attempt !== 0 || kubelet.state.runtime.restartUnit === "pod") return false;
  if (!spec.containers.includes(container) || container.imagePullPolicy === "Never") return false;
  const why = kubelet.whyKill(container, real);
  if (why === null || why === "postStart") return false;
  // The image may change while the preStop hook of a kill for a failed probe runs. The calls do not show which came
  // first, so a container with both reasons is judged as one that has failed its probe.
  const isProbed = kubelet.whyKill({ ...container, image: real.image }, real) !== null;
  return !isProbed || (container.restartPolicy ?? spec.restartPolicy) !== "Never";
}
