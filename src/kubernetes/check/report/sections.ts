import { joinNames } from "../../../engine/narration/text.ts";
import { groupBy } from "../../../engine/simulator/collections.ts";
import { displayName } from "../../cluster/driver/names.ts";
import type { Risk } from "../result.ts";
import { detailsOf, isRanked, suggestionsOf } from "./wording.ts";

/** The headings that the terminal, Markdown and HTML share. */
export const HEADINGS = {
  failures: "Not as expected:",
  ranked: "Risks, the worst first:",
  suggestions: "Suggestions, not simulated:",
  observations: "Observations, to be confirmed:",
} as const;

export function sectionsOf(
  risks: readonly Risk[],
): Record<"failures" | "ranked" | "observations" | "notes", readonly Risk[]> {
  return {
    failures: risks.filter(({ severity }) => severity === "failure"),
    ranked: risks.filter(isRanked),
    observations: risks.filter((risk) => risk.severity === "warning" && !isRanked(risk)),
    notes: risks.filter(({ severity }) => severity === "note"),
  };
}

/** Returns the lines below a headline in its section. A ranked risk leaves its suggestions to {@link suggestionsFor}. */
export function detailsInSection(risk: Risk, violationsMax = Number.POSITIVE_INFINITY): readonly string[] {
  return detailsOf(risk, violationsMax, !isRanked(risk));
}

/** Returns the suggestions for those risks that are ranked. Each comes once, after the names of its objects. */
export function suggestionsFor(risks: readonly Risk[]): readonly string[] {
  const all = risks.filter(isRanked).flatMap((risk) => suggestionsOf(risk).map((text) => ({ risk, text })));
  return [...groupBy(all, ({ text }) => text)].map(([text, group]) => {
    const names = [...new Set(group.map(({ risk }) => displayName(risk)))];
    return `${joinNames(names, names.length)}: ${text}`;
  });
}
