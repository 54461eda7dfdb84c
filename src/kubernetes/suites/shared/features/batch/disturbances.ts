/** Faults that wait for a rule of a controller. Jobs work for a few seconds only, so a random time seldom meets them. */
import type { Note } from "../../../../../../models/kernel/index.ts";
import { weighted } from "../../../../../engine/generators/arbitrary.ts";
import { outage, type Trigger } from "../../../../../engine/generators/episode.ts";
import { type Arbitrary, fc } from "../../../../../engine/harness/fast-check.ts";
import type { Fault } from "../../../../../engine/simulator/faults.ts";
import type { ClusterOperation } from "../../../../cluster/scenario/operations.ts";
import { delayedWatchEvents, laggingServer } from "../../episodes/watch-delays.ts";
import type { FeatureContext } from "../feature.ts";

/** The `nth` time after `atMs` that a rule applies. The request of the rule comes after that. */
export function atRule({ name }: Note, nth = 1, atMs = 0): Required<Trigger> {
  return { atMs, on: { effect: "note", detail: name, nth, edge: "after" } };
}

/** One of the first times that one of these rules applies. */
export function anyRule(...rules: readonly Note[]): Arbitrary<Required<Trigger>> {
  const nth = weighted([5, 1], [2, 2], [1, 3], [1, 4], [1, 6]);
  return fc.tuple(fc.constantFrom(...rules), nth).map(([rule, nth]) => atRule(rule, nth));
}

/** Requests of the leading manager, such as `create pods`, are late. */
export function heldRequests(
  { cast }: Pick<FeatureContext, "cast">,
  request: string,
  start: Trigger,
  durationMs: number,
): Fault[] {
  const messages = [`apiCall ${request}`];
  return cast.apiServers.map((to) => ({ kind: "clog", ...start, durationMs, from: "managerLeader", to, messages }));
}

/** In one case of four, these requests of the manager time out from one of the operations on, and take effect later. */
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

/** One of these informers lags for longer than a controller collects changes. */
export function lateEvents({ cast }: FeatureContext, start: Arbitrary<Trigger>, ...resources: readonly string[]) {
  return fc
    .tuple(fc.constantFrom(...resources), start, fc.constantFrom(1500, 2500, 4500, 6000))
    .map(([resource, start, durationMs]) => delayedWatchEvents(cast, resource, start, durationMs));
}

/** The manager dies right after one of these requests. Its successor may list from a cache that lacks the result. */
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
