// Converts the coverage of Go programs to the format used for all other files.
import { join } from "node:path";
import type { FileCoverage } from "../../../engine/harness/results/code-coverage.ts";
import { addHitSource, type FileHits } from "../../../instrumentation/counters.ts";
import { preparedGoPrograms } from "../../sandbox/go/build/index.ts";
import type { CountedFile } from "../../sandbox/go/build/instrument.ts";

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
 * Adds the coverage counters of one file to this thread's totals, and resets `counters` to zero.
 *
 * @param module the path of the program's WebAssembly module
 */
export function addGoHits(module: string, file: number, counters: Uint32Array): void {
  addHitSource(takeGoHits);
  if (!hits.has(module)) hits.set(module, new Map());
  const files = hits.get(module)!;
  if (!files.has(file)) files.set(file, new Float64Array(counters.length));
  const sums = files.get(file)!;
  for (let i = 0; i < counters.length; i++) sums[i]! += counters[i]!;
  counters.fill(0);
}

/**
 * Returns the coverage counts that Go programs have collected in this thread since the last call, and resets them. A
 * program that has run has an entry for each of its files.
 */
function takeGoHits(pathOf: (file: string) => string): readonly FileHits[] {
  const taken = hits;
  hits = new Map();
  return [...taken].flatMap(([module, files]) => {
    if (!layouts.has(module)) {
      const { root, info } = preparedGoPrograms().find(({ program }) => program.file === module)!.program;
      const layoutOf = (file: CountedFile) => layoutOfGoFile(file, pathOf(join(root, file.path)));
      layouts.set(module, new Map(info.counted.map((file) => [file.id, JSON.stringify(layoutOf(file))])));
    }
    return [...files].map(([id, counts]) => ({ layout: layouts.get(module)!.get(id)!, counts }));
  });
}

function layoutOfGoFile({ name, hash, blocks, lines, functions }: CountedFile, path: string): FileCoverage {
  const go = { name, blocks: blocks.map((block, counter) => [...block, counter] as const) };
  return { origin: "project", path, sourceHash: hash.slice(0, 16), lines, branches: [], functions, go };
}
