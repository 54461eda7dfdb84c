import type { CampaignResult } from "../../../engine/harness/results/result.ts";
import type { BaselineChange } from "../../../engine/reporters/coverage/gaps.ts";
import { fraction, missedOf, percent, type Share } from "../../../engine/reporters/coverage/share.ts";
import { type Content, html, type Markup } from "./html.ts";

/** The colour of a status. */
export type Tone = "good" | "part" | "bad" | "faint";

export const VERDICTS: Readonly<Record<CampaignResult["verdict"], { word: string; mark: string; tone: Tone }>> = {
  holds: { word: "Holds", mark: "✓", tone: "good" },
  violated: { word: "Violated", mark: "✕", tone: "bad" },
  unknown: { word: "Undecided", mark: "?", tone: "part" },
};

/** A section of the campaign page. It appears in the navigation if it has a `label`. */
export interface Section {
  readonly id: string;
  readonly label?: string;
  readonly title: string;
  readonly note?: Content;
  readonly body: Content;
}

export function renderSection(section: Section | null): Content {
  if (section === null) return null;
  const { id, title, note, body } = section;
  return html`<section id="${id}"><h2>${title}</h2>${note !== undefined && html`<p class="note">${note}</p>`}${body}</section>\n`;
}

export function renderBadge(text: string, tone: Tone): Markup {
  return html`<span class="badge ${tone}">${text}</span>`;
}

const TONE_OF_CHANGE: Readonly<Record<BaselineChange, Tone>> = { new: "bad", ongoing: "faint", resolved: "good" };

export function renderChange(change: BaselineChange | null | undefined): Content {
  return change != null && html` ${renderBadge(change, TONE_OF_CHANGE[change])}`;
}

/** Renders a bar that is filled to the fraction `part`, between 0 and 1. */
export function renderBar(part: number, tone: Tone | "accent" = "accent"): Markup {
  return html`<span class="bar ${tone}"><i style="width:${(Math.min(part, 1) * 100).toFixed(1)}%"></i></span>`;
}

export function toneOf(share: Share): Tone | "accent" {
  if (missedOf(share) === 0) return "good";
  return share.covered < share.total / 2 ? "part" : "accent";
}

/** A share as a bar, a percentage and a fraction. */
export function renderShare(share: Share): Markup {
  if (share.total === 0) return html`<span class="faint">–</span>`;
  const bar = renderBar(share.covered / share.total, toneOf(share));
  return html`<span class="share">${bar}<b>${percent(share)}</b><small>${fraction(share)}</small></span>`;
}

/** A command on one line, however long it is, with a button that copies it. */
export function renderCommand(command: string | null): Content {
  return (
    command !== null &&
    html`<div class="command"><code>${command}</code><button type="button" data-copy aria-live="polite">Copy</button></div>`
  );
}

/** Renders the first `shown` items, and folds the rest into a `<details>` element. */
export function renderFolded(items: readonly Content[], shown: number): Content {
  if (items.length <= shown + 1) return items;
  return html`${items.slice(0, shown)}<details class="more"><summary>${items.length - shown} more</summary>${items.slice(shown)}</details>`;
}
