import type { Micros } from "../../../models/kernel/index.ts";

/** Something that is due at a time. */
export interface ScheduledItem {
  /** A link, the timers of a process, or the scenario. Within a lane, the earliest item is always taken first. */
  readonly lane: number;
}

/** The event queue: all scheduled items, and the choice of the next one. */
export interface Agenda<P extends ScheduledItem> {
  readonly size: number;
  /** Virtual time: when the last item taken happened. It never goes back. */
  readonly now: Micros;
  /** When the last item taken was due. Earlier than `now` if it had to wait. */
  readonly takenDue: Micros;
  /** @param dueUs not before `now` */
  push(dueUs: Micros, item: P): void;
  /** Takes the next item and moves `now` to its time. Null when nothing is due up to the horizon. */
  take(horizonUs: Micros): P | null;
  /** Moves `now` to a later time, without taking anything. */
  advance(toUs: Micros): void;
  /** Removes an item. Left out if that is not cheap: the caller then ignores the item when it is taken. */
  remove?(item: P): void;
}

const ARITY = 4;

/** The agenda of a timed run: earliest first, and ties in the order of the pushes. A 4-ary heap in parallel arrays. */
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
    // A new item was pushed last, so it goes above its parent only if it is due strictly earlier.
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

  /** When the next item is due; infinity: there is none. */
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
