import { weighted } from "../../../../engine/generators/arbitrary.ts";
import { onSend, outage, type Trigger } from "../../../../engine/generators/episode.ts";
import { fc } from "../../../../engine/harness/suite/fast-check.ts";
import type { Fault } from "../../../../engine/simulator/faults.ts";
import type { ClusterOperation } from "../../../cluster/scenario/operations.ts";
import type { ManifestSpec } from "../../../cluster/scenario/schema.ts";
import type { Topology } from "../../../cluster/system/process-ids.ts";
import { type ClusterEpisodeContext, kubectl, podRef } from "../../shared/episode.ts";
import { heldFromServers, serverRestarts } from "../../shared/episodes/watch-delays.ts";

export const LEADER = "schedulerLeader";

/** The fault point at the start of a scheduling attempt. */
export const AT_ATTEMPT = { process: LEADER, effect: "setTimer", detail: "attempt", nth: 1, edge: "after" } as const;

/**
 * Generates a fault point at the start of one of the scheduler's next attempts, or at one of its next requests about
 * pods.
 */
export const schedulerPoint = fc
  .tuple(
    fc.constantFrom(
      null,
      null,
      null,
      "apiCall patch pods/status",
      "apiCall create pods/binding",
      "apiCall delete pods",
    ),
    fc.constantFrom(1, 1, 2, 3),
  )
  .map(([detail, nth]) => (detail === null ? { ...AT_ATTEMPT, nth } : onSend(LEADER, detail, nth)));

/** Applies objects one at a time, `everyMs` apart. */
export function applyInSequence(objects: readonly ManifestSpec[], atMs: number, { everyMs = 0, session = 2 } = {}) {
  return objects.map((object, i) => kubectl.apply(atMs + i * everyMs, session, [object]));
}

/** Deletes a pod, if it still exists. */
export function podDeleted(name: string, atMs: number, more: object = {}): ClusterOperation {
  return { ...kubectl.delete(atMs, 3, podRef(name)), ...more };
}

/** The active scheduler, or another process, gets watch events late, for one resource or for all. */
export function watchDelay(cast: Topology, atMs: number, durationMs: number, resource: string | null, to = LEADER) {
  const message = resource === null ? "apiWatchEvents" : `apiWatchEvents ${resource}`;
  return heldFromServers(cast, to, message, { atMs }, durationMs);
}

/**
 * The active scheduler gets no watch events, and then the API servers restart without their history. The scheduler has
 * to list all objects again, and never learns of objects that were created and deleted in between.
 */
export function watchEventLoss(cast: Topology, atMs: number, forMs: number): readonly Fault[] {
  return [...watchDelay(cast, atMs, forMs + 1000, null), ...serverRestarts(cast, { atMs: atMs + forMs }, 200)];
}

/** Requests of the active scheduler succeed, but their answers are late. */
export function delayedResponses(cast: Topology, when: Trigger, durationMs: number): readonly Fault[] {
  return heldFromServers(cast, LEADER, "apiAnswer", when, durationMs);
}

/** The kinds of fault for the active scheduler. */
export const SCHEDULER_FAULTS = ["none", "kill", "pause", "partition", "lag", "loss"] as const;
export type SchedulerFault = (typeof SCHEDULER_FAULTS)[number];

/**
 * The relative frequency of each kind of scheduler fault. Most episodes have none, because after an outage no pod is
 * scheduled until the lease has expired, and a run has several episodes.
 */
const WEIGHTS: Partial<Record<SchedulerFault, number>> = { none: 14, lag: 4, loss: 4, kill: 2 };
export const schedulerFault = weighted(...SCHEDULER_FAULTS.map((kind) => [WEIGHTS[kind] ?? 1, kind] as const));

/** Faults that affect the active scheduler for a while. */
export function schedulerFaults(
  kind: SchedulerFault,
  { cast, leaseMs }: ClusterEpisodeContext,
  atMs: number,
  durationMs: number,
): readonly Fault[] {
  switch (kind) {
    case "none":
      return [];
    case "kill":
      return [outage(kind, { atMs }, LEADER, durationMs)];
    case "pause":
    case "partition":
      return [outage(kind, { atMs }, LEADER, durationMs + leaseMs)];
    case "lag":
      return watchDelay(cast, atMs, durationMs, null);
    case "loss":
      return watchEventLoss(cast, atMs, durationMs);
  }
}
