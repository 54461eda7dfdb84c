/** Finds the components that should act next on the objects of a pending liveness property, and what they wait for. */
import type { ClusterTypes } from "../../../../models/cluster/types.ts";
import type { ControllerSlot } from "../../../../models/controllers/types.ts";
import { isObject, type Micros, mapEntries, mapGet, mapHas, type OrderedMap } from "../../../../models/kernel/index.ts";
import type { KubeletState } from "../../../../models/kubelet/types.ts";
import type { KubeObject, PersistentVolumeClaim, Pod, ReplicaSet } from "../../../../models/machinery/kinds/index.ts";
import { controllerOf, isDeleting, keyFor, keyOf } from "../../../../models/machinery/meta.ts";
import type { SchedulerState } from "../../../../models/scheduler/types.ts";
import { isReady, isTerminal } from "../../../../properties/cluster/objects.ts";
import type { Standstill, Waiter } from "../../../engine/narration/narrator.ts";
import { formatMicros, joinNames, mentionsName, quoteValue } from "../../../engine/narration/text.ts";
import { objectLabel } from "./objects.ts";

const WAITERS_MAX = 5;
/** The maximum length of a value that a controller remembers about an object. */
const MEMORY_MAX = 160;

/**
 * Returns the components for the objects that the explanation names, and for those that they depend on. The component
 * at the end of that chain comes first, unless its object needs nothing more.
 */
export function findWaiters(objects: readonly KubeObject[], standstill: Standstill<ClusterTypes>): readonly Waiter[] {
  const { explanation } = standstill;
  const named = objects.filter(
    (one) => !/^(Event|Lease|Namespace)$/.test(one.kind) && mentionsName(keyOf(one), explanation),
  );
  // Objects of several kinds may have the same key.
  const labelled = named.filter((one) => mentionsName(objectLabel(one), explanation));
  const chain = new Set(
    named.filter((one) => labelled.includes(one) || !labelled.some((other) => keyOf(other) === keyOf(one))),
  );
  // A node is mostly named as the place of another object.
  for (const object of chain) if (object.kind === "Node" && chain.size > 1) chain.delete(object);
  for (const object of chain) for (const next of blockersOf(object, objects, chain)) chain.add(next);
  return [...chain]
    .flatMap((object) => waitersFor(object, objects, standstill).map((waiter) => ({ object, waiter })))
    .slice(0, WAITERS_MAX)
    .reverse()
    .sort((a, b) => Number(isSettled(a.object)) - Number(isSettled(b.object)))
    .map(({ waiter }) => waiter);
}

/** Whether an object is as its own spec asks: a pod is ready, a claim is bound, or a ReplicaSet has all its pods. */
function isSettled(object: KubeObject): boolean {
  if (isDeleting(object)) return false;
  if (object.kind === "Pod") return isReady(object as Pod);
  if (object.kind === "PersistentVolumeClaim") return (object as PersistentVolumeClaim).status?.phase === "Bound";
  const { kind, spec, status } = object as ReplicaSet;
  return kind === "ReplicaSet" && (status?.availableReplicas ?? 0) === spec.replicas;
}

/** The claims of a pod that has not started, or else an unfinished pod of a workload and the ReplicaSets of a Deployment. */
function blockersOf(object: KubeObject, objects: readonly KubeObject[], known: ReadonlySet<KubeObject>): KubeObject[] {
  if (object.kind === "Pod")
    return objects.filter((one) => one.kind === "PersistentVolumeClaim" && awaitedClaims(object).includes(keyOf(one)));
  const owned = objects.filter((one) => controllerOf(one)?.uid === object.metadata.uid);
  const pods = owned.filter((one): one is Pod => one.kind === "Pod");
  const unfinished = pods.filter((pod) => isDeleting(pod) || !(isReady(pod) || isTerminal(pod)));
  const sets = owned.filter(({ kind }) => kind === "ReplicaSet").slice(-2);
  return [...sets, ...(pods.some((pod) => known.has(pod)) ? [] : unfinished.slice(0, 1))];
}

/** The keys of the claims of a pod that has not started. Empty for any other object. */
function awaitedClaims(object: KubeObject): readonly string[] {
  const { kind, metadata, spec, status } = object as Pod;
  if (kind !== "Pod" || status?.phase !== "Pending") return [];
  const names = (spec.volumes ?? []).flatMap(({ persistentVolumeClaim: claim }) => claim?.claimName ?? []);
  return names.map((name) => keyFor(metadata.namespace ?? "", name));
}

