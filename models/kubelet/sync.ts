import type { Micros } from "../kernel/index.ts";
import { copyWith } from "../kernel/index.ts";
import { mayRestartAll } from "../machinery/restarts.ts";
import { wallOf } from "../machinery/time.ts";
import type { RuntimeContainer } from "../runtime/types.ts";
import { causesOfRestartAll, type Kill, type PodActions, podActions, usableSandbox } from "./actions.ts";
import { isRestartingAll } from "./conditions.ts";
import { note } from "./notes.ts";
import { latestOf, updatedProbes } from "./probes.ts";
import { report } from "./reports.ts";
import { crashBackoff, earlier, makeSandbox, startNext } from "./start.ts";
import { generateStatus } from "./status.ts";
import { nextToStop, stopContainer, stopContainers, stopSandboxes } from "./stop.ts";
import { beginTermination, syncTerminated, syncTerminating } from "./termination.ts";
import type { KubeletTurn } from "./turn.ts";
import type { PodWorker } from "./types.ts";
import { workerWith } from "./worker-with.ts";

const SECOND_US = 1_000_000;

/** Reports the status of a pod, and begins the next action that brings the runtime closer to its spec. */
export function syncPod(turn: KubeletTurn, uid: string): void {
  const found = turn.worker(uid);
  // Decide nothing before the runtime has listed what it runs.
  if (found === null || !turn.state.runtime.isSynced) return;
  const worker = turn.keep(updatedProbes(turn, found));
  switch (worker.phase) {
    case "sync":
      syncActive(turn, worker);
      return;
    case "terminating":
      syncTerminating(turn, worker);
      return;
    case "terminated":
      syncTerminated(turn, worker);
  }
}

/**
 * Terminates a pod whose containers have all ended, and keeps any other running (pkg/kubelet/kubelet.go, SyncPod). The
 * status is reported before and after the calls of one sync, not between them.
 */
function syncActive(turn: KubeletTurn, given: PodWorker): void {
  if (given.calls.length > 0 || given.waitsFor.some((uid) => !hasTerminated(turn, uid))) return;
  const worker = turn.keep(copyWith(withDeadline(turn, given), { dueNow: 0 }));
  if (beginsSync(turn, worker) && endOrReport(turn, worker)) return;
  const after = act(turn, worker);
  const isMidway = after.calls.length > 0;
  const dueNow = earlier(after.dueNow, deadlineOf(turn, after));
  const { replaced, failedStarts } = isMidway ? after : { replaced: [], failedStarts: [] };
  const kept = turn.keep(workerWith(after, { isMidway, dueNow, replaced, failedStarts }));
  if (isMidway) return;
  if (worker.isMidway || after.waiting !== worker.waiting) endOrReport(turn, kept);
  // If a container was killed and could not start again, only sidecars may be left. In the real kubelet, the event of
  // its exit begins the sync that stops them.
  const stopsSidecars = after.replaced.length > 0 && podActions(kept, turn.snapshot(kept.uid)).killsPod;
  if (stopsSidecars || after.failedStarts.length > 0) turn.dirty.add(kept.uid);
}

/**
 * Whether the real kubelet would begin a new sync of the pod now, and therefore compute its status. One sync spans
 * several runtime calls. Between these calls, a new one begins only if the sandbox of a finished pod was stopped, or if
 * a restart of all containers begins or has ended.
 */
function beginsSync(turn: KubeletTurn, worker: PodWorker): boolean {
  if (!worker.isMidway) return true;
  const snapshot = turn.snapshot(worker.uid);
  if (snapshot.sandboxes[0]?.state === "notReady" && generateStatus(turn, worker).hasEnded) return true;
  if (!mayRestartAll(worker.pod.spec)) return false;
  const restartsAll = causesOfRestartAll(worker.pod, snapshot).length > 0;
  return restartsAll !== isRestartingAll(turn.statusOf(worker));
}

function hasTerminated(turn: KubeletTurn, uid: string): boolean {
  const worker = turn.worker(uid);
  return worker === null || worker.phase === "terminated";
}

/** Reports the status of a pod, and terminates the pod if that status is final. Returns whether the pod has ended. */
function endOrReport(turn: KubeletTurn, worker: PodWorker): boolean {
  const { status, hasEnded } = generateStatus(turn, worker);
  report(turn, worker, status, false);
  if (hasEnded) beginTermination(turn, worker, "finished", null);
  return hasEnded;
}

/**
 * Marks a pod as failed if it has been active for longer than its activeDeadlineSeconds
 * (pkg/kubelet/active_deadline.go).
 */
