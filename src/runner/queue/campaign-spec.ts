import { createHash } from "node:crypto";
import { deflateRawSync, inflateRawSync } from "node:zlib";
import type { BatchResult, CampaignPlan } from "../../engine/harness/campaign.ts";
import type { BatchOptions } from "../campaign/batch-runner.ts";
import type { CoverageSettings } from "../coverage/settings.ts";
import type { PackedHits } from "./batch-hits.ts";
import { KEY_PREFIX } from "./connection.ts";
import type { PackedUserCode } from "./own-code.ts";

/** Everything that a worker has to know of a campaign. */
export interface CampaignSpec {
  readonly plan: CampaignPlan;
  readonly making: BatchOptions;
  readonly own: PackedUserCode;
  /** The implementation of each service that has several, by host. */
  readonly engines?: Readonly<Record<string, string>>;
  /** Every batch has this many runs, so that a command that starts again finds those that are done. */
  readonly batchRuns: number;
  /** Left out: coverage is not measured. */
  readonly coverage?: CoverageSpec;
}

/** Which files workers measure. All paths are those of the command's machine. */
export interface CoverageSpec {
  readonly settings: CoverageSettings;
  /** The top of seatrial. */
  readonly seatrial: string;
  /** The base of the bundle; null: there is none. */
  readonly bundle: string | null;
}

/** A worker's answer. Hits travel with the runs, so a batch that ran twice still counts once. */
export interface FinishedBatch extends BatchResult {
  readonly hits?: PackedHits;
}

/** The number of the first run of a batch, and how many there are. */
export interface Batch {
  readonly first: number;
  readonly count: number;
}

/** How long Redis keeps what nobody asks for. */
export const KEY_TTL_SECONDS = 7 * 24 * 3600;

export const REDIS_KEYS = {
  /** All campaigns, with the time at which their command was last there. */
  campaigns: `${KEY_PREFIX}:campaigns`,
  /** Written and deleted at once, to see whether Redis takes writes. */
  probe: `${KEY_PREFIX}:probe`,
  order: (campaign: string) => `${KEY_PREFIX}:orders:${campaign}`,
  parcel: (hash: string) => `${KEY_PREFIX}:parcels:${hash}`,
  finished: (hash: string) => `${KEY_PREFIX}:finished:${hash}`,
} as const;

/** Names plain data by its content. */
export function contentHash(data: object): string {
  return createHash("sha256").update(JSON.stringify(data)).digest("hex").slice(0, 24);
}

/** Results repeat themselves: they get about ten times smaller. */
export function compress(data: object): string {
  return deflateRawSync(JSON.stringify(data)).toString("base64");
}

export function decompress<T>(text: string): T {
  return JSON.parse(inflateRawSync(Buffer.from(text, "base64")).toString()) as T;
}
