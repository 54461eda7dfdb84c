import {
  isSurvivor,
  type MutationResult,
  mutationVerdictOf,
  scoreOf,
  type TestedMutant,
  withOutcome,
} from "../../../engine/harness/results/mutation.ts";
import type { CampaignResult } from "../../../engine/harness/results/result.ts";
import { describeVerdict } from "../../../engine/harness/verdict/statement.ts";
import { formatCount } from "../../../engine/narration/numbers.ts";
import { truncate } from "../../../engine/narration/text.ts";
import { fraction, percent } from "../../../engine/reporters/coverage/share.ts";
import { describeComparison, describeLosses } from "../../../engine/reporters/mutation/comparison.ts";
import {
  describeDifference,
  describeOutcome,
  describeScore,
  OUTCOME_LABELS,
  originalOf,
  placeOf,
} from "../../../engine/reporters/mutation/text.ts";
import { type Content, html, type Markup } from "./html.ts";
import { renderBadge, renderCommand, renderFolded, type Section, VERDICTS } from "./widgets.ts";

/** Returns the figure with which the page of `mutate` begins. */
export function mutationHeadline({ mutants, comparison }: MutationResult): string {
  if (comparison !== undefined) return describeComparison(comparison);
  const score = scoreOf(mutants);
  return score.total === 0 ? "No mutation score" : `Mutation score ${percent(score)} (${fraction(score)})`;
}

/** Renders the header of that page. A score is green only if it has met a threshold. */
export function renderMutationHeader(result: MutationResult, campaign: CampaignResult): Markup {
  const { mutants, comparison, scoreMin } = result;
  const hasPassed = mutationVerdictOf(result) === "passed" && campaign.verdict === "holds";
  const hasGoal = scoreMin !== null || comparison !== undefined;
  const tone = !hasPassed ? "bad" : hasGoal ? "good" : "";
  const counts = {
    killed: withOutcome(mutants, "killed").length,
    survived: mutants.filter(isSurvivor).length,
    "not reached": withOutcome(mutants, "unreached").length,
  };
  const figures = Object.entries(counts).map(
    ([label, count]) => html`<div><dt>${label}</dt><dd>${formatCount(count)}</dd></div>`,
  );
  const losses = comparison === undefined ? [] : describeLosses(comparison).map((loss) => html`<p>${loss}</p>`);
  return html`<header><div class="verdict"><div><h1 class="${tone}">${mutationHeadline(result)}</h1>
<p>Without mutants: ${VERDICTS[campaign.verdict].word.toLowerCase()} ${truncate(describeVerdict(campaign), 200)}</p></div></div>
<dl class="figures">${figures}</dl></header>
${losses.length > 0 && html`<div class="reasons bounded">${losses}</div>`}`;
}

/** Builds the section that lists the mutants by outcome. The surviving mutants come first, and are unfolded. */
export function mutantsSection(result: MutationResult): Section {
  const groups = OUTCOME_LABELS.toReversed().map(([kind, label]): Content => {
    const mutants = withOutcome(result.mutants, kind);
    if (mutants.length === 0) return null;
    const survived = isSurvivor(mutants[0]!);
    const badge = renderBadge(formatCount(mutants.length), survived ? "bad" : kind === "killed" ? "good" : "faint");
    const items = mutants.map((mutant) => renderMutant(mutant, result.command));
    return html`<details class="item"${survived && html` open`}><summary><b>${label}</b>${badge}</summary>${renderFolded(items, 10)}</details>`;
  });
  const body = html`<div class="card">${groups}</div>`;
  return {
    id: "mutants",
    label: "Mutants",
    title: "Mutants",
    ...(result.comparison === undefined && { note: describeScore(result) }),
    body,
  };
}

function renderMutant(mutant: TestedMutant, command: string): Markup {
  const { id, mutator, replacement, outcome } = mutant;
  const difference = describeDifference(mutant);
  return html`<div class="item"><p><b>${placeOf(mutant)}</b> <small>${mutator} · ${id}</small></p>
<code class="change"><del>${originalOf(mutant)}</del><ins>${replacement}</ins></code>
<p class="note">${describeOutcome(mutant)}</p>${difference.length > 0 && html`<pre class="story">${difference.join("\n")}</pre>`}
${renderCommand(outcome.kind === "killed" ? outcome.replay : `${command} --mutant ${id}`)}</div>`;
}
