import type { CampaignResult } from "../../../engine/harness/results/result.ts";
import { formatCount } from "../../../engine/narration/numbers.ts";
import type { CoverageGrowth } from "../../../engine/reporters/coverage/growth.ts";
import { html, type Markup } from "./html.ts";
import type { Section } from "./widgets.ts";

const SERIES = [
  ["situations", "situations"],
  ["rules", "rules"],
  ["cells", "rule × fault cells"],
] as const;

/**
 * Returns the SVG path of a step curve in a 100 by 100 box. The curve rises by one step at each of the sorted
 * positions.
 */
function pathOf(positions: readonly number[], runs: number): string {
  const round = (value: number): number => Math.round(value * 10) / 10;
  const heights = new Map<number, number>();
  for (let i = 0; i < positions.length; i++)
    if (positions[i] !== positions[i + 1])
      heights.set(round(((positions[i]! - 1) / runs) * 100), round(100 - ((i + 1) / positions.length) * 100));
  return `M0 100${[...heights].map(([x, y]) => `H${x}V${y}`).join("")}H100`;
}

/** Renders the growth of a suite's coverage over its runs as one small curve. */
export function renderSparkline({ situations, rules, cells, runs }: CoverageGrowth): Markup {
  const path = pathOf(
    [...situations, ...rules, ...cells].sort((a, b) => a - b),
    runs,
  );
  return html`<svg viewBox="0 0 100 100" preserveAspectRatio="none" aria-hidden="true"><path class="area" d="${path}V100Z"/><path class="cells" d="${path}"/></svg>`;
}

function renderChart(suite: string, growth: CoverageGrowth): Markup {
  const series = SERIES.filter(([key]) => growth[key].length > 0);
  return html`<figure class="card"><figcaption><b>${suite}</b><span>Runs since the last new one: <b>${formatCount(growth.runsSinceNew)}</b></span></figcaption>
<svg viewBox="0 0 100 100" preserveAspectRatio="none" role="img" aria-label="Distinct behaviours of ${suite} by run"><path class="grid" d="M0 0H100M0 50H100M0 100H100"/>
${series.map(([key]) => html`<path class="${key}" d="${pathOf(growth[key], growth.runs)}"/>`)}</svg>
<p class="axis"><span>0</span><span>generated runs</span><span>${formatCount(growth.runs)}</span></p>
<p class="legend">${series.map(([key, label]) => html`<span class="${key}">${formatCount(growth[key].length)} ${label}</span>`)}</p></figure>`;
}

export function growthSection({ suites }: CampaignResult, growths: readonly (CoverageGrowth | null)[]): Section | null {
  const charts = suites.flatMap((suite, i) => {
    const growth = growths[i] ?? null;
    return growth === null ? [] : [renderChart(suite.suite, growth)];
  });
  if (charts.length === 0) return null;
  return {
    id: "growth",
    label: "Behaviours",
    title: "Distinct behaviours by run",
    note: "Each curve rises to its own total. While it still rises at the right, more runs will reach more. Even after it is flat, more runs can find a bug.",
    body: html`<div class="charts">${charts}</div>`,
  };
}
