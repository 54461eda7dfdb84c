import { hashTexts } from "../../simulator/hash.ts";

/**
 * Stores the trace hashes of a campaign's runs, which may be added in any order. Uses typed arrays, at 12 bytes per run
 * outside the heap. A Map would not do: it holds only 2^24 entries, and many machines together exceed that number of
 * runs in an hour.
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

  /** Returns a hash of all trace hashes, in run order. */
  digest(): string {
    return hashTexts(this.#inOrder());
  }

  /** Returns all trace hashes as `run:hash` pairs, separated by spaces. */
  text(): string {
    return Array.from({ length: this.#count }, (_, at) => `${this.#runs[at]}:${this.#hashAt(at)}`).join(" ");
  }

  *#inOrder(): Iterable<string> {
    // Pack the run number and the array index into one integer, so that sorting needs neither a comparator nor heap
    // allocations.
    const keys = new BigUint64Array(this.#count);
    for (let at = 0; at < keys.length; at++) keys[at] = (BigInt(this.#runs[at]!) << 32n) | BigInt(at);
    for (const key of keys.sort()) yield this.#hashAt(Number(BigInt.asUintN(32, key)));
  }

  #hashAt(at: number): string {
    return this.#hashes[at]!.toString(16).padStart(16, "0");
  }

  #grow(): void {
    this.#runs = new Uint32Array(this.#runs.buffer.transfer(2 * this.#runs.byteLength));
    this.#hashes = new BigUint64Array(this.#hashes.buffer.transfer(2 * this.#hashes.byteLength));
  }
}
