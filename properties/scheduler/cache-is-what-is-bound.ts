import { emptyOrderedMap, mapEach, mapEntries, mapGet, mapHas } from "../../models/kernel/index.ts";
import type { KubeObject, Node, Pod, Uid } from "../../models/machinery/kinds/index.ts";
import type { CachedNode, CachedPod, SchedulerState } from "../../models/scheduler/types.ts";
import { describeMismatch } from "../../src/engine/checkers/mismatch.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { cachedObject } from "../cluster/informers.ts";
import { keyOf } from "../cluster/objects.ts";
import { informed, informerObjects, writesOf } from "./decisions.ts";
import { isBinding } from "./waits.ts";

/**
 * Checks that a scheduler's cache matches its informers. `apiserver/informers-go-forward` and
 * `apiserver/informers-catch-up` compare the informers with the store.
 */
export const cacheIsWhatIsBound: ClusterProperty = {
  id: "scheduler/cache-is-what-is-bound",
  kind: "always",
  components: ["scheduler"],
  summary:
    "A scheduler's cache has exactly the nodes, pods and nominations of its informers, and the pods that it is binding.",
  source:
    "kubernetes pkg/scheduler/backend/cache/cache.go, interface.go: the states of a pod; backend/cache/debugger/comparer.go; kubernetes#56261, #51313, #28883, #102339",
  monitor(context) {
    return {
      concerns: { changes: ["scheduling", "informers"], messages: [], notes: [] },
      onStep({ id }, before, after) {
        if (after.kind !== "scheduler" || after.phase === "exited" || isUntouched(before as SchedulerState, after))
          return;
        const wrong =
          wrongNode(after) ??
          wrongPod(after) ??
          missingPod(after) ??
          phantom(after) ??
          wrongRoom(before as SchedulerState, after) ??
          leftOver(after);
        if (wrong !== null) context.violate(`${id} ${wrong}`, { scheduler: id });
      },
    };
  },
};

function isUntouched(before: SchedulerState, after: SchedulerState): boolean {
  return (
    before.cache === after.cache &&
    before.queue.nominator === after.queue.nominator &&
    before.bindings === after.bindings &&
    before.waiting === after.waiting &&
    before.storage === after.storage &&
    informerObjects(before, "pods") === informerObjects(after, "pods") &&
    informerObjects(before, "nodes") === informerObjects(after, "nodes")
  );
}

/**
 * Describes a wrong node in the scheduler's cache, or returns null. The cache must have the nodes of the informer, and
 * may keep a deleted node only while it has pods.
 */
function wrongNode(state: SchedulerState): string | null {
  const nodes = informerObjects(state, "nodes") ?? emptyOrderedMap<KubeObject>();
  let wrong: string | null = null;
  let present = 0;
  mapEach(state.cache.nodes, "", null, (cached: CachedNode, name) => {
    wrong = wrongIn(cached, mapGet(nodes, name));
    if (cached.node !== null) present++;
    return wrong === null;
  });
  if (wrong !== null) return wrong;
  return present === nodes.size
    ? null
    : `has the wrong ${describeMismatch("number of nodes in its cache", nodes.size, present)}`;
}

function wrongIn({ name, node, pods }: CachedNode, known: KubeObject | undefined): string | null {
  if (node === null) return pods.length > 0 ? null : `keeps the deleted node ${name}, which has no pods`;
  if (known === undefined) return `has ${name} in its cache, but the node does not exist`;
  return node === known || versionOf(node) === versionOf(known)
    ? null
    : `has ${name} in its cache at version ${versionOf(node)}, but knows version ${versionOf(known)}`;
}

function versionOf({ metadata }: KubeObject | Node): string {
  return `${metadata.uid} ${metadata.resourceVersion}`;
}

/**
 * Describes a wrong pod in the scheduler's cache, or returns null. Every cached pod must be bound to its node, or be
 * assumed there while its binding is in progress.
 */
function wrongPod(state: SchedulerState): string | null {
  const pods = informerObjects(state, "pods") ?? emptyOrderedMap<KubeObject>();
  let wrong: string | null = null;
  mapEach(state.cache.pods, "", null, (cached: CachedPod, uid) => {
    wrong = wrongCached(state, cached, uid, mapGet(pods, cached.key) as Pod | undefined);
    return wrong === null;
  });
  if (wrong !== null) return wrong;
  let onNodes = 0;
  mapEach(state.cache.nodes, "", null, ({ pods: list }: CachedNode) => {
    onNodes += list.length;
  });
  const { size } = state.cache.pods;
  return onNodes === size ? null : `counts ${onNodes} pods on its nodes, but has ${size}`;
}

