import type { Picker } from "../simulator/choices.ts";
import { randomInt } from "../simulator/random.ts";
import { SearchStop } from "./types.ts";

/** The most choices in one step, and the most combinations of their values. */
const CHOICES_MAX = 64;
const COMBINATIONS_MAX = 100_000;
const NONE: readonly number[] = [];

/** Decides the choices of steps, so that a search can try every combination of their values. */
export class Combinations {
  /** The indexes that the choices of the next step get. Further choices get 0. */
  #given: readonly number[] = NONE;
  /** The number of values of each choice since {@link begin}. */
  readonly #counts: number[] = [];
  /** The positions of the fair ones among those choices, if there are any. */
  fairPicks: readonly number[] | undefined;

  readonly picker: Picker = (_process, count, position, isFair) => {
    if (isFair) this.fairPicks = [...(this.fairPicks ?? NONE), position];
    this.#counts[position] = count;
    // A step that chooses until it likes the value must still end, so that the search can refuse it.
    if (position >= CHOICES_MAX) return randomInt(0, position, 0, 0, count - 1);
    return (this.#given[position] ?? 0) % count;
  };

  begin(given: readonly number[]): void {
    this.#given = given;
    this.fairPicks = undefined;
    if (this.#counts.length > 0) this.#counts.length = 0;
  }

  /** The indexes of all choices that the step has made. */
  get picks(): readonly number[] {
    return this.#counts.length === 0 ? NONE : this.#counts.map((_, position) => this.#given[position] ?? 0);
  }

  /**
   * Returns the combination after the one that the step has taken, or null if that was the last.
   *
   * @param tried the number of combinations so far
   */
  next(tried: number, process: string): readonly number[] | null {
    const { picks } = this;
    if (picks.length > CHOICES_MAX || tried > COMBINATIONS_MAX)
      throw new SearchStop(
        "unsupported",
        `a step of ${process} has more than ${CHOICES_MAX} choices, or more than ${COMBINATIONS_MAX} combinations of their values`,
      );
    const last = picks.findLastIndex((index, position) => index + 1 < this.#counts[position]!);
    return last < 0 ? null : [...picks.slice(0, last), picks[last]! + 1];
  }
}
