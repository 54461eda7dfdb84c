/**
 * Generates watches that end at the edges of what an API server knows: just before its initial list or its ring buffer
 * of events, and ahead of its cache.
 */

import { onSend, outage } from "../../../../../engine/generators/episode.ts";
import { type Arbitrary, fc } from "../../../../../engine/harness/suite/fast-check.ts";
import type { Fault } from "../../../../../engine/simulator/faults.ts";
import type { ClusterOperation } from "../../../../cluster/scenario/operations.ts";
import { listOf } from "../../draws.ts";
import { anyNode, episodeStart, nodeRef, session } from "../../episode.ts";
import { heldToServers, laggingServer } from "../../episodes/watch-delays.ts";
import { type ClusterPart, type FeatureContext, type FeatureTable, joinParts } from "../feature.ts";

/**
 * Generates a burst of writes to a Node. Every kind of component watches nodes, and none has to act on these writes.
 */
function burst(context: FeatureContext) {
  return fc
    .record({ atMs: episodeStart(context), session, node: anyNode(context), count: fc.integer({ min: 3, max: 10 }) })
    .map(({ node, ...rest }) => {
      const writes: ClusterOperation = { kind: "rewrite", ...rest, ...nodeRef(node), everyMs: 10 };
      return { atMs: rest.atMs, node, workload: [writes] };
    });
}

/** Returns a trigger just before an API server sends the n-th watch event of a burst. */
function atEvent(atMs: number, nth: number) {
  return { atMs, on: { effect: "send", detail: "apiWatchEvents nodes", nth, edge: "before" } } as const;
}

/**
 * Generates between one and `maxLength` independent instances of `part`, and merges their objects, operations and
 * faults into one run.
 */
function tries(part: Arbitrary<ClusterPart>, maxLength: number): Arbitrary<ClusterPart> {
  return listOf(part, 1, maxLength).map(joinParts);
}

/**
 * A kubelet misses some events, and resumes its watch from a version that the watch cache's ring buffer may already
 * have dropped.
 */
function smallWatchCache(context: FeatureContext): Arbitrary<ClusterPart> {
  const { cast } = context;
  const missed = fc
    .tuple(burst(context), fc.integer({ min: 1, max: 4 }), fc.integer({ min: 5, max: 60 }))
    .map(([{ atMs, node, workload }, nth, durationMs]) => {
      const to = cast.kubelets[cast.nodes.indexOf(node)]!;
      const loss: Fault = { kind: "link", ...atEvent(atMs, nth), durationMs, from: "self", to, loss: 1 };
      return { workload, faults: [loss] };
    });
  const apiServer = fc.record({
    ringEventsMin: fc.constantFrom(1, 2),
    ringEventsMax: fc.constantFrom(2, 4, 8),
    historyMs: fc.constantFrom(1, 200, 2000),
  });
  return fc
    .tuple(tries(missed, 4), apiServer)
    .map(([part, drawn]) => ({ ...part, system: { config: { apiServer: drawn } } }));
}

/** An API server restarts after it has sent an event to some clients but not to others. The other servers may lag. */
function restartInBurst(context: FeatureContext): Arbitrary<ClusterPart> {
  const { cast } = context;
  const restart = fc
    .tuple(burst(context), fc.integer({ min: 2, max: 9 }), fc.nat(cast.apiServers.length - 1), fc.nat(1500))
    .map(([{ atMs, workload }, nth, server, lagMs]) => {
      const others = cast.apiServers.filter((_, i) => i !== server);
      const { on } = atEvent(atMs, nth);
      return {
        workload,
        faults: [
          ...others.flatMap((api) => laggingServer(cast, api, { atMs }, 500 + lagMs)),
          outage("kill", { atMs, on: { ...on, process: cast.apiServers[server]! } }, "self", 50),
        ],
      };
    });
  return tries(restart, 2);
}

/**
 * Watches end every few seconds, and some requests to reopen them fail, so that informers relist although nothing has
 * changed.
 */
function failingWatches(context: FeatureContext): Arbitrary<ClusterPart> {
  const { cast } = context;
  const client = fc.constantFrom("managerLeader", "managerLeader", "schedulerLeader", ...cast.kubelets);
  const failure = fc
    .tuple(episodeStart(context, 0), client, fc.integer({ min: 50, max: 1500 }))
    .map(([atMs, process, durationMs]) => {
      const start = { atMs, on: onSend(process, "apiWatch", 1, "before") };
      return { faults: heldToServers(cast, process, "apiWatch", start, durationMs) };
    });
  return tries(failure, 3).map((part) => ({ ...part, system: { config: { client: { watchTimeoutMs: 10_000 } } } }));
}

export const WATCH_FEATURES: FeatureTable = {
  smallWatchCache: { forCluster: smallWatchCache },
  restartInBurst: { weight: 1.5, forCluster: restartInBurst },
  failingWatches: { weight: 0.7, forCluster: failingWatches },
};
