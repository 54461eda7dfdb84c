import { countUpTo } from "../../simulator/collections.ts";
import type { SequentialModel } from "../history.ts";
import type { BitSets } from "./bit-sets.ts";
import { type IndexedPartition, OVERWRITES, READS } from "./indexed-partition.ts";
import type { TransitionCache } from "./transitions.ts";

/**
 * How many upcoming calls the linearizability search examines to detect a dead end early. Only calls that are possible
 * in just one state count, such as reads with a known result.
 */
const AHEAD = 24;
/** The number (id) of the model's initial state in the table of states. */
const INITIAL = 0;
const NONE = 0x7fffffff;

/**
 * Detects search configurations that are dead ends: an upcoming call needs a state other than the current one, and no
 * remaining call can produce that state. Relies on the model's `needs` and `mayMake`.
 */
export class Lookahead {
  private readonly model: SequentialModel<unknown, unknown>;
  private readonly problem: IndexedPartition;
  private readonly transitions: TransitionCache;
  private readonly windows: BitSets;
  private readonly strays: BitSets;
  /** For each operation, the number of the only state in which it is possible, or -1 if there are several. */
  private readonly needOf: Int32Array;
  /**
   * `needy` lists the answered calls that are possible in only one state, such as reads, each by its rank (position in
   * response order). `needyBefore[rank]` counts those with a lower rank.
   */
  private readonly needy: Int32Array;
  private readonly needyBefore: Int32Array;
  /**
   * `updates` lists all answered calls other than reads in order of invocation, each by its rank (position in response
   * order). `updatesBefore[rank]` counts those invoked before the response of that rank.
   */
  private readonly updates: Int32Array;
  private readonly updatesBefore: Int32Array;
  /**
   * For each call that needs one specific state (the entries of `needy`), a cache of the call last found to produce
   * that state. An answered call is stored as its position in response order, and an unanswered one as the bitwise
   * complement of its number.
   */
  private readonly makers: Int32Array;

  constructor(
    model: SequentialModel<unknown, unknown>,
    problem: IndexedPartition,
    transitions: TransitionCache,
    windows: BitSets,
    strays: BitSets,
  ) {
    this.model = model;
    this.problem = problem;
    this.transitions = transitions;
    this.windows = windows;
    this.strays = strays;
    const { ranks, ops, opOf, opEffects, invokedBefore, invokedBeforeReturn, strayCallOf } = problem;
    this.needOf = new Int32Array(ops.length).fill(-1);
    this.needyBefore = new Int32Array(ranks + 1);
    const needy: number[] = [];
    for (let rank = 0; rank < ranks; rank++) {
      this.needyBefore[rank] = needy.length;
      const op = opOf[rank]!;
      const needed = model.needs!(ops[op]);
      if (needed === undefined) continue;
      this.needOf[op] = transitions.numberOf(needed);
      needy.push(rank);
    }
    this.needyBefore[ranks] = needy.length;
    this.needy = Int32Array.from(needy);
    this.makers = new Int32Array(needy.length).fill(NONE);
    const rankOfInvocation = new Int32Array(ranks + strayCallOf.length).fill(-1);
    for (let rank = 0; rank < ranks; rank++)
      if (opEffects[opOf[rank]!] !== READS) rankOfInvocation[invokedBefore[rank]!] = rank;
    this.updates = rankOfInvocation.filter((rank) => rank >= 0);
    const before = new Int32Array(rankOfInvocation.length + 1);
    for (let i = 0; i < rankOfInvocation.length; i++) before[i + 1] = before[i]! + (rankOfInvocation[i]! >= 0 ? 1 : 0);
    this.updatesBefore = invokedBeforeReturn.map((count) => before[count]!);
  }

  /**
   * Looks for a call that fits into no linearization, and returns it with the state that it needs. Returns null if it
   * finds none, although one may still exist.
   *
   * Some call must produce the needed state, and no other call may overwrite it with a different state before the call
   * takes effect. So the producer must be answered after the invocation of the latest such overwrite that ended before
   * the call began, and must be invoked before the call is answered.
   */
  refuted(): { readonly rank: number; readonly state: unknown } | null {
    const latest = this.latestOverwrites();
    for (const rank of this.needy) {
      const need = this.needOf[this.problem.opOf[rank]!]!;
      const before = 2 * this.answersBefore(rank);
      const other = this.writtenBy(latest[before]!) === need ? latest[before + 1]! : latest[before]!;
      if (other < 0 && need === INITIAL) continue;
      const frontier = other < 0 ? 0 : this.answersBefore(other);
      if (this.findMaker(rank, need, frontier, 0, 0) === NONE) return { rank, state: this.transitions.stateOf(need) };
    }
    return null;
  }

