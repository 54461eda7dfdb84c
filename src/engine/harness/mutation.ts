/** The facts of mutation testing, and the verdict that follows from them. */
import type { FileCoverage } from "./code-coverage.ts";

/** A file that has mutants. */
export interface MutatedFile extends Pick<FileCoverage, "origin" | "path"> {
  readonly source: string;
}

/** A place in a source. Lines and columns count from 1. */
interface Position {
  readonly line: number;
  readonly column: number;
}

/** One small change to a source: `replacement` in the place of the text from the offset `start` up to `end`. */
export interface Mutant {
  /** Stays the same while other parts of the file change. */
  readonly id: string;
  readonly file: MutatedFile;
  readonly mutator: string;
  readonly start: number;
  readonly end: number;
  readonly from: Position;
  readonly to: Position;
  readonly replacement: string;
}

/** A generated run of the campaign. */
export interface RunOfSuite {
  readonly suite: string;
  readonly run: number;
}

/** What processes do, from the most visible to the least. */
export const OUTPUTS = ["replies", "messages", "disk writes"] as const;

/** The first output of a kind that differs between a run with a mutant and the same run without it. */
export interface OutputDifference {
  readonly output: (typeof OUTPUTS)[number];
  /** The two outputs around the place where they differ; null if that run has no further output. */
  readonly original: string | null;
  readonly mutated: string | null;
}

interface Comparison {
  /** Why the outputs of some run could not be compared. */
  readonly comparisonError?: string;
}

export type MutantOutcome =
  /** A run violates a property with the mutant, and holds without it. */
  | (RunOfSuite & { readonly kind: "killed"; readonly property: string; readonly replay: string | null })
  /** Runs differ, and all hold. Without `difference`, only their trace hashes were seen to differ. */
  | (RunOfSuite & Comparison & { readonly kind: "changed"; readonly difference: OutputDifference | null })
  /** Runs reach the code, and none was seen to differ. */
  | (Comparison & { readonly kind: "unchanged" })
  | { readonly kind: "unreached" }
  /** `timedOut` includes runs that a property could not decide. `run` is null if the mutant could not be loaded. */
  | {
      readonly kind: "crashed" | "timedOut";
      readonly suite: string;
      readonly run: number | null;
      readonly reason: string;
    };

export interface TestedMutant extends Mutant {
  readonly outcome: MutantOutcome;
  /** How many runs of the campaign reach its code, and how many of them were repeated with it. */
  readonly runsReaching: number;
  readonly runsTried: number;
  /** For a survivor: the required `sometimes` properties that the campaign reaches only without it. */
  readonly lostSituations: readonly string[];
  readonly seconds: number;
}

export interface MutationResult {
  readonly mutants: readonly TestedMutant[];
  /** How many mutants were to be tested. After an interrupt, `mutants` has fewer. */
  readonly planned: number;
  /** How many mutants a sample was drawn from; null if there is no sample. */
  readonly population: number | null;
  /** The command that repeats the campaign. `--mutant ID` follows it. */
  readonly command: string;
  /** The lowest score that passes, in percent. */
  readonly scoreMin: number | null;
}

export function isSurvivor({ outcome }: TestedMutant): boolean {
  return outcome.kind === "changed" || outcome.kind === "unchanged";
}

export function withOutcome(mutants: readonly TestedMutant[], ...kinds: readonly MutantOutcome["kind"][]) {
  return mutants.filter(({ outcome }) => kinds.includes(outcome.kind));
}

/** The killed mutants among all. Those that crash or time out say nothing about properties, and do not count. */
export function scoreOf(mutants: readonly TestedMutant[]): { readonly covered: number; readonly total: number } {
  const total = mutants.length - withOutcome(mutants, "crashed", "timedOut").length;
  return { covered: withOutcome(mutants, "killed").length, total };
}

export type MutationVerdict = "passed" | "belowThreshold" | "nothingTested" | "interrupted";

export function mutationVerdictOf({ mutants, planned, scoreMin }: MutationResult): MutationVerdict {
  if (mutants.length < planned) return "interrupted";
  const { covered, total } = scoreOf(mutants);
  if (covered * 100 < (scoreMin ?? 0) * total) return "belowThreshold";
  return covered > 0 || mutants.some(isSurvivor) ? "passed" : "nothingTested";
}
