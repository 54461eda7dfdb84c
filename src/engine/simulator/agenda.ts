import type { Micros } from "../../../models/kernel/index.ts";

/** An item in the event queue, scheduled for some virtual time. */
export interface ScheduledItem {
  /**
   * The number of the item's lane. A lane groups the items of one link, of one process's timers, or of the scenario.
   * Within a lane, the earliest item is always taken first.
   */
  readonly lane: number;
}

/** The event queue of a simulation. It holds all scheduled items, and decides which one happens next. */
export interface Agenda<P extends ScheduledItem> {
  /** The current virtual time, at which the last item taken happened. It never goes back. */
  readonly now: Micros;
  /** The time for which the last item taken was scheduled. Earlier than `now` if the item was delayed. */
  readonly takenDue: Micros;
  /**
   * Schedules an item.
   *
   * @param dueUs the time at which the item is due; must not be before `now`
   */
  push(dueUs: Micros, item: P): void;
  /**
   * Removes and returns the next item, and advances `now` to its time. Returns null if nothing is due up to
   * `horizonUs`.
   */
  take(horizonUs: Micros): P | null;
  /** Moves `now` to a later time, without taking anything. */
  advance(toUs: Micros): void;
  /**
   * Removes a scheduled item. An implementation omits this method if removal is expensive; the caller then ignores the
   * item when it is taken.
   */
  remove?(item: P): void;
  /** Decides a choice among `count` values within a step. By default, it gets the index that was `drawn` at random. */
  pick?(count: number, drawn: number, isFair: boolean): number;
}

const ARITY = 4;

/**
 * The event queue of a normal, time-ordered run: the earliest item comes first, and ties go in push order. Implemented
 * as a 4-ary heap in parallel arrays.
 */
export class TimedAgenda<P extends ScheduledItem> implements Agenda<P> {
  size = 0;
  now: Micros = 0;
  takenDue: Micros = 0;
  #pushed = 0;
  #due = new Float64Array(256);
  #order = new Float64Array(256);
  #items: (P | null)[] = new Array(256).fill(null);

  push(dueUs: Micros, item: P): void {
    if (this.size === this.#due.length) this.#grow();
    const due = this.#due;
    const order = this.#order;
    const items = this.#items;
    let at = this.size++;
    // Ties go in push order, so the new item moves above its parent only if it is due strictly earlier.
    while (at > 0) {
      const parent = (at - 1) >> 2;
      if (due[parent]! <= dueUs) break;
      due[at] = due[parent]!;
      order[at] = order[parent]!;
      items[at] = items[parent]!;
      at = parent;
    }
    due[at] = dueUs;
    order[at] = this.#pushed++;
    items[at] = item;
  }

  take(horizonUs: Micros): P | null {
    if (this.size === 0) return null;
    const due = this.#due[0]!;
    if (due > horizonUs) return null;
    if (due > this.now) this.now = due;
    this.takenDue = due;
    const top = this.#items[0]!;
    const last = --this.size;
    const item = this.#items[last]!;
    this.#items[last] = null;
    if (last > 0) this.#sink(this.#due[last]!, this.#order[last]!, item, last);
    return top;
  }

  advance(toUs: Micros): void {
    if (toUs > this.now) this.now = toUs;
  }

  /** The time at which the next item is due, or Infinity if the queue is empty. */
  get nextDue(): Micros {
    return this.size === 0 ? Number.POSITIVE_INFINITY : this.#due[0]!;
  }

  /** Copies the items of another agenda, in the same order. */
  takeOver(other: TimedAgenda<P>, copyOf: (item: P) => P): void {
    this.size = other.size;
    this.now = other.now;
    this.takenDue = other.takenDue;
    this.#pushed = other.#pushed;
    this.#due = other.#due.slice();
    this.#order = other.#order.slice();
    this.#items = other.#items.map((item) => (item === null ? null : copyOf(item)));
  }

  #sink(dueUs: Micros, pushOrder: number, item: P, size: number): void {
    const due = this.#due;
    const order = this.#order;
    const items = this.#items;
    let at = 0;
    for (;;) {
      const first = at * ARITY + 1;
      if (first >= size) break;
      const end = Math.min(first + ARITY, size);
      let best = first;
      let bestDue = due[first]!;
      for (let child = first + 1; child < end; child++) {
        const childDue = due[child]!;
        if (childDue < bestDue || (childDue === bestDue && order[child]! < order[best]!)) {
          best = child;
          bestDue = childDue;
        }
      }
      if (bestDue > dueUs || (bestDue === dueUs && order[best]! > pushOrder)) break;
      due[at] = bestDue;
      order[at] = order[best]!;
      items[at] = items[best]!;
      at = best;
    }
    due[at] = dueUs;
    order[at] = pushOrder;
    items[at] = item;
  }

  #grow(): void {
    const capacity = this.#due.length * 2;
    const due = new Float64Array(capacity);
    const order = new Float64Array(capacity);
    due.set(this.#due);
    order.set(this.#order);
    this.#due = due;
    this.#order = order;
    this.#items.length = capacity;
    this.#items.fill(null, capacity / 2);
  }
}
