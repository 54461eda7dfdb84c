import { emptyOrderedMap, mapDelete, mapEach, mapHas, mapSet, type RequestId } from "../kernel/index.ts";
import { allContainers } from "../machinery/restarts.ts";
import type { CriResult, CriServerMessage, PodSnapshot } from "../runtime/types.ts";
import { containerHash, imageOfHash } from "./actions.ts";
import { dueOf } from "./agenda.ts";
import { lengthened } from "./backoff.ts";
import { postStartError, postStartMessage, runPostStart } from "./hooks.ts";
import { networkUpdated } from "./node.ts";
import { note } from "./notes.ts";
import { probeAnswered, probeErred } from "./probes.ts";
import { create, imageKey, waits } from "./start.ts";
import { stopAfterHook, stopContainers } from "./stop.ts";
import { CALLS_DUE, type KubeletTurn } from "./turn.ts";
import type { CriCall, PodWorker } from "./types.ts";
import { workerWith } from "./worker-with.ts";

/**
 * The scheduled task that lists all pods of the runtime, although the runtime also reports each change
 * (pleg/evented.go, genericPlegRelistPeriod).
 */
export const RELIST_DUE = "relist";
/**
 * The name of the kubelet's scheduled task that looks for pods that run in the container runtime although the kubelet
 * does not track them (they have no pod worker).
 */
export const HOUSEKEEPING_DUE = "housekeeping";

/**
 * Handles a message from the runtime. A response first updates the kubelet's view of the runtime, and then the pod for
 * which the call was made.
 */
export function criReceived(turn: KubeletTurn, message: CriServerMessage): void {
  if (message.kind === "connectionRefused") {
    const call = turn.takeCall(message.id);
    if (call !== null) callBroke(turn, call, "connect: connection refused");
    return;
  }
  if (message.kind === "connectionReset") {
    runtimeEnded(turn);
    return;
  }
  turn.editRuntime().heardNow = turn.now;
  switch (message.kind) {
    case "criHello":
      runtimeStarted(turn, message.incarnation);
      return;
    case "criEvent":
      podChanged(turn, message.incarnation, message.version, message.pod);
      return;
    case "criAnswer": {
      const call = turn.takeCall(message.id);
      if (message.result.kind === "list" || message.result.kind === "unchanged") {
        if (call !== null) listed(turn, message.incarnation, message.version, message.result);
        return;
      }
      if (message.pod !== null) podChanged(turn, message.incarnation, message.version, message.pod);
      if (call !== null) answered(turn, call, message.result);
    }
  }
}

/**
 * Handles the start of the runtime: pending calls to the previous runtime process fail, because they will get no
 * response, and all pods are listed again.
 */
function runtimeStarted(turn: KubeletTurn, incarnation: number): void {
  turn.note(note.runtimeRestarted);
  forgetView(turn, incarnation);
  allCallsBroke(turn);
  relist(turn);
}

/**
 * Handles the exit of the runtime, which would now refuse every call. The kubelet makes no decisions until the runtime
 * is back.
 */
function runtimeEnded(turn: KubeletTurn): void {
  forgetView(turn, turn.state.runtime.incarnation);
  allCallsBroke(turn);
  turn.due(RELIST_DUE, turn.now + turn.config.housekeepingUs);
}

function allCallsBroke(turn: KubeletTurn): void {
  mapEach(turn.state.calls, "", null, (call) => {
    if (call.isSleep) return;
    turn.takeCall(call.id);
    // A call that was made after the runtime's end may have reached its successor.
    if (startsSomething(call)) turn.send(turn.config.runtime, { kind: "criCancel", id: call.id });
    callBroke(turn, call, "connection to the runtime is broken");
  });
}

function startsSomething({ what }: CriCall): boolean {
  return what === "runPodSandbox" || what === "startContainer";
}

/**
 * Fails a call because the runtime is down. A probe that could not be run counts as neither a success nor a failure.
 */
function callBroke(turn: KubeletTurn, call: CriCall, message: string): void {
  if (call.what === "probe") probeErred(turn, call);
  else answered(turn, call, { kind: "error", code: "unavailable", message });
}

/**
 * Marks the kubelet's view of the runtime as out of date. The view keeps its pods until the next list, so that pod
 * statuses do not change in the meantime.
 */
function forgetView(turn: KubeletTurn, incarnation: number): void {
  const view = turn.editRuntime();
  view.incarnation = incarnation;
  view.version = -1;
  view.isSynced = false;
}

/** Lists all pods of the runtime, unless such a call is in progress. */
export function relist(turn: KubeletTurn): void {
  if (turn.isCalling("list")) return;
  const sinceVersion = turn.state.runtime.isSynced ? turn.state.runtime.version : -1;
  turn.ask("", "", { kind: "list", sinceVersion });
  turn.due(RELIST_DUE, turn.now + turn.config.relistUs);
}

