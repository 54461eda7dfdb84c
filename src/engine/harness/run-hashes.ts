import { hashTexts } from "../simulator/hash.ts";

/**
 * The trace hashes of the runs of a campaign, which may come in any order. Each takes 12 bytes outside the heap. A Map
 * holds only 2^24 entries: many machines make more runs than that in an hour.
 */
export class RunHashes {
  #count = 0;
  #runs = new Uint32Array(64);
  #hashes = new BigUint64Array(64);

  /**
   * @param run a number below 2^32 that was not added before
   * @param hash 16 hexadecimal digits
   */
  add(run: number, hash: string): void {
    if (this.#count === this.#runs.length) this.#grow();
    this.#runs[this.#count] = run;
    this.#hashes[this.#count++] = BigInt(`0x${hash}`);
  }

  /** A hash of all of them, in the order of the runs. */
  digest(): string {
    return hashTexts(this.#inOrder());
  }

  /** Each as `run:hash`, with spaces between. */
  text(): string {
    return Array.from({ length: this.#count }, (_, at) => `${this.#runs[at]}:${this.#hashAt(at)}`).join(" ");
  }

  *#inOrder(): Iterable<string> {
    // Run and position as one number, so that the sort needs neither a callback nor the heap.
    const keys = new BigUint64Array(this.#count);
    for (let at = 0; at < keys.length; at++) keys[at] = (BigInt(this.#runs[at]!) << 32n) | BigInt(at);
    for (const key of keys.sort()) yield this.#hashAt(Number(BigInt.asUintN(32, key)));
  }

  #hashAt(at: number): string {
    return this.#hashes[at]!.toString(16).padStart(16, "0");
  }

  #grow(): void {
    const runs = new Uint32Array(2 * this.#count);
    const hashes = new BigUint64Array(2 * this.#count);
    runs.set(this.#runs);
    hashes.set(this.#hashes);
    this.#runs = runs;
    this.#hashes = hashes;
  }
}
