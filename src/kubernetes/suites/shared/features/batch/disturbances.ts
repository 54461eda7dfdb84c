/**
 * Faults that are triggered when a controller applies one of its rules. Jobs are active for only a few seconds, so a
 * fault at a random time would seldom affect them.
 */
import type { Note } from "../../../../../../models/kernel/index.ts";
import { weighted } from "../../../../../engine/generators/arbitrary.ts";
import { outage, type Trigger } from "../../../../../engine/generators/episode.ts";
import { type Arbitrary, fc } from "../../../../../engine/harness/suite/fast-check.ts";
import type { Fault } from "../../../../../engine/simulator/faults.ts";
import type { ClusterOperation } from "../../../../cluster/scenario/operations.ts";
import type { Topology } from "../../../../cluster/system/process-ids.ts";
import { delayedWatchEvents, heldToServers, laggingServer } from "../../episodes/watch-delays.ts";
import type { FeatureContext } from "../feature.ts";

/**
 * Returns a fault trigger for the `nth` time after `atMs` that a controller makes the named decision (rule), such as to
 * create a pod. The trigger fires before the resulting request is sent.
 */
export function atRule({ name }: Note, nth = 1, atMs = 0): Required<Trigger> {
  return { atMs, on: { effect: "note", detail: name, nth, edge: "after" } };
}

/**
 * Generates a fault trigger for one of the first few times that a controller makes one of these named decisions
 * (rules).
 */
export function anyRule(...rules: readonly Note[]): Arbitrary<Required<Trigger>> {
  const nth = weighted([5, 1], [2, 2], [1, 3], [1, 4], [1, 6]);
  return fc.tuple(fc.constantFrom(...rules), nth).map(([rule, nth]) => atRule(rule, nth));
}

/** Returns faults that delay the active controller manager's requests of one kind, such as `create pods`. */
export function heldRequests(
  context: { readonly cast: Topology },
  request: string,
  start: Trigger,
  durationMs: number,
) {
  return heldToServers(context.cast, "managerLeader", `apiCall ${request}`, start, durationMs);
}

/**
 * Generates the operations, and in one case out of four also a fault. Starting at one of the operations, the fault
 * delays one kind of the controller manager's `requests` so that they time out, but still take effect later.
 */
export function withTimeouts(
  context: FeatureContext,
  requests: readonly string[],
  operations: Arbitrary<readonly ClusterOperation[]>,
) {
  const durationMs = context.system.config.client.requestTimeoutMs + 2500;
  return fc
    .tuple(operations, fc.nat(99), fc.constantFrom(...requests), weighted([3, false], [1, true]))
    .map(([workload, nth, request, fails]) => ({
      workload,
      faults: fails ? heldRequests(context, request, { atMs: workload[nth % workload.length]!.atMs }, durationMs) : [],
    }));
}

/**
 * Generates faults that delay the watch events of one of these resources for longer than a controller batches changes.
 */
export function lateEvents({ cast }: FeatureContext, start: Arbitrary<Trigger>, ...resources: readonly string[]) {
  return fc
    .tuple(fc.constantFrom(...resources), start, fc.constantFrom(1500, 2500, 4500, 6000))
    .map(([resource, start, durationMs]) => delayedWatchEvents(cast, resource, start, durationMs));
}

/**
 * Generates faults that kill the active controller manager right after it sends one of these requests, such as `create
 * pods`. Its successor may list from a cache that lacks the result.
 */
export function restartAfter(context: FeatureContext, ...requests: readonly string[]): Arbitrary<readonly Fault[]> {
  const { cast, leaseMs } = context;
  return fc
    .tuple(fc.constantFrom(...requests), weighted([2, 1], [2, 2], [1, 3], [1, 5]), weighted([2, true], [1, false]))
    .map(([request, nth, isStale]) => {
      const start: Trigger = { atMs: 0, on: { effect: "send", detail: `apiCall ${request}`, nth, edge: "after" } };
      const lags = isStale ? cast.apiServers.flatMap((api) => laggingServer(cast, api, start, leaseMs + 2000)) : [];
      return [...lags, outage("kill", start, "managerLeader", 100)];
    });
}