function wrongCached(state: SchedulerState, cached: CachedPod, uid: Uid, pod: Pod | undefined): string | null {
  const { key, node, assumed, bindingFinished } = cached;
  const there = mapGet(state.cache.nodes, node)?.pods.find(({ id }) => id === uid);
  if (there === undefined) return `has ${key} on ${node}, but does not count it there`;
  if (assumed) {
    if (isBinding(state, uid)) return null;
    if (!bindingFinished) return `has assumed ${key} on ${node}, but is not binding it`;
    // A finished binding keeps a pod assumed only until the informer shows its node or its deletion.
    if (pod?.metadata.uid !== uid) return `has assumed ${key} on ${node}, but the pod does not exist`;
    return (pod.spec.nodeName ?? "") === "" ? null : `still only assumes ${key} on ${node}, but knows that it is bound`;
  }
  if (pod === undefined || pod.metadata.uid !== uid) return `has ${key} on ${node}, but the pod does not exist`;
  const bound = pod.spec.nodeName ?? "";
  if (bound !== node) return `has ${key} on ${node}, but the pod is on ${bound === "" ? "no node" : bound}`;
  const { resourceVersion } = there.pod.metadata;
  if (resourceVersion === pod.metadata.resourceVersion) return null;
  return `counts ${key} at version ${resourceVersion}, but knows version ${pod.metadata.resourceVersion}`;
}

/** Describes a bound pod that is missing from the scheduler's cache, or returns null. */
function missingPod(state: SchedulerState): string | null {
  for (const [key, { spec, metadata }] of informed<Pod>(state, "pods")) {
    const node = spec.nodeName ?? "";
    if (node !== "" && mapGet(state.cache.pods, metadata.uid ?? "")?.node !== node)
      return `does not have ${key} on ${node} in its cache`;
  }
  return null;
}

/** Describes a nomination for a pod that does not exist or no longer waits for a node, or returns null. */
function phantom(state: SchedulerState): string | null {
  let wrong: string | null = null;
  mapEach(state.queue.nominator.byPod, "", null, ({ node, pod: { pod } }, uid) => {
    const key = keyOf(pod);
    const known = cachedObject(state, "pods", key) as Pod | null;
    if (known === null || known.metadata.uid !== uid) wrong = `keeps room on ${node} for ${key}, which does not exist`;
    else if ((known.spec.nodeName ?? "") !== "")
      wrong = `keeps room on ${node} for ${key}, which is on ${known.spec.nodeName}`;
    return wrong === null;
  });
  return wrong;
}

/**
 * Describes an error in the room that the scheduler reserves for nominated pods, or returns null. Filters must count a
 * nominated pod once, on its node, until it is assumed (schedule_one.go, assume).
 */
function wrongRoom(before: SchedulerState, { queue: { nominator }, cache }: SchedulerState): string | null {
  const counted = mapEntries(nominator.byNode).flatMap(([node, pods]) => pods.map((info) => ({ node, info })));
  for (const { node, info } of counted) {
    const room = `keeps room on ${node} for ${keyOf(info.pod)}`;
    if (mapGet(nominator.byPod, info.id)?.node !== node) return `${room}, which is not nominated there`;
    if (mapHas(cache.pods, info.id) && !mapHas(before.cache.pods, info.id)) return `${room}, which it has assumed`;
  }
  const { size } = nominator.byPod;
  return counted.length === size ? null : `keeps room for ${counted.length} pods, but has nominated ${size}`;
}

/** Describes an assumed claim or volume that the scheduler is not writing for any pod, or returns null. */
function leftOver(state: SchedulerState): string | null {
  const { claims, volumes } = state.storage;
  if (claims.size + volumes.size === 0) return null;
  const written = new Set(writesOf(state, "").map((object) => `${object.kind} ${keyOf(object)}`));
  for (const [, object] of [...mapEntries<KubeObject>(claims), ...mapEntries<KubeObject>(volumes)])
    if (!written.has(`${object.kind} ${keyOf(object)}`) && !isUnseen(state, object))
      return `takes ${object.kind} ${keyOf(object)} to have changed, but writes it for no pod`;
  return null;
}

/**
 * Whether the scheduler's informer still has an older version of a claim or volume than this one, which the scheduler
 * has written.
 */
function isUnseen(state: SchedulerState, object: KubeObject): boolean {
  const resource = object.kind === "PersistentVolume" ? "persistentvolumes" : "persistentvolumeclaims";
  const known = cachedObject(state, resource, keyOf(object));
  return known !== null && Number(known.metadata.resourceVersion) < Number(object.metadata.resourceVersion);
}
