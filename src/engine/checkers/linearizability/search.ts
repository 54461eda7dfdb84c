import type { SequentialModel } from "../history.ts";
import { BitSets, INLINE_BITS } from "./bit-sets.ts";
import { type IndexedPartition, OVERWRITES, READS, TOTAL } from "./indexed-partition.ts";
import { Lookahead } from "./lookahead.ts";
import type { MemoryBudget } from "./memory.ts";
import { ILLEGAL, TransitionCache } from "./transitions.ts";
import { DOMINATED, FULL, VisitedSet } from "./visited.ts";

/** The result of a search so far. */
export type SearchProgress = "running" | "linearizable" | "notLinearizable" | "outOfMemory";

/**
 * Markers for the search's two choices about the next call in response order, when its effect may already have been
 * overwritten before anyone read it. `UNSEEN`: the call took effect unnoticed. `SEEN`: the call must still take effect,
 * and is tried like any other.
 */
export const UNSEEN = 0x7fffffff;
export const SEEN = 0x7ffffffe;

/**
 * The layout of a frame on the linearizability search's stack: its size, then the offsets of its fields. A frame
 * describes which calls have taken effect and the resulting state (a configuration), and records which next calls were
 * already tried.
 */
const FRAME = 9;
const FRONTIER = 0;
const SETTLED = 1;
const USED = 2;
const STATE = 3;
const STRAYS = 4;
/**
 * The offset of the search stack frame's field that says which call to try next, as an index into the lists of open
 * non-read calls (`problem.updates`). Values past the current list select the unanswered calls (strays).
 */
const CURSOR = 5;
/**
 * The offset of the search stack frame's field that says which group of next calls is being tried. The search tries
 * them in phases, and the field holds one of the `TURN_…` constants.
 */
const TURN = 6;
/**
 * The offset of the search stack frame's field that says whether any read has seen the effect of the last chosen call.
 * If none has, and that call was an unanswered one (a stray) whose overwrite could hide no open call's effect, the
 * field holds the state before it. If none has, and it was another call that is possible in every state, the field is
 * {@link CALL}. Otherwise it is {@link READ}.
 */
const UNREAD = 7;
/**
 * The offset of the search stack frame's field for the choice that led to this frame, not counting reads: an answered
 * call's position in response order, or the bitwise complement of an unanswered call's number. {@link UNSEEN} and
 * {@link SEEN} stand for deciding that a call did, or did not, take effect unnoticed before an overwrite.
 */
const CHOICE = 8;

const READ = -1;
const CALL = -2;

/**
 * The result codes of one attempt to advance the linearizability search: it has pushed a new stack frame, has no choice
 * left to try, has completed a linearization, or has run out of memory.
 */
const PUSHED = 0;
const EXHAUSTED = 1;
const COMPLETE = 2;
const NO_MEMORY = 3;

/**
 * Thresholds that tune the performance of the linearizability search: when sets are stored as bit masks, and when
 * costlier pruning begins. Tests use other values than the defaults.
 */
export interface SearchOptions {
  /**
   * The largest element range for which a set is stored inline as a bit mask. At most {@link INLINE_BITS}; tests use
   * less.
   */
  readonly narrow: number;
  /** After this many dead ends, the search merges states and looks ahead. Before that, it would not be worth the cost. */
  readonly deadEndsEasy: number;
}

export const SEARCH_OPTIONS: SearchOptions = { narrow: INLINE_BITS, deadEndsEasy: 512 };

/** A value for the cursor in a search stack frame that lies past all candidate calls, so that none is left to try. */
const END = 0x7fffffff;

/**
 * The two phases in which the search handles the next call in response order if its effect may already have been
 * overwritten before anyone read it. The search first assumes that it took effect unnoticed, and then tries it like any
 * other call.
 */
const TURN_UNSEEN = 0;
const TURN_SEEN = 1;
/**
 * The two phases in which the search handles the next call in response order if it is a read. The search first tries
 * the calls that make the read's result possible, and then the rest.
 */
const TURN_FITTING = 2;
const TURN_REST = 3;
const TURN_ALL = 4;

