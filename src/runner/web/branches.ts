import type { Recording, Row } from "./recording.ts";

/** How many runs were violated that are as the original up to an event, and differ by chance after it. */
export interface BranchTally {
  readonly afterEvent: number;
  readonly runs: number;
  readonly violated: number;
}

/** The smallest rise of the violation rate that counts. A few runs say nothing about smaller ones. */
const RISE_MIN = 0.4;
/** A violation with this rate from the start does not depend on timing: the rate cannot rise much. */
const MOSTLY_VIOLATED = 1 - RISE_MIN;

export function violationRate({ runs, violated }: BranchTally): number {
  return runs === 0 ? 0 : violated / runs;
}

/** With a result for the same event, if there is one. In the order of events. */
export function mergeBranchTally(
  branches: readonly BranchTally[],
  { afterEvent, runs, violated }: BranchTally,
): readonly BranchTally[] {
  const same = branches.find((one) => one.afterEvent === afterEvent) ?? { runs: 0, violated: 0 };
  const sum = { afterEvent, runs: same.runs + runs, violated: same.violated + violated };
  return [...branches.filter((one) => one !== same), sum].sort((a, b) => a.afterEvent - b.afterEvent);
}

/** Whether the violation comes in most runs, whatever is drawn. */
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

/** The next event of the bisection for the rise of the violation rate; null if it is found, or there is none. */
export function nextBranch(branches: readonly BranchTally[]): number | null {
  const steepest = steepestRise(branches);
  if (steepest === null || violationRate(steepest[1]) - violationRate(steepest[0]) < RISE_MIN) return null;
  const [from, to] = [steepest[0].afterEvent, steepest[1].afterEvent];
  return to - from <= 1 ? null : Math.floor((from + to) / 2);
}

/** The line that says most about the events after `from`, up to `to`. */
export function rowBetween({ rows }: Recording, from: number, to: number): Row | null {
  const inside = rows.filter(({ event }) => event > from && event <= to);
  return inside.reduce<Row | null>((best, row) => (best === null || row.weight > best.weight ? row : best), null);
}
