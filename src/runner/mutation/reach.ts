import type { CampaignPlan } from "../../engine/harness/campaign/campaign.ts";
import type { SearchRow } from "../../engine/harness/campaign/search-rows.ts";
import { type FileCoverage, keyOfFile } from "../../engine/harness/results/code-coverage.ts";
import { hashOfJob } from "../../engine/searches/batch-builder.ts";
import type { FileHits } from "../../instrumentation/counters.ts";
import { HitSum } from "../coverage/hits.ts";
import type { ShortAttempts } from "../coverage/short-attempts.ts";
import { hashSource } from "../coverage/sources.ts";
import { UsageError } from "../files/usage-error.ts";
import type { PlannedMutant } from "./mutants.ts";

/**
 * A run of the baseline campaign, in which all properties hold without a mutant. The short attempts of a run number form
 * an entry of their own.
 */
export interface BaselineRun {
  readonly plan: CampaignPlan;
  readonly run: number;
  readonly hash: string;
  /** The totals of the searches that belong to this entry. */
  readonly searches: readonly SearchRow[];
  readonly events: number;
  /** The ids of the `sometimes` properties that the run reaches, but none of its short attempts. */
  readonly reached: readonly string[];
  /** For short attempts: the indexes of those that reach the mutant. */
  readonly attempts?: readonly number[];
}

/** A set of runs. For an entry with short attempts, the value has a bit for each attempt that belongs to the set. */
type RunSet = Map<BaselineRun, bigint>;

const ALL_ATTEMPTS = -1n;

/**
 * For each coverage counter that shows whether a mutant's code is executed, the runs without mutants that incremented
 * that counter.
 */
type RunsByCounter = Map<number, RunSet>;

/** Tracks which runs of one suite execute the code of each mutant. */
export class Reach {
  readonly #runs: RunSet = new Map();
  readonly #shortResults = new Map<BaselineRun, ShortAttempts["results"]>();
  readonly #files = new Map<string, { readonly sourceHash: string; readonly runs: RunsByCounter }>();
  /**
   * A cache, for each source file, of the runs that incremented each of its coverage counters. The key is the JSON that
   * describes the file's counters (its layout). The value is null for a file without mutants.
   */
  readonly #byLayout = new Map<string, RunsByCounter | null>();
  /**
   * Marks the coverage counters that were incremented while modules were loading, each represented by its set of runs.
   * A mutant in such code may affect every run.
   */
  readonly #loaded = new Set<RunSet>();

  constructor(mutants: readonly PlannedMutant[]) {
    for (const [key, inFile] of Map.groupBy(mutants, ({ file }) => keyOfFile(file))) {
      const counters = inFile.flatMap(({ counter, branches }) =>
        counter === null ? branches : [counter, ...branches],
      );
      const runs: RunsByCounter = new Map(counters.map((counter) => [counter, new Map()]));
      this.#files.set(key, { sourceHash: hashSource(inFile[0]!.file.source), runs });
    }
  }

  /** The number of runs that hold without a mutant. */
  get runCount(): number {
    return this.#runs.size - this.#shortResults.size;
  }

  /** @param hits the hits of all attempts of the run, including the short ones */
  addRun(run: BaselineRun, hits: readonly FileHits[], short: readonly ShortAttempts[] = []): void {
    const restHits = new HitSum();
    restHits.add(hits);
    let rest = run;
    for (const { search, results, counts: byLayout } of short.filter(({ results }) => results.length > 0)) {
      const entry = { ...run, searches: run.searches.filter(({ name }) => name === search), reached: [] };
      this.#runs.set(entry, ALL_ATTEMPTS);
      this.#shortResults.set(entry, results);
      for (const [layout, byAttempt] of byLayout)
        for (const [index, counts] of byAttempt) {
          const own = [{ layout, counts }];
          const bit = 1n << BigInt(index);
          restHits.add(own, -1);
          for (const runs of this.#setsHitBy(own)) runs.set(entry, (runs.get(entry) ?? 0n) | bit);
        }
      rest = {
        ...rest,
        searches: rest.searches.filter(({ name }) => name !== search),
        reached: rest.reached.filter((id) => !results.some(({ reached }) => reached.includes(id))),
      };
    }
    for (const runs of [this.#runs, ...this.#setsHitBy(restHits.hits)]) runs.set(rest, ALL_ATTEMPTS);
  }

  addLoading(hits: readonly FileHits[]): void {
    for (const runs of this.#setsHitBy(hits)) this.#loaded.add(runs);
  }

  /**
   * Returns the runs that a mutant can change. For a mutant in a condition, runs that took both branches come first,
   * because a removed guard changes nothing in a run in which it never applied.
   */
  runsOf({ file, counter, branches }: PlannedMutant): readonly BaselineRun[] {
    const { runs } = this.#files.get(keyOfFile(file))!;
    const own = counter === null ? undefined : runs.get(counter)!;
    const reaching = own === undefined || this.#loaded.has(own) ? this.#runs : own;
    const taking = branches.map((branch) => runs.get(branch)!);
    const rankOf = (run: BaselineRun) => (taking.every((set) => set.has(run)) ? 0 : 1);
    return [...reaching]
      .sort(([a], [b]) => rankOf(a) - rankOf(b) || a.run - b.run)
      .map(([run, bits]) => this.#select(run, bits));
  }

  /** Limits an entry with short attempts to those whose bit is set. */
  #select(entry: BaselineRun, bits: bigint): BaselineRun {
    const results = this.#shortResults.get(entry);
    if (results === undefined) return entry;
    const attempts = [...results.keys()].filter((index) => ((bits >> BigInt(index)) & 1n) === 1n);
    const hashes = attempts.map((index) => results[index]!.hash);
    return { ...entry, attempts, searches: [{ ...entry.searches[0]!, hash: hashOfJob(entry.run, hashes) }] };
  }

  *#setsHitBy(hits: readonly FileHits[]): Generator<RunSet> {
    for (const { layout, counts } of hits) {
      const byCounter = this.#byLayout.getOrInsertComputed(layout, () => this.#runsIn(JSON.parse(layout)));
      for (const [counter, runs] of byCounter ?? []) if (counts[counter]! > 0) yield runs;
    }
  }

  #runsIn(measured: FileCoverage): RunsByCounter | null {
    const file = this.#files.get(keyOfFile(measured));
    if (file !== undefined && file.sourceHash !== measured.sourceHash)
      throw new UsageError(`${measured.path}: has changed since its mutants were made`);
    return file?.runs ?? null;
  }
}
