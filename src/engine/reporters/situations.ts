import type { SuiteResult } from "../harness/results/result.ts";
import { searchesReaching } from "./figures.ts";

/**
 * Returns each `sometimes` property with the number of runs that reached it. Filters out the required properties of
 * other kinds, which `reached` also counts.
 */
export function situationsOf({ properties, reached }: SuiteResult): readonly (readonly [id: string, runs: number])[] {
  const others = new Set(properties.filter(({ kind }) => kind !== "sometimes").map(({ id }) => id));
  return Object.entries(reached).filter(([id]) => !others.has(id));
}

/** Returns the situations that no search has reached, not even one that meets no obligation. */
export function missedSituationsOf(suite: SuiteResult): readonly string[] {
  return situationsOf(suite).flatMap(([id, runs]) =>
    runs === 0 && searchesReaching(suite, "situations", id).length === 0 ? id : [],
  );
}
