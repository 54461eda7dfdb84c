import { type Remark, type RemarkFields, remarkCountsOf, remarkFieldsOf } from "../checkers/remarks.ts";
import {
  addCoverage,
  addNotes,
  addRun,
  type BatchResult,
  emptyTotals,
  type FoundViolation,
  joinBatches,
  type KnownRun,
  type NumberedRun,
} from "../harness/campaign/campaign.ts";
import { tallyOf } from "../harness/campaign/change-effect.ts";
import { lacksMainSearch } from "../harness/campaign/search-rows.ts";
import { addCounts } from "../simulator/collections.ts";
import { hashTexts } from "../simulator/hash.ts";
import { FigureCounter } from "./figure-counter.ts";
import type { ChosenSearch } from "./strategies.ts";
import type { AttemptOutcome } from "./strategy.ts";

/** Returns the hash of a search's row for one run, given the trace hashes of its attempts. */
export function hashOfJob(run: number, hashes: readonly string[]): string {
  return hashTexts([String(run), ...hashes]);
}

/** Adds up the attempts of a batch while it is being made. */
export class BatchBuilder {
  readonly violations: FoundViolation[] = [];
  readonly known: KnownRun[] = [];
  readonly unknown: BatchResult["unknown"][number][] = [];
  readonly faults: BatchResult["faults"][number][] = [];
  readonly #sums = emptyTotals();
  readonly #hashes: BatchResult["hashes"][number][] = [];
  readonly #details: BatchResult[] = [];
  #run = 0;
  #eventsBeforeRun = 0;
  /** The hash of the current run, once the main search has made it. */
  #runHash: string | undefined;
  /** The hash of each search for the current run. */
  #jobHashes: string[] = [];
  /** The situations and remarks of the current run. Each counts once for a run and all its attempts together. */
  readonly #counted = new Set<string>();
  /** The figures of each search that has made an attempt, by its name. */
  readonly #figures = new Map<string, FigureCounter>();
  readonly #rules: readonly string[];

  /** @param rules the rules that the suite lists */
  constructor(searches: readonly ChosenSearch[], rules: readonly string[]) {
    this.#rules = rules;
    addNotes(this.#sums, { bySearch: searches.map(({ row }) => row) });
  }

  beginRun(run: number): void {
    this.#run = run;
    this.#eventsBeforeRun = this.#sums.events;
    this.#runHash = undefined;
    this.#counted.clear();
    this.#jobHashes = [];
  }

  /** Counts the current run number if no main search does so. Its hash is then that of the side searches. */
  endRun(): void {
    if (lacksMainSearch(this.#sums.bySearch)) {
      this.#sums.runs++;
      this.#runHash = hashTexts(this.#jobHashes);
    }
    if (this.#runHash === undefined) return;
    this.#hashes.push({ run: this.#run, hash: this.#runHash, events: this.#sums.events - this.#eventsBeforeRun });
  }

  addAttempt(search: ChosenSearch, { result, screened, notes, details }: AttemptOutcome, place: NumberedRun): void {
    const { strategy, row } = search;
    this.#figures.getOrInsertComputed(row.name, () => new FigureCounter(search, this.#rules)).add(result);
    const sums = this.#sums;
    const figures = { ...result, ...(strategy.isAuxiliary && !row.isMain && { reached: [], coverage: {} }) };
    if (result.remarks !== undefined) delete figures.remarks;
    figures.reached = figures.reached.filter((id) => this.#isFirst(id));
    if (row.isMain) {
      addRun(sums, figures, this.#run);
      this.#runHash = result.hash;
    } else addCoverage(sums, figures, this.#run);
    if (!row.isMain && !strategy.isPartial) {
      sums.virtualUs += result.virtualUs;
      addCounts(sums.struck, result.faultCounts);
      addNotes(sums, { obligations: result.obligations });
    }
    if (!strategy.isPartial) this.#addRemarks(result);
    if (screened !== undefined) addNotes(sums, { bySearch: [{ ...row, screened }] });
    if (notes !== undefined) addNotes(sums, notes);
    if (result.effect !== undefined) addNotes(sums, { changeTally: tallyOf(result.effect, place) });
    if (details !== undefined) this.#details.push({ ...joinBatches([]), ...details });
  }

  addRemark(one: Remark): void {
    this.#addRemarks(remarkFieldsOf([one]));
  }

  #addRemarks({ remarks, remarkKinds }: RemarkFields): void {
    if (remarks === undefined) return;
    const fresh = remarks.filter((sentence) => this.#isFirst(sentence));
    if (fresh.length > 0) addNotes(this.#sums, remarkCountsOf({ remarks: fresh, remarkKinds }));
  }

  /** Adds the attempts of one search for the current run to the row of that search. */
  addJob({ row }: ChosenSearch, hashes: readonly string[], events: number, wallSeconds: number): void {
    if (hashes.length === 0) return;
    const hash = hashOfJob(this.#run, hashes);
    this.#jobHashes.push(hash);
    addNotes(this.#sums, { bySearch: [{ ...row, attempts: hashes.length, events, wallSeconds, hash }] });
  }

  finish(): BatchResult {
    const { violations, known, unknown, faults } = this;
    for (const [name, counter] of this.#figures) addNotes(this.#sums, { searchFigures: { [name]: counter.figures() } });
    return joinBatches([
      { hashes: this.#hashes, sums: this.#sums, violations, known, unknown, faults },
      ...this.#details,
    ]);
  }

  #isFirst(text: string): boolean {
    if (this.#counted.has(text)) return false;
    this.#counted.add(text);
    return true;
  }
}
