import { type Arbitrary, fc } from "../../../harness/fast-check.ts";
import type { Episode } from "../../shared/episode.ts";
import { type EpisodeContext, episodeStartMs } from "../../shared/episodes.ts";
import type { ClientSession, OperationMaker, WorkloadScope } from "../operation-maker.ts";
import type { StoreOperation } from "../scenario.ts";

export type StoreEpisode = Episode<StoreOperation>;

/** What episodes of a store may use. */
export interface StoreEpisodeContext extends EpisodeContext<StoreOperation>, WorkloadScope {
  /** Makes the operations of the episode. */
  readonly doing: OperationMaker;
}

/**
 * When an episode begins: after the first election timeout, and `durationMs` before the end of the chaos, if that is long
 * enough.
 */
export function episodeStart(
  { chaosMs, electionTimeoutMs }: StoreEpisodeContext,
  durationMs = 1000,
): Arbitrary<number> {
  return episodeStartMs(Math.max(Math.ceil(chaosMs / 2), chaosMs - durationMs), electionTimeoutMs);
}

/** When an episode begins that is of no use unless it ends before the chaos does. */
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

/** A number of writes. */
export const writeCount = fc.integer({ min: 1, max: 6 });