/**
 * Searches depth first for a linearization of the calls of one partition. The search can be paused and resumed.
 *
 * A call may take effect once all calls that were answered before its invocation have taken effect (Wing and Gong
 * 1993). The search never visits a configuration twice (Lowe 2017). It also relies on these rules:
 *
 * - **A configuration does not grow with the history.** It consists of the first answered call that must still take
 *   effect (the frontier), the open calls that no longer need to (settled), the unanswered calls that have taken effect
 *   (strays), and the state.
 * - **Reads take effect as soon as they can.** If a read is possible now, but a linearization has other calls before
 *   it, the read can move in front of them. It changes no state, and everything that must precede it already does.
 * - **Effects that are overwritten before anyone reads them are not searched.** When a call overwrites the state, every
 *   open call that is possible in every state could have taken effect unseen just before it. Such calls are *free*:
 *   settled, but not used up, because they may also take effect later, and be seen. When a free call is at the
 *   frontier, the search decides between these two cases. (If the frontier itself could be made free, it is better to
 *   let it take effect just before.)
 * - **A stray need not take effect.** The search skips strays that neither change the state nor make a call free. It
 *   also skips a call after a stray if that call leads to the same state without the stray.
 * - **Fewer used calls are better.** Configurations that differ only in strays and used calls are searched once
 *   ({@link VisitedSet}).
 * - **Among calls with equal operations, the one that was answered first takes effect first**; among strays, the one
 *   that was invoked first. In any linearization, the two could change places.
 *
 * A rule skips a configuration only if the search visits another one that has no more calls left than the skipped one.
 * So if there is a linearization, the search finds one, by induction on the number of calls left.
 */
export class LinearizabilitySearch {
  readonly problem: IndexedPartition;
  private readonly model: SequentialModel<unknown, unknown>;
  private readonly transitions: TransitionCache;
  private readonly memory: MemoryBudget;
  private readonly visited: VisitedSet;
  /**
   * The stores that represent the search's sets of calls as numbers: `windows` for sets of answered calls that are in
   * progress, each identified by its bit position (slot), and `strays` for sets of unanswered calls.
   */
  private readonly windows: BitSets;
  private readonly strays: BitSets;
  /**
   * The lookahead that prunes dead ends. Null until the search has hit many dead ends, or if the model does not support
   * it.
   */
  private lookahead: Lookahead | null = null;
  /** A call that fits into no linearization, and the state that it needs. Null if the search found no such call. */
  refuted: { readonly rank: number; readonly state: unknown } | null = null;
  private readonly deadEndsEasy: number;
  private deadEnds = 0;
  private stack: Int32Array;
  private depth = -1;
  private readonly furthest: number[] = [];
  /**
   * The furthest point that the search has reached, kept for the counterexample: the position in response order of the
   * first call that had not taken effect, and how many of the calls in progress there no longer needed to.
   */
  private bestFrontier = -1;
  private bestSettled = -1;
  /**
   * `bestDepth` is the stack depth of the furthest configuration, or -1 once its choices are copied into `furthest`.
   * `shared` is the number of leading choices in `furthest` that still match the stack.
   */
  private bestDepth = -1;
  private shared = 0;
  /** The number of model steps so far, including those answered from the cache. */
  steps = 0;
  private wideBytes = 0;
  /**
   * The outputs of {@link settle}, which applies all possible reads after a call has taken effect: the first call in
   * response order that is still undecided, the sets of open calls that no longer need to take effect and that have
   * done so, and whether a read took effect.
   */
  private frontier = 0;
  private settled = 0;
  private used = 0;
  private read = false;

  constructor(
    model: SequentialModel<unknown, unknown>,
    problem: IndexedPartition,
    memory: MemoryBudget,
    { narrow, deadEndsEasy } = SEARCH_OPTIONS,
  ) {
    this.model = model;
    this.problem = problem;
    this.memory = memory;
    this.deadEndsEasy = deadEndsEasy;
    this.transitions = new TransitionCache(model, problem.ops, problem.opEffects, memory);
    this.windows = new BitSets(problem.slots, narrow);
    this.strays = new BitSets(problem.strayCallOf.length, narrow);
    this.visited = new VisitedSet(memory, this.windows, this.strays, problem.ranks * 2);
    this.stack = new Int32Array(FRAME * 64);
  }

  /**
   * Whether the search has used lookahead to prune configurations. If so, {@link way} may not return the longest valid
   * order.
   */
  get lookedAhead(): boolean {
    return this.lookahead !== null;
  }

  /**
   * Returns the longest partial linearization that the search has reached, for the counterexample: the calls that it
   * chose (encoded as in {@link CHOICE}), and the position in response order of the first call that had not taken
   * effect.
   */
  way(): { readonly choices: readonly number[]; readonly frontier: number } {
    this.keepFurthest();
    return { choices: this.furthest, frontier: this.bestFrontier };
  }

