/** The result of `mutate --baseline` in words. */
import {
  type BaselineComparison,
  isConfirmed,
  type MutationResult,
  mutationVerdictOf,
  type PropertyRetrial,
  withOutcome,
} from "../../harness/results/mutation.ts";
import { pluralize } from "../../narration/numbers.ts";
import { joinNames, printable } from "../../narration/text.ts";
import type { Colors } from "../text.ts";
import { describeMutant, describeOutcome } from "./text.ts";

function describeRetrial({ property, kind, tried }: PropertyRetrial): string {
  switch (kind) {
    case "confirmed":
      return `${property}: ${pluralize(withOutcome(tried, "killed").length, "mutant")} killed again.`;
    case "weaker":
      return `${property} no longer kills a mutant that it killed in the baseline.`;
    case "substituted":
      return `${property} kills a mutant of the changed code. Its earlier mutants can no longer be tested.`;
    case "unconfirmed":
      return `${property} kills no mutant of the changed code, and its earlier mutants can no longer be tested.`;
  }
}

function describeUntested(path: string): string {
  return `${path} still has code that the baseline tested, but the suites no longer import it.`;
}

/** Returns one sentence for each reason why a comparison does not pass. */
export function describeLosses({ retrials, untestedFiles }: BaselineComparison): readonly string[] {
  return [...untestedFiles.map(describeUntested), ...retrials.filter((one) => !isConfirmed(one)).map(describeRetrial)];
}

export function describeComparison({ retrials, planned }: BaselineComparison): string {
  const confirmed = retrials.filter(isConfirmed).length;
  return `${confirmed} of ${pluralize(planned, "property", "properties")} confirmed against the baseline`;
}

export function renderComparisonText(result: MutationResult, comparison: BaselineComparison, paint: Colors): string {
  const lines = comparison.untestedFiles.map((path) => `${paint.bad("✗")} ${printable(describeUntested(path))}`);
  for (const retrial of comparison.retrials) {
    lines.push(`${isConfirmed(retrial) ? paint.good("✓") : paint.bad("✗")} ${printable(describeRetrial(retrial))}`);
    for (const mutant of retrial.tried.filter(({ outcome }) => outcome.kind !== "killed"))
      lines.push(`    ${describeMutant(mutant)}`, paint.faint(`      ${printable(describeOutcome(mutant))}`));
  }
  const verdict = mutationVerdictOf(result);
  const others = result.properties.filter((id) => !comparison.retrials.some(({ property }) => property === id));
  if (others.length > 0 && verdict !== "interrupted")
    lines.push(printable(`Not compared, because the baseline has no kill of theirs: ${joinNames(others)}.`));
  const summary = describeComparison(comparison);
  if (verdict === "passed") lines.push("", paint.good(`Passed: ${summary}.`));
  else if (verdict === "interrupted") lines.push("", paint.bad(`Interrupted: ${summary}.`));
  else
    lines.push(
      "",
      paint.bad(`Undecided, because the test has become weaker: ${summary}.`),
      "Check the conditions, requests and faults. If the change is intended, record a new baseline with --json.",
    );
  return `${lines.join("\n")}\n`;
}
