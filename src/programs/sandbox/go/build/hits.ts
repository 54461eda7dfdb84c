/** The hits of Go programs in this thread. They live outside the instances, so that restarts add up. */

/** By module, then by the id of a file. Null: this thread does not measure coverage. */
let hits: Map<string, Map<number, Float64Array>> | null = null;

export function startCountingGo(): void {
  hits = new Map();
}

export function isCountingGo(): boolean {
  return hits !== null;
}

/**
 * Adds the counters of one file, and sets them to zero.
 *
 * @param module the path of the program's module
 */
export function addGoHits(module: string, file: number, counters: Uint32Array): void {
  if (hits === null) return;
  if (!hits.has(module)) hits.set(module, new Map());
  const files = hits.get(module)!;
  if (!files.has(file)) files.set(file, new Float64Array(counters.length));
  const sums = files.get(file)!;
  for (let i = 0; i < counters.length; i++) sums[i]! += counters[i]!;
  counters.fill(0);
}

/** The hits since the last call. A program that has run has an entry for each of its files. */
export function takeGoHits(): ReadonlyMap<string, ReadonlyMap<number, Float64Array>> {
  const taken = hits ?? new Map();
  if (hits !== null) hits = new Map();
  return taken;
}