  /** Continues the search for about this many steps. */
  run(stepsMax: number): SearchProgress {
    const progress = this.search(this.steps + stepsMax);
    const wideBytes = this.windows.bytes + this.strays.bytes;
    const enough = this.memory.take(wideBytes - this.wideBytes) && !this.transitions.full;
    if (enough) this.wideBytes = wideBytes;
    return progress === "running" && !enough ? "outOfMemory" : progress;
  }

  /** Gives the memory back to the budget. */
  release(): void {
    this.visited.release();
    this.transitions.release();
    this.memory.give(this.stack.byteLength + this.wideBytes);
    this.stack = new Int32Array(0);
  }

  private search(stepsEnd: number): SearchProgress {
    const { ranks } = this.problem;
    if (this.depth < 0 && this.steps === 0) {
      this.settle(0, 0, 0, 0);
      if (this.frontier === ranks) return "linearizable";
      this.push(0, 0, READ, SEEN);
    }
    while (this.depth >= 0) {
      if (this.steps >= stepsEnd) return "running";
      const top = this.depth * FRAME;
      const tried = this.stack[top + TURN]! <= TURN_SEEN ? this.decideFree(top) : this.tryNext(top);
      if (tried === PUSHED) continue;
      if (tried === COMPLETE) return "linearizable";
      if (tried === NO_MEMORY) return "outOfMemory";
      this.keepFurthest();
      if (this.deadEnds++ === this.deadEndsEasy) {
        this.transitions.mergeStates();
        if (this.lookAhead()) return "notLinearizable";
      }
      this.depth--;
      if (this.shared > this.depth) this.shared = Math.max(this.depth, 0);
    }
    return "notLinearizable";
  }

  /**
   * Advances the search from the stack frame at offset `top`, by letting the next untried call take effect and pushing
   * the resulting frame. Used when the earliest remaining call in response order must still take effect. Returns a
   * result code such as `PUSHED` or `EXHAUSTED`.
   */
  private tryNext(top: number): number {
    const { problem, transitions, windows, strays: straySets, stack } = this;
    const { opOf, slotOf, opEffects, updates, updateStart, twins, strayOpOf, strayTwins, straysAt } = problem;
    const frontier = stack[top + FRONTIER]!;
    const settled = stack[top + SETTLED]!;
    const used = stack[top + USED]!;
    const state = stack[top + STATE]!;
    const strays = stack[top + STRAYS]!;
    const unread = stack[top + UNREAD]!;
    const updatesEnd = updateStart[frontier + 1]!;
    const end = updatesEnd + straysAt[frontier]!;
    let turn = stack[top + TURN]!;
    let cursor = stack[top + CURSOR]!;
    for (;;) {
      if (cursor >= end) {
        if (turn !== TURN_FITTING) return EXHAUSTED;
        stack[top + TURN] = turn = TURN_REST;
        cursor = updateStart[frontier]!;
        continue;
      }
      let op: number;
      let rank = -1;
      let stray = -1;
      if (cursor < updatesEnd) {
        rank = updates[cursor]!;
        const twin = twins[cursor++]!;
        if (windows.has(used, slotOf[rank]!)) continue;
        if (twin >= 0 && this.twinWaits(twin, settled, used, windows.has(settled, slotOf[rank]!))) continue;
        op = opOf[rank]!;
      } else {
        stray = cursor++ - updatesEnd;
        if (straySets.has(strays, stray)) continue;
        const twin = strayTwins[stray]!;
        if (twin >= 0 && !straySets.has(strays, twin)) continue;
        op = strayOpOf[stray]!;
      }
      this.steps++;
      const overwrites = opEffects[op] === OVERWRITES;
      if (overwrites && unread !== READ) continue;
      const next = transitions.next(state, op);
      if (next === ILLEGAL) continue;
      if (unread >= 0 && transitions.next(unread, op) === next) continue;
      if (turn !== TURN_ALL) {
        const fits = transitions.next(next, opOf[frontier]!) !== ILLEGAL;
        if (fits !== (turn === TURN_FITTING)) continue;
      }
      const slot = rank >= 0 ? slotOf[rank]! : -1;
      let nextSettled = overwrites ? this.free(settled, frontier) : settled;
      let nextUsed = used;
      if (rank === frontier) {
        if (overwrites) nextSettled = windows.remove(nextSettled, slot);
      } else {
        if (overwrites) nextSettled = windows.remove(nextSettled, slotOf[frontier]!);
        if (rank >= 0) {
          nextSettled = windows.add(nextSettled, slot);
          nextUsed = windows.add(used, slot);
        }
      }
      const frees = overwrites && nextSettled !== settled;
      if (stray >= 0 && next === state && !frees) continue;
      this.settle(rank === frontier ? frontier + 1 : frontier, nextSettled, nextUsed, next);
      if (this.frontier === problem.ranks) return COMPLETE;
      let nextUnread = READ;
      if (this.frontier === frontier && !this.read) {
        nextUnread = stray >= 0 && !frees ? state : opEffects[op]! >= TOTAL ? CALL : READ;
        // Prune a dead end: the search never overwrites an unread effect, and all remaining candidates would overwrite
        // it.
        if (nextUnread !== READ && problem.modifiersAt[frontier] === 0 && !this.isFurther()) continue;
      }
      const nextStrays = stray >= 0 ? straySets.add(strays, stray) : strays;
      if (this.isHopeless(next, nextStrays)) continue;
      const added = this.visited.add(this.frontier, this.settled, this.used, next, nextStrays);
      if (added === DOMINATED) continue;
      stack[top + CURSOR] = cursor;
      if (added === FULL || !this.push(next, nextStrays, nextUnread, rank >= 0 ? rank : ~stray)) return NO_MEMORY;
      return PUSHED;
    }
  }

