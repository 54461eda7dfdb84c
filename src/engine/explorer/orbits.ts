import type { CandidateViolation } from "./judge.ts";
import type { MemoryMeter } from "./pool.ts";
import { COLUMN, localColumn, type StateSpace } from "./state-space.ts";
import { StateStore } from "./state-store.ts";
import type { Swap } from "./symmetry.ts";

/** The number of combinations of process states that are judged one by one. */
const COMBINATIONS_MAX = 100_000;

/**
 * Judges the states that symmetry leaves out. Processes can take the same steps and still hold values that a condition
 * tells apart. Conditions see no messages, so there are far fewer combinations to judge than states.
 */
export class Orbits {
  readonly #swaps: readonly Swap[];
  readonly #space: StateSpace;
  readonly #judged: StateStore;
  readonly #image: Int32Array;

  constructor(space: StateSpace, swaps: readonly Swap[], meter: MemoryMeter, bytesMax: number) {
    this.#swaps = swaps;
    this.#space = space;
    this.#judged = new StateStore(space.columns, meter, bytesMax);
    this.#image = new Int32Array(space.columns);
  }

  /** Whether all combinations were judged. Beyond the limit, only single swaps of each state are. */
  get isExact(): boolean {
    return this.#judged.size < COMBINATIONS_MAX;
  }

  /** Restarts the search without symmetry if `judge` suspects an image of a state that it has accepted. */
  check(row: Int32Array, judge: (image: Int32Array) => CandidateViolation | null): void {
    const judged = this.#judged;
    const image = this.#image;
    const judgeImage = (swap: Swap) => {
      const candidate = judge(image);
      if (candidate !== null) swap.refuse(`are not alike for ${candidate.property}`);
    };
    let at = judged.size;
    if (this.isExact) {
      image.fill(0);
      image[COLUMN.history] = row[COLUMN.history]!;
      for (let process = 0; process < this.#space.count; process++)
        image[localColumn(process)] = row[localColumn(process)]!;
      judged.add(image, -1);
    }
    for (; at < judged.size && this.isExact; at++)
      for (const swap of this.#swaps) {
        swap.apply(judged.load(at), image);
        const { size } = judged;
        if (judged.add(image, -1) === size) judgeImage(swap);
      }
    if (this.isExact) return;
    for (const swap of this.#swaps) {
      swap.apply(row, image);
      judgeImage(swap);
    }
  }
}
