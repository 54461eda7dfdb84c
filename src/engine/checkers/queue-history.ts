/**
 * Checks the complete history of one queue, ignoring the order of its elements.
 *
 * Each element that comes out needs an enqueue of its own. An acknowledged enqueue has a deadline: the first end of a
 * drain that began after the acknowledgement. Its element must be taken by a call that began before that deadline.
 *
 * So an enqueue can be paired with a removal of its value if the time from its start to its deadline overlaps the
 * removal. The checker visits these intervals in the order of their ends, and pairs each with the overlapping one that
 * ends first, which finds a pairing if there is one. A dequeue with an unknown outcome takes an element that is left.
 *
 * `QueueChecker` cannot do this, because it sees calls before their outcomes are known.
 */
import { pluralize } from "../narration/numbers.ts";
import { countUpTo } from "../simulator/collections.ts";
import type { CollectionFindings, TimedCall } from "./set-history.ts";

/** The calls on one queue that may have taken effect. Each list is in the order of the calls' ends. */
export interface QueueHistory {
  readonly enqueues: (TimedCall & { readonly element: string })[];
  /** The successful dequeues and drains. A dequeue that has found nothing counts as a drain. */
  readonly removals: (TimedCall & { readonly elements: readonly string[]; readonly isDrain: boolean })[];
  readonly unknownRemovals: (TimedCall & { readonly isDrain: boolean })[];
}

/** The calls for one value, and how far they are paired. */
interface Element {
  readonly value: string;
  /** The enqueues that have begun and are not paired, by the position of their acknowledgement. */
  readonly enqueues: Pending;
  /** The removals that have begun and are not paired, by the position of their end. */
  readonly removals: Pending;
  added: number;
  acknowledged: number;
  out: number;
  /** The line of a drain that missed the element, so that only a call with an unknown outcome can have taken it. */
  missedLine: number | null;
}

export function checkQueueHistory({ enqueues, removals, unknownRemovals }: QueueHistory): CollectionFindings {
  const elements = new Map<string, Element>();
  const elementOf = (value: string): Element =>
    elements.getOrInsertComputed(value, () => {
      const queues = { enqueues: new Pending(), removals: new Pending() };
      return { value, ...queues, added: 0, acknowledged: 0, out: 0, missedLine: null };
    });
  let spareDequeues = 0;
  let hasUnknownDrain = false;
  const beginEnqueues = starter(enqueues, ({ element: value, returnedAt }) => {
    const element = elementOf(value);
    element.added++;
    element.enqueues.add(returnedAt);
  });
  const beginRemovals = starter(removals, ({ elements, returnedAt }) => {
    for (const value of elements) elementOf(value).removals.add(returnedAt);
  });
  const beginUnknown = starter(unknownRemovals, ({ isDrain }) => {
    if (isDrain) hasUnknownDrain = true;
    else spareDequeues++;
  });
  const acknowledged = enqueues.filter(({ returnedAt }) => Number.isFinite(returnedAt));
  let due = 0;
  let unchecked = 0;
  const findings = (violation: CollectionFindings["violation"]): CollectionFindings => ({
    violation,
    hasShownElement: removals.some(({ elements }) => elements.length > 0),
    unchecked,
  });

  for (const { invokedAt, returnedAt, line, elements: taken, isDrain } of removals) {
    beginEnqueues(returnedAt);
    beginRemovals(returnedAt);
    beginUnknown(returnedAt);
    for (const value of taken) {
      const element = elementOf(value);
      element.out++;
      if (!element.removals.takeUpTo(returnedAt)) continue;
      if (!element.enqueues.takeUpTo(Number.POSITIVE_INFINITY)) return findings({ line, message: surplus(element) });
    }
    for (; isDrain && due < acknowledged.length && acknowledged[due]!.returnedAt < invokedAt; due++) {
      const element = elementOf(acknowledged[due]!.element);
      element.acknowledged++;
      if (!element.enqueues.takeUpTo(acknowledged[due]!.returnedAt)) continue;
      if (element.removals.takeUpTo(Number.POSITIVE_INFINITY)) continue;
      element.missedLine = line;
      if (spareDequeues > 0) spareDequeues--;
      else if (hasUnknownDrain) unchecked++;
      else return findings({ line, message: loss(element) });
    }
  }
  beginEnqueues(Number.POSITIVE_INFINITY);
  for (const { element, returnedAt } of acknowledged.slice(due))
    if (elementOf(element).enqueues.takeUpTo(returnedAt)) unchecked++;
  return findings(null);
}

function surplus({ value, added, out, missedLine }: Element): string {
  if (added === 0) return `${value} comes out, but nobody put it in`;
  if (out > added) return `${value} comes out ${out} times, but was put in ${added} times`;
  return `${value} comes out, but the queue was empty on line ${missedLine}`;
}

function loss({ value, acknowledged, out }: Element): string {
  return out < acknowledged
    ? `${value} is lost: it had ${pluralize(acknowledged, "acknowledged addition")} before this call left the queue empty, and came out ${pluralize(out, "time")}`
    : `${value} is lost: it came out too early for one of its acknowledged additions`;
}

/** Returns a function that passes the calls that began before a position to `begin`, each call once. */
function starter<T extends TimedCall>(calls: readonly T[], begin: (call: T) => void): (position: number) => void {
  const sorted = calls.toSorted((a, b) => a.invokedAt - b.invokedAt);
  let next = 0;
  return (position) => {
    while (next < sorted.length && sorted[next]!.invokedAt < position) begin(sorted[next++]!);
  };
}

/** Positions in ascending order. They arrive nearly in that order, so an array is as fast as a heap. */
class Pending {
  #positions: number[] = [];
  #taken = 0;

  add(position: number): void {
    if (this.#taken === this.#positions.length) {
      this.#positions = [position];
      this.#taken = 0;
    } else this.#positions.splice(countUpTo(this.#positions, position, Number), 0, position);
  }

  /** Removes the smallest position if it is at most `limit`. Returns whether it did. */
  takeUpTo(limit: number): boolean {
    if (this.#taken === this.#positions.length || this.#positions[this.#taken]! > limit) return false;
    // Keeps the whole array sorted, whatever is added later.
    this.#positions[this.#taken++] = Number.NEGATIVE_INFINITY;
    return true;
  }
}
