import { ChoiceError, type Chooser } from "../engine/simulator/chooser.ts";

/**
 * Enumerates all sequences of scheduling choices, depth first, with one run per sequence. Call `next` between two runs;
 * it returns false after the last one. After `depthMax` choices in a run, the chooser always picks the first lane.
 */
export class ExhaustiveChooser implements Chooser {
  readonly #depthMax: number;
  #path: { index: number; count: number }[] = [];
  #step = 0;
  /** How many runs had more choices than `depthMax`. The search was complete only if this is 0. */
  truncated = 0;
  #cut = false;

  constructor(depthMax: number) {
    this.#depthMax = depthMax;
  }

  choose(lanes: readonly number[]): number {
    const at = this.#step++;
    if (at >= this.#depthMax) {
      if (lanes.length > 1) this.#cut = true;
      return 0;
    }
    const known = this.#path[at];
    if (known === undefined) {
      this.#path.push({ index: 0, count: lanes.length });
      return 0;
    }
    if (known.count !== lanes.length)
      throw new ChoiceError(`choice ${at}: ${known.count} lanes were open before, now ${lanes.length}`);
    return known.index;
  }

  /** Prepares the next run. False if every order was tried. */
  next(): boolean {
    if (this.#cut) this.truncated++;
    this.#cut = false;
    this.#path.length = Math.min(this.#path.length, this.#step);
    this.#step = 0;
    while (this.#path.length > 0) {
      const last = this.#path[this.#path.length - 1]!;
      if (last.index + 1 < last.count) {
        last.index++;
        return true;
      }
      this.#path.pop();
    }
    return false;
  }
}
