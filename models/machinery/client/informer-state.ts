import { type Draft, ModelBug } from "../../kernel/index.ts";
import { exponentialBackoff } from "./backoff.ts";
import { emptyCache } from "./cache.ts";
import { type Client, change, spread, wakeBy } from "./calls.ts";
import type { Informer, InformerSpec } from "./types.ts";

/** An informer that has not started. */
export function idleInformer(spec: InformerSpec): Informer {
  const { objects, indexes } = emptyCache(spec.indexes);
  return {
    spec,
    phase: "idle",
    objects,
    indexes,
    synced: false,
    resourceVersion: "",
    versionUnavailable: false,
    server: "",
    watchId: "",
    sequence: 0,
    heardAt: 0,
    resyncAt: 0,
    wakeAt: 0,
    failures: 0,
  };
}

export function informerAt(client: Client, at: number): Informer {
  return client.state.informers[at]!;
}

/** Replaces the informer at index `at` by a mutable copy, and returns the copy. */
export function changeInformer(client: Client, at: number): Draft<Informer> {
  const copy = copyOf(informerAt(client, at));
  const informers = client.state.informers.slice();
  informers[at] = copy;
  change(client).informers = informers;
  return copy;
}

function copyOf(informer: Informer): Draft<Informer> {
  return {
    spec: informer.spec,
    phase: informer.phase,
    objects: informer.objects,
    indexes: informer.indexes,
    synced: informer.synced,
    resourceVersion: informer.resourceVersion,
    versionUnavailable: informer.versionUnavailable,
    server: informer.server,
    watchId: informer.watchId,
    sequence: informer.sequence,
    heardAt: informer.heardAt,
    resyncAt: informer.resyncAt,
    wakeAt: informer.wakeAt,
    failures: informer.failures,
  };
}

/** The position of a resource's informer. Throws ModelBug if the component has none. */
export function informerIndex(client: Client, resource: string): number {
  const { informers } = client.state;
  for (let at = 0; at < informers.length; at++) if (informers[at]!.spec.resource === resource) return at;
  throw new ModelBug(`${client.config.id} has no informer of ${resource}`);
}

/**
 * Makes the informer at index `at` wait before its next list or watch. The backoff doubles with each failure, and
 * jitter makes the wait once to twice as long (reflector.go, NewReflectorWithOptions).
 */
export function backOff(client: Client, at: number, phase: "waitingToList" | "waitingToWatch"): void {
  const { config, turn } = client;
  const { failures, spec } = informerAt(client, at);
  const backoffUs = exponentialBackoff(config.backoffUs, config.backoffMaxUs, failures);
  const wakeAt = turn.now + Math.round(backoffUs * (1 + spread(client, spec.resource)));
  const informer = changeInformer(client, at);
  informer.phase = phase;
  informer.watchId = "";
  informer.sequence = 0;
  informer.wakeAt = wakeAt;
  informer.failures = failures + 1;
  wakeBy(client, wakeAt);
}