/**
 * Handles a change of a pod that the container runtime reports. The runtime numbers its changes with `version`: if a
 * number was skipped, the kubelet has missed a change, and lists all pods again.
 */
function podChanged(turn: KubeletTurn, incarnation: number, version: number, pod: PodSnapshot): void {
  if (turn.state.runtime.incarnation === -1) return;
  if (incarnation !== turn.state.runtime.incarnation) {
    if (incarnation > turn.state.runtime.incarnation) {
      forgetView(turn, incarnation);
      relist(turn);
    }
    return;
  }
  if (!turn.state.runtime.isSynced || version <= turn.state.runtime.version) return;
  if (version > turn.state.runtime.version + 1) {
    turn.note(note.eventMissed);
    forgetView(turn, incarnation);
    relist(turn);
    return;
  }
  turn.editRuntime().version = version;
  takeSnapshot(turn, pod);
}

function takeSnapshot(turn: KubeletTurn, pod: PodSnapshot): void {
  const isGone = pod.sandboxes.length === 0 && pod.containers.length === 0;
  const { podUid } = pod;
  const view = turn.editRuntime();
  view.pods = isGone ? mapDelete(view.pods, podUid) : mapSet(view.pods, podUid, pod);
  turn.dirty.add(podUid);
  if (!isGone && !mapHas(turn.state.workers, podUid)) scheduleHousekeeping(turn);
}

export function scheduleHousekeeping(turn: KubeletTurn): void {
  if (dueOf(turn.state.agenda, HOUSEKEEPING_DUE) === 0)
    turn.due(HOUSEKEEPING_DUE, turn.now + turn.config.housekeepingUs);
}

function listed(
  turn: KubeletTurn,
  incarnation: number,
  version: number,
  result: CriResult & { readonly kind: "list" | "unchanged" },
): void {
  if (result.kind === "unchanged") {
    turn.note(note.relistUnchanged);
    if (!turn.state.runtime.isSynced) relist(turn);
    return;
  }
  turn.note(note.relisted);
  const { runtime, restartUnit, images, podCIDR } = result;
  const { pods: before, heardNow } = turn.state.runtime;
  const pods = emptyOrderedMap<PodSnapshot>();
  turn.state.runtime = { incarnation, version, isSynced: true, runtime, restartUnit, pods, images, podCIDR, heardNow };
  for (const pod of result.pods) takeSnapshot(turn, pod);
  mapEach(before, "", null, (_, uid) => {
    turn.dirty.add(uid);
  });
  mapEach(turn.state.workers, "", null, ({ uid }) => {
    turn.dirty.add(uid);
  });
}

/** Abandons the runtime calls that have timed out, and schedules a check for the next call's deadline. */
export function callsDue(turn: KubeletTurn): void {
  const over: RequestId[] = [];
  let next = 0;
  mapEach(turn.state.calls, "", null, ({ id, what, deadlineNow }) => {
    if (what === "probe") return;
    if (deadlineNow <= turn.now) over.push(id);
    else if (next === 0 || deadlineNow < next) next = deadlineNow;
  });
  if (next !== 0) turn.due(CALLS_DUE, next);
  for (const id of over) callTimedOut(turn, id);
}

/**
 * Abandons a runtime call that has timed out and, unless it is a lifecycle hook, tells the runtime to cancel it. The
 * call may still have taken effect.
 */
export function callTimedOut(turn: KubeletTurn, id: RequestId): void {
  const call = turn.takeCall(id);
  if (call === null) return;
  if (call.what === "preStop" || call.what === "postStart") {
    // The real kubelet does not end a hook that takes too long, either.
    if (!call.isSleep) turn.note(note.preStopCut);
    answered(turn, call, { kind: "done" });
    return;
  }
  turn.send(turn.config.runtime, { kind: "criCancel", id });
  if (call.what === "probe") {
    turn.note(note.probeTimedOut);
    probeAnswered(turn, call, false);
    return;
  }
  turn.note(note.callTimedOut);
  // Something new may exist or run now, so the next sync waits for news from the runtime (pod_workers.go, GetNewerThan).
  if (startsSomething(call) || call.what === "createContainer") {
    forgetView(turn, turn.state.runtime.incarnation);
    relist(turn);
  }
  answered(turn, call, { kind: "error", code: "unavailable", message: "context deadline exceeded" });
}

