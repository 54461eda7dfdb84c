import { useMemo } from "preact/hooks";
import { formatCount } from "../../../engine/narration/numbers.ts";
import { differencesBetween, firstDifferingEvent } from "../differences.ts";
import type { DisplayedRun, Row } from "../recording.ts";
import { secondsText } from "./view.ts";

interface Properties {
  readonly original: DisplayedRun;
  readonly changed: DisplayedRun;
  readonly onGoTo: (row: Row) => void;
}

const SHOWN_MAX = 40;

/**
 * Shows the result of running the scenario with the reader's edits: its verdict, and how its trace differs from that of
 * the original run.
 */
export function WhatIfOutcome({ original, changed, onGoTo }: Properties) {
  const { verdict } = changed.recording.result;
  const first = useMemo(() => firstDifferingEvent(original.recording, changed.recording), [original, changed]);
  const differences = useMemo(
    () => (first === null ? [] : differencesBetween(original.recording, changed.recording, first)),
    [original, changed, first],
  );
  const result =
    verdict.kind === "violated"
      ? `${verdict.violation.property} is violated: ${verdict.violation.explanation}.`
      : verdict.kind === "holds"
        ? "All properties hold."
        : `Undecided: ${verdict.reason}.`;
  const timeOf = ({ recording: { times } }: DisplayedRun) => times[first ?? 0] ?? Number.POSITIVE_INFINITY;
  const firstUs = Math.min(timeOf(original), timeOf(changed));
  return (
    <div class="outcome">
      <p role="status" class={verdict.kind}>
        {result}{" "}
        {first === null
          ? "The run is the same."
          : `The first event that differs is number ${first}, at ${secondsText(firstUs)} s.`}
      </p>
      {differences.length > 0 && (
        <details open>
          <summary>
            From there on, {formatCount(differences.length)} changes happened in only one of the two runs
          </summary>
          <ol class="log">
            {differences.slice(0, SHOWN_MAX).map(({ row, isNew }) => (
              <li key={`${isNew} ${row.event} ${row.who} ${row.what}`} class={isNew ? "new" : "old"}>
                <button type="button" onClick={() => onGoTo(row)}>
                  <b>{isNew ? "now" : "before"}</b> <time>{secondsText(row.atUs)}</time> {row.who} {row.what}
                </button>
              </li>
            ))}
          </ol>
        </details>
      )}
    </div>
  );
}
