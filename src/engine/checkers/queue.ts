interface Counts {
  /** Additions that may have happened, or still may. */
  possible: number;
  acknowledged: number;
  /** How often clients were told that it came out. */
  out: number;
  /** How often it may have come out without an answer. */
  maybeOut: number;
}

/**
 * Checks a queue by what its clients see, without regard to its order. A value comes out at most as often as it was put
 * in. Every acknowledged addition comes out, or is still in the queue at the end.
 */
export class QueueChecker {
  readonly #values = new Map<string, Counts>();
  /** How many unknown values may have come out. */
  #maybeOutAny = 0;

  /** A client begins to put a value in. */
  add(value: string): void {
    this.#of(value).possible++;
  }

  acknowledge(value: string): void {
    this.#of(value).acknowledged++;
  }

  /** An addition has not happened, and will not. */
  refuse(value: string): void {
    this.#of(value).possible--;
  }

  /** A value came out. Returns the violation, or null. */
  takeOut(value: string): string | null {
    const counts = this.#of(value);
    counts.out++;
    if (counts.possible <= 0) return `${value} comes out, but nobody put it in`;
    return counts.out > counts.possible
      ? `${value} comes out ${counts.out} times, but was put in ${counts.possible} times`
      : null;
  }

  /** A value may have come out; null: it is unknown which one. */
  maybeTakeOut(value: string | null): void {
    if (value === null) this.#maybeOutAny++;
    else this.#of(value).maybeOut++;
  }

  /** These are still in the queue at the end. Returns the violation, or null. */
  end(remaining: readonly string[]): string | null {
    const inside = new Map<string, number>();
    for (const value of remaining) inside.set(value, (inside.get(value) ?? 0) + 1);
    for (const [value, count] of inside) {
      const { possible, out } = this.#of(value);
      if (count + out > possible)
        return possible <= 0
          ? `${value} is in it, but nobody put it in`
          : `${value} is in it ${count} times and came out ${out} times, but was put in ${possible} times`;
    }
    let unknown = this.#maybeOutAny;
    for (const [value, { acknowledged, out, maybeOut }] of this.#values) {
      const missing = acknowledged - out - maybeOut - (inside.get(value) ?? 0);
      if (missing <= 0) continue;
      unknown -= missing;
      if (unknown < 0)
        return `${value} is lost: ${acknowledged} additions were acknowledged, and it came out ${out} times`;
    }
    return null;
  }

  #of(value: string): Counts {
    const known = this.#values.get(value);
    if (known !== undefined) return known;
    const counts = { possible: 0, acknowledged: 0, out: 0, maybeOut: 0 };
    this.#values.set(value, counts);
    return counts;
  }
}
