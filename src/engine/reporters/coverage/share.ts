import type { FileCoverage } from "../../harness/results/code-coverage.ts";
import { formatCount } from "../../narration/numbers.ts";

/** How many of some items were covered. A total of 0 means that there is nothing to measure. */
export interface Share {
  readonly covered: number;
  readonly total: number;
}

export const CODE_MEASURES = ["lines", "branches", "functions"] as const;
export const MEASURES = ["situations", "properties", "rules", ...CODE_MEASURES] as const;

export type CodeMeasure = (typeof CODE_MEASURES)[number];
export type Measure = (typeof MEASURES)[number];

/** The share of counters that are above 0. */
export function shareOf(hits: readonly number[]): Share {
  return { covered: hits.filter((each) => each > 0).length, total: hits.length };
}

/** Returns the hit count of each line, branch or function in the files. */
export function hitsOf(files: readonly FileCoverage[], measure: CodeMeasure): readonly number[] {
  switch (measure) {
    case "lines":
      return files.flatMap(({ lines }) => lines.map(([, hits]) => hits));
    case "branches":
      return files.flatMap(({ branches }) => branches.flatMap(([, arms]) => arms));
    case "functions":
      return files.flatMap(({ functions }) => functions.map(([, , calls]) => calls));
  }
}

/** Whether the branches of all these files were measured. Go counts only blocks. */
export function hasBranchCounts(files: readonly FileCoverage[]): boolean {
  return files.every(({ go }) => go === undefined);
}

export function codeShares(files: readonly FileCoverage[]): Readonly<Record<CodeMeasure, Share>> {
  const share = (measure: CodeMeasure) => shareOf(hitsOf(files, measure));
  return {
    lines: share("lines"),
    branches: hasBranchCounts(files) ? share("branches") : shareOf([]),
    functions: share("functions"),
  };
}

export function missedOf({ covered, total }: Share): number {
  return total - covered;
}

/** Formats a share as a percentage, such as `87 %`. Rounds down, so that only complete coverage gives 100 %. */
export function percent({ covered, total }: Share, decimals = 0): string {
  if (total === 0) return "-";
  const scale = 10 ** decimals;
  return `${(Math.floor((covered * 100 * scale) / total) / scale).toFixed(decimals)} %`;
}

/** Formats a share as covered over total, such as `1,204/1,380`. */
export function fraction({ covered, total }: Share): string {
  return `${formatCount(covered)}/${formatCount(total)}`;
}

/**
 * Returns the ranges of lines that never ran, such as `12-15`. A range continues across lines that are not executable,
 * and ends only at a line that ran.
 */
export function missedRanges({ lines }: FileCoverage): readonly string[] {
  const ranges: [first: number, last: number][] = [];
  for (const [i, [line, hits]] of lines.entries()) {
    if (hits > 0) continue;
    if (lines[i - 1]?.[1] === 0) ranges.at(-1)![1] = line;
    else ranges.push([line, line]);
  }
  return ranges.map(([first, last]) => (first === last ? String(first) : `${first}-${last}`));
}
