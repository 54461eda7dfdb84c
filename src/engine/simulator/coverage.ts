import { NameTable } from "./name-table.ts";

interface Row {
  readonly name: string;
  counts: number[];
  /**
   * The number of hits of this coverage row since a fault last began or ended. They are added to the per-fault columns
   * in `counts` later, all at once.
   */
  recent: number;
}

/**
 * Counts which rules were taken during which faults. Rows are the kinds of message delivered and the rules that
 * machines noted. Columns are `none`, then the kinds of fault.
 */
export class RuleCoverage {
  readonly columns: readonly string[];
  readonly #rows: Row[] = [];
  readonly #byName = new NameTable((name) => this.#addRow(name));
  readonly #zeros: readonly number[];
  readonly #active: number[];
  /**
   * The columns that a hit currently counts in: those of the active faults, or the `none` column if no fault is active.
   */
  #mask: number[] = [0];

  /** @param faultKinds the columns beside `none` */
  constructor(faultKinds: readonly string[]) {
    this.columns = ["none", ...faultKinds];
    this.#zeros = this.columns.map(() => 0);
    this.#active = this.#zeros.slice();
  }

  /**
   * Records that a fault of this kind begins (`by` is 1) or ends (-1). Several faults of one kind may be active at
   * once.
   */
  change(kind: string, by: 1 | -1): void {
    const column = this.columns.indexOf(kind);
    if (column < 0) return;
    this.#flushRecent();
    this.#active[column]! += by;
    const mask: number[] = [];
    for (let i = 1; i < this.#active.length; i++) if (this.#active[i]! > 0) mask.push(i);
    this.#mask = mask.length === 0 ? [0] : mask;
  }

  /** Copies another table into this one, which must be empty. */
  takeOver(other: RuleCoverage): void {
    for (const { name, counts, recent } of other.#rows)
      Object.assign(this.#byName.get(name), { counts: counts.slice(), recent });
    this.#active.splice(0, this.#active.length, ...other.#active);
    this.#mask = other.#mask;
  }

  hit(row: string): void {
    this.#byName.get(row).recent++;
  }

  /** The counts of each row, in the order of the columns. */
  table(): Record<string, number[]> {
    this.#flushRecent();
    const table: Record<string, number[]> = {};
    for (const { name, counts } of this.#rows.sort((a, b) => (a.name < b.name ? -1 : 1))) table[name] = counts.slice();
    return table;
  }

  #addRow(name: string): Row {
    const row = { name, counts: this.#zeros.slice(), recent: 0 };
    this.#rows.push(row);
    return row;
  }

  #flushRecent(): void {
    for (const row of this.#rows) {
      if (row.recent === 0) continue;
      for (const column of this.#mask) row.counts[column]! += row.recent;
      row.recent = 0;
    }
  }
}
