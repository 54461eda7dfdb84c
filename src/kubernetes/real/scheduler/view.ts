/**
 * Keeps the state by which properties judge the real scheduler. The nodes and their pods follow from the informers and
 * from the pods that it has assumed, and not from its own cache. So a mistake in that cache shows as a wrong decision.
 */
import { emptyOrderedMap, mapDelete, mapEntries, mapGet, mapSet } from "../../../../models/kernel/index.ts";
import type { ApiRequest, ApiResponse } from "../../../../models/machinery/api.ts";
import type { InformerEvent } from "../../../../models/machinery/client/types.ts";
import { deepEqual } from "../../../../models/machinery/equality.ts";
import type { Node, Pod, Uid } from "../../../../models/machinery/kinds/index.ts";
import { keyOf } from "../../../../models/machinery/meta.ts";
import { objectOf } from "../../../../models/machinery/status.ts";
import {
  assumePod,
  cacheNode,
  cachePod,
  forgetPod,
  removeNode,
  removePod,
} from "../../../../models/scheduler/cache.ts";
import { type PodInfo, podInfoOf } from "../../../../models/scheduler/framework/pod-info.ts";
import { nodesOf } from "../../../../models/scheduler/framework/snapshot.ts";
import { note } from "../../../../models/scheduler/notes.ts";
import { EMPTY_SCHEDULING_QUEUE, placed, queuedPodOf } from "../../../../models/scheduler/queue/places.ts";
import { updatedSnapshot } from "../../../../models/scheduler/snapshot.ts";
import { restored, type Written, withAssumed, withNews } from "../../../../models/scheduler/storage.ts";
import type { SchedulerTurn } from "../../../../models/scheduler/turn.ts";
import type { Decision, Nomination, Nominator } from "../../../../models/scheduler/types.ts";
import { uidOf } from "../../../../properties/cluster/objects.ts";
import { fromGo } from "../bridge/forms.ts";

interface PodName {
  readonly key: string;
  readonly uid: Uid;
}

/** A pod that waits for an event. */
interface WaitingPod extends PodName {
  readonly attempts: number;
  readonly plugins: readonly string[];
  readonly gate: string;
}

/** A nominated pod. If it terminates, the queue drops it instead of trying it, but keeps its nomination. */
interface Nominee extends PodName {
  readonly node: string;
  readonly isDropped: boolean;
}

/** The reports that `go/scheduler/added/scheduler.go` sends. */
export type SchedulerReport =
  /** The queue has changed. */
  | {
      readonly kind: "queue";
      readonly waiting: readonly WaitingPod[];
      readonly nominated: readonly Nominee[];
    }
  /** The scheduler has taken a pod from its queue, and a snapshot of its cache. */
  | { readonly kind: "attempt"; readonly pod: Pod }
  | { readonly kind: "chosen"; readonly node: string; readonly scores: Decision["scores"] }
  | {
      readonly kind: "rejected";
      readonly message: string;
      readonly plugins: readonly string[];
      readonly nominated: string;
      readonly victims: readonly Uid[];
    }
  /** The scheduler has assumed these versions of claims and volumes for the pod of its last decision. */
  | { readonly kind: "reserved"; readonly objects: readonly Written[] }
  /** The scheduler no longer assumes a pod, or its claims and volumes. */
  | { readonly kind: "forgotten"; readonly uid: Uid; readonly node: string }
  | { readonly kind: "unreserved"; readonly uid: Uid }
  | { readonly kind: "preemptionFailed" };

/** Applies an event of an informer to the cache. */
export function cacheObject({ state }: SchedulerTurn, event: Omit<InformerEvent, "key">): void {
  const { type, resource, old, object } = event;
  if (resource === "nodes")
    state.cache = type === "deleted" ? removeNode(state.cache, keyOf(object)) : cacheNode(state.cache, object as Node);
  else if (resource === "pods") {
    if (old !== null && uidOf(old) !== uidOf(object)) state.cache = removePod(state.cache, uidOf(old));
    if (type === "deleted") state.cache = removePod(state.cache, uidOf(object));
    else if ((object as Pod).spec.nodeName) state.cache = cachePod(state.cache, object as Pod);
  } else if (resource.startsWith("persistentvolume")) state.storage = withNews(state.storage, event);
}

