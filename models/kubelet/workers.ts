import type { InformerEvent } from "../machinery/client/types.ts";
import type { Pod, Uid } from "../machinery/kinds/index.ts";
import { isPodTerminal, podRequests } from "../machinery/pods.ts";
import { timeOf } from "../machinery/time.ts";
import type { PodSnapshot } from "../runtime/types.ts";
import { byCreation, type Rejection, rejectionOf } from "./admission.ts";
import { note } from "./notes.ts";
import { victimsFor } from "./preemption.ts";
import { isCritical } from "./priority.ts";
import { compareStatus } from "./reports.ts";
import { beginTermination, shortenGrace } from "./termination.ts";
import type { KubeletTurn } from "./turn.ts";
import type { PodWorker } from "./types.ts";

/** Handles events from the pod informer. Consecutive added pods are admitted in the order of their creation. */
export function podEvents(turn: KubeletTurn, events: readonly InformerEvent[]): void {
  const added: Pod[] = [];
  for (const { resource, type, old, object } of events) {
    if (resource !== "pods") continue;
    if (type === "added") {
      added.push(object as Pod);
      continue;
    }
    addAll(turn, added);
    if (type === "deleted") removePod(turn, object as Pod);
    else {
      // The informer missed a deletion: the new pod has the name of the old one, and another UID.
      if (old !== null && old.metadata.uid !== object.metadata.uid) {
        turn.note(note.podReplaced);
        removePod(turn, old as Pod);
      }
      updatePod(turn, object as Pod);
    }
  }
  addAll(turn, added);
}

/**
 * Handles a batch of pods that are new to the kubelet, in the order of their creation, which is the order of admission.
 * Then empties `added`.
 */
function addAll(turn: KubeletTurn, added: Pod[]): void {
  if (added.length === 0) return;
  for (const pod of added.toSorted(byCreation)) updatePod(turn, pod);
  added.length = 0;
}

/** Handles a pod that was added or changed in the API (pod_workers.go, UpdatePod). */
function updatePod(turn: KubeletTurn, pod: Pod): void {
  const uid = pod.metadata.uid ?? "";
  const known = turn.worker(uid);
  if (known === null) {
    addPod(turn, uid, pod);
    return;
  }
  const worker = turn.keep({ ...known, pod });
  turn.dirty.add(uid);
  if (worker.phase === "sync") {
    if (pod.metadata.deletionTimestamp !== undefined) beginTermination(turn, worker, "deleted", null);
    else if (isPodTerminal(pod)) beginTermination(turn, worker, "terminal", null);
  } else shortenGrace(turn, worker);
  compareStatus(turn, turn.worker(uid)!);
}

/**
 * Creates the worker for a pod with a new UID. A pod that has ended or is being deleted is never started
 * (pod_workers.go, UpdatePod).
 */
function addPod(turn: KubeletTurn, uid: Uid, pod: Pod): void {
  const hasEnded = isPodTerminal(pod);
  const isDeleting = pod.metadata.deletionTimestamp !== undefined;
  const rejection = hasEnded || isDeleting ? null : rejectionOf(turn, pod);
  const victims = hasEnded || isDeleting || rejection !== null || !isCritical(pod) ? [] : victimsFor(turn, pod);
  const worker = turn.keep(newWorker(turn, uid, pod, "api"));
  turn.dirty.add(uid);
  if (hasEnded) {
    turn.note(note.podTerminalAtStart);
    beginTermination(turn, worker, "terminal", null);
  } else if (isDeleting) beginTermination(turn, worker, "deleted", null);
  else if (rejection !== null || victims === null) {
    turn.note(note.podRejected);
    reject(turn, worker, rejection ?? NO_VICTIMS);
  } else if (victims.length > 0) makeRoom(turn, worker, victims);
  else turn.note(turn.snapshot(uid).sandboxes.length === 0 ? note.podStarted : note.podAdopted);
}

/**
 * The rejection of a critical pod for which preemption cannot free enough resources. The wording is from predicate.go,
 * Admit, and preemption.go, getPodsToPreempt. The real message also lists the missing resources.
 */
const NO_VICTIMS: Rejection = {
  reason: "UnexpectedAdmissionError",
  message:
    "Unexpected error while attempting to recover from admission failure: preemption: error finding a set of pods to preempt: no set of running pods found to reclaim resources",
};

/**
 * Preempts the victims to make room for a critical pod, which starts when they have terminated (preemption.go,
 * evictPodsToFreeRequests).
 */
function makeRoom(turn: KubeletTurn, worker: PodWorker, victims: readonly PodWorker[]): void {
  turn.note(note.criticalPreempts);
  turn.keep({ ...worker, waitsFor: victims.map(({ uid }) => uid) });
  const verdict = { reason: "Preempting", message: "Preempted in order to admit critical pod" };
  for (const victim of victims) beginTermination(turn, victim, "preempted", verdict);
}

/**
 * Marks a pod that was not admitted as failed (kubelet.go, rejectPod). If the pod was started before the kubelet
 * restarted, it is stopped.
 */
function reject(turn: KubeletTurn, worker: PodWorker, { reason, message }: Rejection): void {
  const verdict = { reason, message: `Pod was rejected: ${message}` };
  beginTermination(turn, worker, "rejected", verdict);
}

/** Handles the removal of a pod from the API by stopping its containers (kubelet.go, HandlePodRemoves). */
function removePod(turn: KubeletTurn, pod: Pod): void {
  const known = turn.worker(pod.metadata.uid ?? "");
  if (known === null) return;
  const worker = turn.keep({ ...known, pod, isRemoved: true });
  turn.dirty.add(worker.uid);
  if (worker.phase === "sync") beginTermination(turn, worker, "removed", null);
}

/** Creates a worker that stops the containers of a pod that is not in the API (kubelet_pods.go, HandlePodCleanups). */
export function addOrphan(turn: KubeletTurn, snapshot: PodSnapshot): void {
  const { podUid, sandboxes, containers } = snapshot;
  const { podNamespace, podName } = (sandboxes[0] ?? containers[0])!;
  const metadata = { namespace: podNamespace, name: podName, uid: podUid };
  const pod: Pod = { apiVersion: "v1", kind: "Pod", metadata, spec: { containers: [] } };
  const worker = turn.keep({ ...newWorker(turn, podUid, pod, "runtime"), isRemoved: true });
  turn.note(note.orphanFound);
  beginTermination(turn, worker, "orphaned", null, 1_000_000);
}

function newWorker(turn: KubeletTurn, uid: Uid, pod: Pod, source: PodWorker["source"]): PodWorker {
  return {
    uid,
    namespace: pod.metadata.namespace ?? "",
    name: pod.metadata.name,
    pod,
    source,
    phase: "sync",
    isRemoved: false,
    cause: null,
    verdict: null,
    startTime: pod.status?.startTime ?? timeOf(turn.wall),
    addedNow: turn.now,
    requests: podRequests(pod),
    waitsFor: [],
    graceUs: -1,
    killNow: 0,
    preStops: [],
    attached: [],
    isMounted: false,
    calls: [],
    isMidway: false,
    replaced: [],
    failedStarts: [],
    probes: [],
    backoffs: [],
    waiting: [],
    dueNow: 0,
  };
}