  /**
   * Advances the search from a stack frame whose next call in response order may already have taken effect unnoticed,
   * before an overwrite. Pushes the next untried alternative: first that the call did so, and then that it did not.
   */
  private decideFree(top: number): number {
    const { stack, problem } = this;
    const frontier = stack[top + FRONTIER]!;
    const settled = this.windows.remove(stack[top + SETTLED]!, problem.slotOf[frontier]!);
    const used = stack[top + USED]!;
    const state = stack[top + STATE]!;
    const strays = stack[top + STRAYS]!;
    for (let turn = stack[top + TURN]!; turn <= TURN_SEEN; turn++) {
      stack[top + TURN] = turn === TURN_UNSEEN ? TURN_SEEN : TURN_ALL;
      this.steps++;
      if (turn === TURN_UNSEEN) this.settle(frontier + 1, settled, used, state);
      else {
        this.frontier = frontier;
        this.settled = settled;
        this.used = used;
        stack[top + CURSOR] = END;
      }
      if (this.frontier === problem.ranks) return COMPLETE;
      if (this.isHopeless(state, strays)) continue;
      const added = this.visited.add(this.frontier, this.settled, this.used, state, strays);
      if (added === DOMINATED) continue;
      if (added === FULL) return NO_MEMORY;
      return this.push(state, strays, READ, turn === TURN_UNSEEN ? UNSEEN : SEEN) ? PUSHED : NO_MEMORY;
    }
    return EXHAUSTED;
  }

  /**
   * Enables lookahead, if the model supports it. Returns true if the lookahead immediately proves that there is no
   * linearization.
   */
  private lookAhead(): boolean {
    const { model, problem, transitions, windows, strays } = this;
    if (model.needs === undefined || model.mayMake === undefined) return false;
    this.lookahead = new Lookahead(model, problem, transitions, windows, strays);
    this.refuted = this.lookahead.refuted();
    return this.refuted !== null;
  }

  /**
   * Whether looking at upcoming calls proves that the partial linearization just computed by `settle` cannot be
   * completed. Returns false if it got further than all earlier ones, because the counterexample needs it.
   */
  private isHopeless(state: number, strays: number): boolean {
    return (
      this.lookahead?.isHopeless(this.frontier, this.settled, this.used, state, strays) === true && !this.isFurther()
    );
  }

  /**
   * Returns the set `settled`, of the calls in progress that no longer need to take effect, extended by all those that
   * are possible in every state. After an overwrite, those calls may have taken effect unnoticed just before it.
   */
  private free(settled: number, frontier: number): number {
    const { problem, windows } = this;
    if (windows.narrow) return settled | problem.totals[frontier]!;
    const { updates, updateStart, opEffects, opOf, slotOf } = problem;
    let freed = settled;
    for (let i = updateStart[frontier]!; i < updateStart[frontier + 1]!; i++) {
      const rank = updates[i]!;
      if (opEffects[opOf[rank]!]! >= TOTAL) freed = windows.add(freed, slotOf[rank]!);
    }
    return freed;
  }

