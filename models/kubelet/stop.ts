import type { Micros } from "../kernel/index.ts";
import type { Pod } from "../machinery/kinds/index.ts";
import { isSidecar } from "../machinery/pods.ts";
import type { RuntimeContainer } from "../runtime/types.ts";
import type { Kill } from "./actions.ts";
import { runPreStop } from "./hooks.ts";
import { note } from "./notes.ts";
import type { KubeletTurn } from "./turn.ts";
import type { PodWorker } from "./types.ts";
import { workerWith } from "./worker-with.ts";

const SECOND_US = 1_000_000;

/**
 * The minimum grace period that any container gets to stop (pkg/kubelet/kuberuntime/kuberuntime_container.go,
 * minimumGracePeriodInSeconds).
 */
const GRACE_MIN_US = 2 * SECOND_US;

/**
 * Stops containers, all at the same time, after their preStop hooks. A container killed for a failed probe gets that
 * probe's grace period, if it has one.
 */
export function stopContainers(
  turn: KubeletTurn,
  worker: PodWorker,
  running: readonly RuntimeContainer[],
  kills: readonly Kill[] = [],
): PodWorker {
  let stopping = worker;
  for (const container of running) {
    const kill = kills.find((one) => one.running === container);
    const graceUs = probeGrace(kill) ?? graceOf(worker);
    stopping = runPreStop(turn, stopping, container, graceUs) ?? stopContainer(turn, stopping, container.id, graceUs);
  }
  return stopping;
}

/**
 * Returns the containers to stop next when a whole pod stops: first all main containers together, then the sidecars one
 * by one in reverse order (kuberuntime_termination_order.go).
 */
export function nextToStop({ pod }: PodWorker, running: readonly RuntimeContainer[]): readonly RuntimeContainer[] {
  const sidecars = (pod.spec.initContainers ?? []).filter(isSidecar).map(({ name }) => name);
  const others = running.filter(({ container }) => !sidecars.includes(container));
  if (others.length > 0) return others;
  return running.toSorted((a, b) => sidecars.indexOf(b.container) - sidecars.indexOf(a.container)).slice(0, 1);
}

/** Stops a container whose preStop hook is over, or that has none. */
export function stopContainer(turn: KubeletTurn, worker: PodWorker, containerId: string, leftUs: Micros): PodWorker {
  const graceUs = Math.max(GRACE_MIN_US, leftUs);
  const request = { kind: "stopContainer", podUid: worker.uid, containerId, graceUs } as const;
  return turn.call(worker, containerId, request, graceUs + turn.config.runtimeRequestTimeoutUs);
}

/** Stops a container in the rest of its grace period, after its preStop hook. */
export function stopAfterHook(turn: KubeletTurn, worker: PodWorker, containerId: string): PodWorker {
  const { killNow } = worker.preStops.find((one) => one.containerId === containerId)!;
  const preStops = worker.preStops.filter((one) => one.containerId !== containerId);
  return stopContainer(turn, workerWith(worker, { preStops }), containerId, killNow - turn.now);
}

function probeGrace(kill: Kill | undefined): Micros | undefined {
  if (kill === undefined || kill.why === "changed") return undefined;
  const probe = kill.why === "liveness" ? kill.container.livenessProbe : kill.container.startupProbe;
  const seconds = probe?.terminationGracePeriodSeconds;
  return seconds === undefined ? undefined : seconds * SECOND_US;
}

export function stopSandboxes(
  turn: KubeletTurn,
  worker: PodWorker,
  sandboxes: readonly { readonly id: string }[],
): PodWorker {
  let stopping = worker;
  for (const { id: sandboxId } of sandboxes)
    stopping = turn.call(stopping, sandboxId, { kind: "stopPodSandbox", podUid: worker.uid, sandboxId });
  return stopping;
}

/**
 * The grace period of the pod's deletion, or else of its spec; at least 1 s (pod_workers.go,
 * calculateEffectiveGracePeriod).
 */
export function requestedGrace({ metadata, spec }: Pod): Micros {
  const deletion = metadata.deletionGracePeriodSeconds ?? 0;
  const seconds = deletion > 0 ? deletion : (spec.terminationGracePeriodSeconds ?? 30);
  return Math.max(1, metadata.deletionTimestamp !== undefined && deletion === 0 ? 1 : seconds) * SECOND_US;
}

/** How long a container of the pod has to stop. */
function graceOf(worker: PodWorker): Micros {
  return worker.graceUs >= 0 ? worker.graceUs : requestedGrace(worker.pod);
}

/**
 * Removes one dead container that has a newer dead one of the same name (pkg/kubelet/kuberuntime/kuberuntime_gc.go,
 * MaxPerPodContainer 1), or else one old sandbox without containers.
 */
export function removeDead(turn: KubeletTurn, worker: PodWorker): PodWorker {
  const { sandboxes, containers } = turn.snapshot(worker.uid);
  for (let at = 0; at < containers.length; at++) {
    const { id, state, container } = containers[at]!;
    if (state === "running") continue;
    if (!containers.some((one, later) => later > at && one.container === container && one.state !== "running"))
      continue;
    turn.note(note.deadContainerRemoved);
    const request = { kind: "removeContainer", podUid: worker.uid, containerId: id } as const;
    return turn.call(worker, id, request);
  }
  const empty = sandboxes.find(
    ({ id, state }, at) => at > 0 && state === "notReady" && !containers.some(({ sandboxId }) => sandboxId === id),
  );
  if (empty === undefined) return worker;
  const request = { kind: "removePodSandbox", podUid: worker.uid, sandboxId: empty.id } as const;
  return turn.call(worker, empty.id, request);
}
