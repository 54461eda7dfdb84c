/** Adds up the attempts of the searches in a result. */
import { sumBy } from "../../simulator/collections.ts";
import { hashTexts } from "../../simulator/hash.ts";
import type { BatchCollector } from "../campaign/campaign.ts";
import { addSearchRows, DIRECTED_SEARCHES, NO_ATTEMPTS, type SearchRow } from "../campaign/search-rows.ts";
import type { CampaignResult, KnownFindingRow, SuiteResult } from "./result.ts";

/** Adds up the searches that have made attempts beside the numbered runs. */
export function sideSearchesOf(results: readonly Pick<SuiteResult, "searches">[]): readonly SearchRow[] {
  const rows = results.flatMap(({ searches = [] }) => searches);
  return addSearchRows(rows.filter(({ isMain, attempts }) => !isMain && attempts > 0));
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
  const componentRuns = (bySearch["component-runs"] ?? 0) + (bySearch[DIRECTED_SEARCHES.components] ?? 0);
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
  return { run: runs, "component run": componentRuns, "explored path": counterexamples };
}
