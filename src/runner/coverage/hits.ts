import { type FileCoverage, mergeCodeCoverage, withBlockHits } from "../../engine/harness/code-coverage.ts";
import type { FileHits } from "../../instrumentation/counters.ts";

/** A sum of hits. Its size depends on the files, and not on the number of runs. */
export class HitSum {
  readonly #counts = new Map<string, Float64Array>();

  add(hits: readonly FileHits[], times = 1): void {
    for (const { layout, counts } of hits) {
      const sums = this.#counts.get(layout) ?? new Float64Array(counts.length);
      this.#counts.set(layout, sums);
      for (let i = 0; i < counts.length; i++) sums[i]! += counts[i]! * times;
    }
  }

  get hits(): readonly FileHits[] {
    return [...this.#counts].map(([layout, counts]) => ({ layout, counts }));
  }
}

/** The runs of a batch in a campaign that stops at its first violation. */
export interface BailingBatch {
  readonly firstRun: number;
  /** Whether one of its runs has violated a property. Known when it has ended. */
  isViolated: boolean;
}

/**
 * Adds up the hits of tasks. With `--bail`, the runs after the first violation are no part of the result, so a batch is
 * only added when all earlier ones have ended without one.
 */
export class HitLedger {
  #sum = new HitSum();
  /** Batches that are under way have no hits yet. */
  #open: { readonly batch: BailingBatch; hits: readonly FileHits[] | null }[] = [];
  #lastRun = Number.POSITIVE_INFINITY;

  /** @returns takes the hits of the task when it has ended. It has to be called even if the task fails */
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

/** @throws SourceMismatchError when a file was measured in two versions */
export function toCoverage(hits: readonly FileHits[]): readonly FileCoverage[] {
  return mergeCodeCoverage([hits.map(({ layout, counts }) => fillLayout(JSON.parse(layout) as FileCoverage, counts))]);
}

/** Replaces the index of each counter by its value. Without counts, all hits are zero. */
export function fillLayout(layout: FileCoverage, counts: ArrayLike<number> = []): FileCoverage {
  const hitsOf = (counter: number) => counts[counter] ?? 0;
  return {
    ...layout,
    lines: layout.lines.map(([line, counter]) => [line, hitsOf(counter)]),
    branches: layout.branches.map(([line, counters]) => [line, counters.map(hitsOf)]),
    functions: layout.functions.map(([line, name, counter]) => [line, name, hitsOf(counter)]),
    ...withBlockHits(layout, hitsOf),
  };
}
