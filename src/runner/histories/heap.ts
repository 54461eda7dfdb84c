import { getHeapStatistics, setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";

/** The fraction of Node.js's heap limit that objects may fill. Close to the limit, Node.js would abort. */
const HEAP_SHARE_MAX = 0.75;
/** The heap counts as full if this fraction of the allowed bytes is still in use after garbage collection. */
const FULL_SHARE = 0.9;

/** Tracks how much heap memory has been allocated since the monitor was created. */
export class HeapMonitor {
  readonly #before = getHeapStatistics().used_heap_size;
  /** The total number of bytes that new objects may use. */
  readonly bytesMax: number;
  #collect: (() => void) | null = globalThis.gc ?? null;

  /**
   * @param bytesMax the number of bytes that new objects may use. It is reduced if Node.js's heap is too small for that
   */
  constructor(bytesMax: number) {
    this.bytesMax = Math.min(bytesMax, getHeapStatistics().heap_size_limit * HEAP_SHARE_MAX - this.#before);
  }

  /**
   * Returns the number of bytes that objects created since the start of monitoring use. A small result may include
   * garbage that has not been collected.
   */
  taken(): number {
    const bytes = this.#usedBytes();
    if (bytes < this.bytesMax / 4) return bytes;
    this.#collectGarbage();
    return this.#usedBytes();
  }

  /** Returns whether the memory limit is reached, even after garbage collection. */
  isFull(): boolean {
    if (this.#usedBytes() < this.bytesMax) return false;
    this.#collectGarbage();
    return this.#usedBytes() > this.bytesMax * FULL_SHARE;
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
