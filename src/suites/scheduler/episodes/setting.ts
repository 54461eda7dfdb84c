import type { ClusterOperation } from "../../../cluster/scenario/operations.ts";
import type { ManifestSpec } from "../../../cluster/scenario/schema.ts";
import type { Topology } from "../../../cluster/system/process-ids.ts";
import { type Arbitrary, fc } from "../../../harness/fast-check.ts";
import type { Fault } from "../../../simulator/faults.ts";
import type { ClusterEpisode, ClusterEpisodeContext } from "../../kubernetes/episode.ts";

export { anyNode, anyWorkload, EMPTY_EPISODE, episodeStart, workloadRef } from "../../kubernetes/episode.ts";
export type { ClusterEpisode, ClusterEpisodeContext };

/** Generates episodes of one kind. */
export type EpisodeGenerator = (setting: ClusterEpisodeContext) => Arbitrary<ClusterEpisode>;

export const LEADER = "schedulerLeader";

/** Applies objects one at a time, `everyMs` apart. */
export function applyInSequence(
  objects: readonly ManifestSpec[],
  atMs: number,
  { everyMs = 0, session = 2 }: { readonly everyMs?: number; readonly session?: number } = {},
): readonly ClusterOperation[] {
  return objects.map((object, i) => ({
    kind: "apply",
    atMs: atMs + i * everyMs,
    session,
    objects: [object],
    manifests: [],
  }));
}

/** Deletes a pod, if it still exists. */
export function podDeleted(name: string, atMs: number, more: object = {}): ClusterOperation {
  const named = { resource: "pods", namespace: "default", name };
  return { kind: "delete", atMs, session: 3, ...named, wait: false, ...more } as ClusterOperation;
}

/** Delays messages from API servers to the active scheduler. Faults of links would not work: it has no link to the server on its host. */
function heldUp(
  { apiServers }: Topology,
  messages: readonly string[],
  when: object,
  durationMs: number,
): readonly Fault[] {
  return apiServers.map(
    (from) => ({ kind: "clog", ...when, durationMs, from, to: LEADER, messages }) as Extract<Fault, { kind: "clog" }>,
  );
}

/** The active scheduler gets watch events late, for one resource or for all. */
export function watchDelay(
  cast: Topology,
  atMs: number,
  durationMs: number,
  resource: string | null,
): readonly Fault[] {
  return heldUp(cast, [resource === null ? "apiWatchEvents" : `apiWatchEvents ${resource}`], { atMs }, durationMs);
}

/**
 * The active scheduler gets no watch events, and then the API servers restart without their history. The scheduler has to list all
 * objects again, and never learns of objects that were created and deleted in between.
 */
export function watchEventLoss(cast: Topology, atMs: number, forMs: number): readonly Fault[] {
  const kills = cast.apiServers.map((target): Fault => ({ kind: "kill", atMs: atMs + forMs, target, downMs: 200 }));
  return [...heldUp(cast, ["apiWatchEvents"], { atMs }, forMs + 1000), ...kills];
}

/** Requests of the active scheduler succeed, but their answers are late. */
export function delayedResponses(cast: Topology, when: object, durationMs: number): readonly Fault[] {
  return heldUp(cast, ["apiAnswer"], when, durationMs);
}

/** The kinds of trouble for the active scheduler. */
export const SCHEDULER_FAULTS = ["none", "none", "kill", "pause", "partition", "lag", "loss"] as const;
export type SchedulerFault = (typeof SCHEDULER_FAULTS)[number];
export const schedulerFault = fc.constantFrom(...SCHEDULER_FAULTS);

/** Faults that strike the active scheduler for a while. */
export function schedulerFaults(
  kind: SchedulerFault,
  { cast, leaseMs }: ClusterEpisodeContext,
  atMs: number,
  lastsMs: number,
): readonly Fault[] {
  switch (kind) {
    case "none":
      return [];
    case "kill":
      return [{ kind: "kill", atMs, target: LEADER, downMs: lastsMs }];
    case "pause":
      return [{ kind: "pause", atMs, target: LEADER, durationMs: lastsMs + leaseMs }];
    case "partition":
      return [{ kind: "partition", atMs, side: [LEADER], direction: "both", durationMs: lastsMs + leaseMs }];
    case "lag":
      return watchDelay(cast, atMs, lastsMs, null);
    case "loss":
      return watchEventLoss(cast, atMs, lastsMs);
  }
}
