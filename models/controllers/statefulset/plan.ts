import type { Note } from "../../kernel/index.ts";
import { scaledValue } from "../../machinery/int-or-string.ts";
import type { Pod } from "../../machinery/kinds/index.ts";
import { isDeleting } from "../../machinery/meta.ts";
import { isPodAvailable, isPodReady, isPodTerminal } from "../../machinery/pods.ts";
import { templateOf } from "../shared/history.ts";
import {
  isInRange,
  isOrdered,
  isRollingUpdate,
  newPod,
  ordinalOf,
  partitionOf,
  podRevision,
  replicasOf,
  startOf,
} from "./identity.ts";
import { note } from "./notes.ts";
import { forClaims } from "./pod-control.ts";
import type { Action, Sight, StatefulSetTurn } from "./types.ts";

/** The context for planning a StatefulSet sync, with the actions collected so far. */
interface Planner {
  readonly turn: StatefulSetTurn;
  readonly sight: Sight;
  readonly actions: Action[];
}

type Next = "go on" | "stop";

/**
 * Plans the actions of a StatefulSet sync: first for the desired replicas in ascending order, then for surplus pods in
 * descending order, then for a rolling update (kubernetes pkg/controller/statefulset/stateful_set_control.go,
 * updateStatefulSet).
 */
export function planFor(turn: StatefulSetTurn, sight: Sight): readonly Action[] {
  const { set, pods } = sight;
  // "If the StatefulSet is being deleted, don't do anything other than updating status."
  if (isDeleting(set)) {
    turn.note(note.beingDeleted);
    return [];
  }
  const planner: Planner = { turn, sight, actions: [] };
  const replicas = replicasFor(sight);
  const condemned = pods
    .filter((pod) => !isInRange(set, pod) && ordinalOf(pod.metadata.name) >= 0)
    .sort((one, two) => ordinalOf(two.metadata.name) - ordinalOf(one.metadata.name));
  const unhealthy = firstUnhealthy(turn, sight, replicas, condemned);
  const mayStop = isOrdered(set);
  for (const replica of replicas) if (processReplica(planner, replica) === "stop" && mayStop) return planner.actions;
  for (const pod of condemned) fixClaims(planner, pod);
  for (const pod of condemned)
    if (processCondemned(planner, pod, unhealthy) === "stop" && mayStop) return planner.actions;
  if (isRollingUpdate(set)) update(planner, replicas);
  return planner.actions;
}

/** Returns one pod for each desired ordinal: the existing pod, or a new one that has yet to be created. */
function replicasFor({ set, pods, current, update: next }: Sight): readonly Pod[] {
  const byOrdinal = new Map<number, Pod>();
  for (const pod of pods) if (isInRange(set, pod)) byOrdinal.set(ordinalOf(pod.metadata.name), pod);
  const start = startOf(set);
  return Array.from({ length: replicasOf(set) }, (_, at) => {
    const ordinal = start + at;
    const known = byOrdinal.get(ordinal);
    if (known !== undefined) return known;
    const revision = needsCurrentRevision({ set, pods, current, update: next } as Sight, ordinal) ? current : next;
    return newPod(set, templateOf(revision), revision.metadata.name, ordinal);
  });
}

/**
 * Whether a missing pod is recreated from the current (old) revision. During a rolling update, this applies to ordinals
 * below the partition; all other pods get the update revision. If the strategy has a type but no `rollingUpdate`, the
 * status's `currentReplicas` takes the place of the partition (stateful_set_utils.go, newVersionedStatefulSetPod).
 */
function needsCurrentRevision({ set, current, update: next }: Sight, ordinal: number): boolean {
  if (!isRollingUpdate(set) || current.metadata.name === next.metadata.name) return false;
  const { type, rollingUpdate } = set.spec.updateStrategy ?? {};
  if (type !== undefined && rollingUpdate === undefined)
    return ordinal < startOf(set) + (set.status?.currentReplicas ?? 0);
  return ordinal < startOf(set) + partitionOf(set);
}

