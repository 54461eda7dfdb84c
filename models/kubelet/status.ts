import { findCondition } from "../machinery/conditions.ts";
import type { ContainerStatus, PodPhase, PodStatus } from "../machinery/kinds/index.ts";
import { qosClass } from "../machinery/pods.ts";
import { timeOf } from "../machinery/time.ts";
import { causesOfRestartAll } from "./actions.ts";
import { hasAnyStarted, podConditions } from "./conditions.ts";
import { containerStatuses, endedInitStatuses, endedStatuses } from "./container-statuses.ts";
import { note } from "./notes.ts";
import { isTerminalPhase, phaseOf } from "./phase.ts";
import type { KubeletTurn } from "./turn.ts";
import type { PodWorker } from "./types.ts";

export interface Generated {
  readonly status: PodStatus;
  /** The pod has reached a terminal phase, although `status` may not show it yet. */
  readonly hasEnded: boolean;
}

/**
 * Computes the status of a pod from what the runtime reports (kubernetes pkg/kubelet/kubelet_pods.go,
 * generateAPIPodStatus).
 */
export function generateStatus(turn: KubeletTurn, worker: PodWorker): Generated {
  const { pod } = worker;
  const before = turn.statusOf(worker);
  const isOver = worker.phase === "terminated";
  const { initContainers } = pod.spec;
  let inits =
    initContainers === undefined ? [] : containerStatuses(turn, worker, initContainers, before.initContainerStatuses);
  let mains = containerStatuses(turn, worker, pod.spec.containers, before.containerStatuses);
  const wanted = wantedPhase(turn, worker, before, mains, inits);
  if (isOver && hasAnyStarted(mains)) {
    mains = endedStatuses(mains);
    inits = endedStatuses(inits);
  } else if (isOver) inits = endedInitStatuses(inits);
  const shown = heldBack(turn, worker, before, wanted);
  return {
    status: assembled(turn, worker, before, shown, wanted.phase, mains, inits),
    hasEnded: isTerminalPhase(wanted.phase),
  };
}

interface Verdict {
  readonly phase: PodPhase;
  readonly reason: string;
  readonly message: string;
}

/**
 * Computes the phase that a pod has reached, with its reason and message. The kubelet may report a terminal phase only
 * later, once none of the pod's containers can run.
 */
function wantedPhase(
  turn: KubeletTurn,
  worker: PodWorker,
  before: PodStatus,
  mains: readonly ContainerStatus[],
  inits: readonly ContainerStatus[],
): Verdict {
  const { pod, verdict } = worker;
  const isOver = worker.phase === "terminated";
  const kept = terminalPhaseKept(worker, before);
  if (kept !== null) {
    turn.note(note.terminalKept);
    return kept;
  }
  if (verdict !== null) return { phase: "Failed", reason: verdict.reason, message: verdict.message };
  const phase = phaseOf(pod, [...inits, ...mains], isOver, hasAnyStarted(mains));
  // A terminated pod has failed even if it never ran (status_manager.go, TerminatePod).
  if (isOver && !isTerminalPhase(phase))
    return { phase: "Failed", reason: before.reason ?? "", message: before.message ?? "" };
  const isSame = phase === before.phase;
  return { phase, reason: isSame ? (before.reason ?? "") : "", message: isSame ? (before.message ?? "") : "" };
}

/**
 * Returns the pod's terminal phase if the kubelet or the API already has one, and otherwise null. A terminal phase
 * never changes (generateAPIPodStatus; kubernetes#54499, #58711).
 */
function terminalPhaseKept({ pod }: PodWorker, before: PodStatus): Verdict | null {
  for (const status of [pod.status, before])
    if (status !== undefined && isTerminalPhase(status.phase))
      return { phase: status.phase!, reason: status.reason ?? "", message: status.message ?? "" };
  return null;
}

/**
 * Returns the phase to report. A terminal phase is held back until no container of the pod can run any more, because
 * other pods take the pod's resources once it is reported (status_manager.go, mergePodStatus; kubernetes#106884). A
 * phase that is already terminal in the API stays terminal.
 */
function heldBack(turn: KubeletTurn, worker: PodWorker, before: PodStatus, wanted: Verdict): Verdict {
  const isReported = isTerminalPhase(before.phase) || isTerminalPhase(worker.pod.status?.phase);
  if (!isTerminalPhase(wanted.phase) || isReported || !couldRun(worker)) return wanted;
  turn.note(note.terminalHeldBack);
  return { phase: before.phase ?? "Pending", reason: before.reason ?? "", message: before.message ?? "" };
}

/** Whether containers of the pod may run, or be started (pod_workers.go, CouldHaveRunningContainers). */
export function couldRun({ phase }: PodWorker): boolean {
  return phase !== "terminated";
}

function assembled(
  turn: KubeletTurn,
  worker: PodWorker,
  before: PodStatus,
  { phase, reason, message }: Verdict,
  wantedPhase: PodPhase,
  mains: readonly ContainerStatus[],
  inits: readonly ContainerStatus[],
): PodStatus {
  const { pod } = worker;
  const sandbox = turn.snapshot(worker.uid).sandboxes.find(({ state }) => state === "ready");
  // The status keeps the address of a pod that has ended (pleg/generic.go, getPodIPs).
  const podIP =
    pod.spec.hostNetwork === true && sandbox !== undefined ? turn.config.address : (sandbox?.ip ?? before.podIP ?? "");
  const { generation } = pod.metadata;
  const now = timeOf(turn.wall);
  // The conditions follow the phase that the pod has reached, even while that phase is held back.
  const restartsAll = causesOfRestartAll(pod, turn.snapshot(worker.uid)).length > 0;
  const inRuntime = { hasSandbox: sandbox !== undefined, restartsAll };
  const conditions = podConditions(pod, wantedPhase, mains, inits, inRuntime, before.conditions, now);
  const disruption = isTerminalPhase(phase) ? disruptionOf(worker, before, now) : null;
  return {
    phase,
    ...(generation === undefined ? {} : { observedGeneration: generation }),
    conditions: disruption === null ? conditions : [...conditions, disruption],
    ...(reason === "" ? {} : { reason }),
    ...(message === "" ? {} : { message }),
    hostIP: turn.config.address,
    ...(podIP === "" ? {} : { podIP, podIPs: [{ ip: podIP }] }),
    startTime: worker.startTime,
    qosClass: pod.status?.qosClass ?? qosClass(pod),
    containerStatuses: mains,
    ...(inits.length === 0 ? {} : { initContainerStatuses: inits }),
  };
}

/**
 * The condition DisruptionTarget of a pod that was evicted or preempted by its kubelet
 * (pkg/kubelet/eviction/eviction_manager.go). It appears together with the terminal phase (status_manager.go,
 * mergePodStatus).
 */
function disruptionOf(worker: PodWorker, before: PodStatus, now: string) {
  if (worker.cause !== "evicted" && worker.cause !== "preempted") return null;
  const old = findCondition(before.conditions, "DisruptionTarget");
  if (old?.reason === "TerminationByKubelet") return old;
  return {
    type: "DisruptionTarget",
    status: "True",
    lastTransitionTime: now,
    reason: "TerminationByKubelet",
    message:
      worker.cause === "preempted"
        ? "Pod was preempted by Kubelet to accommodate a critical pod."
        : (worker.verdict?.message ?? ""),
  } as const;
}
