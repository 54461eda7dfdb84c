import type { CampaignResult } from "../../../engine/harness/results/result.ts";
import { formatCount, pluralize } from "../../../engine/narration/numbers.ts";
import { describeClients, sampleOf } from "../../../engine/reporters/clients.ts";
import { faultCountOf, injectedFaultsOf } from "../../../engine/reporters/figures.ts";
import { FaultSchema } from "../../../engine/simulator/fault-kinds.ts";
import { html } from "./html.ts";
import type { Section } from "./widgets.ts";

const DESCRIPTIONS: ReadonlyMap<string, string | undefined> = new Map([
  ["none", "No fault is active."],
  ...FaultSchema.members.map(
    ({ fields, ast }) => [fields.kind.literal, ast.annotations?.description as string] as const,
  ),
]);

/** The effect of a kind of fault, in a sentence or two. */
export function describeFault(kind: string): string {
  return DESCRIPTIONS.get(kind)?.replaceAll("`", "") ?? "";
}

export function faultsSection({ suites }: CampaignResult): Section {
  const totals = injectedFaultsOf(suites);
  const kinds = Object.keys(totals).sort((a, b) => totals[b]! - totals[a]!);
  const bySuite = suites.map((suite) => injectedFaultsOf([suite]));
  const none = faultCountOf(suites).isKnown ? "No fault was injected." : "These searches do not count their faults.";
  const rows = kinds.map(
    (kind) =>
      html`<tr><th scope="row">${kind}</th>${bySuite.map((faults) => html`<td class="number">${faults[kind] ? formatCount(faults[kind]) : html`<span class="faint">–</span>`}</td>`)}<td class="wide prose">${describeFault(kind)}</td></tr>`,
  );
  const head = html`<tr><th>Fault</th>${suites.map(({ suite }) => html`<th class="number">${suite}</th>`)}<th class="wide">Effect</th></tr>`;
  return {
    id: "faults",
    label: "Faults",
    title: "Faults injected",
    body:
      kinds.length === 0
        ? html`<p class="part">${none}</p>`
        : html`<div class="card scroll"><table class="list dense"><thead>${head}</thead><tbody>${rows}</tbody></table></div>`,
  };
}

/**
 * Builds the section that lists the runs and individual objects for which `eventually` properties were not checked, or
 * were checked only in part.
 */
export function exemptionsSection({ suites }: CampaignResult): Section | null {
  const items = suites
    .filter(({ excused, exemptObjects }) => excused > 0 || Object.keys(exemptObjects).length > 0)
    .map(({ suite, excused, excuses, exemptObjects, runs, corpus }) => {
      const lines = (counts: Readonly<Record<string, number>>, noun: string) =>
        Object.entries(counts)
          .sort((a, b) => b[1] - a[1])
          .map(([reason, times]) => html`<p class="note">${pluralize(times, noun)}: ${reason}</p>`);
      const reasons = [...lines(excuses, "run"), ...lines(exemptObjects, "object")];
      return html`<div class="item"><b>${suite}</b>: ${formatCount(excused)} of ${pluralize(runs + corpus, "run")}${reasons}</div>`;
    });
  if (items.length === 0) return null;
  return {
    id: "exemptions",
    title: "Liveness exemptions",
    note: "Liveness was not checked in these runs, because their faults keep the system from converging. It was checked only in part for these objects, because something blocks them.",
    body: html`<div class="card">${items}</div>`,
  };
}

/** Builds the section that shows the answers that the clients of programs received. */
export function answersSection({ suites }: CampaignResult): Section | null {
  const items = suites
    .filter((suite) => describeClients(suite).length > 0)
    .map((suite) => {
      const sample = sampleOf(suite);
      const shown =
        sample !== null && html`<p class="note">${sample.heading}:</p><pre>${sample.lines.join("\n")}</pre>`;
      return html`<div class="item"><b>${suite.suite}</b>: ${describeClients(suite).join(" ")}${shown}</div>`;
    });
  if (items.length === 0) return null;
  const hasAnswers = suites.some(({ clients, engines }) => (clients ?? engines) !== undefined);
  return {
    id: "answers",
    title: hasAnswers ? "Answers" : "Fault points",
    note: hasAnswers
      ? "Requests by their HTTP status. If none succeeds, the runs have tested nothing."
      : "Single faults at the writes that an operator makes in a run without faults.",
    body: html`<div class="card">${items}</div>`,
  };
}