function waitersFor(
  object: KubeObject,
  objects: readonly KubeObject[],
  standstill: Standstill<ClusterTypes>,
): readonly Waiter[] {
  const key = keyOf(object);
  const uid = object.metadata.uid ?? "";
  const claims = awaitedClaims(object);
  const node = object.kind === "Pod" ? ((object as Pod).spec.nodeName ?? "") : null;
  const missing = claims.filter(
    (claim) => !objects.some((one) => one.kind === "PersistentVolumeClaim" && keyOf(one) === claim),
  );
  const absent = missing.map((claim) => `. The claim ${claim} does not exist`).join("");
  const ofNodes: Waiter[] = [];
  const ofControllers: Waiter[] = [];
  for (const { id, state, status } of standstill.processes) {
    if (state === null || status !== "up") continue;
    const now = standstill.nowOf(id);
    const waiter = (worker: string, subject: string, waitsFor: string): Waiter => ({
      process: id,
      worker,
      subject,
      object: describeObject(object),
      about: [key, ...claims],
      waitsFor: waitsFor + absent,
    });
    if (state.kind === "kubelet" && state.config.node === node)
      ofNodes.push(waiter("", uid, kubeletWait(state, uid, now)));
    if (state.kind === "scheduler" && state.election.leading && node === "")
      ofNodes.push(waiter("scheduler", key, schedulerWait(state, uid)));
    if (state.kind !== "controllerManager" || state.phase !== "leading") continue;
    const own = state.slots.find(({ name }) => name === object.kind.toLowerCase());
    for (const slot of own === undefined ? state.slots : [own]) {
      // A controller of several kinds puts the kind before the key.
      const worked = standstill
        .subjectsOf(id, slot.name)
        .findLast((subject) => subject.endsWith(key) && mentionsName(key, subject, /[\w.-]/));
      const subject = slot === own ? key : worked;
      if (subject !== undefined)
        ofControllers.push(waiter(slot.name, subject, controllerWait(slot, [subject, uid], now)));
    }
  }
  return ofNodes.length > 0 ? ofNodes : ofControllers;
}

function describeObject(object: KubeObject): string {
  const { phase } = (object as Partial<Pod>).status ?? {};
  const facts = [...(phase === undefined ? [] : [phase]), ...(isDeleting(object) ? ["marked for deletion"] : [])];
  return `${objectLabel(object)}${facts.length === 0 ? "" : ` (${facts.join(", ")})`}`;
}

/** @param names the key of the object, and its UID */
function controllerWait(
  { started, queue, state }: ControllerSlot,
  names: readonly [string, string],
  now: Micros,
): string {
  const [key] = names;
  const memory = memoryOf(state, "", names);
  const remembers = memory.length === 0 ? "" : `, and remembers ${memory.join("; ")}`;
  if (!started) return "waits for the first lists of its informers";
  if (mapHas(queue.processing, key)) return `waits for the answer to a request${remembers}`;
  if (mapHas(queue.dirty, key)) return `waits for a free worker${remembers}`;
  const due = mapGet(queue.dueOf, key);
  const failures = mapGet(queue.failures, key) ?? 0;
  if (due === undefined) return `does not have the key in its queue, so it waits for a watch event${remembers}`;
  const after = failures === 0 ? "" : `, after ${failures} failed syncs`;
  return `waits for its next sync in ${formatMicros(Math.max(0, due - now))}${after}${remembers}`;
}

/** Returns the entries of a controller's maps whose key is one of these names. */
function memoryOf(value: unknown, path: string, names: readonly string[]): readonly string[] {
  if (!isObject(value)) return [];
  if (!isOrderedMap(value))
    return Object.entries(value).flatMap(([field, part]) =>
      memoryOf(part, path === "" ? field : `${path}.${field}`, names),
    );
  const withLists = (entry: unknown) =>
    JSON.parse(JSON.stringify(entry, (_, part) => (isOrderedMap(part) ? Object.fromEntries(mapEntries(part)) : part)));
  return names.flatMap((name) =>
    mapHas(value, name)
      ? [`${path} ${quoteValue(withLists(mapGet(value, name) ?? null), MEMORY_MAX)}`.trimStart()]
      : [],
  );
}

function isOrderedMap(value: unknown): value is OrderedMap<unknown> {
  return isObject(value) && "root" in value && "size" in value;
}

function kubeletWait({ workers, calls }: KubeletState, uid: string, now: Micros): string {
  const worker = mapGet(workers, uid);
  if (worker === undefined) return "has no worker for the pod, so it waits for a watch event";
  const others = worker.waitsFor
    .flatMap((other) => mapGet(workers, other) ?? [])
    .filter(({ phase }) => phase !== "terminated");
  const reasons = [
    ...worker.waiting.map(
      ({ container, reason, message }) => `${container === "" ? "the pod" : container} has ${reason} (${message})`,
    ),
    ...worker.calls.map((id) => `the runtime has not answered ${mapGet(calls, id)?.what ?? id}`),
    ...others.map(({ namespace, name }) => `Pod ${keyFor(namespace, name)} has not terminated`),
  ];
  const next =
    worker.dueNow > 0
      ? `its next sync in ${formatMicros(Math.max(0, worker.dueNow - now))}`
      : "an event of the runtime, a probe or the API";
  return `has the pod in the phase ${worker.phase}, and waits for ${next}${reasons.length === 0 ? "" : `: ${reasons.join("; ")}`}`;
}

function schedulerWait({ queue, bindings }: SchedulerState, uid: string): string {
  if (mapHas(bindings, uid)) return "waits for the binding of the pod to finish";
  const queued = mapEntries(queue.pods).find(([, pod]) => pod.uid === uid)?.[1];
  if (queued === undefined) return "does not have the pod in its queue";
  if (queued.gatingPlugin !== "") return `waits for ${queued.gatingPlugin} to admit the pod to its queue`;
  if (queued.place !== "unschedulable")
    return `has the pod in its ${queued.place} queue, after ${queued.attempts} attempts`;
  return `has the pod as unschedulable, and waits for an event that concerns ${joinNames(queued.unschedulablePlugins)}`;
}
