import { type Micros, mapGet, mapSet } from "../../kernel/index.ts";
import { scaledValue } from "../../machinery/int-or-string.ts";
import type { DaemonSet, Node, Pod } from "../../machinery/kinds/index.ts";
import { compareByCreation, isDeleting, keyOf } from "../../machinery/meta.ts";
import { isPodAvailable, isPodReady, isPodTerminal } from "../../machinery/pods.ts";
import { REVISION_HASH_LABEL as HASH_LABEL } from "../../machinery/well-known.ts";
import { fitnessOf, targetNodeOf } from "./nodes.ts";
import { note } from "./notes.ts";
import type { DaemonSetTurn, NodePlan, Sight } from "./types.ts";

/** The pods of a DaemonSet, grouped by the node that they are bound to or pinned to by node affinity. */
export type PodsOnNodes = ReadonlyMap<string, readonly Pod[]>;

/**
 * Groups daemon pods by node. A pod that is not bound yet counts for the node that its affinity pins it to. Omits pods
 * that are both terminal and being deleted (daemon_controller.go, getNodesToDaemonPods).
 */
export function podsOnNodes(pods: readonly Pod[]): PodsOnNodes {
  const found = new Map<string, Pod[]>();
  for (const pod of pods) {
    const node = targetNodeOf(pod);
    if (node === "" || (isPodTerminal(pod) && isDeleting(pod))) continue;
    const others = found.get(node);
    if (others === undefined) found.set(node, [pod]);
    else others.push(pod);
  }
  return found;
}

/**
 * Orders daemon pods: those bound to a node first, then by creation time, then by name
 * (podByCreationTimestampAndPhase).
 */
export function compareByAge(one: Pod, two: Pod): number {
  const isBound = (pod: Pod): boolean => (pod.spec.nodeName ?? "") !== "";
  if (isBound(one) !== isBound(two)) return isBound(one) ? -1 : 1;
  return compareByCreation(one, two);
}

/** Finds the nodes without a pod, and the surplus pods (daemon_controller.go, manage). */
export function planNodes(turn: DaemonSetTurn, sight: Sight, nodes: readonly Node[]): NodePlan {
  const onNodes = podsOnNodes(sight.pods);
  const missing: string[] = [];
  const doomed: Pod[] = [];
  for (const node of nodes) planNode(turn, sight, node, onNodes.get(node.metadata.name), missing, doomed);
  const known = new Set(nodes.map(({ metadata }) => metadata.name));
  for (const [node, pods] of [...onNodes].sort(([one], [two]) => (one < two ? -1 : 1)))
    if (!known.has(node))
      // "If node doesn't exist then pods are never scheduled and can't be deleted by PodGCController."
      for (const pod of pods)
        if ((pod.spec.nodeName ?? "") === "") {
          turn.note(note.withoutNode);
          doomed.push(pod);
        }
  return { nodes: missing, doomed };
}

function planNode(
  turn: DaemonSetTurn,
  sight: Sight,
  node: Node,
  pods: readonly Pod[] | undefined,
  missing: string[],
  doomed: Pod[],
): void {
  const { shouldRun, shouldContinue } = fitnessOf(node, sight.set);
  if (pods === undefined) {
    if (shouldRun) missing.push(node.metadata.name);
    return;
  }
  if (!shouldContinue) {
    for (const pod of pods) if (!isDeleting(pod)) doomed.push(pod);
    if (doomed.length > 0) turn.note(note.misscheduledDeleted);
    return;
  }
  const running: Pod[] = [];
  for (const pod of pods) {
    // The expectation of a second deletion would never be met, because the informer reports no further change.
    if (isDeleting(pod)) continue;
    if (pod.status?.phase === "Failed") replaceFailed(turn, sight, node, pod, doomed);
    else if (pod.status?.phase === "Succeeded") doomed.push(pod);
    else running.push(pod);
  }
  running.sort(compareByAge);
  if (!allowsSurge(sight.set)) {
    if (running.length > 1) turn.note(note.excessDeleted);
    doomed.push(...running.slice(1));
  } else if (running.length <= 1) {
    // During a surge, the node needs a pod that is not being deleted.
    if (running.length === 0 && shouldRun) missing.push(node.metadata.name);
  } else {
    pruneSurge(turn, sight, running, doomed);
  }
}

