import {
  type FileCoverage,
  mergeCodeCoverage,
  withBlockHits,
  withStatementHits,
} from "../../engine/harness/results/code-coverage.ts";
import type { FileHits } from "../../instrumentation/counters.ts";
import type { Layout } from "./probes.ts";

/** Accumulates coverage hits. Its size depends on the number of files, not on the number of runs. */
export class HitSum {
  readonly #counts = new Map<string, Float64Array>();

  add(hits: readonly FileHits[], times = 1): void {
    for (const { layout, counts } of hits) {
      const sums = this.#counts.getOrInsertComputed(layout, () => new Float64Array(counts.length));
      for (let i = 0; i < counts.length; i++) sums[i]! += counts[i]! * times;
    }
  }

  get hits(): readonly FileHits[] {
    return [...this.#counts].map(([layout, counts]) => ({ layout, counts }));
  }
}

/** A batch of runs in a campaign that stops at its first violation (`--bail`). */
export interface BailingBatch {
  readonly firstRun: number;
  /** Whether one of the batch's runs has violated a property. Known only after the batch has ended. */
  isViolated: boolean;
}

/**
 * Adds up the coverage hits of tasks. With `--bail`, the runs after the first violation are not part of the result, so
 * a batch is added only once all earlier batches have ended without a violation.
 */
export class HitLedger {
  #sum = new HitSum();
  /**
   * The batches of runs whose coverage hits have not been added to the total yet, because an earlier batch may still
   * find a violation that stops the campaign. `hits` is null while a batch is still running.
   */
  #open: { readonly batch: BailingBatch; hits: readonly FileHits[] | null }[] = [];
  #lastRun = Number.POSITIVE_INFINITY;

  /**
   * Registers the start of a worker task whose coverage hits are to be added to the total.
   *
   * @returns a function to call with the task's hits when it has ended, even if it failed
   */
  begin(batch: BailingBatch | null = null): (hits: readonly FileHits[]) => void {
    if (batch === null) {
      const sum = this.#sum;
      return (hits) => sum.add(hits);
    }
    const entry: { readonly batch: BailingBatch; hits: readonly FileHits[] | null } = { batch, hits: null };
    this.#open.push(entry);
    this.#open.sort((a, b) => a.batch.firstRun - b.batch.firstRun);
    return (hits) => {
      entry.hits = hits;
      while (this.#open[0]?.hits != null) this.#closeFirst();
    };
  }

  /** The hits of the tasks that have ended since the last call. Tasks that are still under way never count. */
  take(): readonly FileHits[] {
    while (this.#open.length > 0) this.#closeFirst();
    const { hits } = this.#sum;
    this.#sum = new HitSum();
    this.#lastRun = Number.POSITIVE_INFINITY;
    return hits;
  }

  #closeFirst(): void {
    const { batch, hits } = this.#open.shift()!;
    if (hits === null || batch.firstRun > this.#lastRun) return;
    this.#sum.add(hits);
    if (batch.isViolated) this.#lastRun = batch.firstRun;
  }
}

/**
 * Converts raw counter hits into the coverage of each file.
 *
 * @throws SourceMismatchError when a file was measured in two versions
 */
export function toCoverage(hits: readonly FileHits[]): readonly FileCoverage[] {
  return mergeCodeCoverage([hits.map(({ layout, counts }) => fillLayout(JSON.parse(layout) as FileCoverage, counts))]);
}

/**
 * Returns the coverage record of a file, given its layout: the same record with a counter index in place of each hit
 * count. The hit counts come from `counts`. Without `counts`, all hits are zero.
 */
export function fillLayout(layout: FileCoverage, counts: ArrayLike<number> = []): FileCoverage {
  const hitsOf = (counter: number) => counts[counter] ?? 0;
  return {
    ...layout,
    lines: layout.lines.map(([line, counter]) => [line, hitsOf(counter)]),
    branches: layout.branches.map(([line, counters]) => [line, counters.map(hitsOf)]),
    functions: layout.functions.map(([line, name, counter]) => [line, name, hitsOf(counter)]),
    ...withStatementHits(layout, hitsOf),
    ...withBlockHits(layout, hitsOf),
  };
}

/** Groups the hits of a coverage record, or the counters of a layout, by their line. */
export function countsByLine({ lines, statements = [], branches, functions }: Layout): ReadonlyMap<number, number[]> {
  const counts = [
    ...lines,
    ...statements,
    ...branches.flatMap(([line, arms]) => arms.map((count) => [line, count] as const)),
    ...functions.map(([line, , count]) => [line, count] as const),
  ];
  const byLine = new Map<number, number[]>();
  for (const [line, count] of counts) byLine.getOrInsert(line, []).push(count);
  return byLine;
}

/** Returns the hits of each counter of a layout, except those on the lines that a record leaves out. */
export function hitsByCounter(layout: Layout, record: Layout): ReadonlyMap<number, number> {
  const hits = countsByLine(record);
  return new Map(
    [...countsByLine(layout)].flatMap(([line, counters]) =>
      (hits.get(line) ?? []).map((count, i) => [counters[i]!, count] as const),
    ),
  );
}
