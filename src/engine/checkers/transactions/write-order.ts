import type { SearchBounds } from "../history.ts";
import type { Graph } from "./graph.ts";
import type { TransactionLog } from "./log.ts";
import type { Conflict, VersionOrderChoice } from "./proof.ts";
import { CommitSchedule, type SearchedLevel, type VersionPair } from "./schedule.ts";

/**
 * The result of searching for an order of the writes that satisfies an isolation level. `refuted` means that no order
 * does: its conflict depends on no guess.
 */
export type WriteOrderResult =
  | { readonly kind: "found" }
  | { readonly kind: "refuted"; readonly conflict: Conflict }
  | { readonly kind: "unknown"; readonly reason: string };

type Bounds = Pick<SearchBounds, "stepsMax" | "expired">;

/**
 * The number of conflicts after which a search gives up, plus one more for each write. This bounds the memory that
 * their proofs use.
 */
const CONFLICTS_MAX = 500_000;
/**
 * The number of steps after which the search for an order of the writes checks again whether its time limit has passed,
 * by calling `expired`.
 */
const STEPS_PER_TIME_CHECK = 1 << 16;

/**
 * Searches for an order of the writes to each key under which a history satisfies an isolation level.
 *
 * The problem is NP-complete (Papadimitriou 1979), but few pairs of writes matter in real histories. The search begins
 * with a schedule that respects the known dependencies, and orders only the pairs that this schedule violates. If one
 * order of a pair creates a cycle, the search takes the other. Otherwise it guesses from real-time order. A conflict
 * retracts only the weakest guess that it depends on (dynamic backtracking, Ginsberg 1993).
 *
 * @param graph The known dependencies. They have no cycle that the level forbids, and no value was written twice.
 */
export function searchWriteOrder(
  log: TransactionLog,
  graph: Graph,
  level: SearchedLevel,
  bounds: Bounds,
): WriteOrderResult {
  // Appends that nobody read fit into any serial order. Only snapshot isolation restricts them.
  if (log.hasLists && level !== "snapshot-isolation") return { kind: "found" };
  return new Search(new CommitSchedule(log, graph, level), bounds, CONFLICTS_MAX + log.versions.length).run();
}

/** A version order choice, together with the bookkeeping that the search needs to retract it. */
class Assignment implements VersionOrderChoice {
  readonly earlier: number;
  readonly later: number;
  readonly reason: Conflict | null;
  /** The sequence number of the assignment. Later assignments have higher numbers. */
  readonly number: number;
  /** The guesses that this assignment depends on. A guess depends on itself. */
  readonly guesses: readonly Assignment[];
  /** For a guess, the assignments that depend on it. */
  dependents: Set<Assignment> | null = null;
  isRetracted = false;

  constructor({ earlier, later }: VersionPair, number: number, reason: Conflict | null, guesses: Assignment[] | null) {
    this.earlier = earlier;
    this.later = later;
    this.reason = reason;
    this.number = number;
    this.guesses = guesses ?? [this];
    for (const guess of guesses ?? []) {
      guess.dependents ??= new Set();
      guess.dependents.add(this);
    }
  }
}

class Search {
  readonly #schedule: CommitSchedule;
  readonly #bounds: Bounds;
  readonly #conflictsMax: number;
  #assignments = 0;
  #conflicts = 0;
  #steps = 0;
  #nextTimeCheck = 0;

  constructor(schedule: CommitSchedule, bounds: Bounds, conflictsMax: number) {
    this.#schedule = schedule;
    this.#bounds = bounds;
    this.#conflictsMax = conflictsMax;
  }

  run(): WriteOrderResult {
    const schedule = this.#schedule;
    // The first round only collects what follows without a guess, which keeps proofs short.
    for (let mayGuess = false; ; mayGuess = true) {
      const pairs = schedule.takeViolations();
      if (pairs.length === 0) return { kind: "found" };
      for (const pair of pairs) {
        if (!schedule.isViolated(pair)) continue;
        schedule.revisit(pair);
        const result = this.#limitReached() ?? this.#order(pair, mayGuess);
        if (result !== null) return result;
      }
    }
  }

  /**
   * Decides the order of a pair of versions. If one order is impossible, takes the other. Otherwise, if `mayGuess` is
   * set, guesses from real-time order.
   */
  #order(pair: VersionPair, mayGuess: boolean): WriteOrderResult | null {
    const schedule = this.#schedule;
    const guesses = [pair, opposite(pair)].map((order) => new Assignment(order, this.#assignments++, null, null));
    // If one order is impossible, assign it anyway. Conflict resolution then derives the opposite order, and records
    // the conflict as its reason.
    const impossible = guesses.find((guess) => schedule.conflictWith(guess) !== null);
    if (impossible !== undefined) return this.#assign(impossible);
    if (!mayGuess) return null;
    return this.#assign(guesses[schedule.isLikely(pair) ? 0 : 1]!);
  }

  /**
   * Adds a guessed order of two versions to the schedule of transactions, and resolves each resulting dependency cycle
   * by reversing the weakest guess involved. Returns the final result if the isolation level is refuted or a limit is
   * reached, and null if the search should continue.
   */
  #assign(guess: Assignment): WriteOrderResult | null {
    const waiting = [guess];
    for (let next = waiting.pop(); next !== undefined; next = waiting.pop()) {
      if (next.isRetracted) continue;
      const conflict = this.#schedule.conflictWith(next);
      if (conflict === null) {
        this.#schedule.add(next);
        continue;
      }
      this.#conflicts++;
      const guesses = new Set((conflict.choices as readonly Assignment[]).flatMap((choice) => choice.guesses));
      if (guesses.size === 0) return { kind: "refuted", conflict };
      this.#steps += guesses.size;
      const weakest = [...guesses].reduce((a, b) => this.#weaker(a, b));
      for (const assignment of [weakest, ...(weakest.dependents ?? [])]) this.#retract(assignment);
      guesses.delete(weakest);
      waiting.push(next, new Assignment(opposite(weakest), this.#assignments++, conflict, [...guesses]));
      const limit = this.#limitReached();
      if (limit !== null) return limit;
    }
    return null;
  }

  /**
   * Returns the guess that real-time order supports less or, in a tie, the more recent one. This ranking is fixed,
   * which guarantees that the search terminates.
   */
  #weaker(one: Assignment, other: Assignment): Assignment {
    const difference = this.#schedule.gapOf(other) - this.#schedule.gapOf(one) || one.number - other.number;
    return difference > 0 ? one : other;
  }

  #retract(assignment: Assignment): void {
    assignment.isRetracted = true;
    for (const guess of assignment.guesses) guess.dependents?.delete(assignment);
    this.#schedule.remove(assignment);
  }

  #limitReached(): WriteOrderResult | null {
    const { stepsMax, expired } = this.#bounds;
    const steps = this.#steps + this.#schedule.steps;
    const within = (limit: string): WriteOrderResult => ({
      kind: "unknown",
      reason: `the search for an order of the writes did not end within ${limit}`,
    });
    if (steps > stepsMax) return within(`${stepsMax} steps`);
    if (this.#conflicts > this.#conflictsMax) return within(`${this.#conflictsMax} conflicts`);
    if (steps < this.#nextTimeCheck) return null;
    this.#nextTimeCheck = steps + STEPS_PER_TIME_CHECK;
    return expired?.() === true ? within("the time") : null;
  }
}

function opposite({ earlier, later }: VersionPair): VersionPair {
  return { earlier: later, later: earlier };
}