function withDeadline(turn: KubeletTurn, worker: PodWorker): PodWorker {
  const { activeDeadlineSeconds } = worker.pod.spec;
  if (activeDeadlineSeconds === undefined || worker.verdict !== null) return worker;
  if (turn.wall - wallOf(worker.startTime) < activeDeadlineSeconds * SECOND_US) return worker;
  turn.note(note.deadlineExceeded);
  const message = "Pod was active on the node longer than the specified deadline";
  return workerWith(worker, { verdict: { reason: "DeadlineExceeded", message } });
}

function deadlineOf(turn: KubeletTurn, { pod, startTime }: PodWorker): Micros {
  const { activeDeadlineSeconds } = pod.spec;
  if (activeDeadlineSeconds === undefined) return 0;
  return turn.now + Math.max(1, wallOf(startTime) + activeDeadlineSeconds * SECOND_US - turn.wall);
}

/**
 * Performs the next action of a pod's sync, in this order of priority: kill the pod, kill containers, create the
 * sandbox, or start a container (kuberuntime_manager.go, SyncPod).
 */
function act(turn: KubeletTurn, given: PodWorker): PodWorker {
  const snapshot = turn.snapshot(given.uid);
  const actions = inRestartUnits(turn, given, podActions(given, snapshot));
  const worker = withReplaced(given, actions);
  if (actions.removes.length > 0) return resetAll(turn, worker, actions.removes);
  // A sync kills the pod before it starts containers, so after a failed start only the next sync does.
  if (actions.killsPod && worker.failedStarts.length > 0) return worker;
  if (actions.killsPod) {
    const running = snapshot.containers.filter(({ state }) => state === "running");
    if (running.length > 0) return stopContainers(turn, worker, nextToStop(worker, running));
    const ready = snapshot.sandboxes.filter(({ state }) => state === "ready");
    if (ready.length > 0) return stopSandboxes(turn, worker, ready);
    return actions.createsSandbox ? makeSandbox(turn, worker, actions.attempt) : worker;
  }
  if (actions.kills.length > 0) {
    for (const kill of actions.kills) noteKill(turn, kill);
    return stopContainers(
      turn,
      worker,
      actions.kills.map(({ running }) => running),
      actions.kills,
    );
  }
  return startNext(turn, worker, actions);
}

/**
 * Records the containers that this sync kills in order to start them again. The real sync decides once which containers
 * to kill and to start, so their exit codes must not affect the restart.
 */
function withReplaced(worker: PodWorker, { killsPod, kills, starts }: PodActions): PodWorker {
  if (killsPod || kills.length === 0) return worker;
  const ids = kills.filter(({ container }) => starts.includes(container)).map(({ running }) => running.id);
  return workerWith(worker, { replaced: [...worker.replaced, ...ids] });
}

/**
 * Stops all containers of the pod without hooks or a grace period, then removes one after another. The pod then starts
 * from the beginning in its sandbox (kuberuntime_manager.go, SyncPod, ContainersToReset).
 */
function resetAll(turn: KubeletTurn, worker: PodWorker, containers: readonly RuntimeContainer[]): PodWorker {
  const running = containers.filter(({ state }) => state === "running");
  if (running.length > 0) return running.reduce((stopping, { id }) => stopContainer(turn, stopping, id, 0), worker);
  turn.note(note.allRestart);
  const containerId = containers[0]!.id;
  return turn.call(worker, containerId, { kind: "removeContainer", podUid: worker.uid, containerId });
}

/**
 * Adapts the actions to a runtime that can only restart whole pods: if one container must restart, the pod is killed
 * and started again (rkt.go, SyncPod). Init containers and sidecars still restart individually.
 */
function inRestartUnits(turn: KubeletTurn, worker: PodWorker, actions: PodActions): PodActions {
  if (turn.state.runtime.restartUnit === "container" || actions.killsPod || actions.removes.length > 0) return actions;
  const snapshot = turn.snapshot(worker.uid);
  const sandbox = usableSandbox(snapshot)!;
  const again = actions.starts.filter((container) => {
    const latest = latestOf(snapshot, container.name);
    return (
      latest?.state === "exited" &&
      latest.sandboxId === sandbox.id &&
      crashBackoff(turn, worker, container, latest) === 0
    );
  });
  const killsMain = actions.kills.some(({ container }) => worker.pod.spec.containers.includes(container));
  if (!killsMain && again.length === 0) return actions;
  turn.note(note.podRestarts);
  return copyWith(actions, { killsPod: true, createsSandbox: true, attempt: sandbox.attempt + 1 });
}

function noteKill(turn: KubeletTurn, { why }: Kill): void {
  switch (why) {
    case "changed":
      turn.note(note.containerChanged);
      return;
    case "liveness":
      turn.note(note.livenessKills);
      return;
    case "startup":
      turn.note(note.startupKills);
  }
}
