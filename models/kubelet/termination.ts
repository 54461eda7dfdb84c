import { type Micros, mapEach, mapGet, type RequestId } from "../kernel/index.ts";
import type { Uid } from "../machinery/kinds/index.ts";
import type { RuntimeContainer } from "../runtime/types.ts";
import { dueOf } from "./agenda.ts";
import { runPreStop } from "./hooks.ts";
import { note } from "./notes.ts";
import { deleteWhenOver, report } from "./reports.ts";
import { generateStatus } from "./status.ts";
import { nextToStop, requestedGrace, stopContainer, stopSandboxes } from "./stop.ts";
import type { KubeletTurn } from "./turn.ts";
import type { PodWorker, TerminationCause } from "./types.ts";
import { workerWith } from "./worker-with.ts";

const SECOND_US = 1_000_000;

/** Begins to terminate a pod. After this, the pod with this UID is never started again (pod_workers.go, UpdatePod). */
export function beginTermination(
  turn: KubeletTurn,
  worker: PodWorker,
  cause: TerminationCause,
  verdict: PodWorker["verdict"],
  overrideUs: Micros = -1,
): void {
  turn.note(note.podTerminating);
  const calls = cancelCalls(turn, worker);
  turn.keep(
    workerWith(worker, {
      phase: "terminating",
      cause,
      verdict: worker.verdict ?? verdict,
      graceUs: shorter(overrideUs, requestedGrace(worker.pod)),
      killNow: turn.now,
      preStops: [],
      calls,
      dueNow: 0,
    }),
  );
  turn.dirty.add(worker.uid);
}

/**
 * Cancels a pod's pending runtime calls, so that the pod can be stopped at once. The runtime abandons unfinished
 * operations, but a container that has received SIGTERM still stops. Returns the calls that are not cancelled: the
 * start of a sandbox or container may already have succeeded, so the pod does not count as terminated before the
 * response arrives (kubelet.go, SyncPod: WithoutCancel).
 */
function cancelCalls(turn: KubeletTurn, worker: PodWorker): readonly RequestId[] {
  const starts: RequestId[] = [];
  for (const id of worker.calls) {
    const what = mapGet(turn.state.calls, id)?.what;
    if (what === "runPodSandbox" || what === "startContainer") starts.push(id);
    else {
      turn.takeCall(id);
      turn.send(turn.config.runtime, { kind: "criCancel", id });
    }
  }
  return starts;
}

/**
 * Shortens the grace period of a terminating pod if a later deletion asks for a shorter one. The period is never
 * lengthened. After it is shortened, the preStop hooks run once more.
 */
export function shortenGrace(turn: KubeletTurn, worker: PodWorker): void {
  const graceUs = requestedGrace(worker.pod);
  if (worker.phase !== "terminating" || graceUs >= worker.graceUs) return;
  turn.note(note.graceShortened);
  const calls = cancelCalls(turn, worker);
  turn.keep(workerWith(worker, { graceUs, killNow: turn.now, preStops: [], calls }));
  turn.dirty.add(worker.uid);
}

function shorter(overrideUs: Micros, requestedUs: Micros): Micros {
  return overrideUs >= 0 && overrideUs < requestedUs ? Math.max(overrideUs, SECOND_US) : requestedUs;
}

/**
 * Takes the next step in terminating a pod: stops its running containers, and after them its sandbox
 * (pkg/kubelet/kubelet.go, SyncTerminatingPod).
 */
export function syncTerminating(turn: KubeletTurn, worker: PodWorker): void {
  if (worker.source === "api") report(turn, worker, generateStatus(turn, worker).status, false);
  const { containers, sandboxes } = turn.snapshot(worker.uid);
  const running = containers.filter(({ state }) => state === "running");
  if (running.length > 0) {
    turn.keep(stopInOrder(turn, worker, running));
    return;
  }
  if (worker.calls.length > 0) return;
  const ready = sandboxes.filter(({ state }) => state === "ready");
  if (ready.length > 0) {
    turn.keep(stopSandboxes(turn, worker, ready));
    return;
  }
  terminated(turn, worker);
}

/**
 * Stops a terminating pod's containers in order: the main containers, then the sidecars in reverse. Once the grace
 * period is over, stops all of them (waitForTurn). The preStop hooks of all containers begin at once
 * (kuberuntime_container.go, killContainer).
 */
function stopInOrder(turn: KubeletTurn, worker: PodWorker, running: readonly RuntimeContainer[]): PodWorker {
  const leftUs = worker.killNow + worker.graceUs - turn.now;
  let stopping = worker;
  for (const container of running)
    if (!worker.preStops.some(({ containerId }) => containerId === container.id))
      stopping = runPreStop(turn, stopping, container, leftUs) ?? stopping;
  for (const { id } of leftUs > 0 ? nextToStop(worker, running) : running)
    if (!turn.isBusyWith(stopping, id)) stopping = stopContainer(turn, stopping, id, leftUs);
  return stopping;
}

/** Marks a pod as terminated, once none of its containers and sandboxes runs (pod_workers.go, completeTerminating). */
function terminated(turn: KubeletTurn, worker: PodWorker): void {
  turn.note(note.podTerminated);
  const after = turn.keep(workerWith(worker, { phase: "terminated", waiting: [], probes: [], dueNow: 0 }));
  if (worker.source === "api") report(turn, after, generateStatus(turn, after).status, true);
  if (worker.cause === "preempted")
    mapEach(turn.state.workers, "", null, ({ uid, waitsFor }) => {
      if (waitsFor.includes(worker.uid)) turn.dirty.add(uid);
    });
  syncTerminated(turn, after);
}

/**
 * Deletes a terminated pod from the API if it can be deleted. Once the pod is gone from the API, schedules the removal
 * of its sandboxes.
 */
export function syncTerminated(turn: KubeletTurn, worker: PodWorker): void {
  if (!worker.isRemoved) deleteWhenOver(turn, worker.uid, worker.pod);
  else if (worker.calls.length === 0 && dueOf(turn.state.agenda, cleaning(worker.uid)) === 0)
    turn.due(cleaning(worker.uid), turn.now + turn.config.housekeepingUs);
}

/** Returns the name of the scheduled task that removes a pod's sandboxes. */
function cleaning(uid: Uid): string {
  return `clean/${uid}`;
}

/**
 * Removes the sandboxes of a terminated pod that is gone from the API. Once none is left, the kubelet forgets its own
 * state for the pod (the pod worker).
 */
export function cleanUp(turn: KubeletTurn, uid: Uid): void {
  const worker = turn.worker(uid);
  if (worker === null || worker.phase !== "terminated" || worker.calls.length > 0) return;
  if (!turn.state.runtime.isSynced) {
    turn.due(cleaning(uid), turn.now + turn.config.housekeepingUs);
    return;
  }
  const { sandboxes } = turn.snapshot(uid);
  if (sandboxes.length === 0) {
    turn.note(note.podForgotten);
    turn.forget(uid);
    return;
  }
  let cleaned = worker;
  for (const { id: sandboxId } of sandboxes)
    cleaned = turn.call(cleaned, sandboxId, { kind: "removePodSandbox", podUid: uid, sandboxId });
  turn.keep(cleaned);
}