/**
 * Adds a failed daemon pod to the pods to delete (`doomed`), so that it is replaced. While the backoff for its node is
 * still running, requeues the DaemonSet instead. The backoff doubles with each failure (flowcontrol.Backoff of
 * failedPodsBackoff).
 */
function replaceFailed(turn: DaemonSetTurn, { set }: Sight, node: Node, pod: Pod, doomed: Pod[]): void {
  const { failedPodsBackoffUs, failedPodsBackoffMaxUs } = turn.config;
  const key = `${set.metadata.uid}/${set.status?.observedGeneration ?? 0}/${node.metadata.name}`;
  const backoff = mapGet(turn.state.backoffs, key);
  const isExpired = backoff === undefined || turn.now - backoff.at > 2 * failedPodsBackoffMaxUs;
  if (!isExpired && turn.now - backoff.at < backoff.us) {
    turn.note(note.failedInBackoff);
    turn.enqueueAfter(keyOf(set), backoff.us);
    return;
  }
  const us = isExpired ? failedPodsBackoffUs : Math.min(2 * backoff.us, failedPodsBackoffMaxUs);
  turn.state = { ...turn.state, backoffs: mapSet(turn.state.backoffs, key, { at: turn.now, us }) };
  turn.note(note.failedDeleted);
  doomed.push(pod);
}

/**
 * Adds a node's surplus pods during a surge update to `doomed`. A node keeps two pods only while the old one is ready
 * and the new one is not available yet.
 */
function pruneSurge(turn: DaemonSetTurn, { set, hash }: Sight, running: readonly Pod[], doomed: Pod[]): void {
  const newest = running.find((pod) => isUpdated(pod, hash));
  const oldest = running.find((pod) => !isUpdated(pod, hash));
  for (const pod of running) if (pod !== newest && pod !== oldest) doomed.push(pod);
  if (newest === undefined || oldest === undefined) return;
  if (!isPodReady(oldest) || isAvailable(set, newest, turn.wall)) doomed.push(oldest);
}

export function isUpdated(pod: Pod, hash: string): boolean {
  return hash !== "" && pod.metadata.labels?.[HASH_LABEL] === hash;
}

export function isAvailable({ spec }: DaemonSet, pod: Pod, wall: Micros): boolean {
  return isPodAvailable(pod, spec.minReadySeconds ?? 0, wall);
}

// ---- Updates

export function isRollingUpdate({ spec }: DaemonSet): boolean {
  return (spec.updateStrategy?.type ?? "RollingUpdate") === "RollingUpdate";
}

function allowsSurge(set: DaemonSet): boolean {
  return surgeOf(set, 1) > 0;
}

function surgeOf(set: DaemonSet, wanted: number): number {
  if (!isRollingUpdate(set)) return 0;
  return scaledValue(set.spec.updateStrategy?.rollingUpdate?.maxSurge ?? 0, wanted, true);
}

function unavailableOf(set: DaemonSet, wanted: number): number {
  return scaledValue(set.spec.updateStrategy?.rollingUpdate?.maxUnavailable ?? 1, wanted, true);
}

/**
 * Returns a node's pod of the old revision and its pod of the new revision. Returns null if it has more than one of
 * either (findUpdatedPodsOnNode).
 */
function pairOf(
  pods: readonly Pod[],
  hash: string,
): { readonly newPod: Pod | null; readonly oldPod: Pod | null } | null {
  let newPod: Pod | null = null;
  let oldPod: Pod | null = null;
  for (const pod of pods) {
    if (isDeleting(pod)) continue;
    if (isUpdated(pod, hash)) {
      if (newPod !== null) return null;
      newPod = pod;
    } else {
      if (oldPod !== null) return null;
      oldPod = pod;
    }
  }
  return { newPod, oldPod };
}

/**
 * The error that stops a DaemonSet's rolling update, because a daemon pod is on a node that is missing from the cache.
 */
export interface UpdateError {
  readonly error: string;
}

/**
 * Chooses the pods of old revisions that are replaced now (kubernetes pkg/controller/daemon/update.go, rollingUpdate).
 */