  /**
   * Linearizes all reads in progress that are possible in the new state. Then advances the frontier, a position in
   * response order, to the first call that has not taken effect or may only have done so unnoticed. Stores the result
   * in the fields `frontier`, `settled`, `used` and `read`.
   */
  private settle(frontier: number, settled: number, used: number, state: number): void {
    const { transitions, windows } = this;
    const { ranks, opOf, opEffects, slotOf, reads, readStart, invokedBefore, invokedBeforeReturn } = this.problem;
    let invokedFrom = 0;
    this.read = false;
    while (frontier < ranks) {
      const slot = slotOf[frontier]!;
      if (windows.has(settled, slot)) {
        const isUsed = windows.has(used, slot);
        if (isUsed || opEffects[opOf[frontier]!] === READS) {
          settled = windows.remove(settled, slot);
          if (isUsed) used = windows.remove(used, slot);
          frontier++;
          continue;
        }
      }
      let done = true;
      const start = readStart[frontier]!;
      // Iterate backwards and stop early, because reads that were open at an earlier frontier were already tried in
      // this state.
      for (let i = readStart[frontier + 1]! - 1; i >= start; i--) {
        const rank = reads[i]!;
        if (invokedBefore[rank]! < invokedFrom) break;
        const readSlot = slotOf[rank]!;
        if (windows.has(settled, readSlot) || transitions.next(state, opOf[rank]!) === ILLEGAL) continue;
        settled = windows.add(settled, readSlot);
        this.read = true;
        if (rank === frontier) done = false;
      }
      if (done) break;
      invokedFrom = invokedBeforeReturn[frontier]!;
    }
    this.frontier = frontier;
    this.settled = settled;
    this.used = used;
  }

  /**
   * Whether a call must wait for another open call that has an equal operation and is answered earlier. Equal
   * operations are only tried in response order.
   *
   * @param free Whether the call itself no longer needs to take effect, because an overwrite may have hidden its
   *   effect.
   */
  private twinWaits(twin: number, settled: number, used: number, free: boolean): boolean {
    const { slotOf, updates, twins } = this.problem;
    for (let place = twin; place >= 0; place = twins[place]!) {
      const slot = slotOf[updates[place]!]!;
      // A call that must still take effect does not wait for an equal call that is free, and so need not take effect.
      if (!this.windows.has(used, slot) && (free || !this.windows.has(settled, slot))) return true;
    }
    return false;
  }

  /** Whether the configuration just computed by `settle` has linearized more of the history than any earlier one. */
  private isFurther(): boolean {
    if (this.frontier !== this.bestFrontier) return this.frontier > this.bestFrontier;
    return this.windows.size(this.settled) > this.bestSettled;
  }

  /** Pushes the configuration just computed by `settle` onto the stack. Returns false if there is not enough memory. */
  private push(state: number, strays: number, unread: number, choice: number): boolean {
    const { problem, frontier } = this;
    this.depth++;
    const top = this.depth * FRAME;
    if (top === this.stack.length) {
      if (!this.memory.take(this.stack.byteLength)) return false;
      const grown = new Int32Array(this.stack.length * 2);
      grown.set(this.stack);
      this.stack = grown;
    }
    const { stack } = this;
    stack[top + FRONTIER] = frontier;
    stack[top + SETTLED] = this.settled;
    stack[top + USED] = this.used;
    stack[top + STATE] = state;
    stack[top + STRAYS] = strays;
    stack[top + CURSOR] = problem.updateStart[frontier]!;
    if (this.windows.has(this.settled, problem.slotOf[frontier]!)) stack[top + TURN] = TURN_UNSEEN;
    else stack[top + TURN] = problem.opEffects[problem.opOf[frontier]!] === READS ? TURN_FITTING : TURN_ALL;
    stack[top + UNREAD] = unread;
    stack[top + CHOICE] = choice;
    if (this.isFurther()) {
      this.bestFrontier = frontier;
      this.bestSettled = this.windows.size(this.settled);
      this.bestDepth = this.depth;
    }
    return true;
  }

  /**
   * Saves the sequence of calls in the longest partial linearization found so far, because backtracking is about to
   * remove it from the search stack.
   */
  private keepFurthest(): void {
    if (this.bestDepth < 0) return;
    const { stack, furthest } = this;
    furthest.length = Math.min(furthest.length, this.shared);
    for (let depth = furthest.length + 1; depth <= this.bestDepth; depth++)
      furthest.push(stack[depth * FRAME + CHOICE]!);
    this.shared = furthest.length;
    this.bestDepth = -1;
  }
}
