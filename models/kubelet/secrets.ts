/**
 * Lets pods wait for their Secrets and ConfigMaps. The kubelet has one informer for each object that one of its pods
 * needs, so containers restart from its cache while the API is down (pkg/kubelet/util/manager/watch_based_manager.go).
 */
import { mapEach, mapGet } from "../kernel/index.ts";
import { informer } from "../machinery/client/informer-spec.ts";
import { createRequest } from "../machinery/client/requests.ts";
import type { Informer } from "../machinery/client/types.ts";
import { fnv32a } from "../machinery/hash.ts";
import type { ConfigMap, Container, Event, Secret } from "../machinery/kinds/index.ts";
import { keyFor } from "../machinery/meta.ts";
import { allContainers } from "../machinery/restarts.ts";
import { timeOf } from "../machinery/time.ts";
import { usableSandbox } from "./actions.ts";
import {
  environmentError,
  environmentReferences,
  type Reference,
  volumeError,
  volumeReferences,
} from "./references.ts";
import type { KubeletTurn } from "./turn.ts";
import type { PodWorker } from "./types.ts";
import { workerWith } from "./worker-with.ts";

export const FAILED_MOUNT = "FailedMount";
export const CONFIG_ERROR = "CreateContainerConfigError";

export type EventTag = { readonly what: "event" };

function fieldSelectorOf({ namespace }: PodWorker, { name }: Reference): string {
  return `metadata.name=${name},metadata.namespace=${namespace}`;
}

function informerOf(turn: KubeletTurn, worker: PodWorker, reference: Reference): Informer | undefined {
  const selector = fieldSelectorOf(worker, reference);
  const { informers } = turn.api.state;
  return informers.find(({ spec }) => spec.resource === reference.resource && spec.fieldSelector === selector);
}

function isListed(turn: KubeletTurn, worker: PodWorker, reference: Reference): boolean {
  return informerOf(turn, worker, reference)?.synced === true;
}

function cached(turn: KubeletTurn, worker: PodWorker, reference: Reference): ConfigMap | Secret | null {
  const { objects } = informerOf(turn, worker, reference)!;
  return (mapGet(objects, keyFor(worker.namespace, reference.name)) as ConfigMap | Secret | undefined) ?? null;
}

/**
 * Returns the Secrets and ConfigMaps that a pod currently needs. Those of environment variables are read at each start
 * of a container; those of volumes are needed only until the volumes are mounted.
 */
function neededBy(turn: KubeletTurn, worker: PodWorker): readonly Reference[] {
  if (worker.phase !== "sync") return [];
  const variables = allContainers(worker.pod.spec).flatMap(environmentReferences);
  if (worker.isMounted || usableSandbox(turn.snapshot(worker.uid)) !== null) return variables;
  return [...volumeReferences(worker.pod), ...variables];
}

/** Starts the informers that pods need, and stops the others. */
export function watchSecrets(turn: KubeletTurn): void {
  const needed = new Set<Informer["spec"]>(turn.config.api.informers);
  mapEach(turn.state.workers, "", null, (worker) => {
    for (const reference of neededBy(turn, worker)) {
      const known = informerOf(turn, worker, reference)?.spec;
      const spec = known ?? { ...informer(reference.resource), fieldSelector: fieldSelectorOf(worker, reference) };
      if (known === undefined) turn.api.addInformer(spec);
      needed.add(spec);
    }
  });
  for (const { spec } of turn.api.state.informers.slice(turn.config.api.informers.length))
    if (!needed.has(spec)) turn.api.removeInformer(spec.resource, spec.fieldSelector);
}

/** Syncs the pods again whose Secrets or ConfigMaps have changed, or have been listed for the first time. */
export function secretsChanged(turn: KubeletTurn, before: readonly Informer[]): void {
  const changed = turn.api.state.informers.filter(
    (now, at) =>
      at >= turn.config.api.informers.length &&
      (now.objects !== before[at]!.objects || now.synced !== before[at]!.synced),
  );
  if (changed.length === 0) return;
  mapEach(turn.state.workers, "", null, (worker) => {
    if (!neededBy(turn, worker).some((reference) => changed.includes(informerOf(turn, worker, reference)!))) return;
    const waiting = worker.waiting.map((wait) =>
      wait.reason === FAILED_MOUNT || wait.reason === CONFIG_ERROR ? { ...wait, untilNow: 0 } : wait,
    );
    turn.keep(workerWith(worker, { waiting }));
    turn.dirty.add(worker.uid);
  });
}

/**
 * Whether the informers have listed every Secret and ConfigMap that a pod needs, so that the kubelet knows which of
 * them exist.
 */
export function areSecretsListed(turn: KubeletTurn, worker: PodWorker): boolean {
  const references = [
    ...volumeReferences(worker.pod),
    ...allContainers(worker.pod.spec).flatMap(environmentReferences),
  ];
  return references.every((reference) => isListed(turn, worker, reference));
}

/**
 * Returns the reason why a volume of the pod cannot be mounted, or null. The pod's Secrets and ConfigMaps must already
 * have been listed.
 */
export function mountError(turn: KubeletTurn, worker: PodWorker): string | null {
  const failures = volumeReferences(worker.pod).flatMap((reference) => {
    const error = volumeError(reference, cached(turn, worker, reference));
    return error === null ? [] : [{ volume: reference.volume, error }];
  });
  if (failures.length === 0) return null;
  const { volume } = failures[0]!;
  const errors = failures.filter((failure) => failure.volume === volume).map(({ error }) => error);
  return `MountVolume.SetUp failed for volume "${volume}" : ${errors.length === 1 ? errors[0] : `[${errors.join(", ")}]`}`;
}

/** Returns the reason why a container's environment variables cannot be resolved, or null. */
export function configError(turn: KubeletTurn, worker: PodWorker, container: Container): string | null {
  for (const reference of environmentReferences(container)) {
    const error = isListed(turn, worker, reference)
      ? environmentError(reference, cached(turn, worker, reference))
      : `failed to sync ${reference.resource.slice(0, -1)} cache: timed out waiting for the condition`;
    if (error !== null) return error;
  }
  return null;
}

/** Writes a warning about a pod or one of its containers. An event that is lost is not written again. */
export function warn(turn: KubeletTurn, worker: PodWorker, container: string, reason: string, message: string): void {
  const { namespace, name, uid, pod } = worker;
  const list = pod.spec.containers.some((one) => one.name === container) ? "containers" : "initContainers";
  const part = container === "" ? {} : { fieldPath: `spec.${list}{${container}}` };
  const time = timeOf(turn.wall);
  const suffix = `${turn.wall.toString(16)}${fnv32a(container).toString(16)}`;
  const event: Event = {
    apiVersion: "v1",
    kind: "Event",
    metadata: { namespace, name: `${name.slice(0, 220).replace(/[.-]+$/, "")}.${suffix}` },
    involvedObject: { apiVersion: "v1", kind: "Pod", namespace, name, uid, ...part },
    reason,
    message,
    type: "Warning",
    count: 1,
    firstTimestamp: time,
    lastTimestamp: time,
    source: { component: "kubelet", host: turn.config.node },
  };
  turn.api.call(createRequest(event), { what: "event" } satisfies EventTag);
}
