/**
 * The event handlers that update the scheduler's cache and queue when objects change (kubernetes
 * pkg/scheduler/eventhandlers.go).
 */
import { mapGet } from "../kernel/index.ts";
import type { InformerEvent } from "../machinery/client/types.ts";
import type { Node, Pod } from "../machinery/kinds/index.ts";
import { keyOf } from "../machinery/meta.ts";
import { cacheNode, cachePod, isAssumed, removeNode, removePod } from "./cache.ts";
import { nodeEvents, podEvents } from "./changes.ts";
import { note } from "./notes.ts";
import { endNomination, nominate, renominate } from "./queue/nominator.ts";
import { withoutQueued } from "./queue/places.ts";
import { addPod, retryPods, updatePod } from "./queue/queue.ts";
import { withNews } from "./storage.ts";
import type { SchedulerTurn } from "./turn.ts";
import type { ClusterEvent } from "./types.ts";
import { STORAGE_RESOURCES } from "./views.ts";

const POD_ADDED: ClusterEvent = Object.freeze({ resource: "assignedPod", action: "add" });
const POD_DELETED: ClusterEvent = Object.freeze({ resource: "assignedPod", action: "delete" });

export function observe(turn: SchedulerTurn, event: InformerEvent): void {
  switch (event.resource) {
    case "pods":
      observePod(turn, event);
      return;
    case "nodes":
      observeNode(turn, event);
      return;
    default:
      if (Object.hasOwn(STORAGE_RESOURCES, event.resource)) observeStorage(turn, event);
  }
}

function isAssigned({ spec }: Pod): boolean {
  return (spec.nodeName ?? "") !== "";
}

function observePod(turn: SchedulerTurn, event: InformerEvent): void {
  const pod = event.object as Pod;
  if (event.type === "deleted") {
    podDeleted(turn, pod);
    return;
  }
  let old = event.old as Pod | null;
  if (old !== null && old.metadata.uid !== pod.metadata.uid) {
    // A new pod has the old one's name: the informer has missed the deletion.
    podDeleted(turn, old);
    old = null;
  }
  if (!isAssigned(pod)) unassignedPodChanged(turn, old, pod);
  else if (old !== null && isAssigned(old)) assignedPodChanged(turn, old, pod);
  else podAssigned(turn, pod);
}

/**
 * Handles a pod that now has a node, whether or not it was assumed there: adds it to the cache and removes it from the
 * queue (addAssignedPod).
 */
function podAssigned(turn: SchedulerTurn, pod: Pod): void {
  const uid = pod.metadata.uid ?? "";
  const known = mapGet(turn.state.cache.pods, uid);
  if (known?.assumed === true) turn.note(known.node === pod.spec.nodeName ? note.confirmed : note.elsewhere);
  turn.state.cache = cachePod(turn.state.cache, pod);
  turn.state.queue = withoutQueued(turn.state.queue, keyOf(pod));
  endNomination(turn, uid);
  retryPods(turn, POD_ADDED, null, pod);
}

function assignedPodChanged(turn: SchedulerTurn, old: Pod, pod: Pod): void {
  turn.state.cache = cachePod(turn.state.cache, pod);
  const { unschedulable, inFlightPods } = turn.state.queue;
  // Comparing the pods would be in vain.
  if (unschedulable.size === 0 && inFlightPods.size === 0) return;
  for (const event of podEvents(old, pod)) retryPods(turn, event, old, pod);
}

/**
 * Adds or updates a pod without a node in the queue, if it names this scheduler (addPodToSchedulingQueue,
 * updatePodInSchedulingQueue).
 */
function unassignedPodChanged(turn: SchedulerTurn, old: Pod | null, pod: Pod): void {
  if (turn.profileFor(pod.spec.schedulerName ?? "default-scheduler") === null) return;
  if (old === pod || isAssumed(turn.state.cache, pod.metadata.uid ?? "")) return;
  if (old === null) {
    addPod(turn, pod);
    nominate(turn, pod, null);
    return;
  }
  updatePod(turn, old, pod);
  renominate(turn, old, pod);
  const before = old.status?.nominatedNodeName ?? "";
  if (before !== "" && before !== (pod.status?.nominatedNodeName ?? "")) nominatedRoomFreed(turn, old);
}

/**
 * Retries the pods of equal or lower priority when a nominated pod gives up its node, because the nomination kept them
 * from using that capacity.
 */
function nominatedRoomFreed(turn: SchedulerTurn, pod: Pod): void {
  const { priority = 0 } = pod.spec;
  retryPods(turn, POD_DELETED, pod, null, (queued) => queued.priority <= priority && queued.uid !== pod.metadata.uid);
}

/**
 * Handles a deleted pod and frees its capacity, even if it was only assumed or nominated (deleteAssignedPod,
 * deletePodFromSchedulingQueue).
 */
function podDeleted(turn: SchedulerTurn, pod: Pod): void {
  const uid = pod.metadata.uid ?? "";
  const { cache, queue } = turn.state;
  const known = mapGet(cache.pods, uid);
  // The nomination has ended already if an update came together with the deletion.
  const nominatedNodeName = mapGet(queue.nominator.byPod, uid)?.node ?? pod.status?.nominatedNodeName ?? "";
  turn.state.cache = removePod(cache, uid);
  if (mapGet(queue.pods, keyOf(pod))?.uid === uid) turn.state.queue = withoutQueued(queue, keyOf(pod));
  endNomination(turn, uid);
  // The cache knows its node even if the last version that the informer has seen had none.
  if (known !== undefined) retryPods(turn, POD_DELETED, known.info.pod, null);
  else if (nominatedNodeName !== "") nominatedRoomFreed(turn, { ...pod, status: { ...pod.status, nominatedNodeName } });
}

function observeNode(turn: SchedulerTurn, event: InformerEvent): void {
  const node = event.object as Node;
  const { name } = node.metadata;
  switch (event.type) {
    case "added":
      turn.state.cache = cacheNode(turn.state.cache, node);
      retryPods(turn, { resource: "node", action: "add" }, null, node);
      return;
    case "deleted":
      retryPods(turn, { resource: "node", action: "delete" }, node, null);
      turn.state.cache = removeNode(turn.state.cache, name);
      if (mapGet(turn.state.cache.nodes, name) !== undefined) turn.note(note.ghostNode);
      return;
    default: {
      const old = event.old as Node;
      if (old === node) return;
      turn.state.cache = cacheNode(turn.state.cache, node);
      const { unschedulable, inFlightPods } = turn.state.queue;
      if (unschedulable.size === 0 && inFlightPods.size === 0) return;
      for (const change of nodeEvents(old, node)) retryPods(turn, change, old, node);
    }
  }
}

function observeStorage(turn: SchedulerTurn, event: InformerEvent): void {
  const { resource, type, old, object } = event;
  if (type === "resync") return;
  if (resource === "persistentvolumeclaims" || resource === "persistentvolumes")
    turn.state.storage = withNews(turn.state.storage, event);
  const what = STORAGE_RESOURCES[resource]!;
  if (type === "deleted") retryPods(turn, { resource: what, action: "delete" }, object, null);
  else retryPods(turn, { resource: what, action: type === "added" ? "add" : "update" }, old, object);
}
