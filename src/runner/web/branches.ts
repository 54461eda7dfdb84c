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

/**
 * The smallest rise of the violation rate that counts as significant in the search for the event that decides a
 * violation. The search compares the rates of reruns that diverge from the original run at different events. A few runs
 * cannot establish a smaller rise.
 */
const RISE_MIN = 0.4;
/**
 * If reruns that are randomized from the start of the run violate the property at least at this rate, the violation
 * counts as independent of timing. The rate then cannot rise much further for reruns that diverge later.
 */
const MOSTLY_VIOLATED = 1 - RISE_MIN;

export function violationRate({ runs, violated }: BranchTally): number {
  return runs === 0 ? 0 : violated / runs;
}

/**
 * Adds the counts of runs and violations for reruns that are randomized after one event to a list of such counts.
 * Counts for the same event are summed. The result is sorted by event.
 */
export function mergeBranchTally(
  branches: readonly BranchTally[],
  { afterEvent, runs, violated }: BranchTally,
): readonly BranchTally[] {
  const same = branches.find((one) => one.afterEvent === afterEvent) ?? { runs: 0, violated: 0 };
  const sum = { afterEvent, runs: same.runs + runs, violated: same.violated + violated };
  return [...branches.filter((one) => one !== same), sum].sort((a, b) => a.afterEvent - b.afterEvent);
}

/**
 * Returns whether the violation occurs in most of the reruns that diverge from the original run at the earliest tested
 * event, and so regardless of random choices.
 */
export function isMostlyViolated([first]: readonly BranchTally[]): boolean {
  return first !== undefined && violationRate(first) >= MOSTLY_VIOLATED;
}

/**
 * Returns the two adjacent entries between which the violation rate rises most, or null if it never rises. Each entry
 * counts the violations in reruns that diverge from the original run after one event. The entries must be sorted by
 * event.
 */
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
 * Returns the next event from which to randomize reruns, in the bisection that looks for the event after which the
 * violation becomes likely. Returns null if that event has been located, or if the violation rate has no significant
 * rise.
 */
export function nextBranch(branches: readonly BranchTally[]): number | null {
  const steepest = steepestRise(branches);
  if (steepest === null || violationRate(steepest[1]) - violationRate(steepest[0]) < RISE_MIN) return null;
  const from = steepest[0].afterEvent;
  const to = steepest[1].afterEvent;
  return to - from <= 1 ? null : Math.floor((from + to) / 2);
}

/** Returns the most important row among the events after `from` and up to `to`, or null if there is none. */
export function rowBetween({ rows }: Recording, from: number, to: number): Row | null {
  const inside = rows.filter(({ event }) => event > from && event <= to);
  return inside.reduce<Row | null>((best, row) => (best === null || row.weight > best.weight ? row : best), null);
}
