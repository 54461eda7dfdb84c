/**
 * Pod event handlers for controllers that use expectations. The ReplicaSet and DaemonSet controllers share them
 * (kubernetes pkg/controller/replicaset/replica_set.go and pkg/controller/daemon/daemon_controller.go, addPod,
 * updatePod, deletePod).
 */
import {
  anyDeletionObserved,
  creationObserved,
  deletionObserved,
  type Expectations,
} from "../../machinery/client/expectations.ts";
import type { InformerEvent } from "../../machinery/client/types.ts";
import { deepEqual } from "../../machinery/equality.ts";
import type { Pod } from "../../machinery/kinds/index.ts";
import { controllerOf, isDeleting, keyOf } from "../../machinery/meta.ts";
import { isPodReady } from "../../machinery/pods.ts";
import type { ControllerTurn } from "../controller.ts";
import { controllingOwner, enqueueMatching, enqueueOwner, type Owner, type OwnerKind } from "./owners.ts";

type Turn = ControllerTurn<{ readonly expectations: Expectations }, unknown>;
type PodSet = Owner & { readonly spec: { readonly minReadySeconds?: number } };

/**
 * The description of a workload kind, such as ReplicaSet or DaemonSet, for the pod event handlers that their
 * controllers share. It includes the options in which those controllers behave differently.
 */
export interface PodSetKind extends OwnerKind {
  /**
   * Whether an update that both changes a pod's labels and starts its deletion is also handled as a deletion of the old
   * version, which had the old labels (replica_set.go, updatePod).
   */
  readonly looksAtOldLabels: boolean;
  /**
   * Whether the owner is requeued one second later than minReadySeconds, "to avoid milliseconds skew in AddAfter"
   * (daemon_controller.go, updatePod).
   */
  readonly avoidsSkew: boolean;
  /** Whether every event of a terminating pod counts as an expected deletion (daemon_controller.go, deletePod). */
  readonly countsAnyDeletion: boolean;
}

export function podChanged(turn: Turn, of: PodSetKind, event: InformerEvent): void {
  if (event.type === "added") podAdded(turn, of, event.object as Pod);
  else if (event.type === "updated") podUpdated(turn, of, event.old as Pod, event.object as Pod);
  else if (event.type === "deleted") podDeleted(turn, of, event.object as Pod);
}

function podAdded(turn: Turn, of: PodSetKind, pod: Pod): void {
  // After a restart, a new pod may be in deletion already. That is not the creation that was expected.
  if (isDeleting(pod)) {
    podDeleted(turn, of, pod);
    return;
  }
  if (controllerOf(pod) === null) {
    enqueueMatching(turn, of.resource, pod);
    return;
  }
  const set = controllingOwner(turn, of, pod);
  if (set === null) return;
  const key = keyOf(set);
  turn.state = { ...turn.state, expectations: creationObserved(turn.state.expectations, key) };
  turn.enqueue(key);
}

function podUpdated(turn: Turn, of: PodSetKind, old: Pod, pod: Pod): void {
  if (old.metadata.resourceVersion === pod.metadata.resourceVersion) return;
  const relabelled = !deepEqual(old.metadata.labels, pod.metadata.labels);
  // The replacement is created at once, not when the kubelet has stopped the pod.
  if (isDeleting(pod)) {
    podDeleted(turn, of, pod);
    if (relabelled && of.looksAtOldLabels) podDeleted(turn, of, old);
    return;
  }
  const controller = controllerOf(pod);
  const handedOver = !deepEqual(controllerOf(old), controller);
  if (handedOver) enqueueOwner(turn, of, old);
  if (controller === null) {
    if (relabelled || handedOver) enqueueMatching(turn, of.resource, pod);
    return;
  }
  const set = enqueueOwner<PodSet>(turn, of, pod);
  if (set === null) return;
  const minReadySeconds = set.spec.minReadySeconds ?? 0;
  if (minReadySeconds > 0 && !isPodReady(old) && isPodReady(pod))
    turn.enqueueAfter(keyOf(set), (minReadySeconds + (of.avoidsSkew ? 1 : 0)) * 1_000_000);
}

function podDeleted(turn: Turn, of: PodSetKind, pod: Pod): void {
  // "No controller should care about orphans being deleted."
  const set = controllingOwner(turn, of, pod);
  if (set === null) return;
  const key = keyOf(set);
  const observed = of.countsAnyDeletion ? anyDeletionObserved : deletionObserved;
  turn.state = { ...turn.state, expectations: observed(turn.state.expectations, key, keyOf(pod)) };
  turn.enqueue(key);
}
