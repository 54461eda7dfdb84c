import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { createRequire, SourceMap, type SourceMapPayload } from "node:module";
import { fileURLToPath, pathToFileURL } from "node:url";
import { decode, type SourceMapMappings, type SourceMapSegment } from "@jridgewell/sourcemap-codec";
import type { TsConfigJson } from "get-tsconfig";
import { applyInsertions, type Insertion, sourceMapComment } from "../../../../instrumentation/insertions.ts";
import { sourceMapOf } from "../../../../instrumentation/source-map.ts";
import { parseSyntax, type SyntaxNode } from "../../../../instrumentation/syntax.ts";
import type { ModuleShape } from "../instrument/es-module.ts";
import { type StaticRequest, wrapModule } from "../instrument/wrap.ts";
import { cacheFor, createAtomically } from "./cache.ts";
import { TYPESCRIPT_FILE } from "./resolver.ts";
import { becomesCommonJs, SourceError, transpile } from "./typescript.ts";

/** Everything that decides how a file is compiled. */
export interface ModuleSource {
  /** Its real path. */
  readonly file: string;
  readonly text: string;
  /** It is no part of an installed package. */
  readonly isOwn: boolean;
  readonly declared: "module" | "commonjs" | null;
  /** Those of its tsconfig.json, if it is TypeScript and has one. */
  readonly options: TsConfigJson.CompilerOptions | null;
  /** The project's own TypeScript, if the options need it. */
  readonly tsc: { readonly file: string; readonly version: string } | null;
}

/** A module as a script whose value is a function. */
export interface CompiledModule {
  /** The file that has the script. */
  readonly cacheFile: string;
  /** It ends with a source map. */
  readonly script: string;
  /** Null if it is CommonJS. */
  readonly shape: ModuleShape | null;
  readonly requests: readonly StaticRequest[];
}

const cachePathOf = cacheFor(new URL(".", import.meta.url), new URL("../instrument/", import.meta.url));
const FACTS = "\n//facts ";
let compilerVersions: string | undefined;

/**
 * Compiles a module, or takes it from the cache that all workers share.
 *
 * @throws SourceError
 */
export function compileModule(source: ModuleSource): CompiledModule {
  const { text, ...settings } = source;
  const require = createRequire(import.meta.url);
  compilerVersions ??= ["esbuild", "oxc-transform"].map((name) => require(`${name}/package.json`).version).join();
  const cacheFile = `${cachePathOf(compilerVersions, JSON.stringify(settings), text)}.cjs`;
  if (!existsSync(cacheFile)) {
    const made = compile(source);
    createAtomically(cacheFile, (draft) => writeFileSync(draft, made));
  }
  const script = readFileSync(cacheFile, "utf8");
  const start = script.lastIndexOf(FACTS) + FACTS.length;
  const facts = JSON.parse(decodeURI(script.slice(start, script.indexOf("\n", start))));
  return { ...facts, cacheFile, script };
}

