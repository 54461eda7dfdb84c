import type { FileCoverage } from "../../../engine/harness/results/code-coverage.ts";
import { keyOfFile } from "../../../engine/harness/results/code-coverage.ts";
import { isSurvivor, type TestedMutant } from "../../../engine/harness/results/mutation.ts";
import type { CampaignResult } from "../../../engine/harness/results/result.ts";
import { pluralize } from "../../../engine/narration/numbers.ts";
import { joinNames } from "../../../engine/narration/text.ts";
import { type BaselineChange, changeOf } from "../../../engine/reporters/coverage/gaps.ts";
import { listOmissions } from "../../../engine/reporters/coverage/overview.ts";
import { codeShares, fraction, missedOf, percent } from "../../../engine/reporters/coverage/share.ts";
import { otherPartOf, subjectNameOf, subjectPartOf } from "../../../engine/reporters/coverage/subject.ts";
import { allFiles, compareGaps, filesByComponent, totalsOfFiles } from "../../../engine/reporters/coverage/totals.ts";
import { describeChange } from "../../../engine/reporters/mutation/text.ts";
import { type Content, html, type Markup } from "./html.ts";
import { renderBadge, renderChange, renderShare, type Section } from "./widgets.ts";

interface CodeContext {
  readonly sourceOf: (file: FileCoverage) => string | null;
  readonly unused: ReadonlySet<string>;
  readonly survivorsOf: (file: FileCoverage) => readonly TestedMutant[];
  /** The coverage of each file in the baseline, or undefined if the baseline has no code coverage. */
  readonly before: ReadonlyMap<string, FileCoverage> | undefined;
}

export function codeSection(
  result: CampaignResult,
  baseline: CampaignResult | undefined,
  sourceOf: CodeContext["sourceOf"],
  mutants: readonly TestedMutant[] = [],
): Section {
  const section = { id: "code", label: "Code", title: "Lines and branches" };
  const files = allFiles(result);
  const omissions = listOmissions(result)
    .map(({ label, names }) => ` ${label}: ${names.join(", ")}.`)
    .join("");
  if (files.length === 0) {
    const isMeasured = result.suites.some(({ code }) => code !== undefined);
    const note = isMeasured
      ? `No file was measured.${omissions}`
      : html`Not measured: add <code>--coverage</code> to the command.`;
    return { ...section, note, body: null };
  }
  const earlier = baseline === undefined ? [] : allFiles(baseline);
  const survivors = mutants.filter(isSurvivor);
  const context: CodeContext = {
    sourceOf,
    survivorsOf: ({ origin, path }) => survivors.filter(({ file }) => file.origin === origin && file.path === path),
    unused: new Set(result.unusedCode?.map(keyOfFile)),
    before: earlier.length === 0 ? undefined : new Map(earlier.map((file) => [keyOfFile(file), file])),
  };
  const subject = subjectNameOf(result);
  const tested = allFiles(subjectPartOf(result));
  const others = subject === null ? [] : allFiles(otherPartOf(result));
  const below =
    others.length > 0 &&
    html`<p class="note">With the other code, ${describeShares(files)} ran.</p>${renderCard("Other code", others, context)}`;
  const where = subject === null ? "" : ` in ${subject}`;
  return {
    ...section,
    note: `${describeShares(tested)} ran${where}. Largest gaps first; unused code counts as 0 %.${omissions}`,
    body: [renderCard(subject === null ? "Component" : "Code under test", tested, context, subject !== null), below],
  };
}

function describeShares(files: readonly FileCoverage[]): string {
  const { lines, branches, functions } = codeShares(files);
  return joinNames([
    `${percent(lines)} of lines (${fraction(lines)})`,
    ...(branches.total > 0 ? [`${percent(branches)} of branches`] : []),
    ...(functions.total > 0 ? [`${percent(functions)} of functions`] : []),
  ]);
}

