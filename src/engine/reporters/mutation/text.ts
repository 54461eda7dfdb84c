/** The result of mutation testing in words. */
import {
  type Mutant,
  type MutantOutcome,
  type MutationResult,
  mutationVerdictOf,
  scoreOf,
  type TestedMutant,
  withOutcome,
} from "../../harness/results/mutation.ts";
import { formatCount, pluralize } from "../../narration/numbers.ts";
import { joinNames, printable, truncate, truncateMiddle } from "../../narration/text.ts";
import { fraction, percent } from "../coverage/share.ts";

/** The label of each possible outcome of testing a mutant, in the order in which reports list the outcomes. */
export const OUTCOME_LABELS: readonly (readonly [MutantOutcome["kind"], string])[] = [
  ["killed", "Killed by a property"],
  ["crashed", "Crashed"],
  ["timedOut", "Timed out or undecided"],
  ["unreached", "Not reached by any run"],
  ["unchanged", "Survived, and changed no run"],
  ["changed", "Survived, although runs changed"],
];

export function placeOf({ file, from }: Mutant): string {
  return `${file.path}:${from.line}:${from.column}`;
}

export function originalOf({ file, start, end }: Mutant): string {
  return file.source.slice(start, end);
}

/** Formats a mutant's change on one line: `a < b → a <= b`. */
export function describeChange(mutant: Mutant): string {
  if (mutant.earlierChange !== undefined) return `${mutant.earlierChange}, in the baseline's version of the file`;
  const texts = [originalOf(mutant), mutant.replacement].map((text) => text.replace(/\s+/g, " "));
  return texts.map((text) => truncateMiddle(text, 120)).join(" → ");
}

/**
 * The evidence for an outcome, in one line.
 *
 * @param countsRuns whether to say how many runs reach the mutant
 */
export function describeOutcome(mutant: TestedMutant, countsRuns = true): string {
  const { outcome, lostSituations } = mutant;
  const tried = describeTried(mutant, countsRuns);
  switch (outcome.kind) {
    case "killed":
      return `violates ${outcome.property} in run ${outcome.run} of ${outcome.suite}`;
    case "changed": {
      const hash = outcome.comparisonError === undefined ? "only the trace" : "the trace";
      const what = outcome.difference === null ? `${hash} differs` : `${outcome.difference.output} differ`;
      const lost = lostSituations.length > 0 ? `; no run reaches ${joinNames(lostSituations)} any more` : "";
      return `${what} in run ${outcome.run} of ${outcome.suite}${tried}${lost}${describeComparison(outcome.comparisonError)}`;
    }
    case "unchanged":
      if (outcome.comparisonError === undefined) return `no difference${tried}`;
      return `the same trace${tried}${describeComparison(outcome.comparisonError)}`;
    case "unreached":
      return "no run reaches it";
    case "crashed":
    case "timedOut": {
      const where = outcome.run === null ? "while loading" : `in run ${outcome.run} of`;
      return `${outcome.kind === "crashed" ? "crashes" : "is not decided"} ${where} ${outcome.suite}: ${truncate(outcome.reason.split("\n")[0]!, 200)}`;
    }
  }
}

function describeTried({ runsReaching, runsTried }: TestedMutant, countsRuns: boolean): string {
  const isCutOff = runsTried < runsReaching;
  if (!countsRuns) return isCutOff ? " (time was up before all runs were tried)" : "";
  const reaching = `${pluralize(runsReaching, "run")} that ${runsReaching === 1 ? "reaches" : "reach"} it`;
  return ` (${isCutOff ? `time was up after ${formatCount(runsTried)} of ${reaching}` : reaching})`;
}

function describeComparison(error: string | undefined): string {
  return error === undefined ? "" : `; the outputs could not be compared: ${truncate(error.split("\n")[0]!, 200)}`;
}

/** The first output that differs, without and with the mutant. */
export function describeDifference({ outcome }: TestedMutant): readonly string[] {
  if (outcome.kind !== "changed" || outcome.difference === null) return [];
  const { original, mutated } = outcome.difference;
  return [`without: ${original ?? "(no more)"}`, `with:    ${mutated ?? "(no more)"}`];
}

export function describeScore(result: MutationResult): string {
  const { mutants, planned, population, scoreMin } = result;
  const score = scoreOf(mutants);
  const changing = scoreOf(withOutcome(mutants, "killed", "changed"));
  const verdicts = {
    passed: "",
    weaker: "",
    belowThreshold: `The score is below ${scoreMin} % (--min-score).`,
    nothingTested: "Undecided: no mutant was killed and none survived, so nothing was tested.",
    interrupted: `Interrupted: ${mutants.length} of ${planned} mutants were tried.`,
  };
  return [
    score.total > 0 ? `Mutation score: ${percent(score)} (${fraction(score)}).` : "",
    changing.total > 0 ? `Of the mutants that change a run: ${percent(changing)} (${fraction(changing)}).` : "",
    population === null ? "" : `This is a sample of ${formatCount(planned)} of ${pluralize(population, "mutant")}.`,
    verdicts[mutationVerdictOf(result)],
  ]
    .filter((sentence) => sentence !== "")
    .join(" ");
}

/** Formats a mutant on one line: its id, its location and its change. */
export function describeMutant(mutant: Mutant): string {
  return printable(`${mutant.id}  ${placeOf(mutant)}  ${describeChange(mutant)}`);
}
