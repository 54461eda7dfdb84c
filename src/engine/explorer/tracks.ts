/** The optional parts of a global state. */
import type { CandidateViolation } from "./judge.ts";
import type { Stimulus } from "./processes.ts";
import type { Move, StateSpace } from "./state-space.ts";

/** A move, with the state before it and the state after it. Both arrays are reused. */
export interface Transition extends Move {
  readonly space: StateSpace;
  readonly row: Int32Array;
  readonly next: Int32Array;
  /** Whether the delivered message stays in flight, to be delivered again. */
  readonly leavesCopy: boolean;
  /** Whether the move is the first start of its process. */
  readonly isInitial: boolean;
}

export const IMPOSSIBLE = -1;

/**
 * A part of the state that only some searches have, such as the time or the memory of a property. Its id is in a column
 * after those of the processes, and is 0 before any process starts. A search with a track uses neither symmetry nor sleep
 * sets, because a track may depend on the names of processes and on the order of their steps.
 */
export interface Track {
  readonly column: number;
  /** Whether the check of liveness keeps the track. */
  readonly outlastsFaults?: boolean;
  /** Whether the track must see the deliveries that change no process. */
  readonly seesAllDeliveries?: boolean;
  /** Returns the id after a transition, or {@link IMPOSSIBLE}. */
  after(transition: Transition): number;
  /** Whether a stimulus can happen in a state. It is asked before the step is computed. */
  admits?(space: StateSpace, row: Int32Array, stimulus: Stimulus): boolean;
  /** Returns the moves that no process takes, such as the passing of time. */
  movesIn?(space: StateSpace, row: Int32Array): readonly Stimulus[];
  /** Returns the violation that the track has found on the way to a state, or null. */
  candidateIn?(row: Int32Array): CandidateViolation | null;
}
