import type { MissedTimer } from "../../engine/harness/suite/missed-timers.ts";
import type { Duration } from "../sandbox/node/realm/durations.ts";
import type { Timing } from "./observer.ts";

/**
 * The lengths of the fault phase and of the settling phase after it, if the user's simulation sets them explicitly.
 * Lengths that it omits are planned from the programs' timers and deadlines.
 */
export interface GivenPhases {
  readonly chaosMs?: number | undefined;
  readonly settleMs?: number | undefined;
}

/**
 * The plan for the extended runs in which one fault outlasts a particular long duration that the programs use, such as
 * a lease.
 */
export interface LongRun {
  /**
   * The fraction of a campaign's runs that are extended according to this plan, so that a fault outlasts one long
   * duration, such as a lease.
   */
  readonly share: number;
  /**
   * The length of the pause in the workload during which a fault continues. It is long enough for the targeted
   * duration, such as a lease, to expire on every clock. 0 if the fault phase has no room for it.
   */
  readonly gapMs: number;
  readonly observeMs: number;
}

/** The plan that adapts the length of runs and faults to the durations that the programs use. */
export interface TimePlan {
  /**
   * The programs' timeouts and other durations that are short enough for the faults of an ordinary run to outlast them,
   * so that they need no extended runs.
   */
  readonly shortMs: readonly number[];
  readonly longRuns: readonly LongRun[];
  /**
   * The fractions of all runs that go on after the faults until a long duration has passed once. That costs a quarter of
   * a long run, and makes up for long runs that are rare or missing because the program polls.
   */
  readonly waits: readonly Omit<LongRun, "gapMs">[];
  readonly settleMs: number;
  readonly missed: readonly MissedTimer[];
}

const SETTLE_MS = 30_000;
/**
 * The longest duration in a program, such as a timeout, for which runs are extended by default so that a fault outlasts
 * it. A longer one is more likely the lifetime of a session or a cache than that of a lock.
 */
const LONGEST_MS = 300_000;
/**
 * The fraction of runs that are extended so that a fault outlasts a long duration, such as a lease. It applies if such
 * runs cost no more than twice as much as ordinary ones, and is reduced otherwise.
 */
const LONG_SHARE = 0.4;
/**
 * The limits on the extra cost of extending a run so that a fault outlasts a long duration, such as a lease: as a
 * multiple of an ordinary run's cost, and in steps. By default, a duration that would cost more gets no such runs.
 */
const COST_MAX = { runs: 100, steps: 500_000 };
/**
 * The factor by which a duration that a program sends to a service is preferred to the program's own timers, when
 * extended runs are divided among the long durations. Such a duration is more often a lock or a lease.
 */
const SERVICE_WEIGHT = 4;
/**
 * The number of periods of a long duration to observe after the faults. A periodic sweep may just miss an expiry, mark
 * it the next time, and act the time after.
 */
const PERIODS_OBSERVED = 3;
/**
 * The bounds of the fraction of runs that outlast a long duration. Between them, the waits add `cost` times the cost of
 * the ordinary runs.
 */
const WAIT_SHARE = { min: 0.04, max: 0.2, cost: 0.5 };

/** Returns the time after which a duration has passed on every clock. */
const outlasting = (ms: number) => Math.ceil(ms * 1.1) + 20;

/**
 * Plans, from the timeouts and deadlines that a fault-free run has shown, which runs to extend so that a fault outlasts
 * a long duration, and how long the system may take to settle after the faults.
 *
 * @param windowMs the length of the fault phase in an ordinary run
 */
export function planTime({ durations, runCost, idleCost }: Timing, windowMs: number, given: GivenPhases): TimePlan {
  const isShort = ({ ms }: Duration) => ms <= windowMs / 4;
  const missed: MissedTimer[] = [];
  const miss = (limit: MissedTimer["limit"], { ms, what = "a timer" }: Duration) => missed.push({ what, ms, limit });
  const long = distinct(durations.filter((one) => !isShort(one)));
  const candidates = long.flatMap((duration) => {
    const { ms, what } = duration;
    const neededMs = outlasting(ms);
    const gapMs = given.chaosMs === undefined || neededMs <= given.chaosMs * 0.9 ? neededMs : 0;
    const observeMs = Math.min(PERIODS_OBSERVED * neededMs, given.settleMs ?? Number.POSITIVE_INFINITY);
    const extraCost = (idleCost * ((given.chaosMs === undefined ? gapMs : 0) + observeMs)) / 1000;
    const isTooLong = ms > LONGEST_MS || extraCost > Math.min(COST_MAX.runs * runCost, COST_MAX.steps);
    // An explicit `chaosMs` already lengthens every run, so ignore the cost limit.
    if (isTooLong && (given.chaosMs === undefined || gapMs === 0)) {
      miss("cost", duration);
      return [];
    }
    if (gapMs === 0) miss("chaosMs", duration);
    if (observeMs < ms) miss("settleMs", duration);
    const weight = what === undefined ? 1 : SERVICE_WEIGHT;
    return [{ ms, gapMs, observeMs, weight, costFactor: Math.min(1, runCost / Math.max(1, extraCost)) }];
  });
  const weights = candidates.reduce((sum, { weight }) => sum + weight, 0);
  const longRuns = candidates.map(({ gapMs, observeMs, weight, costFactor }) => ({
    gapMs,
    observeMs,
    share: (LONG_SHARE * weight * costFactor) / weights,
  }));
  const waits = long.flatMap(({ ms }) => {
    const observeMs = outlasting(ms);
    const cost = (idleCost * observeMs) / 1000;
    // Such a duration already counts as missed.
    if (ms > Math.min(LONGEST_MS, given.settleMs ?? ms) || cost > COST_MAX.steps) return [];
    const affordable = (WAIT_SHARE.cost * runCost) / Math.max(1, cost);
    const planned = longRuns.reduce((sum, run) => sum + (run.observeMs >= ms ? run.share : 0), 0);
    const share = Math.min(WAIT_SHARE.max, Math.max(WAIT_SHARE.min, affordable));
    return share > planned ? [{ observeMs: Math.min(observeMs, given.settleMs ?? observeMs), share }] : [];
  });
  return {
    shortMs: durations.filter(isShort).map(({ ms }) => ms),
    longRuns,
    waits,
    settleMs: given.settleMs ?? Math.max(SETTLE_MS, ...candidates.map(({ ms }) => PERIODS_OBSERVED * ms)),
    missed,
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
