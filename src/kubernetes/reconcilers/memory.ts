/** Remembers the results of pure functions, within a limit of bytes. Runs and states share most of their work. */
import { clearedWithAllCaches } from "../../engine/simulator/lru-cache.ts";

/** The estimated size at which the memory of a campaign forgets everything. */
const BYTES_MAX = 32 * 2 ** 20;

/** The estimated size of a result, and of each character of its key. A key mostly describes data that the result keeps. */
const RESULT_BYTES = 300;
const CHARACTER_BYTES = 3;

/** A longer text is replaced by a name. */
const KEY_LENGTH_MAX = 12;

/** Deeper data may have a cycle. */
const DEPTH_MAX = 30;

let isObserved = false;
clearedWithAllCaches({
  clear() {
    isObserved = true;
  },
});

/**
 * Whether each run of this thread must make all its calls of the user's code. Coverage, `mutate`, `--base` and
 * `--self-check` need that, and say so by clearing the caches.
 */
export function areCallsObserved(): boolean {
  return isObserved;
}

export class Memory {
  readonly #bytesMax: number;
  readonly #keys = new WeakMap<object, string>();
  #results = new WeakMap<object, Map<string, unknown>>();
  #bytes = 0;
  /** The number of names so far. A name is never used again, so forgetting cannot make different values equal. */
  #names = 0;

  constructor(bytesMax = BYTES_MAX) {
    this.#bytesMax = bytesMax;
  }

  /** Returns a result that depends only on an immutable object and a key. It must not be undefined. */
  remember<T>(owner: object, key: string, compute: () => T): T {
    const known = this.#results.get(owner)?.get(key);
    if (known !== undefined) return known as T;
    const result = compute();
    this.count(RESULT_BYTES + CHARACTER_BYTES * key.length);
    this.#results.getOrInsertComputed(owner, () => new Map()).set(key, result);
    return result;
  }

  /** Counts bytes that a result keeps alive. */
  count(bytes: number): void {
    this.#bytes += bytes;
    if (this.#bytes > this.#bytesMax) this.forget();
  }

  forget(): void {
    this.#results = new WeakMap();
    this.#bytes = 0;
  }

  /** Returns the first remembered value that is equal to an immutable value. */
  share<T extends object>(value: T): T {
    return this.remember(this.share, this.keyOf(value), () => value);
  }

  /** Returns a short key for immutable data. Values with the same key are equal, also in the order of their parts. */
  keyOf(value: unknown, depth = 0): string {
    if (typeof value === "string") return `${value.length}"${value}`;
    if (typeof value === "symbol") return this.#newName();
    if (typeof value === "bigint") return `${value}n`;
    if (value === null || (typeof value !== "object" && typeof value !== "function")) return String(value);
    return this.#keys.get(value) ?? this.#setKey(value, this.#textOf(value, depth + 1));
  }

  /** Like {@link keyOf}, but much faster for a value that is known to be JSON. Later calls of both return this key. */
  keyOfJson(value: object): string {
    return this.#keys.get(value) ?? this.#setKey(value, `=${JSON.stringify(value)}`);
  }

  #setKey(value: object, text: string): string {
    const key = text.length <= KEY_LENGTH_MAX ? text : this.remember(this, text, () => this.#newName());
    this.#keys.set(value, key);
    return key;
  }

  /** An object that is not plain data equals only itself. */
  #textOf(value: object, depth: number): string {
    if (depth > DEPTH_MAX) return this.#newName();
    let text = "";
    switch (Object.getPrototypeOf(value)) {
      case Object.prototype:
        for (const name in value) text += `${name.length}"${name}${this.keyOf(value[name as keyof object], depth)},`;
        return `{${text}}`;
      case Array.prototype:
        for (const item of value as unknown[]) text += `${this.keyOf(item, depth)},`;
        return `[${text}]`;
      case Map.prototype:
      case Set.prototype:
        return value.constructor.name + this.keyOf([...(value as Iterable<unknown>)], depth);
      default:
        return this.#newName();
    }
  }

  #newName(): string {
    return `#${this.#names++}`;
  }
}
