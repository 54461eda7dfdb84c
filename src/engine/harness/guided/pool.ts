import { runSeedOf } from "../fast-check.ts";
import type { Scenario } from "../scenario.ts";
import type { Behaviours } from "./behaviours.ts";
import type { Parent } from "./mutate.ts";

/** A scenario that was the first to show some behaviours. */
interface Entry {
  readonly scenario: Scenario;
  /** The behaviours that this scenario was the first to show, each with the time at which it appeared. */
  readonly firsts: readonly (readonly [behaviour: number, atMs: number])[];
}

/**
 * The number of scenarios that guided search keeps as candidates for mutation when it prunes its pool. Those with the
 * rarest behaviours stay.
 */
const ENTRIES_MAX = 256;
/** The tournament size: the number of pool entries that compete when a parent is selected. */
const TOURNAMENT = 4;

/** The scenarios that guided search mutates. Its choices depend only on the seed and on the order of {@link add}. */
export class ScenarioPool {
  readonly #seed: number;
  /** How many runs have shown each behaviour. */
  readonly #runs = new Map<number, number>();
  #entries: readonly Entry[] = [];

  constructor(seed: number) {
    this.#seed = seed;
  }

  /** The scenarios, those with the rarest behaviours first. */
  get scenarios(): readonly Scenario[] {
    return this.#byRarity().map(({ scenario }) => scenario);
  }

  /** Counts the behaviours of a run, and keeps its scenario if one of them is new. */
  add(scenario: Scenario, behaviours: Behaviours): void {
    const firsts = [...behaviours].filter(([behaviour]) => !this.#runs.has(behaviour));
    for (const behaviour of behaviours.keys()) this.#runs.set(behaviour, (this.#runs.get(behaviour) ?? 0) + 1);
    if (firsts.length === 0) return;
    this.#entries = [...this.#entries, { scenario, firsts }];
    if (this.#entries.length > 2 * ENTRIES_MAX) this.#entries = this.#byRarity();
  }

  /**
   * Selects the scenario that a run mutates, preferring those with rare behaviours. Returns null for half of all runs,
   * which are generated as usual.
   */
  parentOf(run: number): Parent | null {
    let state = runSeedOf(~this.#seed, run);
    const draw = (count: number) => {
      state = runSeedOf(state, 1);
      return (state >>> 0) % count;
    };
    if (this.#entries.length === 0 || draw(2) === 0) return null;
    const candidates = Array.from({ length: TOURNAMENT }, () => {
      const { scenario, firsts } = this.#entries[draw(this.#entries.length)]!;
      const [behaviour, atMs] = firsts[draw(firsts.length)]!;
      return { scenario, atMs, runs: this.#runs.get(behaviour)! };
    });
    const { scenario, atMs } = candidates.reduce((best, other) => (other.runs < best.runs ? other : best));
    return { scenario, atMs };
  }

  #byRarity(): readonly Entry[] {
    const rarest = ({ firsts }: Entry) => firsts.reduce((min, [one]) => Math.min(min, this.#runs.get(one)!), Infinity);
    const ranked = this.#entries.map((entry) => ({ entry, runs: rarest(entry) })).sort((a, b) => a.runs - b.runs);
    return ranked.slice(0, ENTRIES_MAX).map(({ entry }) => entry);
  }
}
