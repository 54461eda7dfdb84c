/** Builds the requests for the tallies (pod counts by topology domain) that pod affinity terms need. */
import type { AffinityTerm } from "../framework/affinity-terms.ts";
import { isEmptySelector } from "../framework/selectors.ts";
import type { TallyRequest } from "../framework/tallies.ts";

/**
 * Returns the request for a tally, by this term's topology key, of the pods that match all of the terms
 * (plugins/interpodaffinity/filtering.go, updateWithAffinityTerms).
 */
export function affinityTally({ topologyKey }: AffinityTerm, all: readonly AffinityTerm[]): TallyRequest {
  const lists = all.map(namespacesOf).filter((names) => names !== null);
  const namespaces = lists.length === 0 ? null : lists.reduce((one, two) => one.filter((name) => two.includes(name)));
  const selectors = all.map(({ selector }) => selector);
  return { namespaces, selectors, livingOnly: false, topologyKey, population: null };
}

/**
 * Returns the request for a tally, by topology domain, of the pods that match this term (filtering.go,
 * updateWithAntiAffinityTerms).
 */
export function termTally(term: AffinityTerm): TallyRequest {
  const { selector, topologyKey } = term;
  return { namespaces: namespacesOf(term), selectors: [selector], livingOnly: false, topologyKey, population: null };
}

/** Returns the namespaces that a term applies to, or null if it applies to all. */
function namespacesOf({ namespaces, namespaceSelector }: AffinityTerm): readonly string[] | null {
  return isEmptySelector(namespaceSelector) ? null : namespaces;
}