/** A scheduler sends the binding of a pod after it has written the pod's claims and volumes. */
export function followRequest({ state }: SchedulerTurn, request: ApiRequest): void {
  if (request.verb === "create") state.bindings = mapDelete(state.bindings, uidOf(request.object));
}

/**
 * A volume that the scheduler has written stays assumed until the informer shows it, even if the binding of its pod
 * fails. So it moves from that binding to an entry of its own. A claim does not stay, because only a copy of the list of
 * claims gets the written version (binder.go, BindPodVolumes). Nor does a volume that several pods write: all but one
 * get a conflict, which restores the volume, and the answer does not say which pod has succeeded.
 */
export function followAnswer({ state }: SchedulerTurn, response: ApiResponse | null): void {
  const written = objectOf<Written>(response);
  if (written?.kind !== "PersistentVolume") return;
  const isIt = (object: Written) => object.kind === written.kind && keyOf(object) === keyOf(written);
  const writers = mapEntries(state.bindings).filter(([, { toWrite }]) => toWrite.some(isIt));
  if (writers.length !== 1) return;
  const [uid, cycle] = writers[0]!;
  state.bindings = mapSet(state.bindings, uid, { ...cycle, toWrite: cycle.toWrite.filter((one) => !isIt(one)) });
  const own = { ...cycle, toWrite: [], written: [written] };
  state.bindings = mapSet(state.bindings, `${written.kind} ${keyOf(written)}`, own);
}

export function follow(turn: SchedulerTurn, report: SchedulerReport): void {
  const { state } = turn;
  switch (report.kind) {
    case "queue":
      followQueue(turn, report.waiting);
      state.queue = { ...state.queue, nominator: nominatorOf(turn, report.nominated) };
      return;
    case "attempt": {
      // The informer's version counts, so that an outdated one in the queue shows as a wrong decision.
      const pod = turn.pod(keyOf(report.pod), uidOf(report.pod)) ?? (fromGo(report.pod) as Pod);
      state.attempt = { queued: queuedPodOf(pod, turn.now), pod: podInfoOf(pod) };
      state.snapshot = updatedSnapshot(state.snapshot, state.cache);
      return;
    }
    case "chosen":
      decide(turn, { node: report.node, scores: report.scores });
      state.cache = assumePod(state.cache, state.lastDecision!.pod, report.node) ?? state.cache;
      return;
    case "rejected":
      reject(turn, report);
      return;
    case "reserved": {
      const { pod, node } = state.lastDecision!;
      const toWrite = report.objects.map(fromGo) as Written[];
      const queued = queuedPodOf(pod.pod, turn.now);
      const cycle = { queued, pod, node, phase: "writing", toWrite, written: [], deadline: Infinity } as const;
      state.bindings = mapSet(state.bindings, queued.uid, cycle);
      state.storage = toWrite.reduce(withAssumed, state.storage);
      return;
    }
    case "forgotten":
      turn.note(note.forgotten);
      state.cache = forgetPod(state.cache, report.uid, report.node) ?? state.cache;
      return;
    case "unreserved":
      state.storage = (mapGet(state.bindings, report.uid)?.toWrite ?? []).reduce(restored, state.storage);
      state.bindings = mapDelete(state.bindings, report.uid);
      return;
    case "preemptionFailed":
      turn.note(note.preemptionFailed);
  }
}

