import type { SequentialModel } from "./history.ts";

/** Whether the witness explains the answer to a call. */
export type WitnessVerdict = { readonly kind: "explained" } | { readonly kind: "unexplained"; readonly reason: string };

/** A call without an answer. */
interface OpenCall {
  /** The call takes effect after this position, where all calls are that were answered before its invocation. */
  readonly floor: number;
}

const EXPLAINED: WitnessVerdict = { kind: "explained" };

/**
 * Shows linearizability without a search. The witness is the order in which the system itself lets operations take
 * effect. If that order explains every answer, it proves that the history is linearizable.
 *
 * An operation in the order takes effect in its place. It must enter the order between its invocation and its answer,
 * so it comes after all calls that were answered before its invocation.
 *
 * An operation that is not in the order, and changes nothing, takes effect at the first position where the model gives
 * its answer. That position must lie after all calls that were answered before its invocation, and within the order as
 * it was when the answer came. Choosing the first such position is never worse than another.
 *
 * Only the states since the oldest open call are remembered.
 */
export class Witness<State, Op> {
  readonly #model: SequentialModel<State, Op>;
  /** `#states[i]` is the state after the first `#base + i` operations of the order. */
  #states: State[];
  #base = 0;
  /** By open call in the order: how many operations come before it. */
  readonly #places = new Map<string, number>();
  readonly #open = new Map<string, OpenCall>();
  /** The furthest position that an answer has shown to a client. */
  #observed = 0;

  constructor(model: SequentialModel<State, Op>) {
    this.#model = model;
    this.#states = [model.initial];
  }

  /** The state after all operations of the order so far. */
  get latest(): State {
    return this.#states[this.#states.length - 1]!;
  }

  /** How many operations are in the order. */
  get length(): number {
    return this.#base + this.#states.length - 1;
  }

  /** Adds the operation of the call `id` to the order. Its answer is still unknown. */
  append(id: string, op: Op): void {
    if (this.#open.has(id) && !this.#places.has(id)) this.#places.set(id, this.length);
    // If the model refuses an operation even with an unknown answer, no client can have learnt anything from it.
    this.#states.push(this.#model.step(this.latest, op) ?? this.latest);
    if (this.#open.size === 0) this.#forget();
  }

  /** A call is invoked. */
  invoke(id: string): void {
    if (this.#open.size === 0) this.#forget();
    this.#open.set(id, { floor: this.#observed });
  }

  /** The client has stopped waiting for the answer. */
  abandon(id: string): void {
    this.#open.delete(id);
    this.#places.delete(id);
  }

  /** A call was answered. `op` includes the answer. */
  answer(id: string, op: Op): WitnessVerdict {
    const open = this.#open.get(id);
    const place = this.#places.get(id);
    this.abandon(id);
    if (open === undefined) return { kind: "unexplained", reason: "it was answered before it was asked" };
    if (place !== undefined) return this.#answerInPlace(op, open, place);
    for (let position = open.floor; position <= this.length; position++) {
      const state = this.#stateAt(position);
      const after = this.#model.step(state, op);
      if (after === undefined || (after !== state && !this.#same(after, state))) continue;
      this.#observed = Math.max(this.#observed, position);
      return EXPLAINED;
    }
    const what = `it did not take effect, and the state gave no such answer from ${this.#describe(open.floor)} to ${this.#describe(this.length)}`;
    return { kind: "unexplained", reason: what };
  }

  #answerInPlace(op: Op, { floor }: OpenCall, place: number): WitnessVerdict {
    if (place < floor)
      return { kind: "unexplained", reason: `it took effect before something that was known when it was asked` };
    const after = this.#model.step(this.#stateAt(place), op);
    if (after === undefined || !this.#same(after, this.#stateAt(place + 1)))
      return { kind: "unexplained", reason: `it took effect in ${this.#describe(place)}, which gives another answer` };
    this.#observed = Math.max(this.#observed, place + 1);
    return EXPLAINED;
  }

  #same(left: State, right: State): boolean {
    const model = this.#model;
    return left === right || (model.equals?.(left, right) ?? model.identity(left) === model.identity(right));
  }

  #stateAt(position: number): State {
    return this.#states[position - this.#base]!;
  }

  #describe(position: number): string {
    return `operation ${position} (${this.#model.describeState(this.#stateAt(position))})`;
  }

  /** Forgets the states before the furthest one that a client knows of. */
  #forget(): void {
    const count = Math.min(this.#observed - this.#base, this.#states.length - 1);
    if (count < 64) return;
    this.#states = this.#states.slice(count);
    this.#base += count;
  }
}
