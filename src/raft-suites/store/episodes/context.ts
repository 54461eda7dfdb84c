import type { Episode } from "../../../engine/generators/episode.ts";
import { type Arbitrary, fc } from "../../../engine/harness/suite/fast-check.ts";
import { type EpisodeContext, episodeStartMs } from "../../shared/episodes.ts";
import type { ClientSession, OperationMaker, WorkloadScope } from "../operation-maker.ts";
import type { StoreOperation } from "../scenario.ts";

export type StoreEpisode = Episode<StoreOperation>;

/**
 * The information that is needed to generate an episode, a timed group of faults and operations, for the store suite:
 * the run's members, clients, keys and timing, and a factory for operations.
 */
export interface StoreEpisodeContext extends EpisodeContext<StoreOperation>, WorkloadScope {
  /** Creates the operations of the episode. */
  readonly doing: OperationMaker;
}

/** The start of an episode: after the first election, and if possible `durationMs` before the chaos phase ends. */
export function episodeStart(
  { chaosMs, electionTimeoutMs }: StoreEpisodeContext,
  durationMs = 1000,
): Arbitrary<number> {
  return episodeStartMs(Math.max(Math.ceil(chaosMs / 2), chaosMs - durationMs), electionTimeoutMs);
}

/** Generates the start time of an episode that is only useful if it ends before the chaos phase does. */
export function earlyEpisodeStart(
  { chaosMs, electionTimeoutMs }: StoreEpisodeContext,
  durationMs: number,
): Arbitrary<number> {
  return episodeStartMs(Math.max(electionTimeoutMs * 2 + 1, chaosMs - durationMs), electionTimeoutMs);
}

/** A random session of a random client. */
export function anySession({ clients, sessions }: WorkloadScope): Arbitrary<ClientSession> {
  return fc.record({ client: fc.constantFrom(...clients), session: fc.integer({ min: 0, max: sessions - 1 }) });
}

/** Generates the number of writes in one burst of a store episode, from 1 to 6. */
export const writeCount = fc.integer({ min: 1, max: 6 });
