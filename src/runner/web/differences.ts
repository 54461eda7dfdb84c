import { WEIGHT } from "../../engine/narration/narrator.ts";
import type { Recording, Row } from "./recording.ts";

/** A line that only one of two runs has. */
export interface Difference {
  readonly row: Row;
  readonly isNew: boolean;
}

/** Returns the first event at which two runs differ, or null if they are identical. */
export function firstDifferingEvent(before: Recording, after: Recording): number | null {
  const length = Math.max(before.hashes.length, after.hashes.length);
  for (let event = 0; event < length; event++) if (before.hashes[event] !== after.hashes[event]) return event;
  return null;
}

/**
 * Returns the rows about changes, from `fromEvent` on, that only one of two runs has, sorted by time. Rows are compared
 * without their times.
 */
export function differencesBetween(before: Recording, after: Recording, fromEvent: number): readonly Difference[] {
  const linesOf = ({ rows }: Recording) =>
    rows.filter(({ event, weight }) => event >= fromEvent && weight >= WEIGHT.change);
  const old = linesOf(before);
  const now = linesOf(after);
  return [...onlyIn(old, now, false), ...onlyIn(now, old, true)].sort((a, b) => a.row.atUs - b.row.atUs);
}

function onlyIn(rows: readonly Row[], others: readonly Row[], isNew: boolean): readonly Difference[] {
  const left = new Map<string, number>();
  for (const row of others) left.set(textOf(row), (left.get(textOf(row)) ?? 0) + 1);
  return rows.flatMap((row) => {
    const count = left.get(textOf(row)) ?? 0;
    left.set(textOf(row), count - 1);
    return count > 0 ? [] : [{ row, isNew }];
  });
}

function textOf({ who, whom = "", what }: Row): string {
  return `${who} ${whom} ${what}`;
}
