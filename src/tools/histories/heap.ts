import { getHeapStatistics, setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";

/** Which part of the memory that Node.js may use objects may fill. Near the end, it would abort. */
const PART_MAX = 0.75;
/** If so much is still taken after unused objects are gone, there is no point in going on. */
const PART_FULL = 0.9;

/** Watches how much memory objects take, from now on. */
export class HeapMonitor {
  readonly #before = getHeapStatistics().used_heap_size;
  readonly #bytesMax: number;
  #collect: (() => void) | null = null;

  /** @param bytesMax how much they may take, if Node.js has as much */
  constructor(bytesMax: number) {
    this.#bytesMax = Math.min(bytesMax, getHeapStatistics().heap_size_limit * PART_MAX - this.#before);
  }

  /** How many bytes objects may take in all. */
  get bytesMax(): number {
    return this.#bytesMax;
  }

  /** How many bytes they take. Small amounts may include unused objects. */
  taken(): number {
    const bytes = this.#taken();
    if (bytes < this.#bytesMax / 4) return bytes;
    this.#removeUnused();
    return this.#taken();
  }

  /** Whether there is no room left. */
  isFull(): boolean {
    if (this.#taken() < this.#bytesMax) return false;
    this.#removeUnused();
    return this.#taken() > this.#bytesMax * PART_FULL;
  }

  #taken(): number {
    return getHeapStatistics().used_heap_size - this.#before;
  }

  #removeUnused(): void {
    if (this.#collect === null) {
      setFlagsFromString("--expose-gc");
      this.#collect = runInNewContext("gc") as () => void;
      setFlagsFromString("--no-expose-gc");
    }
    this.#collect();
  }
}