function isNew(pod: Pod): boolean {
  return pod.metadata.uid === undefined;
}

function isRunningAndReady(pod: Pod): boolean {
  return pod.status?.phase === "Running" && isPodReady(pod);
}

function isAvailable(turn: StatefulSetTurn, { set }: Sight, pod: Pod): boolean {
  return isRunningAndReady(pod) && isPodAvailable(pod, set.spec.minReadySeconds ?? 0, turn.wall);
}

function isUnavailable(turn: StatefulSetTurn, sight: Sight, pod: Pod): boolean {
  return isNew(pod) || isDeleting(pod) || !isAvailable(turn, sight, pod);
}

function firstUnhealthy(
  turn: StatefulSetTurn,
  sight: Sight,
  replicas: readonly Pod[],
  condemned: readonly Pod[],
): Pod | null {
  const inOrder = [...replicas, ...condemned.toReversed()];
  return inOrder.find((pod) => isUnavailable(turn, sight, pod)) ?? null;
}

/**
 * Plans the actions for one desired replica. Returns "stop" if an OrderedReady set must wait for this replica before it
 * goes on to the next (stateful_set_control.go, processReplica).
 */
function processReplica(planner: Planner, pod: Pod): Next {
  const { turn, sight, actions } = planner;
  if (isPodTerminal(pod)) {
    if (!isDeleting(pod)) actions.push({ kind: "deletePod", pod, why: "terminal" });
    // "New pod should be generated on the next sync after the current pod is removed from etcd."
    return "stop";
  }
  if (isNew(pod)) {
    actions.push({ kind: "addReplica", pod });
    return "stop";
  }
  if (pod.status?.phase === "Pending") {
    createMissingClaims(planner, pod);
    fixClaims(planner, pod);
  }
  if (!isOrdered(sight.set)) return repair(planner, pod);
  if (isDeleting(pod)) {
    turn.note(note.waitsForTermination);
    return "stop";
  }
  if (!isRunningAndReady(pod)) return waitForReady(planner, pod);
  if (!isAvailable(turn, sight, pod)) {
    turn.note(note.waitsForAvailable);
    return "stop";
  }
  return repair(planner, pod);
}

function repair({ actions }: Planner, pod: Pod): Next {
  actions.push({ kind: "repairReplica", pod });
  return "go on";
}

/**
 * Makes an OrderedReady set wait for a pod that is not ready. A pod of a broken revision may never become ready; with
 * `replacesBrokenPods`, such a pod is deleted if a rolling update would replace it.
 */
function waitForReady({ turn, sight, actions }: Planner, pod: Pod): Next {
  const { set } = sight;
  turn.note(note.waitsForReady);
  const isOld = podRevision(pod) !== sight.update.metadata.name;
  const isUpdated = isRollingUpdate(set) && ordinalOf(pod.metadata.name) >= startOf(set) + partitionOf(set);
  if (turn.config.replacesBrokenPods && isOrdered(set) && isOld && isUpdated)
    actions.push({ kind: "deletePod", pod, why: "broken" });
  return "stop";
}

// ---- Claims

function createMissingClaims({ sight, actions }: Planner, pod: Pod): void {
  actions.push(...forClaims("createClaim", sight.set, pod));
}

function fixClaims({ sight, actions }: Planner, pod: Pod): void {
  actions.push(...forClaims("updateClaim", sight.set, pod));
}

// ---- Scaling down

/**
 * Plans the deletion of a surplus pod. An OrderedReady set deletes it only if the pod is available, or is the set's
 * first unhealthy pod (stateful_set_control.go, processCondemned).
 */
function processCondemned({ turn, sight, actions }: Planner, pod: Pod, unhealthy: Pod | null): Next {
  if (isDeleting(pod)) {
    turn.note(note.waitsForTermination);
    return "stop";
  }
  if (isOrdered(sight.set) && !isAvailable(turn, sight, pod) && pod !== unhealthy) {
    turn.note(note.scaleDownWaits);
    return "stop";
  }
  actions.push({ kind: "deletePod", pod, why: "condemned" });
  return "stop";
}

