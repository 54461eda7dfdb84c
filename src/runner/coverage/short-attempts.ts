/** Measures the coverage of each short attempt of a run, so that a mutant repeats only the attempts that reach it. */
import type { RunResult } from "../../engine/harness/run/run.ts";
import type { AttemptOutcome, Strategy } from "../../engine/searches/strategy.ts";
import type { ThreadCoverage } from "./meter.ts";

/** The attempts of one search for one run; see `Strategy.isShort`. */
export interface ShortAttempts {
  readonly search: string;
  readonly results: Pick<RunResult, "hash" | "reached">[];
  /** The hit counts by the layout of a file, and then by the index of an attempt. */
  readonly counts: Map<string, Map<number, Float64Array>>;
}

/** Returns a version of a search that adds its attempts to `measured`, if they are short. */
export function measuringAttempts(strategy: Strategy, meter: ThreadCoverage, measured: ShortAttempts[]): Strategy {
  if (!strategy.isShort) return strategy;
  const attempts: Strategy["attempts"] = (job) => {
    const own: ShortAttempts = { search: strategy.name, results: [], counts: new Map() };
    measured.push(own);
    return Array.from(strategy.attempts(job), (attempt, index) => ({
      ...attempt,
      make() {
        const { value, hits } = meter.measure(() => attempt.make() as AttemptOutcome);
        own.results[index] = { hash: value.result.hash, reached: value.result.reached };
        for (const { layout, counts } of hits) own.counts.getOrInsert(layout, new Map()).set(index, counts);
        return value;
      },
    }));
  };
  return { ...strategy, attempts };
}
