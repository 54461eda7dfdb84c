/** The places of the code under test that no run executed, with the source that says how a scenario can reach them. */
import type { FileCoverage } from "../../harness/results/code-coverage.ts";
import type { CampaignResult } from "../../harness/results/result.ts";
import { printable, truncate } from "../../narration/text.ts";
import { subjectNameOf, subjectPartOf } from "./subject.ts";
import { allFiles } from "./totals.ts";

/** Returns the source of a file as it was measured, or null if it is missing or has changed. */
export type SourceOf = (file: FileCoverage) => string | null;

/** The kinds of gap, in the order of reports. A function is often uncalled only because of a gap in its caller. */
const KINDS = ["lines", "condition", "function", "branch"] as const;

export interface CodeGap {
  readonly kind: (typeof KINDS)[number];
  readonly path: string;
  readonly first: number;
  readonly last: number;
  /** How many executable lines never ran. */
  readonly missed: number;
  /** The words that follow the place, such as `in sync, never true`. */
  readonly description: string;
  /** The lines of the file. Empty if its source is not at hand. */
  readonly source: readonly string[];
}

/** The end of an exhaustive switch. No scenario can reach it. */
const UNREACHABLE = /^\s*(return )?unreachable\(/;

const ANONYMOUS = "(anonymous)";

interface SourceFunction {
  readonly name: string;
  readonly first: number;
  readonly last: number;
  /** A `factory` was called outside the runs, as while modules load, and runs have called a function that it made. */
  readonly use: "called" | "uncalled" | "factory";
}

/** Returns the gaps in the code under test, the largest of each kind first. */
export function codeGapsOf(result: CampaignResult, sourceOf: SourceOf = () => null): readonly CodeGap[] {
  // Without a subject, the user's files are under test. Those that nothing imports have their own list.
  const files =
    subjectNameOf(result) === null
      ? allFiles({ ...result, unusedCode: [] }).filter(({ origin }) => origin === "project")
      : allFiles(subjectPartOf(result));
  return files
    .flatMap((file) => gapsOfFile(file, sourceOf(file)?.split(/\r\n?|\n/) ?? []))
    .sort((a, b) => KINDS.indexOf(a.kind) - KINDS.indexOf(b.kind) || b.missed - a.missed);
}

function gapsOfFile(file: FileCoverage, source: readonly string[]): readonly CodeGap[] {
  const functions = functionsOf(file, source);
  const functionsAround = (line: number) => functions.filter(({ first, last }) => first <= line && line <= last);
  const ownerOf = (line: number) => {
    const named = functionsAround(line).filter(({ name }) => name !== ANONYMOUS);
    return named.find(({ use }) => use === "uncalled") ?? named.at(-1);
  };
  // The statement that defines a function belongs to the function around it.
  const isOfFactory = (line: number) =>
    functionsAround(line).findLast(({ first, use }) => first < line || use !== "called")?.use === "factory";
  const ranges: { first: number; last: number; missed: number; owner: SourceFunction | undefined }[] = [];
  for (const [i, [line, hits]] of file.lines.entries()) {
    if (hits > 0 || UNREACHABLE.test(source[line - 1] ?? "") || isOfFactory(line)) continue;
    const owner = ownerOf(line);
    const open = ranges.at(-1);
    if (open !== undefined && open.last === file.lines[i - 1]?.[0] && open.owner === owner)
      Object.assign(open, { last: line, missed: open.missed + 1 });
    else ranges.push({ first: line, last: line, missed: 1, owner });
  }
  const common = { path: file.path, source };
  const within = (owner: SourceFunction | undefined) => (owner === undefined ? "" : ` in ${owner.name}`);
  const ofLines = ranges.map(({ owner, ...range }): CodeGap => {
    if (owner?.use !== "uncalled")
      return { ...common, ...range, kind: "lines", description: `not executed${within(owner)}` };
    return { ...common, ...range, kind: "function", first: owner.first, description: `no run called ${owner.name}` };
  });
  const ofBranches = untakenBranchesOf(file, source).map(({ kind, line, words }): CodeGap => {
    const description = words + within(ownerOf(line));
    return { ...common, kind, first: line, last: line, missed: 0, description };
  });
  return [...ofLines, ...ofBranches];
}

/** Results have only the first line of a function, so its end follows from the indentation of the source. */
function functionsOf({ functions }: FileCoverage, source: readonly string[]): readonly SourceFunction[] {
  return functions.flatMap(([first, name, calls]): readonly SourceFunction[] => {
    if (first > source.length) return [];
    const depth = source[first - 1]!.search(/\S/);
    const isInside = (text: string) => {
      const start = text.search(/\S/);
      return start < 0 || start > depth || (start === depth && ")]}>".includes(text[start]!));
    };
    let last = first;
    while (last < source.length && isInside(source[last]!)) last++;
    if (calls > 0) return [{ name, first, last, use: "called" }];
    // The lines of a callback may include the next callback of a chain of calls.
    const isFactory =
      name !== ANONYMOUS && functions.some(([line, , hits]) => hits > 0 && first < line && line <= last);
    return [{ name, first, last, use: isFactory ? "factory" : "uncalled" }];
  });
}

interface UntakenBranch {
  readonly kind: "condition" | "branch";
  readonly line: number;
  readonly words: string;
}

/** Returns at most one untaken branch for each line, and none that only leads to a line that never ran. */
function untakenBranchesOf({ lines, branches }: FileCoverage, source: readonly string[]): readonly UntakenBranch[] {
  const isBeforeGap = (line: number) => lines.find(([next]) => next > line)?.[1] === 0;
  const found = branches.flatMap(([line, arms], i): readonly UntakenBranch[] => {
    if (!arms.includes(0) || arms.every((hits) => hits === 0)) return [];
    // Only the first decision of a line can be its statement.
    const text = branches[i - 1]?.[0] === line ? "" : (source[line - 1] ?? "");
    if (/^\s*switch \(/.test(text))
      return caseLinesOf(source, line, arms.length)
        .filter((at, arm) => arms[arm] === 0 && !isBeforeGap(at))
        .map((at) => ({ kind: "condition", line: at, words: "the case never occurred" }));
    if (!/^\s*(\} else )?if \(/.test(text)) return [{ kind: "branch", line, words: "a branch was never taken" }];
    return isBeforeGap(line) ? [] : [{ kind: "condition", line, words: `the condition was never ${arms[0] === 0}` }];
  });
  return found.filter(({ line }, i) => found[i - 1]?.line !== line);
}

/** Returns the lines of the cases of the switch at a line. Those of a nested switch are indented further. */
function caseLinesOf(source: readonly string[], line: number, count: number): readonly number[] {
  const labels = source.flatMap((text, i) => (i >= line && /^\s*(case\b|default:)/.test(text) ? i + 1 : []));
  const depthOf = (at: number) => source[at - 1]!.search(/\S/);
  return labels.filter((at) => depthOf(at) === depthOf(labels[0]!)).slice(0, count);
}

/** Formats the place of a gap as editors understand it, such as `models/raft/log.ts:12-15`. */
export function placeOfGap({ path, first, last }: CodeGap): string {
  return `${path}:${first}${last > first ? `-${last}` : ""}`;
}

export interface ExcerptLine {
  readonly line: number;
  readonly text: string;
  readonly isInGap: boolean;
}

/**
 * Returns up to `size` lines of a gap. If its function ran, as many lines precede them, which usually have the condition
 * that leads there. Comments and empty lines are left out.
 */
export function excerptOf({ kind, first, last, source }: CodeGap, size: number): readonly ExcerptLine[] {
  const code = source
    .map((text, i) => ({ line: i + 1, text: text.replaceAll("\t", "  "), isInGap: i + 1 >= first }))
    .filter(({ line, text }) => line <= last && !/^\s*(\/\/|\/\*|\*|$)/.test(text));
  const before = kind === "lines" ? code.filter(({ isInGap }) => !isInGap).slice(-size) : [];
  const shown = [...before, ...code.filter(({ isInGap }) => isInGap).slice(0, size)];
  const depth = Math.min(...shown.map(({ text }) => text.search(/\S/)));
  return shown.map((one) => ({ ...one, text: one.text.slice(depth) }));
}

/** Renders a gap as lines of text: its place, and an excerpt in which `>` marks the code that did not run. */
export function renderGap(gap: CodeGap, size: number, width: number): readonly string[] {
  const excerpt = excerptOf(gap, size).map(
    ({ line, text, isInGap }) => `  ${isInGap ? ">" : " "} ${String(line).padStart(4)}  ${text}`,
  );
  return [
    printable(`${placeOfGap(gap)}: ${gap.description}`),
    ...excerpt.map((line) => truncate(printable(line), width)),
  ];
}