export function planUpdate(turn: DaemonSetTurn, sight: Sight, nodes: readonly Node[]): NodePlan | UpdateError {
  const { set, pods } = sight;
  const onNodes = new Map(podsOnNodes(pods));
  let wanted = 0;
  for (const node of nodes) {
    if (!fitnessOf(node, set).shouldRun) continue;
    wanted++;
    if (!onNodes.has(node.metadata.name)) onNodes.set(node.metadata.name, []);
  }
  const surge = surgeOf(set, wanted);
  const unavailable = unavailableOf(set, wanted);
  const order = [...onNodes].sort(([one], [two]) => (one < two ? -1 : 1));
  // "obey the default of unavailable=1 (in the event the apiserver returns 0 for both surge and unavailability)"
  if (surge === 0) return replaceInPlace(turn, sight, order, unavailable === 0 && wanted > 0 ? 1 : unavailable);
  return replaceBySurge(turn, sight, order, { surge, wanted });
}

/**
 * Plans a rolling update without surge. Deletes old pods that are unavailable immediately, and counts them as
 * unavailable. Deletes available old pods as far as maxUnavailable allows.
 */
function replaceInPlace(
  turn: DaemonSetTurn,
  { set, hash }: Sight,
  order: readonly (readonly [string, readonly Pod[]])[],
  maxUnavailable: number,
): NodePlan {
  let unavailable = 0;
  const allowed: Pod[] = [];
  const candidates: Pod[] = [];
  for (const [, pods] of order) {
    const pair = pairOf(pods, hash);
    if (pair === null || (pair.newPod === null) === (pair.oldPod === null)) unavailable++;
    else if (pair.newPod !== null) unavailable += isAvailable(set, pair.newPod, turn.wall) ? 0 : 1;
    else if (!isAvailable(set, pair.oldPod!, turn.wall)) {
      allowed.push(pair.oldPod!);
      unavailable++;
    } else candidates.push(pair.oldPod!);
  }
  const room = Math.min(candidates.length, Math.max(0, maxUnavailable - unavailable));
  if (candidates.length > room) turn.note(note.updateWaits);
  const doomed = [...allowed, ...candidates.slice(0, room)];
  if (doomed.length > 0) turn.note(note.updateDeleted);
  return { nodes: [], doomed };
}

/**
 * Plans a rolling update with surge. Creates the new pod next to the old one, and deletes the old one once the new one
 * is available. On a node that should no longer run a daemon pod, an available pod stays until enough others are
 * available.
 */
function replaceBySurge(
  turn: DaemonSetTurn,
  { set, hash }: Sight,
  order: readonly (readonly [string, readonly Pod[]])[],
  { surge, wanted }: { readonly surge: number; readonly wanted: number },
): NodePlan | UpdateError {
  // Unlike the rest of the sync, this part reads the nodes from the cache again.
  const nodes = turn.view<Node>("nodes").list();
  const shouldRun = new Map(nodes.map((node) => [node.metadata.name, fitnessOf(node, set).shouldRun]));
  let surging = 0;
  let available = 0;
  const doomed: Pod[] = [];
  const leaving: Pod[] = [];
  const allowed: string[] = [];
  const candidates: string[] = [];
  for (const [name, pods] of order) {
    const pair = pairOf(pods, hash);
    if (pair === null) {
      surging++;
      continue;
    }
    const { newPod, oldPod } = pair;
    const counted = oldPod ?? newPod;
    const isCountedAvailable = counted !== null && isAvailable(set, counted, turn.wall);
    if (isCountedAvailable) available++;
    if (oldPod === null) continue;
    if (newPod !== null) {
      if (isAvailable(set, newPod, turn.wall)) doomed.push(oldPod);
      else surging++;
    } else if (!shouldRun.has(name)) return { error: `couldn't get node for nodeName "${name}"` };
    else if (shouldRun.get(name)) (isCountedAvailable ? candidates : allowed).push(name);
    else (isCountedAvailable ? leaving : doomed).push(oldPod);
  }
  doomed.push(...leaving.slice(0, Math.max(0, available - wanted)));
  const chosen = [...allowed, ...candidates.slice(0, Math.max(0, surge - surging))];
  if (chosen.length > 0) turn.note(note.surged);
  return { nodes: chosen, doomed };
}
