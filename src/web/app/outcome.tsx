import { useMemo } from "preact/hooks";
import { differencesBetween } from "../differences.ts";
import { firstDifference, type Row } from "../recording.ts";
import type { DisplayedRun } from "./main.tsx";

interface Properties {
  readonly original: DisplayedRun;
  readonly changed: DisplayedRun;
  readonly onGoTo: (row: Row) => void;
}

const SHOWN_MAX = 40;

/** What came of a change, and what the two runs do not share. */
export function WhatIfOutcome({ original, changed, onGoTo }: Properties) {
  const { verdict } = changed.recording.result;
  const first = useMemo(() => firstDifference(original.recording, changed.recording), [original, changed]);
  const differences = useMemo(
    () => (first === null ? [] : differencesBetween(original.recording, changed.recording, first)),
    [original, changed, first],
  );
  const result =
    verdict.kind === "violated"
      ? `${verdict.violation.property} is violated: ${verdict.violation.explanation}.`
      : verdict.kind === "holds"
        ? "Everything holds."
        : `Undecided: ${verdict.reason}.`;
  const timeOf = ({ recording: { times } }: DisplayedRun) => times[first ?? 0] ?? Number.POSITIVE_INFINITY;
  const firstUs = Math.min(timeOf(original), timeOf(changed));
  return (
    <div class="outcome">
      <p role="status" class={verdict.kind}>
        {result}{" "}
        {first === null
          ? "The run is the same."
          : `The first event that differs is number ${first}, at ${(firstUs / 1e6).toFixed(3)} s.`}
      </p>
      {differences.length > 0 && (
        <details open>
          <summary>
            From there on, {differences.length.toLocaleString("en")} changes happened in only one of the two runs
          </summary>
          <ol class="log">
            {differences.slice(0, SHOWN_MAX).map(({ row, isNew }) => (
              <li key={`${isNew} ${row.event} ${row.who} ${row.what}`} class={isNew ? "new" : "old"}>
                <button type="button" onClick={() => onGoTo(row)}>
                  <b>{isNew ? "now" : "before"}</b> <time>{(row.atUs / 1e6).toFixed(3)}</time> {row.who} {row.what}
                </button>
              </li>
            ))}
          </ol>
        </details>
      )}
    </div>
  );
}
