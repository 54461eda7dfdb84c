import type { Path } from "./counterexample.ts";
import { growingField } from "./growth.ts";
import type { CandidateViolation, Judge } from "./judge.ts";
import type { Local, Outcome, Stimulus } from "./processes.ts";
import { COLUMN, inboxColumn, isSilent, type Move, type StateSpace } from "./state-space.ts";
import type { StateStore } from "./state-store.ts";
import type { Swap, Symmetry } from "./symmetry.ts";
import { SearchRestart, SearchStop } from "./types.ts";

/** The services that a search gets from its caller. */
export interface SearchContext {
  readonly judge: Judge;
  /** Runs a path in the simulator, and returns whether it violates a property there. */
  confirm(path: Path): boolean;
  /** If set, gets each candidate violation instead of the simulator. It returns whether the search ends. */
  readonly collect: ((candidate: CandidateViolation, path: Path) => boolean) | null;
  /** Whether some path has reached a `sometimes` property in the simulator. */
  isReached(this: void, id: string): boolean;
  /** Called for a candidate violation that the simulator has not confirmed. */
  doubt(candidate: CandidateViolation): void;
  /**
   * Called often. It throws {@link SearchStop} when the time or the memory is used up.
   *
   * @param more the number of states beside those of the safety search
   */
  poll(more?: number): void;
}

/** The id under which an exception in a step is suspected. */
export const EXCEPTION = "";

/** A search whose shortest paths get longer than this is taken to be endless. */
const DEPTH_MAX = 5000;
/** The number of states between two paths that are shown to the monitors with a memory. */
const SAMPLE_EVERY = 32;
/** The number of unconfirmed violations of a property after which no more are tried. */
const DOUBTS_MAX = 50;
/** The same limit for the paths to a `sometimes` property. */
const REACH_DOUBTS_MAX = 500;
/** How often a field must have grown on a path to be named as the cause of a search that does not end. */
const GROWTHS_MIN = 7;
const INPUTS: readonly Stimulus["kind"][] = ["message", "timer", "request"];
const SLEEP_CHUNK_BITS = 14;
const SLEEP_CHUNK = 1 << 14;

/**
 * A breadth-first search of all states, which checks the safety properties in each.
 *
 * It uses sleep sets (Godefroid 1996), a partial-order reduction that skips transitions but no state, and so is sound
 * for conditions on all processes. A state is first reached by the path that is the smallest in the order of processes.
 * In such a path, no step follows an independent step of a later process, so those steps need not be tried.
 */
export class SafetySearch {
  transitions = 0;
  depth = 0;
  /** The number of stored states that lie outside the constraint. */
  beyondConstraint = 0;
  /** Whether some process has reacted to a message, a timer or a request. */
  hasReaction = false;
  hasDelivery = false;
  readonly space: StateSpace;
  readonly store: StateStore;
  readonly #symmetry: Symmetry | null;
  readonly #context: SearchContext;
  readonly #hasSleepSets: boolean;
  /** For each state that has yet to be expanded, the processes that are asleep in it. */
  readonly #asleep: (Int32Array | null)[] = [];
  readonly #scratch: Int32Array;
  /** The moves from the present state that the simulator must run. Those without a candidate violation are samples. */
  readonly #toRun: { readonly move: Move; readonly candidate: CandidateViolation | null }[] = [];
  readonly #doubts = new Map<string, number>();
  /** For each process, the highest id of a state that a sample has shown. Null if no monitor needs samples. */
  readonly #sampled: number[] | null;
  #sampledAt = -SAMPLE_EVERY;
  #at = 0;
  #asleepNow = 0;

  constructor(space: StateSpace, store: StateStore, symmetry: Symmetry | null, context: SearchContext) {
    const { row, boots } = space.initial(0);
    this.space = space;
    this.store = store;
    this.#symmetry = symmetry;
    this.#context = context;
    this.#hasSleepSets =
      symmetry === null &&
      space.rules.zones === null &&
      space.rules.folds === null &&
      space.rules.tracks.length === 0 &&
      !context.judge.hasConstraint &&
      !space.rules.restartsAtOnce &&
      !space.rules.hasAllSteps &&
      space.rules.bounds.messages === "unlimited" &&
      space.count < 32;
    this.#scratch = new Int32Array(space.columns);
    this.#sampled = context.judge.unjudged.size > 0 ? boots.map(({ outcome }) => outcome.next.id) : null;
    symmetry?.checkInitial(row);
  }

