import {
  isSurvivor,
  type MutationResult,
  type TestedMutant,
  withOutcome,
} from "../../../engine/harness/results/mutation.ts";
import { formatCount } from "../../../engine/narration/numbers.ts";
import {
  describeDifference,
  describeOutcome,
  describeScore,
  OUTCOME_LABELS,
  originalOf,
  placeOf,
} from "../../../engine/reporters/mutation/text.ts";
import { type Content, html, type Markup } from "./html.ts";
import { renderBadge, renderCommand, renderFolded, type Section } from "./widgets.ts";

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
  return { id: "mutants", label: "Mutants", title: "Mutants", note: describeScore(result), body };
}

function renderMutant(mutant: TestedMutant, command: string): Markup {
  const { id, mutator, replacement, outcome } = mutant;
  const difference = describeDifference(mutant);
  return html`<div class="item"><p><b>${placeOf(mutant)}</b> <small>${mutator} · ${id}</small></p>
<code class="change"><del>${originalOf(mutant)}</del><ins>${replacement}</ins></code>
<p class="note">${describeOutcome(mutant)}</p>${difference.length > 0 && html`<pre class="story">${difference.join("\n")}</pre>`}
${renderCommand(outcome.kind === "killed" ? outcome.replay : `${command} --mutant ${id}`)}</div>`;
}
