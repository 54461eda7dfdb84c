import type { ClusterOperation } from "../../../cluster/scenario/operations.ts";
import type { Topology } from "../../../cluster/system/process-ids.ts";
import { type Arbitrary, fc } from "../../../harness/fast-check.ts";
import type { Fault } from "../../../simulator/faults.ts";
import {
  anyWorkload,
  type ClusterEpisode,
  type ClusterEpisodeContext,
  EMPTY_EPISODE,
  episodeStart,
  workloadRef,
} from "../episode.ts";
import { IMAGES, manifestsOf } from "../workloads.ts";

/** The active controller manager gets the watch events of one resource late. Its requests are not delayed. */
export function delayedWatchEvents(
  { apiServers }: Topology,
  resource: string,
  start: Pick<Fault, "atMs" | "on">,
  durationMs: number,
): readonly Fault[] {
  const messages = [`apiWatchEvents ${resource}`];
  return apiServers.map((from): Fault => ({ kind: "clog", ...start, durationMs, from, to: "managerLeader", messages }));
}

/** An API server gets no watch events from the store, but still answers calls. */
export function laggingServer(
  { members }: Topology,
  to: string,
  start: Pick<Fault, "atMs" | "on">,
  durationMs: number,
) {
  return members.map((from): Fault => ({ kind: "clog", ...start, durationMs, from, to, messages: ["watchResponse"] }));
}

/** Writes of the active controller manager at which the episode may begin. */
const WRITES = ["create pods", "create pods", "delete pods", "patch pods", "create replicasets", "update jobs/status"];

/**
 * After one of its writes, the active controller manager does not see the results of its writes. Or the API servers do not see them,
 * and it restarts.
 */
export function writesUnseen(setting: ClusterEpisodeContext): Arbitrary<ClusterEpisode> {
  const { cast } = setting;
  const workload = anyWorkload(setting, "Deployment", "StatefulSet", "ReplicaSet", "Job");
  if (workload === null) return EMPTY_EPISODE;
  return fc
    .record({
      atMs: episodeStart(setting, 10_000),
      plan: workload,
      write: fc.constantFrom(...WRITES),
      nth: fc.integer({ min: 1, max: 3 }),
      lastsMs: fc.integer({ min: 300, max: 3500 }),
      restarts: fc.boolean(),
      replicas: fc.integer({ min: 1, max: 5 }),
    })
    .map(({ atMs, plan, write, nth, lastsMs, restarts, replicas }) => {
      const point = { process: "managerLeader", effect: "send", detail: `apiCall ${write}`, nth } as const;
      const start = { atMs, on: { ...point, edge: "before" } } as const;
      const faults: readonly Fault[] = restarts
        ? [
            ...cast.apiServers.flatMap((api) => laggingServer(cast, api, start, 3 * lastsMs)),
            { kind: "kill", atMs, on: { ...point, nth: nth + 1, edge: "after" }, target: "self", downMs: 100 },
          ]
        : delayedWatchEvents(cast, "pods", start, lastsMs);
      return { faults, workload: [changed({ ...plan, replicas }, atMs)] };
    });
}

function changed(plan: Parameters<typeof manifestsOf>[0], atMs: number): ClusterOperation {
  const { kind, replicas } = plan;
  if (kind !== "Job") return { kind: "scale", atMs, session: 3, ...workloadRef(plan), replicas };
  const objects = manifestsOf({ ...plan, name: `${plan.name}-more`, image: IMAGES.job });
  return { kind: "apply", atMs, session: 3, objects, manifests: [] };
}
