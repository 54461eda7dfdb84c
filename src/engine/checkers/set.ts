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
  /** The elements that later reads must find, in the order in which that became certain. */
  readonly #required: string[] = [];
  /** For each required element, whether an acknowledgement or a read has made it so. */
  readonly #reasons = new Map<string, "acknowledged" | "found">();
  /** For each read in progress, the number of elements that were required when it began. */
  readonly #reads = new Map<string, number>();
  readonly #keepsFound: boolean;

  /** With `keepsFound`, a read must also contain every element that an earlier read has found. */
  constructor({ keepsFound = false }: { readonly keepsFound?: boolean } = {}) {
    this.#keepsFound = keepsFound;
  }

  /** A client begins to add an element. */
  add(element: string): void {
    this.#possible.set(element, (this.#possible.get(element) ?? 0) + 1);
  }

  /** An addition is acknowledged. */
  acknowledge(element: string): void {
    this.#require(element, "acknowledged");
  }

  /** Records that an addition has definitely failed, and will never take effect. */
  refuse(element: string): void {
    this.#possible.set(element, (this.#possible.get(element) ?? 0) - 1);
  }

  /** A client begins to read. */
  beginRead(id: string): void {
    this.#reads.set(id, this.#required.length);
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
    return this.#wrong(elements, this.#required.length);
  }

  #require(element: string, reason: "acknowledged" | "found"): void {
    if (this.#reasons.has(element)) return;
    this.#reasons.set(element, reason);
    this.#required.push(element);
  }

  #wrong(elements: readonly string[], required: number): string | null {
    const others = new Set(elements);
    const hasDuplicate = others.size < elements.length;
    let missing: string | null = null;
    for (let i = 0; i < required; i++) if (!others.delete(this.#required[i]!)) missing ??= this.#required[i]!;
    for (const element of others) {
      if ((this.#possible.get(element) ?? 0) <= 0) return `${element} is in it, but nobody added it`;
      if (this.#keepsFound) this.#require(element, "found");
    }
    if (missing === null) return hasDuplicate ? "an element is in it twice" : null;
    const why = this.#reasons.get(missing) === "found" ? "an earlier read found it" : "its addition was acknowledged";
    return `${missing} is not in it, though ${why}`;
  }
}
