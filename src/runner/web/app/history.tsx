import { render } from "preact";
import type { HistoriesResult, HistoryEvidence, HistoryResult } from "../../../engine/harness/results/histories.ts";
import { formatCount } from "../../../engine/narration/numbers.ts";
import { truncate } from "../../../engine/narration/text.ts";

/** Renders the page that shows why recorded histories violate the consistency that is claimed for them. */
export function startHistories(data: HistoriesResult): void {
  const root = document.getElementById("app")!;
  render(
    <div class="histories">
      {data.files.map((file) => (
        <History key={file.file} result={file} />
      ))}
    </div>,
    root,
  );
}

const WORDS = { linearizable: "holds", notLinearizable: "violated", unknown: "unknown" } as const;

function History({ result }: { readonly result: HistoryResult }) {
  const { file, verdict, claim, extent, reason, operations, evidence, explanation, hint } = result;
  return (
    <section aria-label={file}>
      <h1 class={verdict === null ? "violated" : WORDS[verdict]}>
        {file}: {verdict === null ? "not checked" : verdict === "unknown" ? `unknown: ${reason}` : null}
        {verdict === "linearizable"
          ? [claim, ...(extent === undefined ? [] : [extent])].join(", ")
          : verdict === "notLinearizable"
            ? `not ${claim}`
            : null}
      </h1>
      <p class="facts">{formatCount(operations)} operations</p>
      {evidence !== null && <Evidence evidence={evidence} />}
      {[...explanation, ...(hint === null ? [] : [hint])].map((line) => (
        <p key={line}>{line}</p>
      ))}
    </section>
  );
}

type Call = HistoryEvidence["last"][number] | HistoryEvidence["stuck"][number];

const WIDTH = 1000;
const NAMES = 110;
const BAR = 26;

/**
 * Draws the calls that prove a violation, with a lane for each process. Each call is a bar from the line of its
 * invocation in the history file to the line of its answer.
 */
function Evidence({ evidence: { partition, calls, ordered, last, stuck } }: { readonly evidence: HistoryEvidence }) {
  const all: readonly Call[] = [...last, ...stuck];
  const ends = all.flatMap(({ line, answeredLine }) => [line, answeredLine ?? line]);
  const from = Math.min(...ends);
  const to = Math.max(...ends) + 1;
  const x = (line: number) => NAMES + ((line - from) / (to - from)) * (WIDTH - NAMES);
  const lanes = [...new Set(all.map(({ process }) => process))].sort((a, b) =>
    a.localeCompare(b, "en", { numeric: true }),
  );
  const first = ordered - last.length + 1;
  return (
    <>
      <p>
        {partition === null ? "" : `Key ${JSON.stringify(partition)}: `}
        {ordered} of {calls} calls can be put into an order that explains the answers. Then one of those in red would
        have to come next, and none can.
      </p>
      <svg
        class="calls"
        viewBox={`0 0 ${WIDTH} ${lanes.length * BAR + 4}`}
        role="img"
        aria-label="The calls around the violation"
      >
        {lanes.map((process, lane) => (
          <g key={process}>
            <text x={0} y={lane * BAR + 18}>
              process {process}
            </text>
            <line x1={NAMES} x2={WIDTH} y1={lane * BAR + 14} y2={lane * BAR + 14} />
          </g>
        ))}
        {all.map((call, i) => {
          const isStuck = "reason" in call;
          const end = call.answeredLine === null ? WIDTH : x(call.answeredLine + 1);
          const y = lanes.indexOf(call.process) * BAR + 4;
          return (
            <g key={`${call.line} ${call.process}`} class={isStuck ? "stuck" : ""}>
              <title>{call.operation}</title>
              <rect x={x(call.line)} y={y} width={Math.max(4, end - x(call.line))} height={BAR - 6} rx={4} />
              <text x={x(call.line) + 5} y={y + 14}>
                {isStuck ? "" : `${first + i}. `}
                {truncate(call.operation, 32)}
              </text>
            </g>
          );
        })}
      </svg>
      <table>
        <tbody>
          {all.map((call, i) => (
            <tr key={`${call.line} ${call.process}`} class={"reason" in call ? "violated" : ""}>
              <td>{"reason" in call ? "?" : `${first + i}.`}</td>
              <td>line {call.line}</td>
              <td>process {call.process}</td>
              <td>
                <code>{call.operation}</code>
              </td>
              <td>{"reason" in call ? call.reason : `then ${call.state}`}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </>
  );
}