  /** Stores and checks the initial states. Returns true at a violation. */
  #start(): boolean {
    const { store, space } = this;
    const { judge, poll, confirm, doubt } = this.#context;
    for (let number = 0, count = space.initialCount; number < count; number++) {
      if (number % 256 === 255) poll();
      const { row, boots } = space.initial(number);
      const failure = boots.find(({ outcome }) => outcome.failure !== null)?.outcome.failure;
      if (!failure) store.add(this.#normalized(row), -1 - number);
      const candidate = failure
        ? { property: EXCEPTION, explanation: failure }
        : (space.candidateIn(row) ?? this.#check(row));
      if (count > 1 && (candidate !== null || judge.newlyReached.splice(0).length > 0) && confirm({ boots, moves: [] }))
        return true;
      if (candidate !== null) doubt(candidate);
    }
    return false;
  }

  /** Returns true at the first violation that the simulator confirms, and false once all states are explored. */
  run(): boolean {
    const { store, space } = this;
    if (this.#start()) return true;
    for (let levelEnd = store.size; this.#at < store.size; this.#at++) {
      const at = this.#at;
      if (at === levelEnd) {
        levelEnd = store.size;
        if (++this.depth > DEPTH_MAX) throw new SearchStop("endless");
      }
      if (at % 256 === 0) this.#context.poll();
      this.#asleepNow = this.#asleep[at >>> SLEEP_CHUNK_BITS]?.[at & (SLEEP_CHUNK - 1)] ?? 0;
      if ((at & (SLEEP_CHUNK - 1)) === SLEEP_CHUNK - 1) this.#asleep[at >>> SLEEP_CHUNK_BITS] = null;
      const row = store.load(at);
      if (this.#context.judge.isInScope(space, row)) space.expand(row, this.#asleepNow, this.#visit);
      else this.beyondConstraint++;
      if (this.#toRun.length > 0 && this.#runInSimulator()) return true;
    }
    this.#symmetry?.checkAllSteps(() => this.#context.poll());
    return false;
  }

  readonly #visit = (next: Int32Array, local: Local, stimulus: Stimulus, outcome: Outcome): void => {
    const { store } = this;
    this.transitions++;
    this.hasDelivery ||= stimulus.kind === "message";
    this.hasReaction ||= local.state !== null && outcome !== local.idle && INPUTS.includes(stimulus.kind);
    let candidate = this.space.candidateIn(next);
    if (outcome.failure !== null) candidate = { property: EXCEPTION, explanation: outcome.failure };
    else if (candidate === null) {
      const index = store.size;
      const isNew = store.add(this.#symmetry === null ? next : this.#normalized(next), this.#at) === index;
      if (isNew && this.#hasSleepSets) this.#setAsleep(index, next, local, stimulus, outcome);
      if (outcome.replies.length > 0 && outcome.crash === null)
        candidate = this.#checkBeforeReplies(next, stimulus, outcome);
      const isSame = outcome.next.state === local.state && next[COLUMN.history] === store.row[COLUMN.history];
      const { hasAllSteps } = this.space.rules;
      if (hasAllSteps ? this.#isEvaluated(next, stimulus, outcome) : isNew && !isSame) candidate ??= this.#check(next);
    }
    const isReach = this.#context.judge.newlyReached.length > 0;
    if (candidate !== null || isReach || (this.#sampled !== null && this.#isSample(outcome.next)))
      this.#toRun.push({ move: { local, stimulus, outcome }, candidate });
  };

  /** Whether a run evaluates conditions after a move. It does so after a step, and when a client's call ends. */
  #isEvaluated(next: Int32Array, stimulus: Stimulus, outcome: Outcome): boolean {
    const { kind } = stimulus;
    if (kind === "wait" || kind === "reset" || isSilent(stimulus)) return false;
    if (outcome.next.state !== null) return true;
    if (outcome.crash === null) return kind === "request";
    if (next[COLUMN.history] === this.store.row[COLUMN.history]) return false;
    const { steps } = this.space.historyOf(next)!;
    return steps.at(-1)!.some((event) => event.kind === "broken");
  }

  #normalized(row: Int32Array, applied?: Swap[]): Int32Array {
    this.#scratch.set(row);
    this.#symmetry?.normalize(this.#scratch, applied);
    return this.#scratch;
  }

  #check(row: Int32Array): CandidateViolation | null {
    const { judge } = this.#context;
    if (!judge.hasConditions) return null;
    const candidate = judge.check(this.space, row);
    if (candidate === null) this.#symmetry?.safe.check(row, (image) => judge.check(this.space, image));
    return candidate;
  }

  /** A run evaluates conditions after a step, and again after each of its replies. This checks all but the last. */
  #checkBeforeReplies(next: Int32Array, stimulus: Stimulus, outcome: Outcome): CandidateViolation | null {
    const { space, store } = this;
    for (let count = 0; count < outcome.replies.length; count++) {
      const history = space.rules.histories!.within(space.historyOf(store.row)!, { stimulus, outcome }, count);
      const candidate = this.#check(next.with(COLUMN.history, history.id));
      if (candidate !== null) return candidate;
    }
    return null;
  }

  #setAsleep(index: number, next: Int32Array, local: Local, stimulus: Stimulus, outcome: Outcome): void {
    if (!this.space.isOrdinary(stimulus, local, outcome)) return;
    const own = 1 << local.process;
    let asleep = (this.#asleepNow | (own - 1)) & ~own;
    for (const { to } of outcome.batches)
      if (next[inboxColumn(to)] !== this.store.row[inboxColumn(to)]) asleep &= ~(1 << to);
    const chunk = index >>> SLEEP_CHUNK_BITS;
    this.#asleep[chunk] ??= new Int32Array(SLEEP_CHUNK);
    this.#asleep[chunk][index & (SLEEP_CHUNK - 1)] = asleep;
  }

  #isSample({ id, process }: Local): boolean {
    if (id <= this.#sampled![process]! || this.store.size < this.#sampledAt + Math.min(SAMPLE_EVERY, this.#at >> 6))
      return false;
    this.#sampled![process] = id;
    this.#sampledAt = this.store.size;
    return true;
  }

  #runInSimulator(): boolean {
    for (const { move, candidate } of this.#toRun.splice(0)) {
      const doubts = candidate === null ? 0 : (this.#doubts.get(candidate.property) ?? 0);
      if (doubts >= DOUBTS_MAX) continue;
      const { boots, moves } = this.pathTo(this.#at);
      const path = { boots, moves: isSilent(move.stimulus) ? moves : [...moves, move] };
      if (candidate !== null && this.#context.collect !== null) {
        if (this.#context.collect(candidate, path)) return true;
        continue;
      }
      if (this.#context.confirm(path)) return true;
      if (candidate === null) continue;
      if (move.outcome.crash !== null && !this.space.rules.hasAllSteps && this.space.rules.folds === null)
        throw new SearchRestart({ hasAllSteps: true, hasHistory: true });
      this.#doubts.set(candidate.property, doubts + 1);
      this.#context.doubt(candidate);
    }
    const { judge, isReached } = this.#context;
    for (const id of judge.newlyReached.splice(0)) {
      if (isReached(id)) continue;
      // The path needs timers in an order that their durations rule out. Another path may not.
      const doubts = (this.#doubts.get(id) ?? 0) + 1;
      this.#doubts.set(id, doubts);
      if (doubts < REACH_DOUBTS_MAX) judge.forgetReach(id);
    }
    return false;
  }

  /** Returns a shortest path to a state. States keep only their parent, so each move is found again by expanding that. */
  pathTo(index: number): Path {
    const { store, space } = this;
    const chain = chainTo(store, index);
    const { row, boots } = space.initial(-1 - store.parentOf(chain[0]!));
    let moves = [...boots];
    const apply = (swaps: readonly Swap[]) => {
      for (const swap of swaps) moves = moves.map((move) => swap.move(move));
    };
    const atStart: Swap[] = [];
    this.#normalized(row, atStart);
    apply(atStart);
    for (let i = 1; i < chain.length; i++) {
      const wanted = store.load(chain[i]!).slice();
      let isFound = false;
      space.expand(store.load(chain[i - 1]!), 0, (next, local, stimulus, outcome) => {
        const applied: Swap[] = [];
        if (isFound || outcome.failure !== null || !isSameRow(this.#normalized(next, applied), wanted)) return;
        isFound = true;
        if (!isSilent(stimulus)) moves.push({ local, stimulus, outcome });
        apply(applied);
      });
    }
    return { boots: moves.splice(0, boots.length).sort((a, b) => a.local.process - b.local.process), moves };
  }

  /** Names the part of the state that has grown most often on the way to the latest state, or returns null. */
  growingPart(ids: readonly string[]): string | null {
    return growingPartOf(this.space, this.store, this.store.size - 1, ids, GROWTHS_MIN);
  }
}

/** Returns the indexes of the states from a root of a store to one of its states. A root has a negative parent. */
export function chainTo(store: StateStore, index: number): readonly number[] {
  const chain: number[] = [];
  for (let at = index; at >= 0; at = store.parentOf(at)) chain.push(at);
  return chain.reverse();
}

function isSameRow(one: Int32Array, other: Int32Array): boolean {
  return one.every((value, i) => value === other[i]);
}

export function growingPartOf(
  space: StateSpace,
  store: StateStore,
  index: number,
  ids: readonly string[],
  timesMin: number,
): string | null {
  const rows = chainTo(store, index)
    .slice(-1000)
    .map((at) => store.load(at).slice());
  const fields = ids.flatMap((id, process) => {
    const stages = rows.map((row) => ({
      local: space.localOf(row, process),
      messages: space.inboxOf(row, process).messages,
    }));
    return growingField(id, stages) ?? [];
  });
  return fields.filter(({ times }) => times >= timesMin).sort((a, b) => b.times - a.times)[0]?.field ?? null;
}
