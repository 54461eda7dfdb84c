import type { Call, OperationEffect, SequentialModel } from "../history.ts";
import { INLINE_BITS } from "./bit-sets.ts";
import type { PartitionEvents } from "./timeline.ts";

/**
 * Numeric codes for the kinds of operation effect. An operation with a code of {@link TOTAL} or higher is possible in
 * every state.
 */
export const OTHER = 0;
export const READS = 1;
export const TOTAL = 2;
export const OVERWRITES = 3;

export const EFFECTS: Readonly<Record<OperationEffect, number>> = {
  other: OTHER,
  reads: READS,
  total: TOTAL,
  overwrites: OVERWRITES,
};

/**
 * The calls of one partition, as numbers.
 *
 * - The *rank* of an answered call is its number in the order of answers.
 * - The *frontier* is the lowest rank whose call has not taken effect.
 * - The calls that may take effect next are those invoked before the answer of the frontier. Answered ones among them
 *   are *open*, and each of these has its own *slot*.
 * - Calls without an answer are *strays*. They are numbered in the order of their invocations.
 */
export interface IndexedPartition {
  readonly key: string | null;
  /** How many calls were answered. */
  readonly ranks: number;
  /** The index in the history of each answered call, indexed by rank (position in response order). */
  readonly callOf: Int32Array;
  /** The operation of each answered call, as an index into `ops`. Indexed by rank (position in response order). */
  readonly opOf: Int32Array;
  /**
   * The slot (bit position in sets of open calls) of each answered call, indexed by rank. Calls that are open at the
   * same response have different slots.
   */
  readonly slotOf: Int32Array;
  readonly slots: number;
  /**
   * For each response, the sorted ranks of the non-read calls that are open at that time. The lists are concatenated:
   * the list for the response of rank f starts at `updateStart[f]`.
   */
  readonly updates: Int32Array;
  readonly updateStart: Int32Array;
  /**
   * For each entry in the per-response lists of open non-read calls (`updates`), the index of the previous entry in the
   * same list that has an equal operation, or -1. The search uses this to try equal operations in only one order.
   */
  readonly twins: Int32Array;
  /**
   * For each response, the ranks of the reads that are open at that time, in order of invocation. The lists are
   * concatenated: the list for the response of rank f starts at `readStart[f]`.
   */
  readonly reads: Int32Array;
  readonly readStart: Int32Array;
  /** For each answered call, by rank, the number of calls that were invoked before its invocation. */
  readonly invokedBefore: Int32Array;
  /** For each answered call, by rank, the number of calls that were invoked before its response. */
  readonly invokedBeforeReturn: Int32Array;
  /**
   * For each stray (unanswered call): its index in the history, its operation, and the previous stray with an equal
   * operation, or -1.
   */
  readonly strayCallOf: Int32Array;
  readonly strayOpOf: Int32Array;
  readonly strayTwins: Int32Array;
  /** For each answered call, by rank, the number of strays (unanswered calls) that were invoked before its response. */
  readonly straysAt: Int32Array;
  /**
   * For each response, in order, a bit mask of the calls in progress at that time whose operation is possible in every
   * state. Each call has its own bit position (slot). Only positions below INLINE_BITS are covered.
   */
  readonly totals: Int32Array;
  /**
   * For each response, in order, the number of calls that are in progress or never answered, and that neither only read
   * the state nor overwrite it.
   */
  readonly modifiersAt: Int32Array;
  /** The distinct operations, indexed by operation number. */
  readonly ops: readonly unknown[];
  /** The effect code of each operation, indexed by operation number. See {@link EFFECTS}. */
  readonly opEffects: Uint8Array;
}

