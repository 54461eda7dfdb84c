import type { SuiteResult } from "../harness/results/result.ts";

/**
 * Returns each `sometimes` property with the number of runs that reached it. Filters out the required properties of
 * other kinds, which `reached` also counts.
 */
export function situationsOf({ properties, reached }: SuiteResult): readonly (readonly [id: string, runs: number])[] {
  const others = new Set(properties.filter(({ kind }) => kind !== "sometimes").map(({ id }) => id));
  return Object.entries(reached).filter(([id]) => !others.has(id));
}

export function missedSituationsOf(suite: SuiteResult): readonly string[] {
  return situationsOf(suite).flatMap(([id, runs]) => (runs === 0 ? id : []));
}
