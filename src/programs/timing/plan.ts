import { formatMicros, joinNames } from "../../engine/narration/text.ts";
import type { Duration } from "../sandbox/node/realm/durations.ts";
import type { Timing } from "./observer.ts";

/** The phase lengths that the simulation sets explicitly. */
export interface GivenPhases {
  readonly chaosMs?: number | undefined;
  readonly settleMs?: number | undefined;
}

/** The plan for the long runs that cover one long duration, such as a lease. */
export interface LongRun {
  /** The fraction of all runs that are long runs for this duration. */
  readonly share: number;
  /**
   * The length of the gap in the workload, long enough for the duration to expire on every clock; 0 if the fault phase
   * has no room for it.
   */
  readonly gapMs: number;
  readonly observeMs: number;
}

/** The plan that adapts the length of runs and faults to the durations that the programs use. */
export interface TimePlan {
  /** Durations that the faults of an ordinary run outlast. */
  readonly shortMs: readonly number[];
  readonly longRuns: readonly LongRun[];
  readonly settleMs: number;
  /** Remarks about the durations that no run covers. */
  readonly remarks: readonly string[];
}

const SETTLE_MS = 30_000;
/**
 * The longest duration that gets long runs by default. A longer one is more likely the lifetime of a session or a cache
 * than that of a lock.
 */
const LONGEST_MS = 300_000;
/** The fraction of runs that are long runs, provided that they cost no more than twice as much as ordinary ones. */
const LONG_SHARE = 0.4;
/** The cost limits for a long run: as a multiple of an ordinary run, and in steps. */
const COST_MAX = { runs: 100, steps: 500_000 };
/**
 * The weight of a duration that a program sends to a service, relative to its own timers. Such a duration is more often
 * a lock or a lease.
 */
const SERVICE_WEIGHT = 4;
/**
 * The number of periods of a long duration to observe after the faults. A periodic sweep may just miss an expiry, mark
 * it the next time, and act the time after.
 */
const PERIODS_OBSERVED = 3;

/**
 * Plans the long runs and the settle time from the durations that the fault-free run has shown.
 *
 * @param windowMs the length of the fault phase in an ordinary run
 */
export function planTime({ durations, runCost, idleCost }: Timing, windowMs: number, given: GivenPhases): TimePlan {
  const isShort = ({ ms }: Duration) => ms <= windowMs / 4;
  const missed = new Map<string, Duration[]>();
  const miss = (sentence: string, duration: Duration) =>
    missed.set(sentence, [...(missed.get(sentence) ?? []), duration]);
  const candidates = distinct(durations.filter((one) => !isShort(one))).flatMap((duration) => {
    const { ms, what } = duration;
    const neededMs = Math.ceil(ms * 1.1) + 20;
    const gapMs = given.chaosMs === undefined || neededMs <= given.chaosMs * 0.9 ? neededMs : 0;
    const observeMs = Math.min(PERIODS_OBSERVED * neededMs, given.settleMs ?? Number.POSITIVE_INFINITY);
    const extraCost = (idleCost * ((given.chaosMs === undefined ? gapMs : 0) + observeMs)) / 1000;
    const isTooLong = ms > LONGEST_MS || extraCost > Math.min(COST_MAX.runs * runCost, COST_MAX.steps);
    // An explicit `chaosMs` already lengthens every run, so ignore the cost limit.
    if (isTooLong && (given.chaosMs === undefined || gapMs === 0)) {
      miss("no fault outlasts %. A longer chaosMs makes room for that", duration);
      return [];
    }
    if (gapMs === 0) miss("no fault outlasts %, because chaosMs is too short", duration);
    if (observeMs < ms) miss("runs do not wait for % after the faults, because settleMs is too short", duration);
    const weight = what === undefined ? 1 : SERVICE_WEIGHT;
    return [{ ms, gapMs, observeMs, weight, costFactor: Math.min(1, runCost / Math.max(1, extraCost)) }];
  });
  const weights = candidates.reduce((sum, { weight }) => sum + weight, 0);
  return {
    shortMs: durations.filter(isShort).map(({ ms }) => ms),
    longRuns: candidates.map(({ gapMs, observeMs, weight, costFactor }) => ({
      gapMs,
      observeMs,
      share: (LONG_SHARE * weight * costFactor) / weights,
    })),
    settleMs: given.settleMs ?? Math.max(SETTLE_MS, ...candidates.map(({ ms }) => PERIODS_OBSERVED * ms)),
    remarks: [...missed].map(([sentence, list]) => sentence.replace("%", joinNames(list.map(describe), 4))),
  };
}

/**
 * Removes near-duplicates: among durations of one kind that lie close together, as with jitter, keeps only the longest.
 */
function distinct(ascending: readonly Duration[]): readonly Duration[] {
  const kept: Duration[] = [];
  const covers = (long: Duration, short: Duration) =>
    long.what === short.what && long.ms <= 1.25 * short.ms && long.ms > LONGEST_MS === short.ms > LONGEST_MS;
  for (const one of ascending.toReversed()) if (!kept.some((long) => covers(long, one))) kept.unshift(one);
  return kept;
}

function describe({ ms, what = "a timer" }: Duration): string {
  const hours = ms / 3_600_000;
  return `${what} (${hours >= 2 ? `${Number(hours.toFixed(1))} h` : formatMicros(ms * 1000)})`;
}
