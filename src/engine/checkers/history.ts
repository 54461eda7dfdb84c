/**
 * A history records the requests of clients, the responses that they got, and the time of each.
 *
 * It is a list of calls in order of invocation. Times are positions in a total order of all events, such as line
 * numbers, so no two are equal.
 */

/** A client's call of one operation, from its invocation to its response. */
export interface Call<Op> {
  /**
   * The name of the caller. A caller makes one call at a time, and makes no further calls after one that was never
   * answered.
   */
  readonly process: string;
  /** The request and, if known, the answer, as the model understands them. */
  readonly op: Op;
  readonly invokedAt: number;
  /**
   * The time of the response, or Infinity if the outcome is unknown. Such a call may take effect at any time after its
   * invocation, or never.
   */
  readonly returnedAt: number;
}

/** Allocates the names of callers, so that each name has at most one open call. A client may thus get several names. */
export class CallerNames {
  readonly #free = new Map<string, string[]>();
  readonly #counts = new Map<string, number>();
  readonly #nameOf: (client: string, index: number) => string;

  constructor(nameOf: (client: string, index: number) => string) {
    this.#nameOf = nameOf;
  }

  take(client: string): string {
    const free = this.#free.get(client)?.pop();
    if (free !== undefined) return free;
    const count = this.#counts.get(client) ?? 0;
    this.#counts.set(client, count + 1);
    return this.#nameOf(client, count);
  }

  /** Frees a name. That must not happen after a call with an unknown outcome. */
  give(client: string, name: string): void {
    this.#free.getOrInsert(client, []).push(name);
  }
}

/**
 * The sequential specification of an object, against which a history is checked.
 *
 * States are immutable. `Op` includes the response. If the response is unknown, the model accepts any response.
 */
export interface SequentialModel<State, Op> {
  readonly name: string;
  readonly initial: State;
  /**
   * Returns the state after the operation, or undefined if the operation would give a different response in this state.
   * Must be pure.
   */
  step(state: State, op: Op): State | undefined;
  /** Returns a Map key for a state. Two states must have the same key exactly if they are equal. */
  identity(state: State): string | number;
  /**
   * Returns the identity of a state as a list of parts, such as its keys and values. Two states must have equal lists
   * exactly if they are equal. The search stores each distinct part once, which saves time and memory if states are
   * large and an operation changes few parts. By default, the search uses `identity`.
   */
  identityParts?(state: State): readonly (string | number)[];
  /**
   * Whether two states have the same identity. An optional shortcut for models that can compare states without
   * computing their identities.
   */
  equals?(one: State, two: State): boolean;
  /**
   * Returns the key that an operation acts on. Define this if operations on different keys do not affect each other, so
   * that each key can be checked separately (Herlihy and Wing 1990, locality). By default, all operations act on one
   * object.
   */
  partition?(op: Op): string | null;
  /**
   * Classifies how an operation affects the state, which lets the search prune. Defaults to `other` for all operations.
   */
  effect?(op: Op): OperationEffect;
  /**
   * Returns the only state of its partition in which an operation is possible, or undefined if there are several.
   * Together with {@link mayMake}, this lets the search detect early that a response is unreachable. By default, the
   * search does not look ahead.
   */
  needs?(op: Op): State | undefined;
  /** Whether an operation can produce `state` from some other state. Return true if in doubt. */
  mayMake?(op: Op, state: State): boolean;
  /**
   * Returns a `merge` function that maps all states that no sequence of `ops` can distinguish to one representative. A
   * hard search then visits only the representative. By default, all states are distinct.
   */
  mergeStates?(ops: readonly Op[]): { merge(state: State): State };
  /**
   * Returns a key that two operations share only if they have the same effect and response in every state. The search
   * then tries only one of the equivalent operations. By default, all operations are distinct.
   */
  opIdentity?(op: Op): string | number;
  /** Formats an operation and its response for a counterexample: `write(3)`, `read() = 4`. */
  describe(op: Op): string;
  /** Formats a state for a counterexample. */
  describeState(state: State): string;
}

/** Whether two states of a model are equal. Computes their identities only if there is no cheaper way to tell. */
export function areEqualStates<State, Op>(model: SequentialModel<State, Op>, one: State, two: State): boolean {
  return one === two || (model.equals?.(one, two) ?? model.identity(one) === model.identity(two));
}

/**
 * The effect of an operation in every state of its partition.
 *
 * - `reads`: it never changes the state.
 * - `overwrites`: it is possible in every state, and always leads to the same one.
 * - `total`: it is possible in every state.
 * - `other`: none of these.
 */
export type OperationEffect = "reads" | "overwrites" | "total" | "other";

/**
 * The limits on the steps, memory and time of a linearizability search. If the search reaches one, its verdict is
 * `unknown`.
 */
export interface SearchBounds {
  /**
   * The maximum number of model steps, summed over all partitions. The steps of a short first attempt at each partition
   * are counted separately, against the same limit.
   */
  readonly stepsMax: number;
  /** Roughly how many bytes the search may use to remember what it has visited. */
  readonly memoryBytesMax: number;
  /** Polled periodically. If it returns true, the search stops. */
  readonly expired?: () => boolean;
}

/** The counterexample for the first partition that is not linearizable. */
export interface LinearizabilityEvidence<Op> {
  /** The key of the partition, or null. */
  readonly partition: string | null;
  /** The longest valid order of calls that the search found, with the state after each call. */
  readonly longest: readonly { readonly call: Call<Op>; readonly state: string }[];
  /**
   * The candidates for the next call after `longest`, each with the reason why it cannot come next. If the search found
   * a call that fits into no order at all, that call is listed first.
   */
  readonly stuck: readonly { readonly call: Call<Op>; readonly reason: string }[];
}

/** The result of a check. `unknown`: a limit was reached. */
export type LinearizabilityVerdict<Op> =
  | { readonly kind: "linearizable" }
  | { readonly kind: "notLinearizable"; readonly evidence: LinearizabilityEvidence<Op> }
  | { readonly kind: "unknown"; readonly reason: string };
