import type { CampaignResult } from "../../../engine/harness/results/result.ts";
import { sideSearchesOf } from "../../../engine/harness/results/search-results.ts";
import { countRuns } from "../../../engine/harness/verdict/verdict.ts";
import { isVerification } from "../../../engine/harness/verdict/verification.ts";
import { formatCount } from "../../../engine/narration/numbers.ts";
import { propertyNameIn } from "../../../engine/narration/property-names.ts";
import { joinNames } from "../../../engine/narration/text.ts";
import { changeOf, findSuite, isRequired } from "../../../engine/reporters/coverage/gaps.ts";
import { searchesReaching } from "../../../engine/reporters/figures.ts";
import { situationsOf } from "../../../engine/reporters/situations.ts";
import { html } from "./html.ts";
import { renderBadge, renderBar, renderChange, renderFolded, type Section } from "./widgets.ts";

const SHOWN = 24;

/**
 * Builds the section that lists all `sometimes` properties, the rarest first. Those that changed since the baseline
 * come before all others.
 */
export function situationsSection(result: CampaignResult, baseline: CampaignResult | undefined): Section | null {
  const situations = result.suites.flatMap((suite) =>
    situationsOf(suite).map(([id, runs]) => {
      const runsBefore = findSuite(baseline, suite.suite)?.reached[id];
      const before = runsBefore === undefined ? undefined : runsBefore > 0;
      const change = baseline === undefined ? null : changeOf(runs > 0, before);
      const rank = change === "new" ? 0 : runs === 0 ? 1 : change === "resolved" ? 2 : 3;
      return { suite, id, runs, change, rank, rate: runs / Math.max(suite.runs + suite.corpus, 1) };
    }),
  );
  if (situations.length === 0) return null;
  const hasSideSearch = !isVerification(result) && sideSearchesOf(result.suites).length > 0;
  const items = situations
    .sort((a, b) => a.rank - b.rank || a.runs - b.runs || a.rate - b.rate)
    .map(({ suite, id, runs, change, rate }) => {
      const shown = propertyNameIn(suite, id);
      const [, area, name = shown] = /^(.*?)\/sometimes\/(.+)$/.exec(shown) ?? [];
      const required = runs === 0 && isRequired(suite, id) && html` ${renderBadge("required", "bad")}`;
      const first = suite.firstReached?.[id];
      const total = suite.runs + suite.corpus;
      const searches = searchesReaching(suite, "situations", id);
      const missed = searches.length === 0 ? "never" : `only in ${joinNames(searches)}`;
      return html`<details class="situation"><summary><span>${area !== undefined && html`<small>${area}/</small>`}${name}${required}${renderChange(change)}</span>
${runs === 0 ? renderBadge(missed, "part") : html`<span class="rate">${formatCount(runs)}<small>/${formatCount(total)}</small></span>`}</summary>
<p><code>${id}</code></p>${renderBar(rate)}<p class="note">Reached in ${formatCount(runs)} of ${countRuns(suite, total)} of ${suite.suite}${!suite.verification && first !== undefined && first >= 0 && `, first in run ${first}`}.${hasSideSearch && searches.length > 0 && ` Reached by ${joinNames(searches)}.`}
${suite.properties.find((property) => property.id === id)?.source}</p></details>`;
    });
  return {
    id: "situations",
    label: "Situations",
    title: "Situations",
    note: `${isVerification(result) ? "Searches" : "Runs"} that reached each one, rarest first.${hasSideSearch ? " All attempts with the same run number count as one run here." : ""}`,
    body: html`<div class="card">${renderFolded(items, SHOWN)}</div>`,
  };
}
