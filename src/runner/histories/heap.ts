import { getHeapStatistics, setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";

/** Which part of the memory that Node.js may use objects may fill. Near the end, it would abort. */
const HEAP_SHARE_MAX = 0.75;
/** If so much is still taken after unused objects are gone, there is no point in going on. */
const FULL_SHARE = 0.9;

/** Watches how much memory objects take, from now on. */
export class HeapMonitor {
  readonly #before = getHeapStatistics().used_heap_size;
  readonly #bytesMax: number;
  #collect: (() => void) | null = null;

  /** @param bytesMax how much they may take, if Node.js has as much */
  constructor(bytesMax: number) {
    this.#bytesMax = Math.min(bytesMax, getHeapStatistics().heap_size_limit * HEAP_SHARE_MAX - this.#before);
  }

  /** How many bytes objects may take in all. */
  get bytesMax(): number {
    return this.#bytesMax;
  }

  /** How many bytes they take. Small amounts may include unused objects. */
  taken(): number {
    const bytes = this.#usedBytes();
    if (bytes < this.#bytesMax / 4) return bytes;
    this.#collectGarbage();
    return this.#usedBytes();
  }

  /** Whether there is no room left. */
  isFull(): boolean {
    if (this.#usedBytes() < this.#bytesMax) return false;
    this.#collectGarbage();
    return this.#usedBytes() > this.#bytesMax * FULL_SHARE;
  }

  #usedBytes(): number {
    return getHeapStatistics().used_heap_size - this.#before;
  }

  #collectGarbage(): void {
    if (this.#collect === null) {
      setFlagsFromString("--expose-gc");
      this.#collect = runInNewContext("gc") as () => void;
      setFlagsFromString("--no-expose-gc");
    }
    this.#collect();
  }
}
