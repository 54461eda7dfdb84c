import type { FileCoverage } from "../../harness/code-coverage.ts";
import { COUNTERS_GLOBAL } from "../../sandbox/node/counters.ts";
import { type Probes, placeProbes } from "./probes.ts";
import { sourceMapComment } from "./source-map.ts";
import { hashSource, type SourceFile } from "./sources.ts";
import { parseSource } from "./syntax.ts";

const GETTER = "$seatrialHits";

/**
 * A source that counts what runs in it. It is in the same language, and has every token on the same line.
 *
 * Coverage is not taken from V8: while V8 counts, it keeps every realm that has run, and its ranges differ between versions of
 * Node, and between a checkout and a package.
 *
 * @throws SyntaxError that names the file
 */
export function instrumentForCoverage(file: SourceFile, source: string): string {
  const probes = probesOf(file, source);
  if (probes.counters === 0) return source;
  const parts: string[] = [];
  let copied = 0;
  for (const { offset, text } of probes.insertions) {
    parts.push(source.slice(copied, offset), text);
    copied = offset;
  }
  const layout = JSON.stringify(JSON.stringify(layoutOf(file, source, probes)));
  // Both declarations are hoisted: in a cycle of imports, a function may be called before its module is evaluated.
  const counters = `${GETTER}Array ??= ${COUNTERS_GLOBAL}(${layout}, ${probes.counters + 1})`;
  parts.push(source.slice(copied), `\n;var ${GETTER}Array; function ${GETTER}() { return ${counters}; }\n`);
  if (file.origin === "seatrial") return parts.join("");
  // The last counter says that the file was loaded: it has to be reported even if none of its functions is called.
  parts.push(`${GETTER}()[${probes.counters}]++;\n`);
  // What a program prints is a part of the trace hash, and so are the columns of its stack traces.
  parts.push(sourceMapComment(file.file, source, probes.insertions));
  return parts.join("");
}

/**
 * The coverage of a file with the index of a counter in the place of each number of hits.
 *
 * @throws SyntaxError that names the file
 */
export function layoutOf(file: SourceFile, source: string, probes: Probes = probesOf(file, source)): FileCoverage {
  return { origin: file.origin, path: file.path, sourceHash: hashSource(source), ...probes.layout };
}

function probesOf({ origin, path }: SourceFile, source: string): Probes {
  try {
    const { program, ignoredLines } = parseSource(source, path);
    return placeProbes(program, { counters: `${GETTER}()`, countsModuleLevel: origin === "project", ignoredLines });
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
    throw new SyntaxError(`${path}: --coverage cannot parse it: ${error.message}. Exclude it in .c8rc.json`);
  }
}
