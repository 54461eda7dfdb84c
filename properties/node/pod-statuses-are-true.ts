import { mapGet } from "../../models/kernel/index.ts";
import type { KubeletState, PodWorker } from "../../models/kubelet/types.ts";
import type { Container, PodStatus, Uid } from "../../models/machinery/kinds/index.ts";
import { describeMismatch } from "../../src/engine/checkers/mismatch.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { containersOf, isSidecar } from "../cluster/containers.ts";
import { conditionOf, isTerminal, isTrue, microsOf, phaseOf } from "../cluster/objects.ts";
import { mustRestartAll, podText, runsToEnd, SECOND_US, statusNamed } from "./kubelet/pods.ts";
import { checkStatuses } from "./kubelet/statuses.ts";
import type { KubeletView } from "./kubelet/view.ts";
import { watchKubelets } from "./kubelet/watch.ts";

/**
 * Checks that a pod's phase, conditions and IPs follow from its containers and its sandbox. The property relies on the
 * container statuses, which `node/container-statuses-are-true` checks.
 */
export const podStatusesAreTrue: ClusterProperty = {
  id: "node/pod-statuses-are-true",
  kind: "always",
  components: ["kubelet"],
  summary: "A pod's phase, conditions, transition times and addresses follow from its containers and its sandbox.",
  source:
    "kubernetes concepts, Pod Lifecycle: Pod phase, Pod conditions, Pod readiness; pkg/kubelet/kubelet_pods.go, getPhase; pkg/kubelet/status/generate.go",
  monitor: (context) =>
    watchKubelets(context, (kubelet) => {
      /** The start time that each pod had in the API when this kubelet first heard of it. */
      const startTimes = new Map<Uid, string | undefined>();
      const listener = checkStatuses(kubelet, (worker, status, old) => {
        if ((startTimes.get(worker.uid) ?? status.startTime) !== status.startTime)
          return `${podText(worker)} with another start time than it had before the kubelet started`;
        const phase = duePhase(worker, status, old);
        const wrong =
          phase !== null && phase !== status.phase
            ? `the wrong ${describeMismatch("phase", phase, status.phase)}`
            : (wrongCondition(kubelet, worker, status, old) ??
              wrongTime(kubelet, worker, status, old) ??
              wrongField(kubelet, worker, status, old));
        return wrong === null ? null : `${podText(worker)} with ${wrong}`;
      });
      return {
        ...listener,
        changed({ uid, pod }, old) {
          if (old === undefined) startTimes.set(uid, pod.status?.startTime);
        },
      };
    }),
};

/**
 * Returns predicates that read from a pod's status whether a container is ready, has started, has terminated and so on.
 */
function factsOf(status: PodStatus) {
  const of = ({ name }: Container) => statusNamed(status, name);
  return {
    isReady: (container: Container) => of(container)?.ready === true,
    hasSucceeded: (container: Container) => of(container)?.state?.terminated?.exitCode === 0,
    hasEnded: (container: Container) => of(container)?.state?.terminated !== undefined,
    hasStarted: (container: Container) => of(container)?.started === true,
    isRunning: (container: Container) => of(container)?.state?.running !== undefined,
    isLost: (container: Container) => of(container)?.state?.terminated?.reason === "ContainerStatusUnknown",
    hasRun(container: Container) {
      const { state, lastState } = of(container) ?? {};
      return (state?.running ?? state?.terminated ?? lastState?.terminated) !== undefined;
    },
  };
}

/** Returns the phase that a pod's status must have, or null if the documentation allows several phases. */
function duePhase({ pod, phase, verdict }: PodWorker, status: PodStatus, old: PodStatus | undefined): string | null {
  if (isTerminal(pod)) return phaseOf(pod);
  if (old?.phase === "Succeeded" || old?.phase === "Failed") return old.phase;
  const { containers, initContainers = [] } = pod.spec;
  const { hasRun, hasSucceeded, isLost, isRunning } = factsOf(status);
  const isInitialized = initContainers.every((one) =>
    isSidecar(one) ? hasRun(one) && !isLost(one) : hasSucceeded(one),
  );
  switch (phase) {
    case "sync":
      // A pod that has run is pending again while its init containers run in a new sandbox (kubernetes#126650).
      if (initContainers.some((one) => !isSidecar(one) && (isRunning(one) || !hasRun(one)))) return "Pending";
      return containers.every(hasRun) ? (isInitialized ? "Running" : null) : "Pending";
    case "terminating":
      return null;
    case "terminated":
      return verdict !== null || !containers.every(hasSucceeded) ? "Failed" : isInitialized ? "Succeeded" : null;
  }
}

