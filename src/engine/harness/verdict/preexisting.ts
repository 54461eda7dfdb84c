/** The sentences and obligations about old bugs: those that the base has too, and recorded ones. */

import { countOf, type ObligationCounts } from "../../checkers/obligations.ts";
import { pluralize } from "../../narration/numbers.ts";
import { joinNames } from "../../narration/text.ts";
import { sumBy } from "../../simulator/collections.ts";
import { hasRisen } from "../edits/recorded-bugs.ts";
import type { CampaignResult, SuiteResult } from "../results/result.ts";

/** The fewest runs of which a share that ends at pre-existing violations is meaningful. */
const RUNS_MIN = 10;

/** Names a base, such as `origin/main (0d0f7a5e)`. */
export function describeBase({ name, commit }: NonNullable<CampaignResult["base"]>): string {
  return commit === null ? name : commit.startsWith(name) ? commit.slice(0, 8) : `${name} (${commit.slice(0, 8)})`;
}

/** Returns the words that follow the verdict of suites with pre-existing violations, or else an empty text. */
export function preexistingSuffix(suites: readonly SuiteResult[], verdict: CampaignResult["verdict"]): string {
  const count = suites.flatMap(({ preexisting = [] }) => preexisting).length;
  if (count === 0) return "";
  return `, ${verdict === "holds" ? "except for" : "and has"} ${pluralize(count, "pre-existing violation")}`;
}

/** Returns the caveat about a suite's pre-existing violations, or null if it has none. */
export function preexistingCaveat(
  { suite, preexisting = [] }: SuiteResult,
  { base }: Pick<CampaignResult, "base">,
): string | null {
  if (preexisting.length === 0 || base === undefined) return null;
  const properties = joinNames([...new Set(preexisting.map(({ property }) => property))]);
  const count = sumBy(preexisting, ({ occurrences }) => occurrences);
  return `${suite}: the base ${describeBase(base)} also violates ${properties}. That happened ${pluralize(count, "time")}.`;
}

/** Old bugs may hide a new one, if they end many runs or have become more frequent. */
export function* countOldBugs({ runs, preexistingRuns = 0, knownFindings }: SuiteResult): Iterable<ObligationCounts> {
  for (const { title, record } of knownFindings) {
    if (record?.frequency === undefined) continue;
    const { failedRuns: failed, frequency: before } = record;
    const rise = `${title} in ${failed} of ${pluralize(runs, "run")}, against ${before.failed} of ${before.runs} when that bug was recorded`;
    if (hasRisen(before, { failed, runs })) yield countOf("finding/as-frequent", rise, 0);
  }
  if (runs < RUNS_MIN) return;
  yield countOf("runs/past-preexisting", String(preexistingRuns), Number(4 * preexistingRuns <= runs));
  const ended = preexistingRuns + sumBy(knownFindings, ({ record }) => record?.endedRuns ?? 0);
  if (ended > preexistingRuns) yield countOf("runs/past-known", String(ended), Number(4 * ended <= 3 * runs));
}