function decide({ state }: SchedulerTurn, result: Partial<Decision>): void {
  const { pod, queued } = state.attempt!;
  state.attempt = null;
  state.lastDecision = {
    number: (state.lastDecision?.number ?? 0) + 1,
    pod,
    schedulerName: queued.schedulerName,
    snapshot: state.snapshot.nodes,
    nominations: state.queue.nominator.byNode,
    assumed: state.storage,
    start: 0,
    tieBreak: 0,
    scores: [],
    node: "",
    message: "",
    unschedulablePlugins: [],
    nominated: "",
    victims: [],
    ...result,
  };
}

/** Preemption reads the pod from the informer again (preemption.go, Preempt). */
function reject(turn: SchedulerTurn, report: Extract<SchedulerReport, { kind: "rejected" }>): void {
  const { state } = turn;
  const { pod, queued } = state.attempt!;
  const { message, plugins, nominated, victims } = report;
  const latest = turn.api.view<Pod>("pods").byKey(queued.key);
  const isSame = latest?.metadata.uid === queued.uid;
  const isChanged =
    !isSame || Boolean(latest.spec.nodeName) || !deepEqual(latest.metadata.labels, pod.pod.metadata.labels);
  const onNode = nodesOf(state.snapshot.nodes).find(({ name }) => name === nominated)?.pods ?? [];
  decide(turn, {
    ...(isSame && latest.status && { pod: { ...pod, pod: { ...pod.pod, status: latest.status } } }),
    message,
    unschedulablePlugins: plugins,
    nominated,
    victims: onNode.filter((other) => victims.includes(uidOf(other.pod))),
    ...(isChanged && { changedPod: latest }),
  });
}

/** A pod that waits after the same attempt as before keeps the time at which it began to wait. */
function followQueue(turn: SchedulerTurn, waiting: readonly WaitingPod[]): void {
  const { state, now } = turn;
  let queue = EMPTY_SCHEDULING_QUEUE;
  for (const { key, uid, attempts, plugins, gate } of waiting) {
    const pod = turn.pod(key, uid);
    if (pod === null) continue;
    const known = mapGet(state.queue.pods, key);
    const since = known?.uid === uid && known.attempts === attempts ? known.since : now;
    queue = placed(
      queue,
      { ...queuedPodOf(pod, since), attempts, unschedulablePlugins: plugins },
      "unschedulable",
      gate,
    );
  }
  state.queue = queue;
}

/** Replaces the nominated pods by their versions in the informer. */
export function withCurrentNominees(turn: SchedulerTurn): void {
  const { queue } = turn.state;
  const all = mapEntries(queue.nominator.byPod).map(([uid, { node, pod }]) => ({
    key: keyOf(pod.pod),
    uid,
    node,
    pod,
    isDropped: pod.pod.spec === EMPTY_SPEC,
  }));
  if (all.some(({ key, uid, pod, isDropped }) => !isDropped && turn.pod(key, uid) !== pod.pod))
    turn.state.queue = { ...queue, nominator: nominatorOf(turn, all) };
}

function nominatorOf(turn: SchedulerTurn, nominated: readonly Nominee[]): Nominator {
  let byPod = emptyOrderedMap<Nomination>();
  let byNode = emptyOrderedMap<readonly PodInfo[]>();
  for (const { key, uid, node, isDropped } of nominated) {
    const current = turn.pod(key, uid);
    if (current === null) continue;
    const pod = podInfoOf(isDropped ? emptied(current) : current);
    byPod = mapSet(byPod, uid, { node, pod });
    byNode = mapSet(byNode, node, [...(mapGet(byNode, node) ?? []), pod]);
  }
  return { byPod, byNode };
}

const EMPTY_SPEC: Pod["spec"] = Object.freeze({ containers: [] });

/** The filters see only the name of a nominated pod that is not in the queue (scheduling_queue.go, nominatedPodToInfo). */
function emptied({ apiVersion, kind, metadata }: Pod): Pod {
  const { deletionTimestamp: _, ...identity } = metadata;
  return { apiVersion, kind, metadata: { ...identity, labels: {} }, spec: EMPTY_SPEC };
}
