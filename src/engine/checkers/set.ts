/** Checks a grow-only set: a read has every element acknowledged before it began, and none that nobody added. */
export class SetChecker {
  /** How many additions of an element may have happened, or still may. */
  readonly #possible = new Map<string, number>();
  /** In the order of their acknowledgements. */
  readonly #acknowledged: string[] = [];
  /** By open read: how many additions were acknowledged when it began. */
  readonly #reads = new Map<string, number>();

  /** A client begins to add an element. */
  add(element: string): void {
    this.#possible.set(element, (this.#possible.get(element) ?? 0) + 1);
  }

  /** An addition is acknowledged. */
  acknowledge(element: string): void {
    this.#acknowledged.push(element);
  }

  /** An addition has not happened, and will not. */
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

  /** These elements are in the set at the end. Returns the violation, or null. */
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