/** Other tools must not take the comment of the source for ours. */
const withoutMapComment = (code: string) => code.replace(/\n\/\/[#@] source(Mapping)?URL=[^\s`'"]*\s*$/, "");

function compile(source: ModuleSource): string {
  const { file, isOwn, declared } = source;
  const text = source.text.replace(/^\uFEFF/, "");
  const isTyped = TYPESCRIPT_FILE.test(file);
  const bare = withoutMapComment(text).replace(/^#!/, "//");
  const transpiled = isTyped ? fromTypeScript(source, bare) : { code: bare, mappings: [], format: declared };
  const code = withoutMapComment(transpiled.code);
  const { program, isModule } = parse(code, transpiled.format);
  // Code that is written for Node's ES modules must not find `require`. Other code was written for some compiler.
  const isStrict = !isTyped && (declared === "module" || !isOwn);
  const { blanked, insertions, ...facts } = wrapModule(code, program, { isModule, isStrict, isTyped });
  const original = isOwn || isTyped ? sourceMapOf(file, text) : null;
  const steps = transpiled.mappings.map(decode);
  const mappings = original === null ? sparseIdentity(code, insertions) : [...steps, original.mappings].reduce(compose);
  const made = applyInsertions(blanked, insertions, mappings);
  const url = pathToFileURL(file);
  const sources = original?.map.sources.map((path) => new URL(path, url).href) ?? [];
  const map = { version: 3, sources, names: [], mappings: made.mappings };
  return `${made.code}${FACTS}${encodeURI(JSON.stringify(facts))}\n${sourceMapComment(map)}\n`;
}

function fromTypeScript({ file, declared, options, tsc }: ModuleSource, text: string) {
  const as = (format: "module" | "commonjs") => transpile(file, text, format, options ?? {}, tsc?.file ?? null);
  if (becomesCommonJs(declared, options)) {
    try {
      return { ...as("commonjs"), format: "commonjs" as const };
    } catch (error) {
      // It may have top-level `await` or `import.meta`.
      if (!(error instanceof SourceError)) throw error;
    }
  }
  return { ...as("module"), format: declared === "module" ? declared : null };
}

/** As in Node, a file that is not declared to be an ES module is one if only that explains its syntax. */
function parse(code: string, format: ModuleSource["declared"]): { program: SyntaxNode; isModule: boolean } {
  const errors: SourceError[] = [];
  for (const isModule of format === "module" ? [true] : [false, true]) {
    try {
      const { program } = parseSyntax(code, {
        sourceType: isModule ? "module" : "script",
        errorRecovery: false,
        allowReturnOutsideFunction: !isModule,
        allowNewTargetOutsideFunction: !isModule,
        plugins: ["deprecatedImportAssert"],
      });
      return { program, isModule };
    } catch (error) {
      const { message, loc } = error as Error & { loc?: { line: number; column: number } };
      if (loc === undefined) throw error;
      errors.push(new SourceError(message.replace(/ \(\d+:\d+\)$/, ""), loc.line, loc.column));
    }
  }
  throw errors.reduce((a, b) => ((b.line - a.line || b.column - a.column) >= 0 ? b : a));
}

/** Mappings that lead through two others. */
function compose(outer: SourceMapMappings, inner: SourceMapMappings): SourceMapMappings {
  return outer.map((segments) =>
    segments.flatMap((segment): SourceMapSegment[] => {
      if (segment.length === 1) return [];
      const candidates = inner[segment[2]] ?? [];
      const found = candidates.findLast(([column]) => column <= segment[3]) ?? candidates[0];
      return found === undefined || found.length === 1 ? [] : [[segment[0], found[1], found[2], found[3]]];
    }),
  );
}

/** Maps the start of each line, and the place of each insertion, to itself. That is enough to undo the insertions. */
function sparseIdentity(code: string, insertions: readonly Insertion[]): SourceMapMappings {
  const offsets = [...new Set(insertions.map(({ offset }) => offset))].sort((a, b) => a - b);
  const starts = [0, ...[...code.matchAll(/\r\n?|[\n\u2028\u2029]/g)].map((end) => end.index + end[0].length)];
  let next = 0;
  return starts.map((start, line) => {
    const segments: SourceMapSegment[] = [[0, 0, line, 0]];
    for (; offsets[next] < (starts[line + 1] ?? code.length); next++)
      if (offsets[next] > start) segments.push([offsets[next] - start, 0, line, offsets[next] - start]);
    return segments;
  });
}

/** A place in a source. Lines and columns count from 1. `file` is null for the compiled file itself. */
export type SourcePlace = { readonly file: string | null; readonly line: number; readonly column: number };

/** A function that leads from a place in a compiled module to its source; null: the compiler has added that code. */
export function locatorOf(payload: SourceMapPayload): (line: number, column: number) => SourcePlace | null {
  const isSparse = payload.sources.length === 0;
  const map = new SourceMap(isSparse ? { ...payload, sources: [""] } : payload);
  return (line, column) => {
    const entry = map.findEntry(line - 1, column - 1);
    if (!("originalSource" in entry) || entry.originalSource === undefined) return null;
    const beyond = isSparse ? column - 1 - entry.generatedColumn : 0;
    const file = entry.originalSource.startsWith("file:") ? fileURLToPath(entry.originalSource) : null;
    return { file, line: entry.originalLine + 1, column: entry.originalColumn + 1 + beyond };
  };
}
