import type { Micros } from "../../models/kernel/index.ts";
import type { PodWorker } from "../../models/kubelet/types.ts";
import type { Container, LifecycleHandler, Pod, Uid } from "../../models/machinery/kinds/index.ts";
import type { RuntimeContainer } from "../../models/runtime/types.ts";
import { describeMismatch } from "../../src/engine/checkers/mismatch.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { isSidecar } from "../cluster/containers.ts";
import { isDeleting } from "../cluster/objects.ts";
import { containerText, currentSandbox, mustRestartAll, newest, SECOND_US, secondsText } from "./kubelet/pods.ts";
import { probeOf } from "./kubelet/probes.ts";
import type { KubeletView } from "./kubelet/view.ts";
import { type KubeletListener, watchKubelets } from "./kubelet/watch.ts";

/** The minimum time that any container gets between SIGTERM and SIGKILL. */
const GRACE_MIN_US = 2 * SECOND_US;

/**
 * The end of a grace period. It is only known to lie in a range if several changes of the pod have reached the kubelet
 * at once.
 */
interface Grace {
  readonly earliestNow: Micros;
  readonly latestNow: Micros;
  readonly longestUs: Micros;
  /**
   * Whether the grace period belongs to a stop of the whole pod, in which sidecars must be stopped after the other
   * containers.
   */
  readonly isOrdered: boolean;
}

export const stopsKeepToTheGracePeriod: ClusterProperty = {
  id: "node/stops-keep-to-the-grace-period",
  kind: "always",
  components: ["kubelet"],
  summary:
    "A container gets its preStop hook and then the rest of its grace period, which only gets shorter; sidecars stop last, in reverse order.",
  source:
    "kubernetes concepts, Pod Lifecycle: Termination of Pods, Pod shutdown and sidecar containers; pkg/kubelet/pod_workers.go, calculateEffectiveGracePeriod; kuberuntime_container.go, killContainer",
  monitor: (context) => watchKubelets(context, listen),
};

function listen(kubelet: KubeletView): KubeletListener {
  const ofPods = new Map<Uid, Grace>();
  /** The grace periods of the containers that are being stopped while their pod keeps running. */
  const ofContainers = new Map<string, Grace>();
  /** By container: when its preStop hook began. */
  const hooks = new Map<string, Micros>();
  const graceOf = ({ uid }: PodWorker, id: string) => ofPods.get(uid) ?? ofContainers.get(id);
  return {
    changed(worker) {
      if (worker.phase === "terminating") ofPods.set(worker.uid, podGrace(kubelet.now, worker, ofPods.get(worker.uid)));
    },
    began(worker, { what, about, deadlineNow }) {
      const found = what === "preStop" || what === "stopContainer" ? kubelet.containerOf(worker, about) : undefined;
      if (found === undefined) return;
      if (worker.phase === "sync" && !ofContainers.has(about))
        ofContainers.set(about, containerGrace(kubelet, worker, found.spec, found.real));
      if (what !== "preStop") return;
      hooks.set(about, kubelet.now);
      const grace = graceOf(worker, about);
      const wrong = grace && wrongHookEnd(kubelet.now, grace, found.spec, deadlineNow);
      if (wrong) kubelet.violate(`lets the preStop hook of ${containerText(worker, found.spec.name)} ${wrong}`, worker);
    },
    asks(worker, request) {
      if (request.kind !== "stopContainer") return;
      const { containerId, graceUs } = request;
      const grace = graceOf(worker, containerId);
      const spec = kubelet.containerOf(worker, containerId)?.spec;
      ofContainers.delete(containerId);
      if (grace === undefined || spec === undefined) return;
      const wrong =
        wrongGrace(kubelet.now, grace, graceUs) ??
        (kubelet.now < grace.earliestNow ? whyEarly(kubelet, worker, spec, grace, hooks.get(containerId)) : null);
      if (wrong !== null) kubelet.violate(`stops ${containerText(worker, spec.name)} ${wrong}`, worker);
    },
  };
}

/**
 * Returns how long a hook takes according to its spec, or Infinity if that depends on the container. A hook with
 * `tcpSocket` fails at once.
 */
function ownDurationUs({ sleep, tcpSocket }: LifecycleHandler): Micros {
  if (tcpSocket !== undefined) return 0;
  return sleep === undefined ? Infinity : (sleep.seconds ?? 0) * SECOND_US;
}

/**
 * Describes what is wrong with the time at which a preStop hook is set to end, or returns null. Only the grace period
 * may cut a hook short, and a sleep hook must end when its sleep is over.
 */
function wrongHookEnd(now: Micros, grace: Grace, { lifecycle }: Container, endNow: Micros): string | null {
  const ownNow = now + ownDurationUs(lifecycle?.preStop ?? {});
  if (endNow > Math.min(ownNow, grace.latestNow)) return "outlast its grace period or its sleep";
  return endNow < Math.min(ownNow, grace.earliestNow) ? `run for only ${secondsText(endNow - now)}` : null;
}

