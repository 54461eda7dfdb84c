/** Binds a pod to its node, one request after the other (kubernetes pkg/scheduler/schedule_one.go, bindingCycle). */
import { mapDelete, mapEntries, mapGet, mapSet } from "../kernel/index.ts";
import { bindRequest, updateRequest } from "../machinery/client/requests.ts";
import type { Answer } from "../machinery/client/types.ts";
import type { Node, PersistentVolume, PersistentVolumeClaim } from "../machinery/kinds/index.ts";
import { annotationOf, keyOf, revisionOf } from "../machinery/meta.ts";
import { failureOf, isSuccess, objectOf } from "../machinery/status.ts";
import { finishBinding, forgetPod } from "./cache.ts";
import { failWithError } from "./failing.ts";
import type { PodInfo } from "./framework/pod-info.ts";
import { note } from "./notes.ts";
import { isClaimBound, SELECTED_NODE } from "./plugins/claims.ts";
import { isVolumeUsableAt } from "./plugins/volume-match.ts";
import { retryPods } from "./queue/queue.ts";
import { emit, type RequestTag } from "./reporting.ts";
import { restored, type Written } from "./storage.ts";
import type { SchedulerTurn } from "./turn.ts";
import type { BindingCycle, QueuedPod } from "./types.ts";

/** @param writes the claims and volumes that must be written before the pod is bound */
export function startBinding(
  turn: SchedulerTurn,
  queued: QueuedPod,
  pod: PodInfo,
  node: string,
  writes: readonly Written[],
): void {
  sendNext(turn, {
    queued,
    pod,
    node,
    phase: writes.length === 0 ? "binding" : "writing",
    toWrite: writes,
    written: [],
    deadline: turn.now + turn.state.config.bindTimeoutUs,
  });
}

function sendNext(turn: SchedulerTurn, cycle: BindingCycle): void {
  const { uid } = cycle.queued;
  const tag: RequestTag = { of: "binding", uid, number: 0 };
  turn.state.bindings = mapSet(turn.state.bindings, uid, cycle);
  turn.api.call(
    cycle.phase === "writing" ? updateRequest(cycle.toWrite[0]!) : bindRequest(cycle.pod.pod, cycle.node),
    tag,
  );
}

export function bindingAnswered(turn: SchedulerTurn, uid: string, { response }: Answer): void {
  const cycle = mapGet(turn.state.bindings, uid);
  if (cycle === undefined) return;
  turn.state.bindings = mapDelete(turn.state.bindings, uid);
  if (cycle.phase === "writing") {
    const written = objectOf<Written>(response);
    if (written !== null) {
      volumeWritten(turn, cycle, written);
      return;
    }
    turn.note(note.volumesRefused);
    bindingFailed(turn, cycle, `running PreBind plugin "VolumeBinding": ${failureOf(response)?.message ?? "timeout"}`);
    return;
  }
  if (!isSuccess(response)) {
    turn.note(response === null ? note.bindUnknown : note.bindFailed);
    bindingFailed(turn, cycle, `running Bind plugin "DefaultBinder": ${failureOf(response)?.message ?? "timeout"}`);
    return;
  }
  turn.note(note.bound);
  // The pod stays assumed until the informer shows it on its node.
  turn.state.cache = finishBinding(turn.state.cache, uid);
  emit(turn, cycle.pod.pod, "Normal", "Scheduled", `Successfully assigned ${cycle.queued.key} to ${cycle.node}`);
}

/**
 * Handles the successful write of a claim or volume. After the last one, the cycle waits until they are bound
 * (binder.go, BindPodVolumes).
 */
function volumeWritten(turn: SchedulerTurn, cycle: BindingCycle, object: Written): void {
  const next: BindingCycle = { ...cycle, toWrite: cycle.toWrite.slice(1), written: [...cycle.written, object] };
  if (next.toWrite.length > 0) {
    sendNext(turn, next);
    return;
  }
  turn.note(note.volumesWritten);
  const waiting: BindingCycle = { ...next, phase: "waiting" };
  turn.state.waiting = mapSet(turn.state.waiting, cycle.queued.uid, waiting);
  checkVolumes(turn, waiting);
}

/**
 * The binding state of a claim or volume that was written for a pod: bound, pending, or the reason why it will never be
 * bound.
 */
type Progress = "bound" | "pending" | { readonly error: string };

/** Binds the pod if all its volumes are bound, and gives up if one never will be (binder.go, checkBindings). */
function checkVolumes(turn: SchedulerTurn, cycle: BindingCycle): void {
  const progress = progressOf(turn, cycle);
  if (progress === "pending") return;
  turn.state.waiting = mapDelete(turn.state.waiting, cycle.queued.uid);
  if (progress === "bound") {
    turn.note(note.volumesBound);
    sendNext(turn, { ...cycle, phase: "binding" });
    return;
  }
  turn.note(note.volumesLost);
  bindingFailed(turn, cycle, `running PreBind plugin "VolumeBinding": binding volumes: ${progress.error}`);
}

