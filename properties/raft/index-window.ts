import type { Index } from "../../models/raft/types.ts";
import { remembered } from "./memory.ts";
import type { RaftContext } from "./raft-property.ts";

const TRIM_FROM = 4_096;
const LENGTH_MAX = 131_072;

/**
 * Stores a value for each log index, for as long as some member's log may still contain that index.
 *
 * The window grows at its end, and periodically drops everything below the lowest index that any log in the cluster
 * still has. If a member stays behind for very long, the older half is dropped anyway, so that memory does not grow
 * with the length of the run.
 */
export class IndexWindow<T> {
  readonly #context: RaftContext;
  /** `base` is the index of the first item. */
  readonly #stored: { base: Index; items: (T | undefined)[] };
  #trimAt = TRIM_FROM;

  constructor(context: RaftContext) {
    this.#context = context;
    this.#stored = remembered(context, { base: 0, items: [] });
  }

  /** Returns the value stored for a log index, or undefined. */
  get(index: Index): T | undefined {
    return index < this.#stored.base ? undefined : this.#stored.items[index - this.#stored.base];
  }

  /** Sets the item of an index. This does nothing if the index is below the window. */
  set(index: Index, item: T): void {
    const position = index - this.#stored.base;
    if (position < 0) return;
    const items = this.#stored.items;
    while (items.length < position) items.push(undefined);
    if (position === items.length) items.push(item);
    else items[position] = item;
    if (items.length > this.#trimAt) this.#trim();
  }

  get length(): number {
    return this.#stored.items.length;
  }

  #trim(): void {
    let count = lowestHeld(this.#context) - this.#stored.base;
    if (this.#stored.items.length - count > LENGTH_MAX) count = Math.max(count, this.#stored.items.length >> 1);
    if (count > 0) {
      this.#stored.items = this.#stored.items.slice(count);
      this.#stored.base += count;
    }
    this.#trimAt = Math.max(TRIM_FROM, 2 * this.#stored.items.length);
    if (this.#trimAt > LENGTH_MAX) this.#trimAt = Math.max(LENGTH_MAX, this.#stored.items.length + TRIM_FROM);
  }
}

/** The lowest index in a log of any member that may run again, in memory or on disk. Empty logs do not count. */
function lowestHeld(context: RaftContext): Index {
  let lowest = Number.POSITIVE_INFINITY;
  for (const { status, state, durable } of context.processes) {
    if (status === "dead") continue;
    if (durable.log.prevIndex + durable.log.entries.length > 0) lowest = Math.min(lowest, durable.log.prevIndex);
    if (status === "up" && state.log.entries.length > 0) lowest = Math.min(lowest, state.log.prevIndex);
  }
  return lowest === Number.POSITIVE_INFINITY ? 0 : lowest;
}
