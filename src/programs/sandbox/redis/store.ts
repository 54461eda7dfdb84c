// The keys of one database.
import { ErrorReply } from "./reply.ts";
import type { Stream } from "./stream.ts";

interface Types {
  readonly string: string;
  readonly hash: Map<string, string>;
  readonly list: string[];
  readonly set: Set<string>;
  readonly zset: Map<string, number>;
  readonly stream: Stream;
}
export type ValueType = keyof Types;

export interface Entry {
  readonly type: ValueType;
  data: Types[ValueType];
  /** The wall-clock time in milliseconds at which the key expires, or null if it never does. */
  expiresAt: number | null;
}

export class Keyspace {
  readonly #entries = new Map<string, Entry>();
  readonly #now: () => number;
  readonly #onChange: (key: string) => void;
  readonly #onExpiry: (ms: number) => void;

  /** @param onExpiry called with the time to live, in milliseconds, whenever a key gets a new expiry */
  constructor(now: () => number, onChange: (key: string) => void, onExpiry: (ms: number) => void) {
    this.#onExpiry = onExpiry;
    this.#now = now;
    this.#onChange = onChange;
  }

  find(key: string): Entry | undefined {
    const entry = this.#entries.get(key);
    if (entry === undefined || entry.expiresAt === null || entry.expiresAt >= this.#now()) return entry;
    this.#entries.delete(key);
    this.#onChange(key);
    return undefined;
  }

  /**
   * Returns the value of a key, or undefined if the key does not exist. Throws WRONGTYPE if the key has another type.
   */
  read<T extends ValueType>(key: string, type: T): Types[T] | undefined {
    const entry = this.find(key);
    if (entry === undefined) return undefined;
    if (entry.type !== type) throw new ErrorReply("WRONGTYPE Operation against a key holding the wrong kind of value");
    return entry.data as Types[T];
  }

  /**
   * Returns the value of a key, first creating it with `empty` if the key does not exist. Call {@link changed} after
   * modifying the value.
   */
  make<T extends Exclude<ValueType, "string">>(key: string, type: T, empty: () => Types[T]): Types[T] {
    const known = this.read(key, type);
    if (known !== undefined) return known;
    const data = empty();
    this.#entries.set(key, { type, data, expiresAt: null });
    return data;
  }

  /** Sets a key, replacing its previous value, type and expiry. */
  put<T extends ValueType>(key: string, type: T, data: Types[T], expiresAt: number | null = null): void {
    if (expiresAt !== null && expiresAt !== this.#entries.get(key)?.expiresAt) this.#onExpiry(expiresAt - this.#now());
    this.#entries.set(key, { type, data, expiresAt });
    this.changed(key);
  }

  /**
   * Must be called after a key's value has changed. Deletes the key if it is now an empty list, hash, set or sorted
   * set, and calls `onChange`.
   */
  changed(key: string): void {
    const entry = this.#entries.get(key);
    if (entry !== undefined && entry.type !== "string" && entry.type !== "stream") {
      const { data } = entry as { readonly data: { readonly size?: number; readonly length?: number } };
      if ((data.size ?? data.length) === 0) this.#entries.delete(key);
    }
    this.#onChange(key);
  }

  remove(key: string): boolean {
    if (this.find(key) === undefined) return false;
    this.#entries.delete(key);
    this.#onChange(key);
    return true;
  }

  /** Removes members or fields from the value of a key. Returns the number that were actually removed. */
  removeItems(key: string, type: "hash" | "set" | "zset", items: readonly string[]): number {
    const data = this.read(key, type);
    const count = items.filter((item) => data?.delete(item)).length;
    if (count > 0) this.changed(key);
    return count;
  }

  keys(): string[] {
    return [...this.#entries.keys()].filter((key) => this.find(key) !== undefined);
  }

  clear(): void {
    for (const key of this.keys()) this.remove(key);
  }
}
