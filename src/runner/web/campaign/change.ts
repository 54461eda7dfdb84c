import type { ChangeResult } from "../../../engine/harness/results/change.ts";
import type { CampaignResult } from "../../../engine/harness/results/result.ts";
import { describeBase } from "../../../engine/harness/verdict/preexisting.ts";
import { pluralize } from "../../../engine/narration/numbers.ts";
import { joinNames, truncate } from "../../../engine/narration/text.ts";
import {
  describeBehaviour,
  describeChange,
  describePlace,
  describeStep,
  differenceLines,
  notesOnChange,
  orderedFunctions,
  unexecutedFunctions,
} from "../../../engine/reporters/change.ts";
import { type Content, html } from "./html.ts";
import { renderCommand, type Section } from "./widgets.ts";

/** Builds the section about the effect of the change, for a campaign with a base. */
export function changeSection({ suites, base }: CampaignResult): Section | null {
  const parts = suites.flatMap(({ suite, change }) => (change === undefined ? [] : [renderEffect(suite, change)]));
  if (base === undefined || parts.length === 0) return null;
  return {
    id: "change",
    label: "Change",
    title: "Effect of the change",
    note: `The machines of ${describeBase(base)} repeated the steps that reach changed code. A difference is not a violation.`,
    body: parts,
  };
}

/** Renders a warning about the changed functions that no run of any suite has executed. */
export function renderUnexecuted({ suites }: CampaignResult): Content {
  const unexecuted = unexecutedFunctions(suites).map((one) => truncate(describePlace(one), 100));
  if (unexecuted.length === 0) return null;
  const count = pluralize(unexecuted.length, "changed function was", "changed functions were");
  return html`<p id="unexecuted" class="reasons line"><span><b>${count} never executed:</b> ${joinNames(unexecuted, 3)}</span><a href="#change">Details</a></p>`;
}

function renderEffect(suite: string, change: ChangeResult): Content {
  const { smallest } = change;
  const rows = orderedFunctions(change).map(
    (one) =>
      html`<tr><th scope="row"><code>${one.name}</code></th><td>${one.file}:${one.line}</td><td class="wide">${describeBehaviour(one, change)}</td></tr>`,
  );
  const table = html`<div class="card scroll"><table class="list dense"><thead><tr><th>Function</th><th>Place</th><th class="wide">Effect</th></tr></thead><tbody>${rows}</tbody></table></div>`;
  const step =
    smallest &&
    html`<p>${describeStep(smallest)}</p><pre class="story">${differenceLines(smallest, true).join("\n")}</pre>${renderCommand(smallest.replay)}`;
  const notes = notesOnChange(change, true).map((note) => html`<p class="note">${note}</p>`);
  return html`<p><b>${suite}:</b> ${describeChange(change)}</p>${rows.length > 0 && table}${notes}${step}`;
}
