/**
 * The scheduler's cache of nodes and their pods (kubernetes pkg/scheduler/backend/cache/cache.go). A pod counts from
 * the moment it is assumed, so that two decisions do not use the same capacity.
 */
import { copyWith, emptyOrderedMap, mapDelete, mapGet, mapSet } from "../kernel/index.ts";
import { deepEqual } from "../machinery/equality.ts";
import type { Node, Pod, Uid } from "../machinery/kinds/index.ts";
import { keyOf } from "../machinery/meta.ts";
import { resourcesHeld } from "./changes.ts";
import { type PodInfo, podInfoOf } from "./framework/pod-info.ts";
import { padded } from "./queue/places.ts";
import type { CachedNode, CachedPod, SchedulerCache } from "./types.ts";

export const EMPTY_CACHE: SchedulerCache = Object.freeze({
  nodes: emptyOrderedMap<CachedNode>(),
  changes: emptyOrderedMap<string>(),
  pods: emptyOrderedMap<CachedPod>(),
  generation: 0,
  present: 0,
});

const NO_PODS: readonly PodInfo[] = Object.freeze([]);

/**
 * Counts a pod on its chosen node before the informer shows it there (AssumePod). Returns null if the cache has the pod
 * already.
 */
export function assumePod(cache: SchedulerCache, info: PodInfo, node: string): SchedulerCache | null {
  const uid = info.pod.metadata.uid ?? "";
  if (mapGet(cache.pods, uid) !== undefined) return null;
  const pod: Pod = copyWith(info.pod, { spec: copyWith(info.pod.spec, { nodeName: node }) });
  return withPod(cache, uid, copyWith(info, { pod }), node, true);
}

/** Notes that the API server has confirmed the binding, which the informer does not show yet (FinishBinding). */
export function finishBinding(cache: SchedulerCache, uid: Uid): SchedulerCache {
  const pod = mapGet(cache.pods, uid);
  if (pod === undefined || !pod.assumed || pod.bindingFinished) return cache;
  return copyWith(cache, { pods: mapSet(cache.pods, uid, copyWith(pod, { bindingFinished: true })) });
}

/** Drops an assumed pod that was not bound (ForgetPod). Returns null if the pod is not assumed on that node. */
export function forgetPod(cache: SchedulerCache, uid: Uid, node: string): SchedulerCache | null {
  const pod = mapGet(cache.pods, uid);
  if (pod === undefined || !pod.assumed) return null;
  if (pod.node !== node) return null;
  return removePod(cache, uid);
}

/** Whether a pod is assumed, and the informer does not show it on its node yet (IsAssumedPod). */
export function isAssumed(cache: SchedulerCache, uid: Uid): boolean {
  return mapGet(cache.pods, uid)?.assumed === true;
}

/** Counts a pod where the informer shows it, even if it was assumed elsewhere (AddPod, UpdatePod). */
export function cachePod(cache: SchedulerCache, pod: Pod): SchedulerCache {
  const uid = pod.metadata.uid ?? "";
  const node = pod.spec.nodeName!;
  const known = mapGet(cache.pods, uid);
  if (known === undefined) return withPod(cache, uid, podInfoOf(pod), node, false);
  if (known.node !== node) return withPod(removePod(cache, uid), uid, podInfoOf(pod), node, false);
  const info = infoWith(known.info, pod);
  if (info === known.info && !known.assumed) return cache;
  const { name, node: object, pods } = mapGet(cache.nodes, node)!;
  const replaced = pods.map((one) => (one.id === info.id ? info : one));
  const entry: CachedPod = { key: known.key, uid, node, info, assumed: false, bindingFinished: false };
  return withNode(copyWith(cache, { pods: mapSet(cache.pods, uid, entry) }), name, object, replaced);
}

/** Drops a pod (RemovePod). Returns the same cache if it does not have the pod. */
export function removePod(cache: SchedulerCache, uid: Uid): SchedulerCache {
  const pod = mapGet(cache.pods, uid);
  if (pod === undefined) return cache;
  const { name, node, pods } = mapGet(cache.nodes, pod.node)!;
  const left = pods.filter((one) => one.id !== pod.info.id);
  return withNode(copyWith(cache, { pods: mapDelete(cache.pods, uid) }), name, node, left);
}

export function cacheNode(cache: SchedulerCache, node: Node): SchedulerCache {
  const { name } = node.metadata;
  return withNode(cache, name, node, podsOn(cache, name));
}

/** Drops a node, but keeps its pods until the informer shows their deletion (RemoveNode). */
export function removeNode(cache: SchedulerCache, name: string): SchedulerCache {
  if (mapGet(cache.nodes, name) === undefined) return cache;
  return withNode(cache, name, null, podsOn(cache, name));
}

function podsOn(cache: SchedulerCache, name: string): readonly PodInfo[] {
  return mapGet(cache.nodes, name)?.pods ?? NO_PODS;
}

function withPod(cache: SchedulerCache, uid: Uid, info: PodInfo, node: string, assumed: boolean): SchedulerCache {
  const entry: CachedPod = { key: keyOf(info.pod), uid, node, info, assumed, bindingFinished: false };
  const known = mapGet(cache.nodes, node);
  const pods = mapSet(cache.pods, uid, entry);
  return withNode(copyWith(cache, { pods }), node, known?.node ?? null, [...(known?.pods ?? NO_PODS), info]);
}

/**
 * Replaces a node and its pods in the scheduler's cache, and gives the node the next generation number, so that the
 * next snapshot copies it. A node that neither exists nor has pods is dropped.
 */
function withNode(cache: SchedulerCache, name: string, node: Node | null, pods: readonly PodInfo[]): SchedulerCache {
  const before = mapGet(cache.nodes, name);
  const generation = cache.generation + 1;
  const after: CachedNode = { name, node, generation, pods };
  const isGone = node === null && pods.length === 0;
  const earlier = before === undefined ? cache.changes : mapDelete(cache.changes, changeKey(before));
  const wasThere = before !== undefined && before.node !== null;
  return {
    nodes: isGone ? mapDelete(cache.nodes, name) : mapSet(cache.nodes, name, after),
    changes: isGone ? earlier : mapSet(earlier, changeKey(after), name),
    pods: cache.pods,
    generation,
    present: cache.present + (node === null ? 0 : 1) - (wasThere ? 1 : 0),
  };
}

function changeKey({ generation, name }: CachedNode): string {
  return `${padded(generation)} ${name}`;
}

/**
 * Returns the PodInfo for a new version of a pod. Most updates change only the status, and need nothing to be
 * recomputed.
 */
function infoWith(info: PodInfo, pod: Pod): PodInfo {
  const { pod: old } = info;
  if (old === pod) return info;
  const isAlike =
    deepEqual(old.spec, pod.spec) &&
    deepEqual(old.metadata.labels, pod.metadata.labels) &&
    (old.metadata.deletionTimestamp === undefined) === (pod.metadata.deletionTimestamp === undefined) &&
    deepEqual(resourcesHeld(old), resourcesHeld(pod));
  return isAlike ? copyWith(info, { pod }) : podInfoOf(pod);
}
