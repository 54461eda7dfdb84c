import type { Container, ContainerStateTerminated, ContainerStatus, Pod, PodPhase } from "../machinery/kinds/index.ts";
import { isSidecar } from "../machinery/pods.ts";
import { restartsAfter } from "../machinery/restarts.ts";

/** The termination reason of a container that was removed because all containers of its pod restart. */
export const RESTARTING_ALL = "RestartingAllContainers";

export function isTerminalPhase(phase: PodPhase | undefined): boolean {
  return phase === "Failed" || phase === "Succeeded";
}

/**
 * Computes the phase of a pod from the states of its containers (kubernetes pkg/kubelet/kubelet_pods.go, getPhase).
 *
 * @param info the statuses of containers and init containers
 * @param isTerminal the pod has terminated, so none of its containers is restarted, whatever the restart policy
 */
export function phaseOf(
  pod: Pod,
  info: readonly ContainerStatus[],
  isTerminal: boolean,
  hasInitialized: boolean,
): PodPhase {
  const init = countInit(pod, info);
  const main = countMain(pod, info, init);
  if (init.failed > 0) return "Failed";
  if (init.pending > 0 || (init.pendingSidecars > 0 && !hasInitialized) || main.waiting > 0) return "Pending";
  if (main.running > 0 && main.unknown === 0) return "Running";
  if (main.running === 0 && main.stopped > 0 && main.unknown === 0) {
    if (!isTerminal && main.restarting > 0) return "Running";
    return main.stopped === main.succeeded ? "Succeeded" : "Failed";
  }
  return "Pending";
}

function startsAgain({ spec }: Pod, container: Container, { exitCode, reason }: ContainerStateTerminated): boolean {
  return reason === RESTARTING_ALL || restartsAfter(spec, container, exitCode);
}

/** Counts init containers and sidecars by state. `failed` counts only those that will not be restarted. */
function countInit(pod: Pod, info: readonly ContainerStatus[]) {
  const counts = { pending: 0, failed: 0, pendingSidecars: 0, running: 0, waiting: 0, unknown: 0 };
  for (const container of pod.spec.initContainers ?? []) {
    const status = info.find(({ name }) => name === container.name);
    const { state, lastState } = status ?? {};
    if (!isSidecar(container)) {
      const ended = state?.terminated ?? (state?.waiting === undefined ? undefined : lastState?.terminated);
      if (ended === undefined) counts.pending += 1;
      else if (ended.exitCode !== 0 && !startsAgain(pod, container, ended)) counts.failed += 1;
    } else if (state?.running !== undefined) {
      if (status?.started !== true) counts.pendingSidecars += 1;
      counts.running += 1;
    } else if (state?.waiting !== undefined) {
      if (lastState?.terminated !== undefined) continue;
      counts.pendingSidecars += 1;
      counts.waiting += 1;
    } else if (state?.terminated === undefined) counts.unknown += 1;
  }
  return counts;
}

/**
 * Counts main containers by state, and adds the counts of the sidecars. `restarting` counts those that have stopped and
 * are about to be restarted.
 */
function countMain(pod: Pod, info: readonly ContainerStatus[], init: ReturnType<typeof countInit>) {
  const { running, waiting, unknown } = init;
  const counts = { running, waiting, unknown, stopped: 0, restarting: 0, succeeded: 0 };
  for (const container of pod.spec.containers) {
    const status = info.find(({ name }) => name === container.name);
    const { state, lastState } = status ?? {};
    const ended = state?.terminated ?? (state?.waiting === undefined ? undefined : lastState?.terminated);
    if (state?.running !== undefined) counts.running += 1;
    else if (ended !== undefined) {
      counts.stopped += 1;
      if (startsAgain(pod, container, ended)) counts.restarting += 1;
      if (state?.terminated?.exitCode === 0) counts.succeeded += 1;
    } else if (state?.waiting !== undefined) counts.waiting += 1;
    else counts.unknown += 1;
  }
  return counts;
}
