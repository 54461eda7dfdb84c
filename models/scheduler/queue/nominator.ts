/**
 * Tracks the pods that are nominated to a node while their victims are preempted there (kubernetes
 * pkg/scheduler/backend/queue/nominator.go). A nominated pod counts as being on its node when pods of equal or lower
 * priority are scheduled.
 */
import { emptyOrderedMap, mapDelete, mapGet, mapSet } from "../../kernel/index.ts";
import type { Pod, Uid } from "../../machinery/kinds/index.ts";
import { keyOf } from "../../machinery/meta.ts";
import { type PodInfo, podInfoOf } from "../framework/pod-info.ts";
import { note } from "../notes.ts";
import type { SchedulerTurn } from "../turn.ts";
import type { Nomination, Nominator } from "../types.ts";

export const EMPTY_NOMINATOR: Nominator = Object.freeze({
  byPod: emptyOrderedMap<Nomination>(),
  byNode: emptyOrderedMap<readonly PodInfo[]>(),
});

/**
 * Nominates a pod to a node (AddNominatedPod).
 *
 * @param pod the version of the pod that the attempt used
 * @param node the node's name; empty for no node; null to use `status.nominatedNodeName`
 */
export function nominate(turn: SchedulerTurn, pod: Pod, node: string | null): void {
  const uid = pod.metadata.uid ?? "";
  const name = node ?? pod.status?.nominatedNodeName ?? "";
  if (node !== null || name !== "") endNomination(turn, uid);
  if (name === "") return;
  const latest = turn.pod(keyOf(pod), uid);
  // Nobody would ever end the nomination of a pod that is gone or has its node.
  if (latest === null || (latest.spec.nodeName ?? "") !== "") turn.note(note.nominationTooLate);
  else startNomination(turn, uid, podInfoOf(latest), name);
}

/**
 * Updates a pod's nomination after its status has changed, but keeps a nomination that the status does not show yet
 * (UpdateNominatedPod).
 */
export function renominate(turn: SchedulerTurn, old: Pod, pod: Pod): void {
  const known = mapGet(turn.state.queue.nominator.byPod, pod.metadata.uid ?? "");
  const before = old.status?.nominatedNodeName ?? "";
  const after = pod.status?.nominatedNodeName ?? "";
  if (known === undefined && after === "") return;
  const isUnseen = known !== undefined && before === "" && after === "";
  if (isUnseen) turn.note(note.nominationHeld);
  nominate(turn, pod, isUnseen ? known.node : after);
}

function startNomination({ state }: SchedulerTurn, uid: Uid, pod: PodInfo, node: string): void {
  const { byPod, byNode } = state.queue.nominator;
  const others = mapGet(byNode, node) ?? [];
  const nominator = { byPod: mapSet(byPod, uid, { node, pod }), byNode: mapSet(byNode, node, [...others, pod]) };
  state.queue = { ...state.queue, nominator };
}

/** Ends the nomination of a pod, if it has one. */
export function endNomination({ state }: SchedulerTurn, uid: Uid): void {
  const { byPod, byNode } = state.queue.nominator;
  const nomination = mapGet(byPod, uid);
  if (nomination === undefined) return;
  const { node } = nomination;
  const others = mapGet(byNode, node)!.filter(({ pod }) => pod.metadata.uid !== uid);
  const nominator = {
    byPod: mapDelete(byPod, uid),
    byNode: others.length === 0 ? mapDelete(byNode, node) : mapSet(byNode, node, others),
  };
  state.queue = { ...state.queue, nominator };
}
