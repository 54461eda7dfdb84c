import type { Recording, Row } from "./recording.ts";

/** How many runs were violated that are as the original up to an event, and differ by chance after it. */
export interface Branch {
  readonly afterEvent: number;
  readonly runs: number;
  readonly violated: number;
}

/** The odds rise by at least this much where chance decides a violation. A few runs say nothing about smaller steps. */
const JUMP_MIN = 0.4;
/** With such odds from the start, it is no chance: they cannot rise much. */
const CERTAIN = 1 - JUMP_MIN;

export function violationRate({ runs, violated }: Branch): number {
  return runs === 0 ? 0 : violated / runs;
}

/** With a result for the same event, if there is one. In the order of events. */
export function addBranch(branches: readonly Branch[], { afterEvent, runs, violated }: Branch): readonly Branch[] {
  const same = branches.find((one) => one.afterEvent === afterEvent) ?? { runs: 0, violated: 0 };
  const sum = { afterEvent, runs: same.runs + runs, violated: same.violated + violated };
  return [...branches.filter((one) => one !== same), sum].sort((a, b) => a.afterEvent - b.afterEvent);
}

/** Whether the violation comes in most runs, whatever is drawn. */
export function isMostlyViolated([first]: readonly Branch[]): boolean {
  return first !== undefined && violationRate(first) >= CERTAIN;
}

/** The two neighbours between which the odds rise most; null: they rise nowhere. */
export function steepestRise(branches: readonly Branch[]): readonly [Branch, Branch] | null {
  let best: readonly [Branch, Branch] | null = null;
  for (const [i, branch] of branches.entries()) {
    const before = branches[i - 1];
    if (before === undefined) continue;
    const rise = violationRate(branch) - violationRate(before);
    if (rise > 0 && (best === null || rise > violationRate(best[1]) - violationRate(best[0]))) best = [before, branch];
  }
  return best;
}

/** The event at which to branch next, to find out where the odds rise; null: that is known, or they do not. */
export function nextBranch(branches: readonly Branch[]): number | null {
  const jump = steepestRise(branches);
  if (jump === null || violationRate(jump[1]) - violationRate(jump[0]) < JUMP_MIN) return null;
  const [from, to] = [jump[0].afterEvent, jump[1].afterEvent];
  return to - from <= 1 ? null : Math.floor((from + to) / 2);
}

/** The line that says most about the events after `from`, up to `to`. */
export function rowBetween({ rows }: Recording, from: number, to: number): Row | null {
  const inside = rows.filter(({ event }) => event > from && event <= to);
  return inside.reduce<Row | null>((best, row) => (best === null || row.weight > best.weight ? row : best), null);
}