  /**
   * Returns, for each answered call, two of the state-overwriting calls that were answered earlier: the one invoked
   * last, and the last-invoked one that writes a different state from that one. Calls are identified by their position
   * in response order, and -1 means that there is no such call.
   */
  private latestOverwrites(): Int32Array {
    const { ranks, opOf, opEffects, invokedBefore } = this.problem;
    const latest = new Int32Array(2 * (ranks + 1)).fill(-1);
    let first = -1;
    let second = -1;
    const later = (a: number, b: number) => b < 0 || invokedBefore[a]! > invokedBefore[b]!;
    for (let rank = 0; rank < ranks; rank++) {
      if (opEffects[opOf[rank]!] === OVERWRITES) {
        const same = first >= 0 && this.writtenBy(rank) === this.writtenBy(first);
        if (later(rank, first)) {
          if (!same) second = first;
          first = rank;
        } else if (!same && later(rank, second)) second = rank;
      }
      latest[2 * rank + 2] = first;
      latest[2 * rank + 3] = second;
    }
    return latest;
  }

  /** Returns the number of the state that an overwriting call produces, or -1 if `rank` is negative (no call). */
  private writtenBy(rank: number): number {
    return rank < 0 ? -1 : this.transitions.next(INITIAL, this.problem.opOf[rank]!);
  }

  /** How many calls were answered before this one was invoked. */
  private answersBefore(rank: number): number {
    const { invokedBefore, invokedBeforeReturn } = this.problem;
    return countUpTo(invokedBeforeReturn, invokedBefore[rank]!, Number);
  }

  /**
   * Returns true if a partial linearization (a search configuration) certainly cannot be completed, because an upcoming
   * call needs a state that no remaining call can produce. False means that it still might be.
   */
  isHopeless(frontier: number, settled: number, used: number, state: number, strays: number): boolean {
    const { problem, needy, needOf } = this;
    const { opOf, slotOf, invokedBefore, invokedBeforeReturn } = problem;
    const invoked = invokedBeforeReturn[frontier]!;
    const start = this.needyBefore[frontier]!;
    const end = Math.min(needy.length, start + AHEAD);
    for (let i = start; i < end; i++) {
      const rank = needy[i]!;
      const need = needOf[opOf[rank]!]!;
      if (need === state || (invokedBefore[rank]! < invoked && this.windows.has(settled, slotOf[rank]!))) continue;
      const maker = this.makers[i]!;
      if (maker !== NONE && this.isLeft(maker, frontier, used, strays)) continue;
      const found = this.findMaker(rank, need, frontier, used, strays);
      if (found === NONE) return true;
      this.makers[i] = found;
    }
    return false;
  }

  /**
   * Whether the call `maker` can still take effect, given the calls that the search has already placed. `maker` is an
   * answered call's position in response order, or the bitwise complement of an unanswered call's number.
   */
  private isLeft(maker: number, frontier: number, used: number, strays: number): boolean {
    const { invokedBefore, invokedBeforeReturn, slotOf } = this.problem;
    if (maker < 0) return !this.strays.has(strays, ~maker);
    if (maker < frontier) return false;
    return invokedBefore[maker]! >= invokedBeforeReturn[frontier]! || !this.windows.has(used, slotOf[maker]!);
  }

  private findMaker(rank: number, need: number, frontier: number, used: number, strays: number): number {
    const { model, problem } = this;
    const { ops, opOf, slotOf, strayOpOf, straysAt, updates, updateStart } = problem;
    const state = this.transitions.stateOf(need);
    for (let i = updateStart[frontier]!; i < updateStart[frontier + 1]!; i++) {
      const maker = updates[i]!;
      if (maker === rank || this.windows.has(used, slotOf[maker]!)) continue;
      if (model.mayMake!(ops[opOf[maker]!], state)) return maker;
    }
    for (let i = this.updatesBefore[frontier]!; i < this.updatesBefore[rank]!; i++) {
      const maker = this.updates[i]!;
      if (maker !== rank && model.mayMake!(ops[opOf[maker]!], state)) return maker;
    }
    for (let stray = straysAt[rank]! - 1; stray >= 0; stray--)
      if (!this.strays.has(strays, stray) && model.mayMake!(ops[strayOpOf[stray]!], state)) return ~stray;
    return NONE;
  }
}
