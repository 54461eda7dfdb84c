// Every build counts the blocks of the user's modules. So a run is the same with and without `--coverage`.
import { spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { createAtomically, useEntry } from "../../../../os/cache-directory.ts";
import { readOwnFile } from "../../../../os/own-files.ts";
import { cachePath, sha256 } from "./cache.ts";
import type { Overlay } from "./overlay.ts";
import { BuildRefusal } from "./refusal.ts";
import { applyEdits, blankOut, functionsIn, packageClauseIn } from "./source.ts";
import { type GoPackage, isLocal, OUTPUT, type Toolchain } from "./toolchain.ts";

const COUNTERS_PACKAGE = "seatrial/counters";

/** A part of the key of cached builds. Raise it when the choice of the counted packages changes. */
export const COUNTING_VERSION = "2";

export const countersSource = (): string => readOwnFile("src/programs/sandbox/go/build/counters.go.txt");

/**
 * A block of Go code that has one coverage counter. As in Go's coverage profiles, lines and byte columns count from 1.
 */
type Block = readonly [startLine: number, startColumn: number, endLine: number, endColumn: number, statements: number];

/**
 * A Go file that is instrumented with a coverage counter for each block. The entries of `lines` and `functions` refer
 * to their block by its index.
 */
export interface CountedFile {
  /** The ID of the file. The program passes it to the host together with the file's coverage counters. */
  readonly id: number;
  /** The import path of the file's package, followed by the file name. */
  readonly name: string;
  /** The path of the file, relative to the folder of go.mod. */
  readonly path: string;
  /** The SHA-256 of its source. */
  readonly hash: string;
  readonly blocks: readonly Block[];
  readonly lines: readonly (readonly [line: number, block: number])[];
  readonly functions: readonly (readonly [line: number, name: string, block: number])[];
}

/**
 * The module under test, for a program that only starts code of another module. The build changes that module as
 * described here, but not its files on disk. Paths are relative to `root`, with forward slashes.
 */
export interface TestedModule {
  /** The name by which progress lines call the program. */
  readonly name: string;
  /** The folder that the program's go.mod names for the module. It must not be in Go's module cache. */
  readonly root: string;
  /** The folders of the packages whose coverage is counted, instead of that of the local modules. */
  readonly packages: readonly string[];
  /** The sources of further files, by their paths. Their coverage is not counted. */
  readonly added: Readonly<Record<string, string>>;
  /**
   * Replacements in the files of `packages`. They are made after the counters are in place, so they do not change the
   * coverage, and `find` must lie within one statement.
   */
  readonly edits: readonly { readonly file: string; readonly find: string; readonly replace: string }[];
}

/** Adds coverage counters to the files of the local Go modules or of a tested module, using Go's own `cover` tool. */
export class Instrumenter {
  readonly #go: Toolchain;
  readonly #overlay: Overlay;
  readonly #root: string;
  readonly #tested: TestedModule | undefined;
  /** The instrumented source of each file and the description of its counters, by the path of the original file. */
  readonly #files = new Map<string, { readonly source: string; readonly counted: CountedFile | null }>();
  #tool: string | null = null;

  constructor(go: Toolchain, overlay: Overlay, tested?: TestedModule) {
    this.#go = go;
    this.#overlay = overlay;
    this.#root = tested?.root ?? dirname(go.settings.GOMOD);
    this.#tested = tested;
    for (const [path, source] of Object.entries(tested?.added ?? {})) overlay.write(join(this.#root, path), source);
    overlay.write(join(go.library, COUNTERS_PACKAGE, "counters.go"), countersSource());
  }

  /**
   * Returns the source to compile for a file of a package: instrumented if the package is counted, and otherwise
   * unchanged.
   */
  sourceOf(one: GoPackage, name: string): string {
    const file = join(one.Dir!, name);
    if (!this.#isCounted(one)) return readFileSync(file, "utf8");
    if (!this.#files.has(file)) this.#files.set(file, this.#instrument(file, `${one.ImportPath}/${name}`));
    const edits = this.#tested?.edits.filter((edit) => join(this.#root, edit.file) === file) ?? [];
    return edits.reduce((source, { find, replace }) => {
      if (!source.includes(find)) throw new BuildRefusal(file, `has no statement with the text ${find}`);
      return source.replaceAll(find, () => replace);
    }, this.#files.get(file)!.source);
  }

  /** Whether a package is one of those that the tested module names. */
  isTested({ Dir }: GoPackage): boolean {
    return this.#tested?.packages.some((path) => join(this.#root, path) === Dir) === true;
  }

  #isCounted(one: GoPackage): boolean {
    return this.#tested === undefined ? isLocal(one) : this.isTested(one);
  }

  /**
   * Writes the instrumented source of each counted file to the overlay, unless the overlay already replaces
   * that file.
   */
  apply(packages: readonly GoPackage[]): void {
    for (const one of packages.filter((other) => this.#isCounted(other)))
      for (const name of one.GoFiles ?? [])
        if (!this.#overlay.has(join(one.Dir!, name)))
          this.#overlay.write(join(one.Dir!, name), this.sourceOf(one, name));
  }

  /**
   * Returns the coverage descriptions of those of the given files that have been instrumented. `files` are paths on
   * disk.
   */
  countedAmong(files: readonly string[]): readonly CountedFile[] {
    return files.flatMap((file) => this.#files.get(file)?.counted ?? []);
  }

  #instrument(file: string, name: string): { readonly source: string; readonly counted: CountedFile | null } {
    const original = readFileSync(file, "utf8");
    // The host of a library is not the user's code.
    if (original.startsWith("// Code generated by seatrial init.")) return { source: original, counted: null };
    const id = Number.parseInt(sha256(name).slice(0, 8), 16) >>> 1;
    const variable = `seatrialCounters${id}`;
    const output = this.#cover(name, original, variable);
    const tail = output.lastIndexOf(`\nvar ${variable} = struct {`);
    const blocks = tail < 0 ? [] : blocksIn(output.slice(tail));
    if (blocks.length === 0) return { source: original, counted: null };
    // The first line of the output names the path of its input.
    const code = output.slice(output.indexOf("\n") + 1, tail);
    const { end } = packageClauseIn(code);
    const source = `${applyEdits(code, [{ start: end, end, text: `; import seatrialCover "${COUNTERS_PACKAGE}"` }])}
var ${variable} struct{ Count [${blocks.length}]uint32 }

func init() { seatrialCover.Register(${id}, ${variable}.Count[:]) }
`;
    const path = relative(this.#root, file).replaceAll("\\", "/");
    const counted = { id, name, path, hash: sha256(original), blocks, ...positionsOf(original, blocks) };
    return { source, counted };
  }

  /**
   * Runs `go tool cover` on a source file, and returns the source with coverage counters added. Returns an empty string
   * for a file with a syntax error, which the compiler reports later.
   */
  #cover(name: string, source: string, variable: string): string {
    const cached = cachePath(`${sha256([this.#go.settings.GOVERSION, variable, source].join("\n"))}.go`);
    if (useEntry(cached)) return readFileSync(cached, "utf8");
    this.#tool ??= this.#go.run(["tool", "-n", "cover"]).trim();
    const input = this.#overlay.save("input.go", source);
    const { status, stdout, stderr } = spawnSync(this.#tool, ["-mode=count", `-var=${variable}`, input], OUTPUT);
    if (status === 0) createAtomically(cached, (draft) => writeFileSync(draft, stdout));
    else if (!/input\.go:\d/.test(stderr ?? ""))
      throw new BuildRefusal(this.#go.folder, `"go tool cover" fails for ${name}`, stderr ?? "");
    return status === 0 ? stdout : "";
  }
}

/**
 * Parses the position and the statement count of each coverage block from the tables that `go tool cover` appends to an
 * instrumented file.
 */
function blocksIn(tables: string): readonly Block[] {
  const statements = [...tables.matchAll(/^\t\t(\d+), \/\/ \d+$/gm)].map(([, count]) => Number(count));
  return [...tables.matchAll(/^\t\t(\d+), (\d+), (0x\w+),/gm)].map(([, startLine, endLine, columns], i) => [
    Number(startLine),
    Number(columns) & 0xffff,
    Number(endLine),
    Number(columns) >>> 16,
    statements[i]!,
  ]);
}

/**
 * Maps each source line and each function to a coverage block. A line belongs to the first block that has code on that
 * line, and a function belongs to its first block.
 */
function positionsOf(source: string, blocks: readonly Block[]): Pick<CountedFile, "lines" | "functions"> {
  // With a character for each byte, columns are indexes.
  const texts = blankOut(Buffer.from(source).toString("latin1")).split("\n");
  const ordered = [...blocks.entries()].sort(([, a], [, b]) => a[0] - b[0] || a[1] - b[1]);
  const lines = new Map<number, number>();
  for (const [block, [startLine, startColumn, endLine, endColumn]] of ordered)
    for (let line = startLine; line <= endLine; line++) {
      const from = line === startLine ? startColumn - 1 : 0;
      const to = line === endLine ? endColumn - 1 : undefined;
      if (!lines.has(line) && /[^\s{}()]/.test(texts[line - 1]?.slice(from, to) ?? "")) lines.set(line, block);
    }
  const lineAt = (offset: number) => source.slice(0, offset).split("\n").length;
  const functions = functionsIn(source).flatMap(({ name, receiver, start, bodyStart, end }) => {
    const bodyLine = lineAt(bodyStart);
    const first = bodyStart === end ? undefined : ordered.find(([, [startLine]]) => startLine >= bodyLine);
    return first === undefined
      ? []
      : [[lineAt(start), receiver === null ? name : `${receiver}.${name}`, first[0]] as const];
  });
  return { lines: [...lines].sort(([a], [b]) => a - b), functions };
}
