import { countOf } from "../../checkers/obligations.ts";
import { formatMicros, joinNames, printable } from "../../narration/text.ts";
import { groupBy } from "../../simulator/collections.ts";

/** A timer or deadline of the system under test that is too long for the generated runs. */
export interface MissedTimer {
  /** A phrase such as `the timer sweep` or `an expiry in Redis`. */
  readonly what: string;
  readonly ms: number;
  /** The limit that the timer exceeds: the cost that a run may have by default, or an option of the simulation. */
  readonly limit: "cost" | "chaosMs" | "settleMs";
}

const SENTENCES: Readonly<Record<MissedTimer["limit"], (timers: string) => string>> = {
  cost: (timers) => `no fault outlasts ${timers}. A longer chaosMs makes room for that`,
  chaosMs: (timers) => `no fault outlasts ${timers}, because chaosMs is too short`,
  settleMs: (timers) => `runs do not wait for ${timers} after the faults, because settleMs is too short`,
};

/** Returns what one generated run adds to a campaign's totals: the part that a pass lacks, and remarks with the details. */
export function notesOfMissedTimers(timers: readonly MissedTimer[]) {
  if (timers.length === 0) return {};
  const remarks = [...groupBy(timers, ({ limit }) => limit).values()].map((group) =>
    SENTENCES[group[0]!.limit](joinNames(group.map(describe), 4)),
  );
  return {
    obligations: countOf("part/included", "the longest timers"),
    remarks: Object.fromEntries(remarks.map((text) => [text, 1])),
  };
}

function describe({ what, ms }: MissedTimer): string {
  const hours = ms / 3_600_000;
  return `${printable(what)} (${hours >= 2 ? `${Number(hours.toFixed(1))} h` : formatMicros(ms * 1000)})`;
}
