/** Renders coverage for other tools, with the libraries that make Vitest's reports. */
import { join, relative } from "node:path";
import process from "node:process";
import { pathToFileURL } from "node:url";
import { createCoverageMap, type FileCoverageData } from "@vitest/istanbul-lib-coverage";
import { type ContentWriter, create, createContext, FileWriter } from "@vitest/istanbul-lib-report";
import convert from "ast-v8-to-istanbul";
import { type FileCoverage, mergeCodeCoverage } from "../../engine/harness/results/code-coverage.ts";
import { lineStartsOf } from "../../instrumentation/source-map.ts";
import { parseSource } from "../../instrumentation/syntax.ts";
import { hitsByOffset, hitsInCode, locatorOf, v8CoverageOf } from "./compiled.ts";
import { hitsByCounter } from "./hits.ts";
import { analyzeSource } from "./instrument.ts";
import { locateSource, measuredSourceOf } from "./sources.ts";

/**
 * Returns the texts of `lcov.info` and `cobertura.xml`, of `coverage-final.json` if there are files of the user, and of
 * `go.coverprofile` if there are Go files. Entries of the same file are added up.
 */
export async function renderCoverageFiles(given: readonly FileCoverage[]): Promise<ReadonlyMap<string, string>> {
  const files = mergeCodeCoverage([given]);
  const coverageMap = createCoverageMap({});
  for (const file of files) coverageMap.addFileCoverage((await fromSource(file)) ?? fromLines(file));
  const writer = new TextWriter(".");
  const context = createContext({ coverageMap });
  context.data.writer = writer;
  // GitLab does not normalize paths, so Cobertura's source is a folder that contains all files.
  const upwards = files.map((file) => /^(\.\.[/\\])*/.exec(relative(".", locateSource(file)))![0]).sort();
  create("cobertura", { file: "cobertura.xml", projectRoot: join(process.cwd(), upwards.at(-1) ?? "", ".") }).execute(
    context,
  );
  create("lcovonly").execute(context);
  // The JSON of the built-in models would have several megabytes, and no more information than the lcov file.
  if (files.some(({ origin }) => origin === "project")) create("json").execute(context);
  // The library does not escape the names of files.
  writer.texts.set("cobertura.xml", writer.texts.get("cobertura.xml")!.replace(/&(?!#?\w+;)/g, "&amp;"));
  const blocks = files.flatMap(goProfileLinesOf);
  return blocks.length === 0 ? writer.texts : writer.texts.set("go.coverprofile", `mode: count\n${blocks.join("")}`);
}

/** Collects the reports in memory. The library's own writer makes a system call for each line. */
class TextWriter extends FileWriter {
  readonly texts = new Map<string, string>();

  override writeFile(name: string): ContentWriter {
    const write = (text: string) => void this.texts.set(name, (this.texts.get(name) ?? "") + text);
    return { write, println: (text) => write(`${text}\n`), colorize: (text) => text, close: () => {} };
  }
}

/**
 * Returns the statements, branches and functions that Vitest finds in one of the user's scripts, with our hits. Returns
 * undefined if the source is not at hand, or cannot be compiled.
 */
async function fromSource(record: FileCoverage): Promise<FileCoverageData | undefined> {
  const file = locateSource(record);
  const source = record.origin === "project" && record.go === undefined ? measuredSourceOf(record) : null;
  if (source === null) return undefined;
  // Remove the types as Vite does, because that adds statements and functions, such as those of an enum.
  const { transformSync } = await import("oxc-transform");
  const { code, map, errors } = transformSync(file, source, { sourcemap: true, decorator: { legacy: true } });
  if (map === undefined || errors.some(({ severity }) => severity === "Error")) return undefined;
  const { probes, ignoredLines } = analyzeSource({ ...record, file }, source);
  const counts = hitsByCounter(probes.layout, record);
  const hits = hitsByOffset(source, probes, (counter) => counts.get(counter) ?? Number.NaN);
  const { program } = parseSource("compiled.jsx", code);
  const url = pathToFileURL(file).href;
  const converted = await convert({
    code,
    ast: program as never,
    coverage: {
      url,
      functions: v8CoverageOf(program, hitsInCode(locatorOf(file, source, { ...map, sources: [] }), hits)),
    },
    sourceMap: { ...map, sources: [url], sourcesContent: [source] },
  });
  const data = (converted[file] ??
    fromLines({ ...record, lines: [], branches: [], functions: [] })) as FileCoverageData;
  // Delete what was not measured only now, so that all else keeps the number and the name by which reports are merged.
  const lineStarts = lineStartsOf(source);
  const parts = [
    [data.statementMap, data.s],
    [data.fnMap, data.f],
    [data.branchMap, data.b],
  ] as const;
  for (const [places, counted] of parts)
    for (const [id, place] of Object.entries(places)) {
      const { line, column } = ("loc" in place ? place.loc : place).start;
      if (!ignoredLines.has(line) && !Number.isNaN(hits[lineStarts[line - 1]! + column])) continue;
      delete places[id];
      delete counted[id];
    }
  return data;
}

/** Returns a record with a statement for each line. */
function fromLines(record: FileCoverage): FileCoverageData {
  const { lines, functions, branches } = record;
  const at = (line: number) => ({ start: { line, column: 0 }, end: { line, column: 0 } });
  const numbered = <T, V>(items: readonly T[], value: (item: T, i: number) => V) =>
    Object.fromEntries(items.map(value).entries());
  // Readers of lcov identify a function by its name, and a comma would end that field.
  const names = functions.map(([, name]) => name.replace(/[,\s]/g, " "));
  const nameAt = (i: number) => (names.indexOf(names[i]!) === i ? names[i]! : `${names[i]}_${i}`);
  return {
    path: locateSource(record),
    statementMap: numbered(lines, ([line]) => at(line)),
    fnMap: numbered(functions, ([line], i) => ({ name: nameAt(i), decl: at(line), loc: at(line), line })),
    branchMap: numbered(branches, ([line, arms]) => ({
      type: "branch",
      loc: at(line),
      locations: arms.map(() => at(line)),
      line,
    })),
    s: numbered(lines, ([, hits]) => hits),
    f: numbered(functions, ([, , calls]) => calls),
    b: numbered(branches, ([, arms]) => [...arms]),
  };
}

/** Returns the lines of the profile that `go test -coverprofile` writes and `go tool cover` reads. */
function goProfileLinesOf({ go }: FileCoverage): readonly string[] {
  return (go?.blocks ?? []).map(
    ([startLine, startColumn, endLine, endColumn, statements, hits]) =>
      `${go!.name}:${startLine}.${startColumn},${endLine}.${endColumn} ${statements} ${hits}\n`,
  );
}
