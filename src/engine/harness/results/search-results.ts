/** Reads the searches of a result, and derives the released fields that name a particular search. */
import { sumBy } from "../../simulator/collections.ts";
import { hashTexts } from "../../simulator/hash.ts";
import type { BatchCollector } from "../campaign/campaign.ts";
import { addSearchRows, DIRECTED_SEARCHES, NO_ATTEMPTS, type SearchRow } from "../campaign/search-rows.ts";
import type { CampaignResult, KnownFindingRow, SuiteResult } from "./result.ts";

/** The searches whose attempts also have a count of their own in results, by the name of that field. */
const RELEASED = {
  walks: { name: "walks", noun: "walk" },
  componentRuns: { name: "component-runs", noun: "component run" },
} as const;

type Field = keyof typeof RELEASED;

const FIELDS = Object.keys(RELEASED) as Field[];

/** Returns the fields of a result that describe its searches. */
export function searchFieldsOf(searches: readonly SearchRow[] = []): Pick<SuiteResult, "searches" | Field> {
  const counts = FIELDS.map((field) => [field, searches.find(({ name }) => name === RELEASED[field].name)?.attempts]);
  return { ...(searches.length > 0 && { searches }), ...Object.fromEntries(counts.filter(([, count]) => count)) };
}

/** Returns the rows of a result's searches. A result of an earlier release has only their counts. */
export function searchRowsOf(result: Pick<SuiteResult, "searches" | Field>): readonly SearchRow[] {
  return (
    result.searches ??
    FIELDS.flatMap((field) => (result[field] ? { ...RELEASED[field], ...NO_ATTEMPTS, attempts: result[field] } : []))
  );
}

/** The partial searches of the releases whose results have no figures of searches. */
const EARLIER_PARTIAL = [RELEASED.componentRuns.name, "small-worlds", ...Object.values(DIRECTED_SEARCHES)];

/** Whether the fields `virtualSeconds` and `faults` of a result leave out the search with this name. */
export function isOutsideTotals({ searchFigures }: Pick<SuiteResult, "searchFigures">, name: string): boolean {
  const figures = searchFigures?.[name];
  return figures === undefined ? EARLIER_PARTIAL.includes(name) : figures.isPartial === true;
}

/** Adds up the searches that have made attempts beside the numbered runs. */
export function sideSearchesOf(results: readonly Pick<SuiteResult, "searches" | Field>[]): readonly SearchRow[] {
  return addSearchRows(
    [],
    results.flatMap(searchRowsOf).filter(({ isMain, attempts }) => !isMain && attempts > 0),
  );
}

/** Returns a hash of the attempts of all searches. The field `hash` covers only the numbered runs. */
export function hashOfAllSearches({ hash, suites }: Pick<CampaignResult, "hash" | "suites">): string {
  const hashes = sideSearchesOf(suites).flatMap((row) => (row.hash === NO_ATTEMPTS.hash ? [] : row.hash));
  return hashes.length === 0 ? hash : hashTexts([hash, ...hashes]);
}

type FindingCounts = Pick<KnownFindingRow, "runs" | "componentRuns" | "counterexamples">;

/** Counts the attempts of a campaign that have shown a known finding. */
export function findingCountsOf({ known, worlds }: BatchCollector, id: string): FindingCounts {
  const { runs = 0, bySearch = {} } = known.get(id) ?? {};
  const componentRuns = (bySearch[RELEASED.componentRuns.name] ?? 0) + (bySearch[DIRECTED_SEARCHES.components] ?? 0);
  const counterexamples = sumBy(worlds, (world) => world.known[id] ?? 0);
  return {
    runs: runs - componentRuns,
    ...(componentRuns > 0 && { componentRuns }),
    ...(counterexamples > 0 && { counterexamples }),
  };
}

/** Returns the same counts by the word for what they count. */
export function findingCountsByNoun({
  runs,
  componentRuns = 0,
  counterexamples = 0,
}: FindingCounts): Record<string, number> {
  return { run: runs, [RELEASED.componentRuns.noun]: componentRuns, "explored path": counterexamples };
}