function progressOf(turn: SchedulerTurn, { written, node: name }: BindingCycle): Progress {
  const node = turn.api.view<Node>("nodes").byKey(name);
  if (node === null) return { error: `failed to get node "${name}": node "${name}" not found` };
  let isPending = false;
  for (const object of written) {
    const progress =
      object.kind === "PersistentVolume"
        ? volumeProgress(turn, object, node)
        : claimProgress(turn, object as PersistentVolumeClaim, node);
    if (typeof progress === "object") return progress;
    if (progress === "pending") isPending = true;
  }
  return isPending ? "pending" : "bound";
}

function volumeProgress(turn: SchedulerTurn, written: PersistentVolume, node: Node): Progress {
  const volume = turn.api.view<PersistentVolume>("persistentvolumes").byKey(keyOf(written));
  if (volume === null)
    return { error: `failed to check binding: could not find v1.PersistentVolume "${written.metadata.name}"` };
  const { claimRef } = written.spec;
  const claims = turn.api.view<PersistentVolumeClaim>("persistentvolumeclaims");
  const claim = claims.get(claimRef?.namespace ?? "", claimRef?.name ?? "");
  if (claim === null)
    return {
      error: `failed to check binding: could not find v1.PersistentVolumeClaim "${claimRef?.namespace}/${claimRef?.name}"`,
    };
  // The informer does not show yet what was written.
  if (revisionOf(volume) < revisionOf(written)) return "pending";
  if (!isVolumeUsableAt(volume, node)) return { error: misplaced(volume, node) };
  if ((volume.spec.claimRef?.uid ?? "") === "") return { error: `ClaimRef got reset for pv "${volume.metadata.name}"` };
  return isClaimBound(claim) ? "bound" : "pending";
}

function misplaced(volume: PersistentVolume, node: Node): string {
  return `pv "${volume.metadata.name}" node affinity doesn't match node "${node.metadata.name}": no matching NodeSelectorTerms`;
}

function claimProgress(turn: SchedulerTurn, written: PersistentVolumeClaim, node: Node): Progress {
  const key = keyOf(written);
  const claim = turn.api.view<PersistentVolumeClaim>("persistentvolumeclaims").byKey(key);
  if (claim === null)
    return { error: `failed to check provisioning pvc: could not find v1.PersistentVolumeClaim "${key}"` };
  if (revisionOf(claim) < revisionOf(written)) return "pending";
  // A provisioner removes the annotation when it cannot provide the volume on that node.
  if (annotationOf(claim, SELECTED_NODE) !== node.metadata.name)
    return { error: `provisioning failed for PVC "${written.metadata.name}"` };
  const { volumeName = "" } = claim.spec;
  if (volumeName !== "") {
    const volume = turn.api.view<PersistentVolume>("persistentvolumes").get("", volumeName);
    if (volume === null) return "pending";
    if (!isVolumeUsableAt(volume, node)) return { error: misplaced(volume, node) };
  }
  return isClaimBound(claim) ? "bound" : "pending";
}

/** Rechecks the volumes of all waiting binding cycles after an informer update. */
export function checkWaiting(turn: SchedulerTurn): void {
  for (const [, cycle] of mapEntries(turn.state.waiting)) checkVolumes(turn, cycle);
}

/**
 * Fails the binding of each pod whose volumes are not bound within 10 min, so that it is scheduled again (binder.go,
 * BindPodVolumes).
 */
export function giveUpWaiting(turn: SchedulerTurn): void {
  for (const [uid, cycle] of mapEntries(turn.state.waiting)) {
    if (cycle.deadline > turn.now) continue;
    turn.note(note.volumesTimedOut);
    turn.state.waiting = mapDelete(turn.state.waiting, uid);
    bindingFailed(turn, cycle, 'running PreBind plugin "VolumeBinding": binding volumes: context deadline exceeded');
  }
}

/**
 * Handles a failed binding: forgets the assumed pod and volumes, lets other pods use the freed capacity, and requeues
 * the pod (handleBindingCycleError).
 */
function bindingFailed(turn: SchedulerTurn, cycle: BindingCycle, message: string): void {
  const { queued, node, pod } = cycle;
  unreserveVolumes(turn, cycle);
  const assumed = mapGet(turn.state.cache.pods, queued.uid);
  // Null if the informer has shown the pod on a node meanwhile, or its deletion.
  const cache = forgetPod(turn.state.cache, queued.uid, node);
  if (cache !== null) {
    turn.note(note.forgotten);
    turn.state.cache = cache;
    // For other pods it is as if this one had been deleted from its node.
    retryPods(turn, { resource: "assignedPod", action: "delete" }, assumed!.info.pod, null);
  }
  failWithError(turn, queued, pod.pod, message);
}

/**
 * Reverts the pod's assumed claims and volumes to the versions that the informers show (binder.go,
 * RevertAssumedPodVolumes).
 */
function unreserveVolumes({ state }: SchedulerTurn, { toWrite, written }: BindingCycle): void {
  state.storage = [...toWrite, ...written].reduce(restored, state.storage);
}
