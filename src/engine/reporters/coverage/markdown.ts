import type { CampaignResult } from "../../harness/results/result.ts";
import { printable, truncate } from "../../narration/text.ts";
import { markdownCell } from "../format.ts";
import { type CodeGap, codeGapsOf, renderGap, type SourceOf } from "./code-gaps.ts";
import { coverageOverview, describeOmitted, howToClose, type NameList } from "./overview.ts";
import { fraction, type Measure, percent } from "./share.ts";
import type { Totals } from "./totals.ts";

/** The maximum sizes of a table and of a list, in bytes. They keep the whole coverage section below 12 kB. */
const TABLE_BYTES_MAX = 2000;
const LIST_BYTES_MAX = 700;
const GAPS_BYTES_MAX = 2500;
const EXCERPT_WIDTH = 130;
const COMPONENTS_MAX = 15;
const NAME_LENGTH_MAX = 80;

/** The coverage of a campaign for the summary of a CI job, under a heading of level 3. It ends with a line break. */
export function renderCoverageMarkdown(
  result: CampaignResult,
  { baseline, sourceOf }: { readonly baseline?: CampaignResult | undefined; readonly sourceOf?: SourceOf } = {},
): string {
  const overview = coverageOverview(result, baseline);
  const { measures, suites, totals, components, lists, others, unused, comparison, unmeasured } = overview;
  const blocks = ["### Coverage"];
  if (measures.length === 0) blocks.push("No suite has situations or rules.");
  else {
    const rows = firstWithin(TABLE_BYTES_MAX, renderRows(suites, measures));
    const more = rows.length < suites.length ? [`| and ${suites.length - rows.length} more |`] : [];
    blocks.push([renderHead("suite", measures), ...rows, ...more, ...renderRows(totals, measures, "**")].join("\n"));
  }
  if (comparison !== null) blocks.push(comparison);
  blocks.push(...lists.map(renderList));
  if (components.length > 0) {
    const columns = overview.componentMeasures;
    const rows = firstWithin(TABLE_BYTES_MAX, renderRows(components.slice(0, COMPONENTS_MAX), columns));
    const rest = describeOmitted(overview, rows.length);
    blocks.push([renderHead("largest gaps", columns), ...rows, ...(rest === null ? [] : [`| ${rest} |`])].join("\n"));
  }
  blocks.push(...renderGaps(codeGapsOf(result, sourceOf), howToClose(result)));
  if (others !== null) blocks.push(renderList(others));
  if (unused !== null) blocks.push(renderList(unused));
  if (unmeasured !== null) blocks.push(markdownCell(printable(unmeasured)));
  return `${blocks.join("\n\n")}\n`;
}

/** Renders the gaps as an indented block of code, which no source text can end. */
function renderGaps(gaps: readonly CodeGap[], advice: string): readonly string[] {
  if (gaps.length === 0) return [];
  const texts = gaps.map((gap) =>
    renderGap(gap, 1, EXCERPT_WIDTH)
      .map((line) => `    ${line}`)
      .join("\n"),
  );
  const shown = firstWithin(GAPS_BYTES_MAX, texts);
  const more = shown.length < gaps.length ? [`    and ${gaps.length - shown.length} more`] : [];
  return [`**Code that no run executed.** ${advice}`, [...shown, ...more].join("\n")];
}

function renderHead(title: string, measures: readonly Measure[]): string {
  return `| ${[title, ...measures].join(" | ")} |\n|---|${"--:|".repeat(measures.length)}`;
}

function renderRows(rows: readonly Totals[], measures: readonly Measure[], emphasis = ""): readonly string[] {
  return rows.map((row) => {
    const shares = measures.map((measure) =>
      row[measure].total === 0 ? "-" : `${percent(row[measure])} (${fraction(row[measure])})`,
    );
    return `| ${[emphasis + escapeName(row.name) + emphasis, ...shares].join(" | ")} |`;
  });
}

function renderList({ label, names }: NameList): string {
  const shown = firstWithin(LIST_BYTES_MAX, names.map(escapeName));
  return `**${label}:** ${shown.join(", ")}${shown.length < names.length ? ` and ${names.length - shown.length} more` : ""}`;
}

function escapeName(name: string): string {
  return markdownCell(truncate(printable(name), NAME_LENGTH_MAX));
}

/** Returns as many of the first texts as fit into `bytesMax` bytes, allowing two bytes for a separator after each. */
function firstWithin(bytesMax: number, texts: readonly string[]): readonly string[] {
  const encoder = new TextEncoder();
  let bytes = 0;
  return texts.filter((text) => {
    bytes += encoder.encode(text).length + 2;
    return bytes <= bytesMax;
  });
}
