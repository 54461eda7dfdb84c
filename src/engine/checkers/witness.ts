import { areEqualStates, type SequentialModel } from "./history.ts";

/** Whether the witness (the order in which the system applied operations) explains the response to a call. */
export type WitnessVerdict = { readonly kind: "explained" } | { readonly kind: "unexplained"; readonly reason: string };

/** Says what is wrong with a response that fits none of the states in which its call may have taken effect. */
type AnswerExplainer<State, Op> = (states: readonly State[], op: Op, isApplied: boolean) => string | null;

const EXPLAINED: WitnessVerdict = { kind: "explained" };

/**
 * Proves linearizability without a search. The witness is the order in which the system itself applies operations. If
 * that order explains every response, the history is linearizable.
 *
 * An operation that is in the order takes effect at its position there. It must be appended between its invocation and
 * its response, so it comes after all calls that were answered before its invocation.
 *
 * An operation that is not in the order, and changes nothing, takes effect at the first position where the model gives
 * its response. That position must come after all calls that were answered before its invocation, and must have existed
 * when the response arrived. The first such position is always at least as good as a later one.
 *
 * Only the states since the oldest open call are kept.
 */
export class Witness<State, Op> {
  readonly #model: SequentialModel<State, Op>;
  readonly #explain: AnswerExplainer<State, Op>;
  /**
   * The retained states of the sequential model: `#states[i]` is the state after the first `#base + i` operations that
   * the system applied. Older states have been discarded.
   */
  #states: State[];
  #base = 0;
  /** Maps the id of each open call that is already in the witness order to its position there. */
  readonly #places = new Map<string, number>();
  /**
   * Maps the id of each open call to its floor: the earliest position in the witness order at which it can take effect,
   * after all calls that were answered before its invocation.
   */
  readonly #open = new Map<string, number>();
  /** The highest position in the witness order that any response has revealed to a client. */
  #observed = 0;

  constructor(model: SequentialModel<State, Op>, explain: AnswerExplainer<State, Op> = () => null) {
    this.#model = model;
    this.#explain = explain;
    this.#states = [model.initial];
  }

  /** The state of the sequential model after all operations that the system has applied so far. */
  get latest(): State {
    return this.#states[this.#states.length - 1]!;
  }

  /** The number of operations that the system has applied so far, which is the length of the witness order. */
  get length(): number {
    return this.#base + this.#states.length - 1;
  }

  /**
   * Records that the system has applied the operation of the call `id`, by appending it to the witness order. The
   * call's response is still unknown.
   */
  append(id: string, op: Op): void {
    if (this.#open.has(id) && !this.#places.has(id)) this.#places.set(id, this.length);
    // If the model rejects an operation even with an unknown response, keep the state: no client can have observed an
    // effect.
    this.#states.push(this.#model.step(this.latest, op) ?? this.latest);
    if (this.#open.size === 0) this.#forget();
  }

  /** Records the invocation of a call. */
  invoke(id: string): void {
    if (this.#open.size === 0) this.#forget();
    this.#open.set(id, this.#observed);
  }

  /** Records that the client has stopped waiting for the response to a call. */
  abandon(id: string): void {
    this.#open.delete(id);
    this.#places.delete(id);
  }

  /** Records the response to a call, and checks whether the witness order explains it. `op` includes the response. */
  answer(id: string, op: Op): WitnessVerdict {
    const floor = this.#open.get(id);
    const place = this.#places.get(id);
    this.abandon(id);
    if (floor === undefined) return { kind: "unexplained", reason: "it was answered before it was asked" };
    if (place !== undefined) return this.#answerInPlace(op, floor, place);
    for (let position = floor; position <= this.length; position++) {
      const state = this.#stateAt(position);
      const after = this.#model.step(state, op);
      if (after === undefined || !areEqualStates(this.#model, after, state)) continue;
      this.#observed = Math.max(this.#observed, position);
      return EXPLAINED;
    }
    const what =
      this.#explain(this.#states.slice(floor - this.#base), op, false) ??
      `it did not take effect, and the state gave no such answer from ${this.#describe(floor)} to ${this.#describe(this.length)}`;
    return { kind: "unexplained", reason: what };
  }

  #answerInPlace(op: Op, floor: number, place: number): WitnessVerdict {
    if (place < floor)
      return { kind: "unexplained", reason: `it took effect before something that was known when it was asked` };
    const after = this.#model.step(this.#stateAt(place), op);
    if (after === undefined || !areEqualStates(this.#model, after, this.#stateAt(place + 1)))
      return {
        kind: "unexplained",
        reason:
          this.#explain([this.#stateAt(place)], op, true) ??
          `it took effect in ${this.#describe(place)}, which gives another answer`,
      };
    this.#observed = Math.max(this.#observed, place + 1);
    return EXPLAINED;
  }

  #stateAt(position: number): State {
    return this.#states[position - this.#base]!;
  }

  #describe(position: number): string {
    return `operation ${position} (${this.#model.describeState(this.#stateAt(position))})`;
  }

  /** Discards the states before the latest one that a client has observed. */
  #forget(): void {
    const count = Math.min(this.#observed - this.#base, this.#states.length - 1);
    if (count < 64) return;
    this.#states = this.#states.slice(count);
    this.#base += count;
  }
}