function wrongCondition(kubelet: KubeletView, worker: PodWorker, status: PodStatus, old: PodStatus | undefined) {
  const { pod, phase, cause } = worker;
  const { containers, initContainers = [], readinessGates = [] } = pod.spec;
  const { isReady, hasRun, hasSucceeded, hasStarted } = factsOf(status);
  const snapshot = kubelet.snapshot(worker);
  const areReady = containersOf(pod.spec).every((one) => runsToEnd(pod.spec, one) || isReady(one));
  const isInitialized =
    isTrue((old ?? pod.status)?.conditions, "Initialized") ||
    containers.some(hasRun) ||
    initContainers.every((one) => (isSidecar(one) ? hasStarted(one) : hasSucceeded(one)));
  const areGatesOpen = readinessGates.every(({ conditionType }) => isTrue(pod.status?.conditions, conditionType));
  const due: Record<string, boolean | null> = {
    // A pod that has failed is not ready, even before its phase shows the failure.
    ContainersReady: phase === "sync" || !areReady ? areReady : worker.verdict === null ? null : false,
    Ready: isTrue(status.conditions, "ContainersReady") && areGatesOpen,
    Initialized: isInitialized || (phase === "sync" ? false : null),
    PodReadyToStartContainers: snapshot.sandboxes.some(({ state }) => state === "ready"),
    AllContainersRestarting: phase === "sync" ? mustRestartAll(pod.spec, snapshot) : null,
    DisruptionTarget: (cause === "evicted" || cause === "preempted") && status.phase === "Failed",
  };
  for (const [type, expected] of Object.entries(due))
    if (expected !== null && expected !== isTrue(status.conditions, type))
      return `the wrong condition ${describeMismatch(type, expected, !expected)}`;
  return null;
}

function wrongTime(kubelet: KubeletView, { uid }: PodWorker, status: PodStatus, old: PodStatus | undefined) {
  const versionIn = ({ reports }: KubeletState) => mapGet(reports, uid)?.version ?? 0;
  // With two statuses in one step, a condition may have changed and changed back.
  const isRepeated = versionIn(kubelet.state) - versionIn(kubelet.before) > 1;
  for (const { type, status: value, lastTransitionTime = "" } of status.conditions ?? []) {
    const before = conditionOf(old?.conditions, type);
    if (before === undefined) continue;
    const isNow = Math.abs(microsOf(lastTransitionTime) - kubelet.wall) <= SECOND_US;
    const isRight =
      before.status === value ? before.lastTransitionTime === lastTransitionTime || (isRepeated && isNow) : isNow;
    if (!isRight) return `a transition time of ${type} that is not that of its last change`;
  }
  return null;
}

function wrongField(kubelet: KubeletView, worker: PodWorker, status: PodStatus, old: PodStatus | undefined) {
  const { pod, verdict, phase } = worker;
  const { address } = kubelet.config;
  const sandbox = kubelet.snapshot(worker).sandboxes.find(({ state }) => state === "ready");
  const ip = sandbox === undefined ? (old ?? pod.status)?.podIP : pod.spec.hostNetwork === true ? address : sandbox.ip;
  if (status.podIP !== ip || status.hostIP !== address) return `the addresses ${status.podIP} and ${status.hostIP}`;
  if (old !== undefined && old.startTime !== status.startTime) return "another start time";
  if (status.observedGeneration !== pod.metadata.generation) return `the generation ${status.observedGeneration}`;
  if (isTerminal(pod) && status.reason !== pod.status?.reason)
    return `the wrong ${describeMismatch("reason", pod.status?.reason, status.reason)}`;
  const { hasRun, hasEnded } = factsOf(status);
  if (phase === "terminated" && pod.spec.containers.some(hasRun) && !containersOf(pod.spec).every(hasEnded))
    return "a container that has not ended";
  const showsVerdict = phase === "terminated" && verdict !== null && !isTerminal(pod);
  return showsVerdict && status.reason !== verdict.reason ? `another reason than ${verdict.reason}` : null;
}
