import { type Arbitrary, fc } from "../../engine/harness/suite/fast-check.ts";
import { lateHeartbeatReplies, leadershipTransfer, raftEpisodes } from "../shared/episodes.ts";
import { crashAtCommit, defragmentedAndCrashed } from "./episodes/backend.ts";
import { contention, delayedReadIndex, lostClient, newLeaderReads, unnoticedElection } from "./episodes/clients.ts";
import { compactedTransaction, compactionAndCrash } from "./episodes/compaction.ts";
import type { StoreEpisode, StoreEpisodeContext } from "./episodes/context.ts";
import { leaseLifecycle } from "./episodes/lease-calls.ts";
import {
  lateRenewal,
  leaseFailover,
  lockHandover,
  renewedAtOldLeader,
  renewedByDyingLeader,
} from "./episodes/leases.ts";
import { laggingWatch, slowWatcher } from "./episodes/watches.ts";

/**
 * The generators of the store suite's episodes (timed groups of faults and operations), by kind. The kind `raft` stands
 * for the episodes that all Raft-based suites share.
 */
const KINDS = {
  raft: (context: StoreEpisodeContext) => fc.oneof(...raftEpisodes(context)),
  transferAway: (context: StoreEpisodeContext) => leadershipTransfer(context, context.asking.transfer!),
  lateAnswers: (context: StoreEpisodeContext) => lateHeartbeatReplies(context, context.asking.read!),
  crashAtCommit,
  defragmentedAndCrashed,
  compactionAndCrash,
  compactedTransaction,
  slowWatcher,
  laggingWatch,
  leaseFailover,
  renewedAtOldLeader,
  renewedByDyingLeader,
  locksChangeHands: lockHandover,
  lateRenewal,
  newLeaderReads,
  usurper: unnoticedElection,
  heldConfirmation: delayedReadIndex,
  contention,
  lostClient,
  leaseLifecycle,
} as const satisfies Record<string, (context: StoreEpisodeContext) => Arbitrary<StoreEpisode>>;

export type EpisodeKind = keyof typeof KINDS;

/**
 * The relative frequency with which the store suite generates each kind of episode (a timed group of faults and
 * operations). The default is 1. `raft` and `contention` weigh more because each stands for several kinds.
 */
const WEIGHTS: Partial<Record<EpisodeKind, number>> = { raft: 5, contention: 3 };

export const EPISODE_KINDS = Object.keys(KINDS) as readonly EpisodeKind[];

/**
 * Generates an episode, a timed group of faults and operations, of one of the given kinds. It starts at a random time
 * of the fault phase.
 */
export function storeEpisodeArbitrary(
  kinds: readonly EpisodeKind[],
  context: StoreEpisodeContext,
): Arbitrary<StoreEpisode> {
  return fc.oneof(...kinds.map((kind) => ({ weight: WEIGHTS[kind] ?? 1, arbitrary: KINDS[kind](context) })));
}
