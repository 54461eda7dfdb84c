import type { ClusterOperation } from "../../cluster/scenario/operations.ts";
import type { WorkloadKind, WorkloadPlan } from "../../cluster/scenario/workload-plan.ts";
import type { Topology } from "../../cluster/system/process-ids.ts";
import { type Arbitrary, fc } from "../../harness/fast-check.ts";
import type { Episode } from "../shared/episodes.ts";
import { resourceOf } from "./workloads.ts";

export type ClusterEpisode = Episode<ClusterOperation>;

/** The parameters of a cluster's episodes. */
export interface ClusterEpisodeContext {
  readonly cast: Topology;
  readonly chaosMs: number;
  /** How long a node may be silent before its pods are evicted. */
  readonly graceMs: number;
  /** The duration of a leader's lease. */
  readonly leaseMs: number;
  readonly plans: readonly WorkloadPlan[];
}

/** One of the workloads of these kinds; null if there is none. */
export function anyWorkload(
  { plans }: ClusterEpisodeContext,
  ...kinds: WorkloadKind[]
): Arbitrary<WorkloadPlan> | null {
  const fitting = plans.filter(({ kind }) => kinds.includes(kind));
  return fitting.length === 0 ? null : fc.constantFrom(...fitting);
}

/** The start of an episode: after the first objects have had some time, and early enough for the episode to end. */
export function episodeStart({ chaosMs }: ClusterEpisodeContext, lastsMs = 5000): Arbitrary<number> {
  const latest = Math.max(Math.ceil(chaosMs / 2), chaosMs - lastsMs);
  return fc.integer({ min: Math.min(3000, latest), max: latest });
}

export function anyNode({ cast }: ClusterEpisodeContext): Arbitrary<string> {
  return fc.constantFrom(...cast.nodes);
}

export function anyApiServer({ cast }: ClusterEpisodeContext): Arbitrary<string> {
  return fc.constantFrom(...cast.apiServers);
}

/** The fields with which an operation names a workload. */
export function workloadRef({ kind, name, namespace }: WorkloadPlan) {
  return { resource: resourceOf(kind), namespace, name };
}

export const session = fc.integer({ min: 0, max: 3 });

/** An empty episode, for runs that lack the necessary objects. */
export const EMPTY_EPISODE: Arbitrary<ClusterEpisode> = fc.constant({ faults: [], workload: [] });