function wrongGrace(now: Micros, { earliestNow, latestNow }: Grace, graceUs: Micros): string | null {
  const due = Math.max(GRACE_MIN_US, Math.min(Math.max(graceUs, earliestNow - now), latestNow - now));
  return due === graceUs
    ? null
    : `with the wrong ${describeMismatch("grace period in seconds", due / 1e6, graceUs / 1e6)}`;
}

/** Why a container must not get SIGTERM yet, although its grace period is not over. */
function whyEarly(kubelet: KubeletView, worker: PodWorker, spec: Container, grace: Grace, hookNow: Micros | undefined) {
  const hook = spec.lifecycle?.preStop;
  // A hook that takes no time may begin and end within one step, where it cannot be observed.
  if (hook !== undefined && hookNow === undefined && ownDurationUs(hook) > 0) return "without its preStop hook";
  if (isInHook(kubelet, worker, spec)) return "during its preStop hook";
  if (kubelet.now - (hookNow ?? 0) < (hook?.sleep?.seconds ?? -Infinity) * SECOND_US) return "during its preStop hook";
  const sidecars = (worker.pod.spec.initContainers ?? []).filter(isSidecar).map(({ name }) => name);
  const place = sidecars.indexOf(spec.name);
  if (place < 0 || !grace.isOrdered) return null;
  const first = kubelet
    .snapshot(worker)
    .containers.find(
      ({ state, container }) => state === "running" && !sidecars.slice(0, place + 1).includes(container),
    );
  return first === undefined ? null : `while container ${first.container} still runs`;
}

function isInHook(kubelet: KubeletView, worker: PodWorker, { name }: Container): boolean {
  return kubelet.callAbout(worker, newest(kubelet.snapshot(worker), name)?.id ?? "")?.what === "preStop";
}

function graceFrom(now: Micros, candidatesUs: readonly Micros[], isOrdered: boolean): Grace {
  const longestUs = Math.max(...candidatesUs);
  return { earliestNow: now + Math.min(...candidatesUs), latestNow: now + longestUs, longestUs, isOrdered };
}

function specifiedUs({ spec }: Pod): Micros {
  return Math.max(1, spec.terminationGracePeriodSeconds ?? 30) * SECOND_US;
}

function requestedUs(pod: Pod): Micros {
  return isDeleting(pod) ? Math.max(1, pod.metadata.deletionGracePeriodSeconds ?? 0) * SECOND_US : specifiedUs(pod);
}

/**
 * Returns the grace period of a terminating pod, given the one known so far. If the pod gets a shorter grace period,
 * that starts from now, unless the pod is gone from the API.
 */
function podGrace(now: Micros, { pod, cause, isRemoved }: PodWorker, known: Grace | undefined): Grace {
  const us = requestedUs(pod);
  if (known === undefined) {
    if (cause === "evicted" || cause === "orphaned") return graceFrom(now, [SECOND_US], true);
    if (isRemoved && cause !== "removed") return graceFrom(now, [SECOND_US, Infinity], true);
    return graceFrom(
      now,
      cause === "terminal" || cause === "rejected" || cause === "preempted" ? [us, specifiedUs(pod)] : [us],
      true,
    );
  }
  if (us >= known.longestUs) return known;
  if (!isRemoved && known.earliestNow === known.latestNow) return graceFrom(now, [us], true);
  const latestNow = Math.max(known.latestNow, now + known.longestUs);
  return { ...known, earliestNow: Math.min(known.earliestNow, now + us), latestNow };
}

/**
 * Returns the grace period of a container that is stopped while its pod is not terminating. A failed probe may have its
 * own grace period, which does not apply if all containers of the pod stop.
 */
function containerGrace(kubelet: KubeletView, worker: PodWorker, spec: Container, real: RuntimeContainer): Grace {
  const { pod } = worker;
  const snapshot = kubelet.snapshot(worker);
  const why = kubelet.whyKill(spec, real);
  if (why !== "postStart" && mustRestartAll(pod.spec, snapshot)) return graceFrom(kubelet.now, [0], false);
  const seconds =
    why === "liveness" || why === "startup" ? probeOf(spec, why)?.terminationGracePeriodSeconds : undefined;
  if (seconds === undefined) return graceFrom(kubelet.now, [specifiedUs(pod)], why === null);
  const policyOf = (one: Container) => one.restartPolicy ?? pod.spec.restartPolicy;
  const { containers, initContainers = [] } = pod.spec;
  const restarts =
    containers.every((one) => policyOf(one) === "Always") && initContainers.every((one) => policyOf(one) !== "Never");
  const isAlone =
    restarts && kubelet.state.runtime.restartUnit === "container" && currentSandbox(snapshot) !== undefined;
  return graceFrom(kubelet.now, [seconds * SECOND_US, ...(isAlone ? [] : [specifiedUs(pod)])], false);
}
