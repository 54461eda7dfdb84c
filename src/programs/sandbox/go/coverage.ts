// The coverage of Go programs, in the form that all other files have.
import { join } from "node:path";
import type { FileCoverage } from "../../../engine/harness/code-coverage.ts";
import { takeGoHits } from "../../sandbox/go/build/hits.ts";
import { preparedGoPrograms } from "../../sandbox/go/build/index.ts";
import type { CountedFile } from "../../sandbox/go/build/instrument.ts";
import type { FileHits } from "../../../instrumentation/counters.ts";
import type { FileSelection } from "../../../runner/coverage/selection.ts";

/** Turns the counters of this thread's Go programs into hits. */
export class GoCoverage {
  readonly #selection: FileSelection;
  /** By module, then by the id of a file. */
  readonly #layouts = new Map<string, ReadonlyMap<number, string>>();

  constructor(selection: FileSelection) {
    this.#selection = selection;
  }

  take(): readonly FileHits[] {
    return [...takeGoHits()].flatMap(([module, files]) =>
      [...files].map(([id, counts]) => ({ layout: this.#layoutsOf(module).get(id)!, counts })),
    );
  }

  #layoutsOf(module: string): ReadonlyMap<number, string> {
    if (!this.#layouts.has(module)) {
      const { root, info } = preparedGoPrograms().find(({ program }) => program.file === module)!.program;
      const layoutOf = (file: CountedFile) => layoutOfGoFile(file, this.#selection.pathOf(join(root, file.path)));
      this.#layouts.set(module, new Map(info.counted.map((file) => [file.id, JSON.stringify(layoutOf(file))])));
    }
    return this.#layouts.get(module)!;
  }
}

function layoutOfGoFile({ name, hash, blocks, lines, functions }: CountedFile, path: string): FileCoverage {
  const go = { name, blocks: blocks.map((block, counter) => [...block, counter] as const) };
  return { origin: "project", path, sourceHash: hash.slice(0, 16), lines, branches: [], functions, go };
}

/** The profile that `go test -coverprofile` writes, and `go tool cover` reads. Null: there are no Go files. */
export function renderGoProfile(files: readonly FileCoverage[]): string | null {
  const lines = files.flatMap(({ go }) =>
    (go?.blocks ?? []).map(
      ([startLine, startColumn, endLine, endColumn, statements, hits]) =>
        `${go!.name}:${startLine}.${startColumn},${endLine}.${endColumn} ${statements} ${hits}\n`,
    ),
  );
  return lines.length === 0 ? null : `mode: count\n${lines.join("")}`;
}
