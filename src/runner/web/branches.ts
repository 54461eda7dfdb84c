import type { Recording, Row } from "./recording.ts";

/**
 * The number of runs, and of violations among them, for runs that match the original up to `afterEvent` and are
 * randomized after it.
 */
export interface BranchTally {
  readonly afterEvent: number;
  readonly runs: number;
  readonly violated: number;
}

/** The smallest rise of the violation rate that counts as significant. A few runs cannot establish a smaller one. */
const RISE_MIN = 0.4;
/**
 * If the violation rate is at least this high from the start, the violation does not depend on timing, because the rate
 * cannot rise much further.
 */
const MOSTLY_VIOLATED = 1 - RISE_MIN;

export function violationRate({ runs, violated }: BranchTally): number {
  return runs === 0 ? 0 : violated / runs;
}

/** Adds a tally to a list, summing it with an existing tally for the same event. The result is sorted by event. */
export function mergeBranchTally(
  branches: readonly BranchTally[],
  { afterEvent, runs, violated }: BranchTally,
): readonly BranchTally[] {
  const same = branches.find((one) => one.afterEvent === afterEvent) ?? { runs: 0, violated: 0 };
  const sum = { afterEvent, runs: same.runs + runs, violated: same.violated + violated };
  return [...branches.filter((one) => one !== same), sum].sort((a, b) => a.afterEvent - b.afterEvent);
}

/**
 * Returns whether the violation occurs in most runs even at the earliest branch point, and so regardless of random
 * choices.
 */
export function isMostlyViolated([first]: readonly BranchTally[]): boolean {
  return first !== undefined && violationRate(first) >= MOSTLY_VIOLATED;
}

/** The two adjacent branches between which the violation rate rises most; null if it never rises. */
export function steepestRise(branches: readonly BranchTally[]): readonly [BranchTally, BranchTally] | null {
  let best: readonly [BranchTally, BranchTally] | null = null;
  for (const [i, branch] of branches.entries()) {
    const before = branches[i - 1];
    if (before === undefined) continue;
    const rise = violationRate(branch) - violationRate(before);
    if (rise > 0 && (best === null || rise > violationRate(best[1]) - violationRate(best[0]))) best = [before, branch];
  }
  return best;
}

/**
 * Returns the next event to try in the bisection for the rise of the violation rate. Returns null if the rise has been
 * located, or there is none.
 */
export function nextBranch(branches: readonly BranchTally[]): number | null {
  const steepest = steepestRise(branches);
  if (steepest === null || violationRate(steepest[1]) - violationRate(steepest[0]) < RISE_MIN) return null;
  const [from, to] = [steepest[0].afterEvent, steepest[1].afterEvent];
  return to - from <= 1 ? null : Math.floor((from + to) / 2);
}

/** Returns the most important row among the events after `from` and up to `to`, or null if there is none. */
export function rowBetween({ rows }: Recording, from: number, to: number): Row | null {
  const inside = rows.filter(({ event }) => event > from && event <= to);
  return inside.reduce<Row | null>((best, row) => (best === null || row.weight > best.weight ? row : best), null);
}
