/** The verdict of a campaign. The command line, vitest, every report format and merged shards all take it from here. */

import { pluralize } from "../../narration/numbers.ts";
import type { CampaignResult, SuiteResult } from "../results/result.ts";
import { untestedReasons } from "../suite/client-tally.ts";
import { extentOf, isLargeEnough, shortfallsOf, unreachedPropertiesOf } from "./accounting.ts";
import { preexistingProblem } from "./preexisting.ts";
import { unreachedProblems, verificationProblems, worldProblems } from "./verification.ts";

/** A reason, other than a violation, why a campaign does not pass. */
export interface Problem {
  readonly kind:
    | "interrupted"
    | "missing-part"
    | "missing-suite"
    | "no-runs"
    | "undecided-runs"
    | "dropped-files"
    | "errors"
    | "unreached"
    | "untested"
    | "unverified"
    | "coverage"
    | "recorded";
  /** The suite that has the problem, or null if the problem concerns the whole campaign. */
  readonly suite: string | null;
  readonly message: string;
}

/** A campaign should last this many times as long as its first fault-free runs. */
const TIME_FACTOR = 4;

type Stop = Partial<Pick<CampaignResult, "stoppedBy">>;

const RECORDED = "the result was recorded as undecided";

/** Returns the result with its verdicts (overall and per suite) and their reasons recomputed from the recorded data. */
export function decideVerdict(result: CampaignResult): CampaignResult {
  const problems = problemsOf(result);
  const suites = result.suites.map((suite) => ({ ...suite, verdict: suiteVerdictOf(suite, result) }));
  const isViolated = suites.some(({ verdict }) => verdict === "violated");
  const reasons = problems.map(({ suite, message }) => (suite === null ? message : `${suite}: ${message}`));
  const verdict = verdictOf(isViolated, problems.length > 0);
  const { extent: _recorded, ...facts } = result;
  const extent = verdict === "holds" ? extentOf(result) : "";
  return { ...facts, verdict, ...(extent !== "" && { extent }), suites, reasons };
}

/** The verdict of one suite of a campaign. */
export function suiteVerdictOf(
  suite: SuiteResult,
  campaign: Pick<CampaignResult, "faults" | "shard" | "missingParts"> & Stop,
): SuiteResult["verdict"] {
  const isUndecided = suiteProblems(suite, campaign).length + (campaign.missingParts?.length ?? 0) > 0;
  return verdictOf(suite.violations.length > 0, isUndecided);
}

export function verdictOf(isViolated: boolean, isUndecided: boolean): CampaignResult["verdict"] {
  if (isViolated) return "violated";
  return isUndecided ? "unknown" : "holds";
}

/** Returns all problems other than violations that keep a campaign from passing. */
export function problemsOf(result: CampaignResult): readonly Problem[] {
  const { suites, plannedSuites = [], missingParts = [], coverageFailures = [] } = result;
  const problems: Problem[] = [];
  const add = (kind: Problem["kind"], suite: string | null, message: string) => problems.push({ kind, suite, message });
  if (result.interrupted) add("interrupted", null, "the campaign was interrupted");
  for (const { index, of } of missingParts) add("missing-part", null, `part ${index + 1} of ${of} is missing`);
  for (const name of plannedSuites)
    if (!suites.some(({ suite }) => suite === name)) add("missing-suite", name, "the suite did not run");
  if (suites.length + plannedSuites.length === 0) add("no-runs", null, "no suite ran");
  for (const suite of suites) problems.push(...suiteProblems(suite, result));
  for (const message of coverageFailures) add("coverage", null, message);
  // Older versions stored the verdict without all the data behind it. Keep such an `unknown` verdict even if no problem
  // explains it.
  const isRecorded = result.reasons?.includes(RECORDED) ?? (result.verdict === "unknown" && problems.length === 0);
  if (isRecorded) add("recorded", null, RECORDED);
  return problems;
}

