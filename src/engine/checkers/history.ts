/**
 * A history says what clients asked, what they were answered, and when.
 *
 * It is a list of calls in the order of their invocations. Times are positions in one order of all events, such as line
 * numbers, so no two are equal.
 */

/** One call of a client: an operation, from its invocation to its answer. */
export interface Call<Op> {
  /** The caller. It makes one call after the other, and none after a call that was never answered. */
  readonly process: string;
  /** The request and, if known, the answer, as the model understands them. */
  readonly op: Op;
  readonly invokedAt: number;
  /** Infinity: the outcome is unknown. The call may take effect at any time after the invocation, or never. */
  readonly returnedAt: number;
}

/**
 * A sequential object, with which a history is compared.
 *
 * States are immutable. `Op` includes the answer. If that is unknown, the model allows every answer.
 */
export interface SequentialModel<State, Op> {
  readonly name: string;
  readonly initial: State;
  /** The state after the operation; undefined: in this state, the operation has another answer. Pure. */
  step(state: State, op: Op): State | undefined;
  /** A key for a Map: the same for equal states, and different for all others. */
  identity(state: State): string | number;
  /** Whether two states have the same identity, for a model that can tell without building it. */
  equals?(one: State, two: State): boolean;
  /**
   * The key that an operation is about, if operations with different keys do not affect each other. Then each key can
   * be checked alone (Herlihy and Wing 1990, locality). Left out: there is only one object.
   */
  partition?(op: Op): string | null;
  /** The effect of an operation in every state, which prunes the search. Left out: `other` for all operations. */
  effect?(op: Op): OperationEffect;
  /**
   * The only state of its partition in which an operation is possible; undefined: there are several. Together with
   * {@link mayMake}, this shows the search early that an answer cannot be reached. Left out: nothing is known.
   */
  needs?(op: Op): State | undefined;
  /** Whether an operation can lead from another state to this one. It may say true if in doubt. */
  mayMake?(op: Op, state: State): boolean;
  /**
   * `merge` maps states which no sequence of these operations can tell apart to one of them. A hard
   * search then visits only that one. Left out: all states differ.
   */
  mergeStates?(ops: readonly Op[]): { merge(state: State): State };
  /**
   * The same only for operations that do the same, answers included, in every state. Then the search tries one of them
   * instead of all. Left out: all operations differ.
   */
  opIdentity?(op: Op): string | number;
  /** The operation and its answer, as evidence shows them: `write(3)`, `read() = 4`. */
  describe(op: Op): string;
  /** The state, as evidence shows it. */
  describeState(state: State): string;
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

/** Limits of a search. If it reaches one, the verdict is `unknown`. */
export interface SearchBounds {
  /** Steps of the model, for all partitions together. */
  readonly stepsMax: number;
  /** Roughly how many bytes the search may use to remember what it has visited. */
  readonly memoryBytesMax: number;
  /** Called now and then. If it returns true, the search ends. */
  readonly expired?: () => boolean;
}

/** The counterexample for the first partition that is not linearizable. */
export interface LinearizabilityEvidence<Op> {
  /** The key of the partition, or null. */
  readonly partition: string | null;
  /** The longest possible order of calls that was found, and the state after each call. */
  readonly longest: readonly { readonly call: Call<Op>; readonly state: string }[];
  /**
   * The calls of which one would have to come next, and why it cannot. If the search has found a call that fits into no
   * order at all, that call comes first.
   */
  readonly stuck: readonly { readonly call: Call<Op>; readonly reason: string }[];
}

/** The result of a check. `unknown`: a limit was reached. */
export type LinearizabilityVerdict<Op> =
  | { readonly kind: "linearizable" }
  | { readonly kind: "notLinearizable"; readonly evidence: LinearizabilityEvidence<Op> }
  | { readonly kind: "unknown"; readonly reason: string };
