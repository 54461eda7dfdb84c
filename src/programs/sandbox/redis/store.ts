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
  /** In milliseconds of the calendar; null: never. */
  expiresAt: number | null;
}

export class Keyspace {
  readonly #entries = new Map<string, Entry>();
  readonly #now: () => number;
  readonly #onChange: (key: string) => void;
  readonly #onExpiry: (ms: number) => void;

  /** @param onExpiry hears of the time to live that a key gets */
  constructor(now: () => number, onChange: (key: string) => void, onExpiry: (ms: number) => void = () => {}) {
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

  /** The value of a key; undefined: there is none. */
  read<T extends ValueType>(key: string, type: T): Types[T] | undefined {
    const entry = this.find(key);
    if (entry === undefined) return undefined;
    if (entry.type !== type) throw new ErrorReply("WRONGTYPE Operation against a key holding the wrong kind of value");
    return entry.data as Types[T];
  }

  /** The same, but it makes what is not there. Call {@link changed} after a change. */
  make<T extends Exclude<ValueType, "string">>(key: string, type: T, empty: () => Types[T]): Types[T] {
    const known = this.read(key, type);
    if (known !== undefined) return known;
    const data = empty();
    this.#entries.set(key, { type, data, expiresAt: null });
    return data;
  }

  /** Replaces whatever the key has. */
  put<T extends ValueType>(key: string, type: T, data: Types[T], expiresAt: number | null = null): void {
    if (expiresAt !== null && expiresAt !== this.#entries.get(key)?.expiresAt) this.#onExpiry(expiresAt - this.#now());
    this.#entries.set(key, { type, data, expiresAt });
    this.changed(key);
  }

  /** Something has changed a key. One without items goes away. */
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

  /** Removes members or fields from the value of a key. Returns how many it had. */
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
