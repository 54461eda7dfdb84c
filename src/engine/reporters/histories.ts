import { HISTORY_ERRORS_MAX } from "../checkers/formats/events.ts";
import type { HistoryEvidence, HistoryResult } from "../harness/results/histories.ts";
import { formatCount, pluralize } from "../narration/numbers.ts";
import { printable, truncateMiddle } from "../narration/text.ts";
import { formatTable } from "./format.ts";
import { type Colors, NO_COLORS } from "./text.ts";

/**
 * For a history that is not linearizable, the number of calls that the report shows from the end of the longest valid
 * order of calls that the checker found.
 */
const LAST_SHOWN = 6;
const STUCK_SHOWN = 12;
/**
 * The maximum widths of an operation and a state. Longer texts are truncated in the middle, because an append changes
 * their end.
 */
const OPERATION_WIDTH = 60;
const STATE_WIDTH = 70;

/**
 * Escapes the control characters in all strings of a result, because names, keys and values come from the user's file.
 */
export function printableResult(result: HistoryResult): HistoryResult {
  return JSON.parse(JSON.stringify(result), (_, value: unknown) =>
    typeof value === "string" ? printable(value) : value,
  );
}

/** The verdict on one history file, for a terminal: one line, with the evidence below it. */
export function renderHistory(result: HistoryResult, paint: Colors = NO_COLORS): string {
  const { file, verdict, claim, extent, reason, evidence, explanation, hint } = printableResult(result);
  const facts = paint.faint(`  ${describeSize(result)}, ${formatMilliseconds(result.milliseconds)}`);
  const below = [...explanation, ...(hint === null ? [] : [hint])].map((line) => `    ${line}\n`).join("");
  switch (verdict) {
    case "linearizable":
      return `${paint.good("✓")} ${file}: ${claim}${extent === undefined ? "" : `, ${extent}`}${facts}\n${below}`;
    case "unknown":
      return `${paint.doubtful("?")} ${file}: ${paint.doubtful("unknown")}: ${reason}${facts}\n${below}`;
    case "notLinearizable":
      return `${paint.bad("✗")} ${file}: ${paint.bad(`not ${claim}`)}${facts}\n${evidence === null ? "" : renderEvidence(evidence)}${below}`;
    case null:
      return `${paint.bad("!")} ${file}: not checked: the file has ${result.flawsFound < HISTORY_ERRORS_MAX ? "" : "at least "}${pluralize(result.flawsFound, "mistake")}\n`;
  }
}

function renderEvidence({ partition, calls, ordered, last, stuck }: HistoryEvidence): string {
  const at = partition === null ? "" : `key ${JSON.stringify(partition)}: `;
  const shown = last.slice(-LAST_SHOWN);
  const lines: string[] = [];
  if (ordered === 0) lines.push(`    ${at}none of ${pluralize(calls, "call")} can come first.`);
  else {
    const which = shown.length === ordered ? "" : `; the last ${shown.length}`;
    lines.push(
      `    ${at}${formatCount(ordered)} of ${pluralize(calls, "call")} can be put into an order that explains the answers${which}:`,
      renderRows(shown, ({ state }) => `then ${truncateMiddle(state, STATE_WIDTH)}`),
    );
  }
  lines.push(
    "    One of these would have to come next, and none can:",
    renderRows(stuck.slice(0, STUCK_SHOWN), ({ reason }) => truncateMiddle(reason, 2 * STATE_WIDTH)),
  );
  if (stuck.length > STUCK_SHOWN) lines.push(`      ... and ${stuck.length - STUCK_SHOWN} more`);
  return `${lines.join("\n")}\n`;
}

type Row = HistoryEvidence["last"][number] | HistoryEvidence["stuck"][number];

function renderRows<R extends Row>(list: readonly R[], after: (row: R) => string): string {
  const cells = list.map((row) => [
    linesOf(row),
    `process ${row.process}`,
    truncateMiddle(row.operation, OPERATION_WIDTH),
    after(row),
  ]);
  return formatTable(cells).replace(/^/gm, "      ");
}

/**
 * Describes the line numbers of a call in the history file, such as `lines 3 to 7`. In some formats, a call takes only
 * one line.
 */
function linesOf({ line, answeredLine }: Row): string {
  if (answeredLine === null) return `line ${line}, no answer`;
  return line === answeredLine ? `line ${line}` : `lines ${line} to ${answeredLine}`;
}

function describeSize({ operations, failed, unanswered }: HistoryResult): string {
  const parts = [
    ...(failed > 0 ? [`${formatCount(failed)} failed`] : []),
    ...(unanswered > 0 ? [`${formatCount(unanswered)} without answer`] : []),
  ];
  return `${pluralize(operations, "operation")}${parts.length === 0 ? "" : ` (${parts.join(", ")})`}`;
}

function formatMilliseconds(value: number): string {
  return `${value < 10 ? value.toFixed(1) : formatCount(value)} ms`;
}
