interface Counts {
  /** The number of enqueues of the value that may have taken effect, or still may. */
  possible: number;
  acknowledged: number;
  /** The number of times that a client dequeued the value. */
  out: number;
  /** The number of unanswered dequeues that may have removed the value. */
  maybeOut: number;
}

/**
 * Checks a queue from the observations of its clients, ignoring order. A value may be dequeued at most as often as it
 * was enqueued. Every acknowledged enqueue must be dequeued, or still be in the queue at the end.
 */
export class QueueChecker {
  readonly #values = new Map<string, Counts>();
  /** The number of unanswered dequeues that may have removed an unknown value. */
  #maybeOutAny = 0;

  /** Records that a client has started to enqueue a value. */
  add(value: string): void {
    this.#of(value).possible++;
  }

  acknowledge(value: string): void {
    this.#of(value).acknowledged++;
  }

  /** Records that an enqueue has definitely failed, and will never take effect. */
  refuse(value: string): void {
    this.#of(value).possible--;
  }

  /** Records that a value was dequeued. Returns a description of the violation, or null if there is none. */
  takeOut(value: string): string | null {
    const counts = this.#of(value);
    counts.out++;
    if (counts.possible <= 0) return `${value} comes out, but nobody put it in`;
    return counts.out > counts.possible
      ? `${value} comes out ${counts.out} times, but was put in ${counts.possible} times`
      : null;
  }

  /** Records a dequeue with an unknown outcome. Pass null if the value that it may have removed is unknown too. */
  maybeTakeOut(value: string | null): void {
    if (value === null) this.#maybeOutAny++;
    else this.#of(value).maybeOut++;
  }

  /**
   * Runs the final check, given the values that remain in the queue. Returns a description of the violation, or null if
   * there is none.
   */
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
    return this.#values.getOrInsert(value, { possible: 0, acknowledged: 0, out: 0, maybeOut: 0 });
  }
}
