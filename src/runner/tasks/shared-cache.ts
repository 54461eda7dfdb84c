/** A cache in shared memory, with which the worker threads of one campaign compute each value only once. */
import { createHash } from "node:crypto";
import { deserialize, serialize } from "node:v8";

/** The operating system provides the pages only when they are written. */
const BYTES = 128 * 2 ** 20;
const SLOTS = 4096;
/** How often a waiting thread checks whether the cache has been closed. */
const POLL_MS = 100;
/** The length in a slot whose value is still being computed, and in one that will never get a value. */
const PENDING = 0;
const ABSENT = -1;

/** A hash table without locks or removal. A thread claims a slot by writing its key, and then appends the value. */
export class SharedCache {
  readonly memory: SharedArrayBuffer;
  readonly #keys: BigUint64Array;
  readonly #starts: Int32Array;
  readonly #lengths: Int32Array;
  readonly #usedBytes: BigUint64Array;
  readonly #isClosed: Int32Array;
  readonly #values: Uint8Array;

  /** @param memory that of a cache in another thread */
  constructor(memory = new SharedArrayBuffer(BYTES)) {
    this.memory = memory;
    this.#keys = new BigUint64Array(memory, 0, SLOTS);
    this.#starts = new Int32Array(memory, endOf(this.#keys), SLOTS);
    this.#lengths = new Int32Array(memory, endOf(this.#starts), SLOTS);
    this.#usedBytes = new BigUint64Array(memory, endOf(this.#lengths), 1);
    this.#isClosed = new Int32Array(memory, endOf(this.#usedBytes), 1);
    this.#values = new Uint8Array(memory, endOf(this.#isClosed));
  }

  /**
   * Returns the value of a key, and blocks while another thread computes it. This thread computes the value itself if
   * the other one fails, or if the cache is full.
   *
   * @param compute must not use the cache, or two threads could wait for each other
   */
  get<T>(key: string, compute: () => T): T {
    // An empty slot has the key 0.
    const digest = createHash("sha256").update(key).digest().readBigUInt64LE() || 1n;
    const first = Number(digest % BigInt(SLOTS));
    for (let i = 0; i < SLOTS; i++) {
      const slot = (first + i) % SLOTS;
      const found = Atomics.compareExchange(this.#keys, slot, 0n, digest);
      if (found === 0n) return this.#fill(slot, compute);
      if (found === digest) return this.#read(slot, compute);
    }
    return compute();
  }

  /** Ends all waiting, now and later. Call it when a thread has died, because that thread may have claimed a slot. */
  close(): void {
    Atomics.store(this.#isClosed, 0, 1);
  }

  #fill<T>(slot: number, compute: () => T): T {
    let length = ABSENT;
    try {
      const value = compute();
      const bytes = serialize(value);
      const start = Number(Atomics.add(this.#usedBytes, 0, BigInt(bytes.length)));
      if (start + bytes.length > this.#values.length) return value;
      this.#values.set(bytes, start);
      Atomics.store(this.#starts, slot, start);
      length = bytes.length;
      return value;
    } finally {
      Atomics.store(this.#lengths, slot, length);
      Atomics.notify(this.#lengths, slot);
    }
  }

  #read<T>(slot: number, compute: () => T): T {
    while (Atomics.load(this.#lengths, slot) === PENDING && Atomics.load(this.#isClosed, 0) === 0)
      Atomics.wait(this.#lengths, slot, PENDING, POLL_MS);
    const length = Atomics.load(this.#lengths, slot);
    if (length === PENDING || length === ABSENT) return compute();
    const start = Atomics.load(this.#starts, slot);
    return deserialize(this.#values.slice(start, start + length)) as T;
  }
}

function endOf({ byteOffset, byteLength }: ArrayBufferView): number {
  return byteOffset + byteLength;
}
