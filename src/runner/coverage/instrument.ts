import type { FileCoverage } from "../../engine/harness/results/code-coverage.ts";
import { COUNTERS_GLOBAL, COUNTERS_GETTER as GETTER } from "../../instrumentation/counters.ts";
import { applyInsertions, sourceMapComment } from "../../instrumentation/insertions.ts";
import { sourceMapOf } from "../../instrumentation/source-map.ts";
import { parseSource } from "../../instrumentation/syntax.ts";
import { cachedText } from "./model-cache.ts";
import { type Probes, placeProbes } from "./probes.ts";
import { hashSource, type SourceFile } from "./sources.ts";

/**
 * The models are mostly interpreted, so a call for each hit would make them half as slow again. `void` keeps the
 * parenthesis from continuing a statement that lacks its semicolon.
 */
const INLINED_GETTER = `void(${GETTER}Array??${GETTER}())`;

/**
 * Returns the source with coverage counters inserted. It stays in the same language, and every token stays on its line.
 *
 * V8's own coverage is not used: while V8 counts, it retains every realm that has run, and its ranges differ between
 * versions of Node, and between a checkout and a package.
 *
 * @throws SyntaxError that names the file
 */
export function instrumentForCoverage(file: SourceFile, source: string): string {
  const { probes } = analyzeSource(file, source);
  if (probes.counters === 0 && !file.countsAll) return source;
  const layout = JSON.stringify(JSON.stringify(layoutWith(file, source, probes)));
  // Both declarations are hoisted: in a cycle of imports, a function may be called before its module is evaluated.
  const counters = `${GETTER}Array ??= ${COUNTERS_GLOBAL}(${layout}, ${probes.counters + 1})`;
  const getter = `\n;var ${GETTER}Array; function ${GETTER}() { return ${counters}; }\n`;
  if (file.origin === "seatrial") return applyInsertions(source, probes.insertions).code + getter;
  // The last counter records that the file was loaded, so that it is reported even if none of its functions is called.
  const loaded = `${GETTER}()[${probes.counters}]++;\n`;
  // Add a source map to preserve the columns in stack traces, because a program's output is part of the trace hash.
  const original = sourceMapOf(file.file, source);
  const { code, mappings } = applyInsertions(source, probes.insertions, original.mappings);
  return `${code}${getter}${loaded}${sourceMapComment({ ...original.map, mappings })}\n`;
}

/**
 * Returns the layout of a file: its coverage record, with a counter index in place of each hit count.
 *
 * @throws SyntaxError that names the file
 */
export function layoutOf(file: SourceFile, source: string): FileCoverage {
  const compute = () => layoutWith(file, source, analyzeSource(file, source).probes);
  if (file.origin === "project") return compute();
  return JSON.parse(cachedText(["layout", file.path, source], () => JSON.stringify(compute())));
}

function layoutWith(file: SourceFile, source: string, probes: Probes): FileCoverage {
  return { origin: file.origin, path: file.path, sourceHash: hashSource(source), ...probes.layout };
}

/**
 * Parses a file whose coverage is measured. Returns its syntax tree, the places at which coverage counters are inserted
 * (probes), and the lines that are excluded from coverage.
 *
 * @throws SyntaxError that names the file
 */
export function analyzeSource({ origin, path, countsAll }: SourceFile, source: string) {
  try {
    const tree = parseSource(path, source);
    const ignoredLines = countsAll ? new Set<number>() : ignoredLinesOf(source, tree);
    const probes = placeProbes(tree.program, {
      counters: origin === "seatrial" ? INLINED_GETTER : `${GETTER}()`,
      knownCounters: `${GETTER}Array`,
      countsModuleLevel: origin === "project",
      countsEachStatement: origin === "project",
      ignoredLines,
    });
    return { program: tree.program, probes, ignoredLines };
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
    throw new SyntaxError(`${path}: --coverage cannot parse it: ${error.message}. Exclude it in .c8rc.json`);
  }
}

interface Comment {
  readonly value: string;
  readonly start?: number | undefined;
  readonly loc?: { readonly start: { readonly line: number; readonly column: number } } | undefined;
}

/** The lines that comments such as `c8 ignore next` leave out of coverage. */
export function ignoredLinesOf(
  source: string,
  { comments, lastLine }: { readonly comments: readonly Comment[]; readonly lastLine: number },
): ReadonlySet<number> {
  const ignoredLines = new Set<number>();
  const ignore = (first: number, last: number) => {
    for (let line = first; line <= Math.min(last, lastLine); line++) ignoredLines.add(line);
  };
  let since: number | null = null;
  for (const { value, loc, start } of comments) {
    const [, hint, count] = /^\s*[cv]8 ignore (next|start|stop)(?: (\d+))?/.exec(value) ?? [];
    const { line, column } = loc!.start;
    if (hint === "start") since ??= line;
    else if (hint === "stop" && since !== null) {
      ignore(since, line);
      since = null;
    } else if (hint === "next") {
      const followsCode = source.slice(start! - column, start).trim() !== "";
      ignore(line, followsCode && count === undefined ? line : line + Number(count ?? 1));
    }
  }
  if (since !== null) ignore(since, Number.POSITIVE_INFINITY);
  return ignoredLines;
}
