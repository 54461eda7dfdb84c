import type { CampaignPlan } from "../../engine/harness/campaign.ts";
import { type FileCoverage, keyOfFile } from "../../engine/harness/code-coverage.ts";
import type { SearchRow } from "../../engine/harness/search-rows.ts";
import { groupBy } from "../../engine/simulator/collections.ts";
import type { FileHits } from "../../instrumentation/counters.ts";
import { hashSource } from "../coverage/sources.ts";
import { UsageError } from "../loader/usage-error.ts";
import type { PlannedMutant } from "./mutants.ts";

/** A run of the baseline campaign, in which all properties hold without a mutant. */
export interface BaselineRun {
  readonly plan: CampaignPlan;
  readonly run: number;
  readonly hash: string;
  /** The totals of each search for this run. */
  readonly searches: readonly SearchRow[];
  readonly events: number;
  /** The ids of the `sometimes` properties that the run reaches. */
  readonly reached: readonly string[];
}

/**
 * For each coverage counter that shows whether a mutant's code is executed, the runs without mutants that incremented
 * that counter.
 */
type RunsByCounter = Map<number, BaselineRun[]>;

/** Tracks which runs of one suite execute the code of each mutant. */
export class Reach {
  readonly #runs: BaselineRun[] = [];
  readonly #files = new Map<string, { readonly sourceHash: string; readonly runs: RunsByCounter }>();
  /**
   * A cache, for each source file, of the runs that incremented each of its coverage counters. The key is the JSON that
   * describes the file's counters (its layout). The value is null for a file without mutants.
   */
  readonly #byLayout = new Map<string, RunsByCounter | null>();
  /**
   * Marks the coverage counters that were incremented while modules were loading, each represented by its list of runs.
   * A mutant in such code may affect every run.
   */
  readonly #loaded = new Set<readonly BaselineRun[]>();

  constructor(mutants: readonly PlannedMutant[]) {
    for (const [key, inFile] of groupBy(mutants, ({ file }) => keyOfFile(file))) {
      const counters = inFile.flatMap(({ counter, branches }) =>
        counter === null ? branches : [counter, ...branches],
      );
      const runs: RunsByCounter = new Map(counters.map((counter) => [counter, []]));
      this.#files.set(key, { sourceHash: hashSource(inFile[0]!.file.source), runs });
    }
  }

  /** The number of runs that hold without a mutant. */
  get runCount(): number {
    return this.#runs.length;
  }

  addRun(run: BaselineRun, hits: readonly FileHits[]): void {
    this.#runs.push(run);
    for (const runs of this.#listsHitBy(hits)) runs.push(run);
  }

  addLoading(hits: readonly FileHits[]): void {
    for (const runs of this.#listsHitBy(hits)) this.#loaded.add(runs);
  }

  /**
   * Returns the runs that a mutant can change. For a mutant in a condition, runs that took both branches come first,
   * because a removed guard changes nothing in a run in which it never applied.
   */
  runsOf({ file, counter, branches }: PlannedMutant): readonly BaselineRun[] {
    const { runs } = this.#files.get(keyOfFile(file))!;
    const own = counter === null ? undefined : runs.get(counter)!;
    const reaching = own === undefined || this.#loaded.has(own) ? this.#runs : own;
    const taking = branches.map((branch) => new Set(runs.get(branch)));
    const rankOf = (run: BaselineRun) => (taking.every((set) => set.has(run)) ? 0 : 1);
    return reaching.toSorted((a, b) => rankOf(a) - rankOf(b) || a.run - b.run);
  }

  *#listsHitBy(hits: readonly FileHits[]): Generator<BaselineRun[]> {
    for (const { layout, counts } of hits) {
      if (!this.#byLayout.has(layout)) this.#byLayout.set(layout, this.#runsIn(JSON.parse(layout) as FileCoverage));
      for (const [counter, runs] of this.#byLayout.get(layout) ?? []) if (counts[counter]! > 0) yield runs;
    }
  }

  #runsIn(measured: FileCoverage): RunsByCounter | null {
    const file = this.#files.get(keyOfFile(measured));
    if (file !== undefined && file.sourceHash !== measured.sourceHash)
      throw new UsageError(`${measured.path}: has changed since its mutants were made`);
    return file?.runs ?? null;
  }
}