/** Converts the calls of a partition into the numeric tables that the search uses. */
export function indexPartition<State, Op>(
  model: SequentialModel<State, Op>,
  calls: readonly Call<Op>[],
  { key, events, ranks: rankOfEvent, answers: ranks }: PartitionEvents,
): IndexedPartition {
  const { ops, opOfEvent, opEffects } = numberOps(model, calls, events);
  const sizes = sizesOf(events, rankOfEvent, opOfEvent, opEffects);
  const strays = events.length - 2 * ranks;
  const problem = {
    key,
    ranks,
    slots: 0,
    ops,
    opEffects,
    callOf: new Int32Array(ranks),
    opOf: new Int32Array(ranks),
    slotOf: new Int32Array(ranks),
    updates: new Int32Array(sizes.updates),
    updateStart: new Int32Array(ranks + 1),
    twins: new Int32Array(sizes.updates),
    reads: new Int32Array(sizes.reads),
    readStart: new Int32Array(ranks + 1),
    invokedBefore: new Int32Array(ranks),
    invokedBeforeReturn: new Int32Array(ranks),
    strayCallOf: new Int32Array(strays),
    strayOpOf: new Int32Array(strays),
    strayTwins: new Int32Array(strays),
    straysAt: new Int32Array(ranks + 1),
    totals: new Int32Array(ranks),
    modifiersAt: new Int32Array(ranks + 1),
  };
  const { opOf, slotOf } = problem;

  const openUpdates: number[] = [];
  const openReads: number[] = [];
  const freeSlots: number[] = [];
  const twinPlace = new Int32Array(ops.length);
  const twinRank = new Int32Array(ops.length).fill(-1);
  const strayOfOp = new Int32Array(ops.length).fill(-1);
  let rank = 0;
  let invoked = 0;
  let stray = 0;
  let modifyingStrays = 0;
  let updatesEnd = 0;
  let readsEnd = 0;
  for (let i = 0; i < events.length; i++) {
    const event = events[i]!;
    if (event >= 0) {
      const op = opOfEvent[i]!;
      const callRank = rankOfEvent[i]!;
      if (callRank < 0) {
        if (opEffects[op]! < OVERWRITES) modifyingStrays++;
        problem.strayCallOf[stray] = event;
        problem.strayOpOf[stray] = op;
        problem.strayTwins[stray] = strayOfOp[op]!;
        strayOfOp[op] = stray++;
      } else {
        problem.callOf[callRank] = event;
        opOf[callRank] = op;
        slotOf[callRank] = freeSlots.pop() ?? problem.slots++;
        problem.invokedBefore[callRank] = invoked;
        if (opEffects[op] === READS) openReads.push(callRank);
        else insertSorted(openUpdates, callRank);
      }
      invoked++;
      continue;
    }
    problem.updateStart[rank] = updatesEnd;
    problem.readStart[rank] = readsEnd;
    problem.straysAt[rank] = stray;
    problem.invokedBeforeReturn[rank] = invoked;
    let total = 0;
    let modifiers = modifyingStrays;
    for (const open of openUpdates) {
      const op = opOf[open]!;
      if (opEffects[op]! >= TOTAL && slotOf[open]! < INLINE_BITS) total |= 1 << slotOf[open]!;
      if (opEffects[op]! < OVERWRITES) modifiers++;
      problem.twins[updatesEnd] = twinRank[op] === rank ? twinPlace[op]! : -1;
      twinRank[op] = rank;
      twinPlace[op] = updatesEnd;
      problem.updates[updatesEnd++] = open;
    }
    problem.totals[rank] = total;
    problem.modifiersAt[rank] = modifiers;
    for (const open of openReads) problem.reads[readsEnd++] = open;
    if (opEffects[opOf[rank]!] === READS) openReads.splice(openReads.indexOf(rank), 1);
    else openUpdates.shift();
    freeSlots.push(slotOf[rank]!);
    rank++;
  }
  problem.updateStart[ranks] = updatesEnd;
  problem.readStart[ranks] = readsEnd;
  problem.straysAt[ranks] = stray;
  return problem;
}

/** Numbers the operations. Equal ones have the same number. */
function numberOps<State, Op>(
  model: SequentialModel<State, Op>,
  calls: readonly Call<Op>[],
  events: readonly number[],
): { ops: Op[]; opOfEvent: Int32Array; opEffects: Uint8Array } {
  const ops: Op[] = [];
  const numbers = new Map<unknown, number>();
  const opOfEvent = new Int32Array(events.length);
  for (let i = 0; i < events.length; i++) {
    const event = events[i]!;
    if (event < 0) continue;
    const { op } = calls[event]!;
    const identity = model.opIdentity === undefined ? event : model.opIdentity(op);
    const number = numbers.getOrInsert(identity, ops.length);
    if (number === ops.length) ops.push(op);
    opOfEvent[i] = number;
  }
  const opEffects = new Uint8Array(ops.length);
  if (model.effect !== undefined) for (let i = 0; i < ops.length; i++) opEffects[i] = EFFECTS[model.effect(ops[i]!)];
  return { ops, opOfEvent, opEffects };
}

/**
 * Computes the total lengths of the per-response lists of open updates and open reads. A call is open at every response
 * from its invocation up to and including its own.
 */
function sizesOf(
  events: readonly number[],
  ranks: readonly number[],
  opOfEvent: Int32Array,
  opEffects: Uint8Array,
): { updates: number; reads: number } {
  let updates = 0;
  let reads = 0;
  let answered = 0;
  for (let i = 0; i < events.length; i++) {
    if (events[i]! < 0) answered++;
    if (events[i]! < 0 || ranks[i]! < 0) continue;
    const answers = ranks[i]! - answered + 1;
    if (opEffects[opOfEvent[i]!] === READS) reads += answers;
    else updates += answers;
  }
  return { updates, reads };
}

function insertSorted(sorted: number[], value: number): void {
  let i = sorted.length;
  sorted.push(value);
  for (; i > 0 && sorted[i - 1]! > value; i--) sorted[i] = sorted[i - 1]!;
  sorted[i] = value;
}
