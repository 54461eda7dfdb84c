/** The verdict of a campaign. The command line, vitest, every report format and merged shards all take it from here. */

import { pluralize } from "../narration/numbers.ts";
import { joinNames } from "../narration/text.ts";
import {
  describeCounts,
  failedRoutesCaveat,
  hasOnlyFailures,
  serverErrorCaveat,
  untestedReasons,
} from "./client-tally.ts";
import { describeUnreached, describeUntried } from "./fault-plan.ts";
import { preexistingCaveat, preexistingProblem } from "./preexisting.ts";
import type { CampaignResult, SuiteResult } from "./result.ts";
import {
  describeUnfinished,
  isVerification,
  verificationCaveats,
  verificationProblems,
  worldCaveats,
  worldProblems,
} from "./verification.ts";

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

/** The maximum number of remarks that reports show per suite, most frequent first. The result file has all of them. */
const REMARKS_MAX = 5;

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
  return { ...result, verdict: verdictOf(isViolated, problems.length > 0), suites, reasons };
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
  { faults, shard, stoppedBy }: Pick<CampaignResult, "faults" | "shard"> & Stop,
): Problem[] {
  const problems: Problem[] = [];
  const add = (kind: Problem["kind"], message: string) => problems.push({ kind, suite: suite.suite, message });
  const errors = faults.filter((fault) => fault.suite === suite.suite).length;
  if (suite.interrupted === true) add("interrupted", "the suite did not finish");
  if (errors > 0) add("errors", `${countRuns(suite, errors)} ended with an error`);
  const dropped = suite.unknown.filter(({ isDropped }) => isDropped).length;
  if (dropped > 0) add("dropped-files", `${pluralize(dropped, "saved scenario")} did not run`);
  if (suite.unknown.length > dropped) add("undecided-runs", pluralize(suite.unknown.length - dropped, "undecided run"));
  // Skip the remaining checks. Violations and errors end runs early, which already explains any missing runs or
  // coverage.
  if (suite.violations.length > 0 || errors > 0) return problems;
  if (suite.verification !== undefined) {
    for (const message of verificationProblems(suite.verification, suite.smallWorlds)) add("unverified", message);
    return problems;
  }
  for (const message of worldProblems(suite)) add("unverified", message);
  const hidden = shard.of === 1 ? preexistingProblem(suite) : null;
  if (hidden !== null) add("untested", hidden);
  if (suite.runs + suite.corpus === 0) add("no-runs", "no run was made");
  else if (suite.runs === 0 && suite.plannedRuns !== undefined && suite.plannedRuns !== 0)
    add("no-runs", "none of the generated runs was made");
  // Check reachability only for a whole campaign, because another shard may reach a property that this one does not.
  if (shard.of === 1 && suite.runs >= (suite.runsToReach ?? Number.POSITIVE_INFINITY)) {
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

/** Returns the caveats of a verdict: limitations that do not change it, but that reports print beside it. */
export function caveatsOf(result: CampaignResult): readonly string[] {
  const { shard, stoppedBy, suites } = result;
  const failing = problemsOf(result).filter(({ kind }) => kind === "unreached");
  const caveats: string[] = [];
  if (shard.of > 1)
    caveats.push(`This is part ${shard.index + 1} of ${shard.of}. Add up all parts with report --exit-code.`);
  if (stoppedBy === "time" && !isVerification(result))
    caveats.push("Stopped when the time was up. The number of runs depends on this machine.");
  if (stoppedBy === "bail" && !isVerification(result)) caveats.push("Stopped at the first violation (--bail).");
  for (const suite of suites) {
    const preexisting = preexistingCaveat(suite, result);
    if (preexisting !== null) caveats.push(preexisting);
    if (suite.campaign !== undefined) caveats.push(`${suite.suite}: ${suite.campaign}.`);
    for (const { noun, omitted } of suite.searches ?? [])
      if (omitted !== undefined) caveats.push(`${suite.suite}: ${noun}s were left out, because ${omitted}.`);
    caveats.push(...worldCaveats(suite).map((sentence) => `${suite.suite}: ${sentence}.`));
    if (suite.verification !== undefined) {
      const isCutOff = suite.violations.length > 0 || suite.verification.hasErrors === true;
      const sentences = isCutOff
        ? describeUnfinished(suite.verification)
        : [...verificationCaveats(suite.verification), ...unreachedInSearches(suite)];
      caveats.push(...sentences.map((sentence) => `${suite.suite}: ${sentence}.`));
      continue;
    }
    if (suite.runs > 0 && !failing.some((problem) => problem.suite === suite.suite))
      caveats.push(...unreachedCaveats(suite));
    for (const untried of [describeUntried(suite.faultPoints ?? {}), describeUnreached(suite.workloads ?? {})])
      if (untried !== null && shard.of === 1) caveats.push(`${suite.suite}: ${untried}.`);
    const { probes = {} } = suite.clients ?? {};
    if (hasOnlyFailures(probes) && untestedReasons({ probes }).length === 0)
      caveats.push(`${suite.suite}: no probe got a status below 400 (${describeCounts(probes)}).`);
    // Skip these caveats if no request succeeded, because the verdict already reports that.
    if (suite.clients !== undefined && !hasOnlyFailures(suite.clients.answers))
      for (const caveat of [serverErrorCaveat(suite.clients), failedRoutesCaveat(suite.clients)])
        if (caveat !== null) caveats.push(`${suite.suite}: ${caveat}.`);
    const remarks = remarksOf(suite).filter(([remark]) => !isBlindSpot(suite, remark));
    for (const [remark, runs] of remarks.slice(0, REMARKS_MAX))
      caveats.push(`${suite.suite}: ${remark} (${pluralize(runs, "run")}).`);
    if (remarks.length > REMARKS_MAX)
      caveats.push(`${suite.suite}: the result file has ${pluralize(remarks.length - REMARKS_MAX, "more remark")}.`);
    if (isLivenessUnchecked(suite)) caveats.push(`${suite.suite}: no run had to meet the liveness properties.`);
    const exempt = Object.entries(suite.exemptObjects).sort((a, b) => b[1] - a[1]);
    const reasons = exempt.map(([reason, count]) => `${reason} (${pluralize(count, "object")})`);
    if (exempt.length > 0)
      caveats.push(`${suite.suite}: liveness was checked only in part where ${reasons.join("; ")}.`);
  }
  return caveats;
}

/** Returns the remarks that a user cannot act on. Reports print them below the results. */
export function footnotesOf({ suites }: Pick<CampaignResult, "suites">): readonly string[] {
  return suites.flatMap((suite) =>
    remarksOf(suite)
      .filter(([remark]) => isBlindSpot(suite, remark))
      .map(([remark, runs]) => `${suite.suite}: ${remark} (${pluralize(runs, "run")}).`),
  );
}

function isBlindSpot({ properties }: SuiteResult, remark: string): boolean {
  return properties.some(({ blindSpot }) => blindSpot === remark);
}

/** The remarks of a suite with their numbers of runs, the most frequent first. */
function remarksOf({ remarks = {} }: SuiteResult): readonly (readonly [remark: string, runs: number])[] {
  return Object.entries(remarks).sort((a, b) => b[1] - a[1]);
}

/** Counts runs, or the searches that take their place in `verify`. */
export function countRuns({ verification }: Pick<SuiteResult, "verification">, count: number): string {
  return verification === undefined ? pluralize(count, "run") : pluralize(count, "search", "searches");
}

function unreachedInSearches(suite: SuiteResult): readonly string[] {
  if (suite.runs === 0) return [];
  const unreached = suite.properties.filter(({ id, kind }) => kind === "sometimes" && (suite.reached[id] ?? 0) === 0);
  const idle = unreachedOf(suite, false);
  return [
    ...(unreached.length > 0 ? [`no search reached ${joinNames(unreached.map(({ id }) => id))}`] : []),
    ...(idle.length > 0 ? [`no search had anything to check for ${joinNames(idle)}`] : []),
  ];
}

function unreachedCaveats(suite: SuiteResult): readonly string[] {
  const runs = pluralize(suite.runs, "run");
  const [unreached, idle] = [unreachedOf(suite, true), unreachedOf(suite, false)];
  return [
    ...(unreached.length > 0 ? [`Not tested, because none of ${runs} reached it: ${joinNames(unreached)}.`] : []),
    ...(idle.length > 0 ? [`Not tested, because it had nothing to check in any of ${runs}: ${joinNames(idle)}.`] : []),
  ];
}

/** Whether every run of a suite was exempt from its `eventually` properties. */
export function isLivenessUnchecked({ excused, runs, corpus }: SuiteResult): boolean {
  return excused > 0 && excused >= runs + corpus;
}

/**
 * Returns the ids of the required properties that no run reached: those of kind `sometimes` if `isSometimes` is true,
 * and those of the other kinds otherwise.
 */
function unreachedOf({ properties, reached }: SuiteResult, isSometimes: boolean): readonly string[] {
  const required = properties.filter(
    ({ kind, required }) => required === true && (kind === "sometimes") === isSometimes,
  );
  return required.map(({ id }) => id).filter((id) => (reached[id] ?? 0) === 0);
}
