/** The remarks that reports print beside a verdict. They explain it, and never change it. */

import { reasonOf, type UnmetObligation } from "../../checkers/decide.ts";
import { pluralize } from "../../narration/numbers.ts";
import { joinNames } from "../../narration/text.ts";
import { describeUnreached, describeUntried } from "../campaign/fault-plan.ts";
import type { CampaignResult, SuiteResult } from "../results/result.ts";
import { sideSearchesOf } from "../results/search-results.ts";
import { describeCounts, failedRoutesCaveat, hasOnlyFailures, serverErrorCaveat } from "../suite/client-tally.ts";
import { isLivenessUnchecked } from "./counters.ts";
import { decideSuite } from "./decisions.ts";
import { preexistingCaveat } from "./preexisting.ts";
import { describeUnfinished, isVerification, verificationCaveats, worldCaveats } from "./verification.ts";

/** The maximum number of remarks that reports show per suite, most frequent first. The result file has all of them. */
const REMARKS_MAX = 5;

/**
 * Returns the caveats of a verdict: limitations that do not change it, but that reports print beside it.
 *
 * @param isBrief whether to leave out bounds, exemptions, lists of properties, and whatever the verdict line says
 */
export function caveatsOf(result: CampaignResult, isBrief = false): readonly string[] {
  const { shard, stoppedBy, suites } = result;
  const caveats: string[] = [];
  const details = isBrief ? [] : caveats;
  if (shard.of > 1)
    caveats.push(`This is part ${shard.index + 1} of ${shard.of}. Add up all parts with report --exit-code.`);
  if (stoppedBy === "time" && !isVerification(result))
    caveats.push("Stopped when the time was up. The number of runs depends on this machine.");
  if (stoppedBy === "bail" && !isVerification(result)) caveats.push("Stopped at the first violation (--bail).");
  for (const suite of suites) {
    const preexisting = preexistingCaveat(suite, result);
    if (preexisting !== null) caveats.push(preexisting);
    const { unmet } = decideSuite(suite, result);
    const limits = unmet.filter(({ preventsPass }) => !preventsPass);
    for (const limit of limits)
      if (limit.row.isRemarked) caveats.push(`${suite.suite}: ${reasonOf(limit, suite.runs)}.`);
    if (suite.campaign !== undefined) caveats.push(`${suite.suite}: ${suite.campaign}.`);
    for (const { noun, omitted } of suite.searches ?? [])
      if (omitted !== undefined) details.push(`${suite.suite}: ${noun}s were left out, because ${omitted}.`);
    (suite.verification === undefined ? details : caveats).push(
      ...worldCaveats(suite).map((sentence) => `${suite.suite}: ${sentence}.`),
    );
    if (suite.verification !== undefined) {
      const isCutOff = suite.violations.length > 0 || suite.verification.hasErrors === true;
      const sentences = isCutOff
        ? describeUnfinished(suite.verification)
        : [...verificationCaveats(suite.verification), ...describeSampling(suite), ...unreachedInSearches(suite)];
      caveats.push(...sentences.map((sentence) => `${suite.suite}: ${sentence}.`));
      continue;
    }
    details.push(...unreachedCaveats(suite, limits));
    for (const untried of [describeUntried(suite.faultPoints ?? {}), describeUnreached(suite.workloads ?? {})])
      if (untried !== null && shard.of === 1) details.push(`${suite.suite}: ${untried}.`);
    const { probes = {} } = suite.clients ?? {};
    if (hasOnlyFailures(probes) && !unmet.some(({ id }) => id === "probes/succeeded"))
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
    if (isLivenessUnchecked(suite)) details.push(`${suite.suite}: no run had to meet the liveness properties.`);
    const exempt = Object.entries(suite.exemptObjects).sort((a, b) => b[1] - a[1]);
    const reasons = exempt.map(([reason, count]) => `${reason} (${pluralize(count, "object")})`);
    if (exempt.length > 0)
      details.push(`${suite.suite}: liveness was checked only in part where ${reasons.join("; ")}.`);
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

function describeSampling(suite: SuiteResult): readonly string[] {
  const made = sideSearchesOf([suite]).map(({ attempts, noun }) => pluralize(attempts, noun));
  if (suite.verification?.sampled === undefined || made.length === 0) return [];
  return [`without bounds, ${joinNames(made)} found no ${suite.knownFindings.length > 0 ? "new " : ""}violation`];
}

function unreachedInSearches({ runs, properties, reached, verification }: SuiteResult): readonly string[] {
  const unreached = properties.filter(({ id, kind }) => kind === "sometimes" && (reached[id] ?? 0) === 0);
  if (runs === 0 || unreached.length === 0) return [];
  return [
    `no ${verification!.isWidening ? "complete " : ""}search reached ${joinNames(unreached.map(({ id }) => id))}`,
  ];
}

function unreachedCaveats(suite: SuiteResult, limits: readonly UnmetObligation[]): readonly string[] {
  const runs = pluralize(suite.runs, "run");
  const subjectsOf = (id: UnmetObligation["id"]) => limits.flatMap((limit) => (limit.id === id ? limit.subject : []));
  const unreached = subjectsOf("situation/reached");
  const idle = subjectsOf("property/exercised");
  return [
    ...(unreached.length > 0 ? [`Not tested, because none of ${runs} reached it: ${joinNames(unreached)}.`] : []),
    ...(idle.length > 0 ? [`Not tested, because it had nothing to check in any of ${runs}: ${joinNames(idle)}.`] : []),
  ];
}
