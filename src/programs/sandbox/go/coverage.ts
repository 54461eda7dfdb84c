// Collects the coverage of Go programs, and converts it to the format used for all other files.
import { join } from "node:path";
import type { FileCoverage } from "../../../engine/harness/results/code-coverage.ts";
import { addHitSource, type FileHits, isCounting } from "../../../instrumentation/counters.ts";
import { preparedGoPrograms } from "./build/index.ts";
import type { CountedFile } from "./build/instrument.ts";
import type { Calls } from "./wasm/instance.ts";
import type { Memory } from "./wasm/memory.ts";

/**
 * The coverage counts of the Go programs in this thread, by WebAssembly module and then by file id. They outlive the
 * WebAssembly instances, so the counts add up across restarts.
 */
let hits = new Map<string, Map<number, Float64Array>>();
/**
 * A cache of the JSON descriptions that map each Go file's coverage counters to its source code, by WebAssembly module
 * and then by file id.
 */
const layouts = new Map<string, ReadonlyMap<number, string>>();

/**
 * The coverage counters of a Go program. The initializer of each file registers the memory address of that file's
 * counters.
 */
export class Counters {
  readonly #files: { readonly file: number; readonly at: number; readonly length: number }[] = [];
  readonly calls: Calls = {
    counters: (_memory, file: number, at: number, length: number) => void this.#files.push({ file, at, length }),
  };

  /**
   * Moves the coverage hit counts from the program's memory to this thread's totals, because the program may be killed
   * after any step.
   *
   * @param module the path of the program's WebAssembly module
   */
  collect(module: string, memory: Memory): void {
    if (!isCounting() || this.#files.length === 0) return;
    addHitSource(takeGoHits);
    const files = hits.getOrInsertComputed(module, () => new Map());
    for (const { file, at, length } of this.#files) {
      const { buffer, byteOffset } = memory.bytes(at, 4 * length);
      const counters = new Uint32Array(buffer, byteOffset, length);
      const sums = files.getOrInsertComputed(file, () => new Float64Array(length));
      for (let i = 0; i < length; i++) sums[i]! += counters[i]!;
      counters.fill(0);
    }
  }
}

/**
 * Returns the coverage counts that Go programs have collected in this thread since the last call, and resets them. A
 * program that has run has an entry for each of its files.
 */
function takeGoHits(pathOf: (file: string) => string): readonly FileHits[] {
  const taken = hits;
  hits = new Map();
  return [...taken].flatMap(([module, files]) => {
    const byFile = layouts.getOrInsertComputed(module, () => {
      const { root, info } = preparedGoPrograms().find(({ program }) => program.file === module)!.program;
      const layoutOf = (file: CountedFile) => layoutOfGoFile(file, pathOf(join(root, file.path)));
      return new Map(info.counted.map((file) => [file.id, JSON.stringify(layoutOf(file))]));
    });
    return [...files].map(([id, counts]) => ({ layout: byFile.get(id)!, counts }));
  });
}

function layoutOfGoFile({ name, hash, blocks, lines, functions }: CountedFile, path: string): FileCoverage {
  const go = { name, blocks: blocks.map((block, counter) => [...block, counter] as const) };
  return { origin: "project", path, sourceHash: hash.slice(0, 16), lines, branches: [], functions, go };
}
