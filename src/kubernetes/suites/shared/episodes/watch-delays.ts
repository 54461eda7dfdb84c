import { outage, type Trigger } from "../../../../engine/generators/episode.ts";
import { fc } from "../../../../engine/harness/suite/fast-check.ts";
import type { Fault } from "../../../../engine/simulator/faults.ts";
import type { ClusterOperation } from "../../../cluster/scenario/operations.ts";
import type { WorkloadPlan } from "../../../cluster/scenario/workload-plan.ts";
import type { Topology } from "../../../cluster/system/process-ids.ts";
import { anyWorkload, drawEpisode, type EpisodeGenerator, episodeStart, kubectl, workloadRef } from "../episode.ts";
import { IMAGES, manifestsOf } from "../workloads.ts";

/**
 * Returns faults that delay one kind of message from the API servers to a client. Link faults are not used, because
 * they would not affect the API server on the client's own host.
 */
export function heldFromServers(cast: Topology, to: string, message: string, start: Trigger, durationMs: number) {
  return cast.apiServers.map((from): Fault => ({ kind: "clog", ...start, durationMs, from, to, messages: [message] }));
}

/** Returns faults that delay one kind of message from a client to the API servers. */
export function heldToServers(cast: Topology, from: string, message: string, start: Trigger, durationMs: number) {
  return cast.apiServers.map((to): Fault => ({ kind: "clog", ...start, durationMs, from, to, messages: [message] }));
}

/** The active controller manager gets the watch events of one resource late. Its requests are not delayed. */
export function delayedWatchEvents(cast: Topology, resource: string, start: Trigger, durationMs: number) {
  return heldFromServers(cast, "managerLeader", `apiWatchEvents ${resource}`, start, durationMs);
}

/** All API servers restart, and lose the history of their watch caches. */
export function serverRestarts({ apiServers }: Topology, start: Trigger, downMs: number) {
  return apiServers.map((api) => outage("kill", start, api, downMs));
}

/** An API server gets no watch events from the store, but still answers calls. */
export function laggingServer({ members }: Topology, to: string, start: Trigger, durationMs: number) {
  return members.map((from): Fault => ({ kind: "clog", ...start, durationMs, from, to, messages: ["watchResponse"] }));
}

/**
 * Returns faults that make one API server lag behind the store, by delaying the messages to it or to the store member
 * on its host.
 */
export function staleApiServer(
  cast: Topology,
  server: number,
  atMs: number,
  durationMs: number,
  membersMin = 1,
): Fault[] {
  const { members, memberHosts, masters, apiServers } = cast;
  const local = members[server];
  if (memberHosts[server] === masters[server] && local !== undefined && members.length >= membersMin)
    return [{ kind: "partition", atMs, durationMs, side: [local], direction: "in" }];
  return members.map((from): Fault => ({ kind: "clog", atMs, durationMs, from, to: apiServers[server]! }));
}

/**
 * The writes of the active controller manager, as verb and resource, after one of which it is made to stop seeing the
 * results of its own writes.
 */
const WRITES = ["create pods", "create pods", "delete pods", "patch pods", "create replicasets", "update jobs/status"];

/**
 * After one of its writes, the active controller manager stops seeing the results of its writes. Alternatively, the API
 * servers' caches miss those results, and the controller manager restarts.
 */
export const writesUnseen: EpisodeGenerator = (context) => {
  const { cast } = context;
  return drawEpisode({
    atMs: episodeStart(context, 10_000),
    plan: anyWorkload(context, "Deployment", "StatefulSet", "ReplicaSet", "Job"),
    write: fc.constantFrom(...WRITES),
    nth: fc.integer({ min: 1, max: 3 }),
    durationMs: fc.integer({ min: 300, max: 3500 }),
    restarts: fc.boolean(),
    replicas: fc.integer({ min: 1, max: 5 }),
  }).map(({ atMs, plan, write, nth, durationMs, restarts, replicas }) => {
    const point = { process: "managerLeader", effect: "send", detail: `apiCall ${write}`, nth } as const;
    const start = { atMs, on: { ...point, edge: "before" } } as const;
    const faults: readonly Fault[] = restarts
      ? [
          ...cast.apiServers.flatMap((api) => laggingServer(cast, api, start, 3 * durationMs)),
          { kind: "kill", atMs, on: { ...point, nth: nth + 1, edge: "after" }, target: "self", downMs: 100 },
        ]
      : delayedWatchEvents(cast, "pods", start, durationMs);
    return { faults, workload: [growWorkload({ ...plan, replicas }, atMs)] };
  });
};

function growWorkload(plan: WorkloadPlan, atMs: number): ClusterOperation {
  const { kind, replicas } = plan;
  if (kind !== "Job") return kubectl.scale(atMs, 3, workloadRef(plan), replicas);
  const objects = manifestsOf({ ...plan, name: `${plan.name}-more`, image: IMAGES.job });
  return kubectl.apply(atMs, 3, objects);
}