function suiteProblems(
  suite: SuiteResult,
  campaign: Pick<CampaignResult, "faults" | "shard" | "missingParts"> & Stop,
): Problem[] {
  const { faults, shard, stoppedBy } = campaign;
  const problems: Problem[] = [];
  const add = (kind: Problem["kind"], message: string) => problems.push({ kind, suite: suite.suite, message });
  const errors = faults.filter((fault) => fault.suite === suite.suite).length;
  if (suite.interrupted === true) add("interrupted", "the suite did not finish");
  if (errors > 0) add("errors", `${countErrors(suite, errors)} ended with an error`);
  const dropped = suite.unknown.filter(({ isDropped }) => isDropped).length;
  if (dropped > 0) add("dropped-files", `${pluralize(dropped, "saved scenario")} did not run`);
  if (suite.unknown.length > dropped) add("undecided-runs", pluralize(suite.unknown.length - dropped, "undecided run"));
  // Skip the remaining checks. Violations and errors end runs early, which already explains any missing runs or
  // coverage.
  if (suite.violations.length > 0 || errors > 0) return problems;
  for (const message of shortfallsOf(suite, campaign)) add("untested", message);
  if (suite.verification !== undefined) {
    for (const message of verificationProblems(suite.verification, suite.smallWorlds)) add("unverified", message);
    for (const message of unreachedProblems(suite)) add("unreached", message);
    return problems;
  }
  for (const message of worldProblems(suite)) add("unverified", message);
  const hidden = shard.of === 1 ? preexistingProblem(suite) : null;
  if (hidden !== null) add("untested", hidden);
  if (suite.runs + suite.corpus === 0) add("no-runs", "no run was made");
  else if (suite.runs === 0 && suite.plannedRuns !== undefined && suite.plannedRuns !== 0)
    add("no-runs", "none of the generated runs was made");
  // Check reachability only for a whole campaign, because another shard may reach a property that this one does not.
  if (isLargeEnough(suite, campaign)) {
    const runs = pluralize(suite.runs, "run");
    for (const id of unreachedOf(suite, true)) add("unreached", `none of ${runs} reached ${id}`);
    for (const id of unreachedOf(suite, false)) add("unreached", `${id} had nothing to check in any of ${runs}`);
  }
  const tries = Object.values(suite.faultPoints ?? {});
  if (shard.of === 1 && tries.length > 0 && tries.every((count) => count === 0)) {
    // More time does not help an operator that fails even without faults.
    const why = stoppedBy === "time" && suite.unknown.length === 0 ? `, ${adviceOnTime(suite)}` : "";
    add("no-runs", `none of ${pluralize(tries.length, "fault point")} was tried${why}`);
  }
  // Check this only if there were generated runs, because a corpus file may deliberately contain only failing requests.
  if (shard.of === 1 && suite.runs > 0)
    for (const reason of untestedReasons(suite.clients ?? {})) add("untested", reason);
  return problems;
}

function adviceOnTime({ wallSeconds }: SuiteResult): string {
  const minutes = Math.ceil((TIME_FACTOR * wallSeconds) / 60);
  const advice = `Later runs reuse them: give --time ${minutes}m or more, or --runs without --time`;
  return `because the fault-free runs took ${Math.ceil(wallSeconds)} s and used up the time. ${advice}`;
}

/** Counts runs, or the searches that take their place in `verify`. */
export function countRuns({ verification }: Pick<SuiteResult, "verification">, count: number): string {
  return verification === undefined ? pluralize(count, "run") : pluralize(count, "search", "searches");
}

/** Counts the runs or searches that have ended with an error. In `verify`, runs follow only searches without one. */
export function countErrors(suite: Pick<SuiteResult, "verification">, count: number): string {
  return countRuns(suite.verification?.sampled === undefined ? suite : {}, count);
}

/**
 * Returns the ids of the required properties that no run reached: those of kind `sometimes` if `isSometimes` is true,
 * and those of the other kinds otherwise.
 */
export function unreachedOf(suite: SuiteResult, isSometimes: boolean): readonly string[] {
  return unreachedPropertiesOf(suite).flatMap(({ id, kind }) => ((kind === "sometimes") === isSometimes ? id : []));
}