/** @param opensOnly whether a single component shows its files at once */
function renderCard(title: string, files: readonly FileCoverage[], context: CodeContext, opensOnly = false): Markup {
  const groups = [...filesByComponent(files)];
  const components = groups
    .map(([name, group]) => ({ ...totalsOfFiles(name, group), group, isUnused: areUnused(group, context) }))
    .sort((a, b) => Number(a.isUnused) - Number(b.isUnused) || compareGaps(a, b))
    .map(({ name, group }) => renderComponent(name, group, context, opensOnly && groups.length === 1));
  return html`<div class="card"><div class="files head"><span>${title}</span><span>Lines</span><span>Branches</span><span class="wide">Functions</span></div>${components}</div>`;
}

function areUnused(files: readonly FileCoverage[], { unused }: CodeContext): boolean {
  return files.every((file) => unused.has(keyOfFile(file)));
}

/**
 * Compares the uncovered lines and branches of some files with the baseline: whether there are more than before, still
 * some, or no longer any. Returns null without a baseline.
 */
function changeOfFiles(files: readonly FileCoverage[], { before }: CodeContext): BaselineChange | null {
  if (before === undefined) return null;
  const missed = (some: readonly FileCoverage[]): number => {
    const { lines, branches } = codeShares(some);
    return missedOf(lines) + missedOf(branches);
  };
  const now = missed(files);
  const earlier = missed(files.flatMap((file) => before.get(keyOfFile(file)) ?? []));
  return now > earlier ? "new" : changeOf(now === 0, earlier === 0);
}

function renderSummary(name: string, files: readonly FileCoverage[], context: CodeContext): Markup {
  const { lines, branches, functions } = codeShares(files);
  const unused = areUnused(files, context) && html` ${renderBadge("unused", "faint")}`;
  const survivors = files.flatMap(context.survivorsOf).length;
  const survived = survivors > 0 && html` ${renderBadge(pluralize(survivors, "survivor"), "bad")}`;
  return html`<summary class="files"><span class="name">${name}${unused}${survived}${renderChange(changeOfFiles(files, context))}</span>${renderShare(lines)}${renderShare(branches)}<span class="wide">${renderShare(functions)}</span></summary>`;
}

function renderComponent(name: string, files: readonly FileCoverage[], context: CodeContext, isOpen: boolean): Content {
  const rendered = files
    .map((file) => ({ ...totalsOfFiles(file.path, [file]), file }))
    .sort(compareGaps)
    .map(
      ({ file }) =>
        html`<details class="file">${renderSummary(file.path, [file], context)}${renderSource(file, context)}</details>\n`,
    );
  if (files.length === 1 && files[0]!.path === name) return rendered;
  return html`<details class="folder"${isOpen && " open"}>${renderSummary(name, files, context)}${rendered}</details>`;
}

/**
 * Renders a file's plain source with its hit counts. The page's script turns it into a table when the reader opens the
 * file.
 */
function renderSource(file: FileCoverage, { sourceOf, survivorsOf }: CodeContext): Markup {
  const source = sourceOf(file);
  if (source === null) {
    const missed = file.lines.filter(([, hits]) => hits === 0).map(([line]) => line);
    return html`<p class="note item">The source is missing, or has changed since the campaign.${missed.length > 0 && ` Lines that never ran: ${missed.join(", ")}.`}</p>`;
  }
  const text = source.replace(/^\ufeff/, "").replace(/\r\n?/g, "\n");
  const survivors = survivorsOf(file).map((mutant) => [
    mutant.from.line,
    `${mutant.id} survived: ${describeChange(mutant)}`,
  ]);
  const marks = survivors.length > 0 && html` data-survivors="${JSON.stringify(survivors)}"`;
  // A browser drops the first line break of a `pre`, which must not be the source's own.
  return html`<pre data-lines="${JSON.stringify(file.lines)}" data-branches="${JSON.stringify(file.branches)}"${marks}>\n${text}</pre>`;
}
