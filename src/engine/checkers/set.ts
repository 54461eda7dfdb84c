/**
 * Checks a grow-only set. A read must contain every element that was acknowledged before the read began, and no element
 * that was never added.
 */
export class SetChecker {
  /**
   * For each element of the set, how many calls that add it may have taken effect, or still may. A read may only return
   * elements with such a call.
   */
  readonly #possible = new Map<string, number>();
  /** The acknowledged elements, in order of acknowledgement. */
  readonly #acknowledged: string[] = [];
  /** For each read in progress, the number of additions that were acknowledged when it began. */
  readonly #reads = new Map<string, number>();

  /** A client begins to add an element. */
  add(element: string): void {
    this.#possible.set(element, (this.#possible.get(element) ?? 0) + 1);
  }

  /** An addition is acknowledged. */
  acknowledge(element: string): void {
    this.#acknowledged.push(element);
  }

  /** Records that an addition has definitely failed, and will never take effect. */
  refuse(element: string): void {
    this.#possible.set(element, (this.#possible.get(element) ?? 0) - 1);
  }

  /** A client begins to read. */
  beginRead(id: string): void {
    this.#reads.set(id, this.#acknowledged.length);
  }

  /** A read has found these elements. Returns the violation, or null. */
  endRead(id: string, elements: readonly string[]): string | null {
    const count = this.#reads.get(id);
    this.#reads.delete(id);
    return count === undefined ? null : this.#wrong(elements, count);
  }

  /**
   * Runs the final check, given the elements in the set at the end. Returns a description of the violation, or null if
   * there is none.
   */
  end(elements: readonly string[]): string | null {
    return this.#wrong(elements, this.#acknowledged.length);
  }

  #wrong(elements: readonly string[], acknowledged: number): string | null {
    const found = new Set(elements);
    for (const element of elements)
      if ((this.#possible.get(element) ?? 0) <= 0) return `${element} is in it, but nobody added it`;
    for (let i = 0; i < acknowledged; i++)
      if (!found.has(this.#acknowledged[i]!))
        return `${this.#acknowledged[i]} is not in it, though its addition was acknowledged`;
    return found.size === elements.length ? null : "an element is in it twice";
  }
}