// ---- Updates

/**
 * Plans a StatefulSet's rolling update, which replaces outdated pods from the highest ordinal down to the partition.
 * Pods are replaced one at a time, unless the setting `allowsMaxUnavailable` enables `maxUnavailable`.
 */
function update(planner: Planner, replicas: readonly Pod[]): void {
  const { turn, sight } = planner;
  const { maxUnavailable = 1 } = sight.set.spec.updateStrategy?.rollingUpdate ?? {};
  const partition = partitionOf(sight.set);
  if (partition > 0 && replicas.slice(0, partition).some((pod) => isOutdated(sight, pod))) turn.note(note.partitioned);
  if (turn.config.allowsMaxUnavailable) {
    updateSeveral(planner, replicas, Math.max(1, scaledValue(maxUnavailable, replicasOf(sight.set), false)));
    return;
  }
  for (let target = replicas.length - 1; target >= partition; target--) {
    const pod = replicas[target]!;
    if (isOutdated(sight, pod) && !isDeleting(pod)) {
      deleteForUpdate(planner, pod);
      return;
    }
    if (isUnavailable(turn, sight, pod)) {
      turn.note(note.updateWaits);
      return;
    }
  }
}

/**
 * Replaces up to `maxUnavailable` pods at the same time (stateful_set_control.go,
 * updateStatefulSetAfterInvariantEstablished).
 */
function updateSeveral(planner: Planner, replicas: readonly Pod[], maxUnavailable: number): void {
  const { turn, sight } = planner;
  let room = maxUnavailable - replicas.filter((pod) => isUnavailable(turn, sight, pod)).length;
  for (let target = replicas.length - 1; target >= partitionOf(sight.set) && room > 0; target--) {
    const pod = replicas[target]!;
    if (!isOutdated(sight, pod) || isDeleting(pod)) continue;
    deleteForUpdate(planner, pod);
    room--;
  }
}

/**
 * Plans the deletion of an outdated pod for a rolling update. A Parallel set also deletes a missing pod to which this
 * sync has given the current revision, even if it has not created that pod (statefulset-recreates-an-outdated-pod).
 */
function deleteForUpdate({ actions }: Planner, pod: Pod): void {
  actions.push({ kind: "deletePod", pod, why: "update" });
}

function isOutdated({ update: next }: Sight, pod: Pod): boolean {
  return podRevision(pod) !== next.metadata.name;
}

/**
 * Returns the batch of an action, or null if the action runs alone. A Parallel set goes through its replicas, the claims
 * of its surplus pods, and those pods in batches of 1, 2, 4, … (stateful_set_control.go, runForAll).
 */
export function batchOf({ set, pods }: Sight, action: Action): string | null {
  if (isOrdered(set) || (action.kind === "deletePod" && action.why === "update")) return null;
  const ordinal = ordinalOf(action.pod.metadata.name);
  const numberAt = (position: number) => Math.floor(Math.log2(position + 1));
  if (isInRange(set, action.pod)) return `replicas ${numberAt(ordinal - startOf(set))}`;
  const higher = pods.filter((pod) => !isInRange(set, pod) && ordinalOf(pod.metadata.name) > ordinal);
  return `${action.kind} ${numberAt(higher.length)}`;
}

/** Returns the note that records for coverage that the request of an action has succeeded. */
export function noteOf(action: Action): Note {
  switch (action.kind) {
    case "createClaim":
      return note.claimCreated;
    case "updateClaim":
      return note.claimUpdated;
    case "addReplica":
    case "createPod":
      return note.podCreated;
    case "repairReplica":
    case "updatePod":
      return note.podUpdated;
    case "deletePod":
      return {
        terminal: note.terminalDeleted,
        broken: note.brokenReplaced,
        condemned: note.scaledDown,
        update: note.updateDeleted,
      }[action.why];
  }
}