/** Handles the result of a call to the runtime. */
function answered(turn: KubeletTurn, call: CriCall, result: CriResult): void {
  if (result.kind === "error") turn.note(note.callFailed);
  switch (call.what) {
    case "status":
      return;
    case "list":
      if (result.kind === "error") turn.due(RELIST_DUE, turn.now + turn.config.housekeepingUs);
      return;
    case "updateRuntimeConfig":
      if (result.kind === "done") networkUpdated(turn, call.about);
      return;
    case "probe":
      probeAnswered(turn, call, result.kind === "probed" && result.success);
      return;
  }
  const worker = turn.worker(call.podUid);
  if (worker === null || !worker.calls.includes(call.id)) return;
  const free = workerWith(worker, { calls: worker.calls.filter((id) => id !== call.id) });
  turn.dirty.add(call.podUid);
  turn.keep(worker.phase === "sync" ? continueStart(turn, free, call, result) : free);
}

/**
 * Continues the start of a container after a call has returned: the image is pulled, then the container is created,
 * then it is started.
 */
function continueStart(turn: KubeletTurn, worker: PodWorker, call: CriCall, result: CriResult): PodWorker {
  const { about, what } = call;
  const retryNow = turn.now + turn.config.syncBackoffUs;
  const failure = result.kind === "error" ? result.message : null;
  switch (what) {
    case "runPodSandbox":
      return failure === null
        ? withoutWait(worker, "")
        : waits(worker, "", "FailedCreatePodSandBox", failure, retryNow);
    case "pullImage": {
      const image = imageOfHash(about);
      const after = failure === null ? imagePulled(turn, worker, image) : pullFailed(turn, worker, image);
      // If the container has got another image meanwhile, the next sync pulls that one.
      const container = allContainers(worker.pod.spec).find((one) => containerHash(one) === about);
      if (container === undefined) return after;
      return failure === null
        ? create(turn, after, container)
        : waits(after, container.name, "ErrImagePull", failure, turn.now);
    }
    case "createContainer": {
      if (result.kind !== "container")
        return waits(worker, about, "CreateContainerError", failure ?? "no container", retryNow);
      const request = { kind: "startContainer", podUid: worker.uid, containerId: result.containerId } as const;
      return turn.call(worker, about, request);
    }
    case "startContainer":
      if (failure !== null) return waits(worker, about, "RunContainerError", failure, retryNow);
      return runPostStart(turn, worker, about) ?? withoutWait(worker, about);
    case "postStart":
      return postStartOver(turn, worker, about, failure ?? postStartError(turn, worker, about));
    case "preStop":
      return stopAfterHook(turn, worker, about);
    default:
      // Stopping or removing has failed: the next sync tries again.
      return failure === null ? worker : workerWith(worker, { dueNow: retryNow, replaced: [] });
  }
}

/**
 * Handles the end of a postStart hook. If the hook has failed, the container is stopped, and the sync goes on with the
 * other containers (kuberuntime_container.go, startContainer).
 */
function postStartOver(turn: KubeletTurn, worker: PodWorker, containerId: string, failure: string | null): PodWorker {
  const container = turn.snapshot(worker.uid).containers.find(({ id }) => id === containerId);
  if (container === undefined) return worker;
  if (failure === null && container.state === "running") return withoutWait(worker, container.container);
  const failed = workerWith(worker, { failedStarts: [...worker.failedStarts, container.container] });
  if (failure === null) return withoutWait(failed, container.container);
  turn.note(note.postStartFailed);
  const message = postStartMessage(worker, container, failure);
  const waiting = waits(failed, container.container, "PostStartHookError", message, turn.now);
  return container.state === "running" ? stopContainers(turn, waiting, [container]) : waiting;
}

function withoutWait(worker: PodWorker, container: string): PodWorker {
  if (!worker.waiting.some((one) => one.container === container)) return worker;
  return workerWith(worker, { waiting: worker.waiting.filter((one) => one.container !== container) });
}

function imagePulled(turn: KubeletTurn, worker: PodWorker, image: string): PodWorker {
  const { images } = turn.state.runtime;
  if (!images.includes(image)) turn.editRuntime().images = [...images, image];
  const backoffs = worker.backoffs.filter(({ key }) => key !== imageKey(image));
  return workerWith(worker, { backoffs });
}

/** Records a failed image pull, which doubles the backoff before the next pull (images/image_manager.go). */
function pullFailed(turn: KubeletTurn, worker: PodWorker, image: string): PodWorker {
  turn.note(note.imagePullFailed);
  const { imageBackoffUs, imageBackoffMaxUs } = turn.config;
  const key = imageKey(image);
  const backoffs = lengthened(worker.backoffs, key, turn.wall, turn.wall, imageBackoffUs, imageBackoffMaxUs);
  return workerWith(worker, { backoffs });
}
