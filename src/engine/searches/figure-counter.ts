import type { SearchFigures } from "../harness/campaign/search-figures.ts";
import type { RunResult } from "../harness/run/run.ts";
import { addCounts } from "../simulator/collections.ts";
import type { ChosenSearch } from "./strategies.ts";

/** Adds up the figures of one search, attempt by attempt. */
export class FigureCounter {
  readonly #search: ChosenSearch;
  #virtualUs = 0;
  readonly #faults: Record<string, number> = {};
  readonly #situations = new Set<string>();
  readonly #untakenRules: Set<string>;
  readonly #rules: string[] = [];

  /** @param rules the rules that the suite lists */
  constructor(search: ChosenSearch, rules: readonly string[]) {
    this.#search = search;
    this.#untakenRules = new Set(rules);
  }

  add({ virtualUs, faultCounts, reached, coverage }: RunResult): void {
    this.#virtualUs += virtualUs;
    addCounts(this.#faults, faultCounts);
    for (const id of reached) this.#situations.add(id);
    if (this.#untakenRules.size === 0) return;
    for (const row of Object.keys(coverage)) if (this.#untakenRules.delete(row)) this.#rules.push(row);
  }

  figures(): SearchFigures {
    const { strategy, row } = this.#search;
    const { isPartial, lacks = [] } = strategy;
    return {
      ...(isPartial && !row.isMain && { isPartial }),
      ...(!lacks.includes("virtualUs") && { virtualUs: this.#virtualUs }),
      ...(!lacks.includes("faults") && { faults: this.#faults }),
      ...(!lacks.includes("situations") && { situations: [...this.#situations] }),
      rules: this.#rules,
    };
  }
}
