/**
 * Compares what the user has asked of a campaign with what it has done. A part that was dropped or cannot take effect
 * is a shortfall, and leaves the campaign undecided. The parts that a small budget leaves out limit the extent of a pass.
 */

import { openDoubtsOf } from "../../checkers/doubts.ts";
import { formatCount, pluralize } from "../../narration/numbers.ts";
import { joinNames } from "../../narration/text.ts";
import { sumBy } from "../../simulator/collections.ts";
import { STAY_DOWN } from "../../simulator/failures.ts";
import type { Fault } from "../../simulator/faults.ts";
import { beyondScripts } from "../../simulator/script/schema.ts";
import { runCount } from "../campaign/campaign.ts";
import { boundOf, untriedKindsOf } from "../campaign/fault-plan.ts";
import { lacksMainSearch } from "../campaign/search-rows.ts";
import type { CampaignResult, SuiteResult } from "../results/result.ts";
import { preexistingSuffix } from "./preexisting.ts";
import { isVerification } from "./verification.ts";

type Campaign = Pick<CampaignResult, "shard"> & Partial<Pick<CampaignResult, "stoppedBy" | "missingParts">>;

/** Returns the shortfalls of a suite that has neither violations nor errors. */
export function shortfallsOf(suite: SuiteResult, campaign: Campaign): readonly string[] {
  const shortfalls = [...wrongTotalsOf(suite, campaign)];
  const kinds = (suite.ineffectiveFaults ?? []).filter((kind) => !suite.faults[kind]);
  const [names, them] = [joinNames(kinds), kinds.length === 1 ? "it" : "them"];
  if (kinds.length > 0)
    shortfalls.push(
      suite.verification === undefined
        ? `the option faults lists ${names}, which could not be injected into this system. Remove ${them}, or add the hosts, connections or disk calls that such a fault needs`
        : `the option faults lists ${names}, which only run can inject. Verify a simulation without ${them}`,
    );
  if (suite.mayStayDown === true && !suite.faults[STAY_DOWN] && suite.runs > 0 && campaign.shard.of === 1)
    shortfalls.push(
      suite.verification === undefined
        ? "the option failures lets processes stay down, but none did in any run. Make more runs"
        : `the option failures lets processes stay down, but none did in any complete search. That needs the fault crash or kill, and ${suite.verification.isWidening ? "more time" : "a bound on crashes of at least 1"}`,
    );
  if (campaign.shard.of === 1 && lacksMainSearch(suite.searches))
    for (const { noun, attempts, omitted } of suite.searches!)
      if (omitted === undefined && attempts === 0)
        shortfalls.push(`no ${noun} belongs to the first ${pluralize(suite.runs, "run number")}. Give more --runs`);
  if (isLargeEnough(suite, campaign) && suite.runs > 0 && isLivenessUnchecked(suite))
    shortfalls.push("every run was exempt from the liveness properties. Use faults from which the system can recover");
  return shortfalls;
}

/** A suite that nothing has stopped must have run all that was planned. Results of earlier releases lack the plan. */
function* wrongTotalsOf(suite: SuiteResult, { shard, stoppedBy, missingParts = [] }: Campaign): Iterable<string> {
  const { runs, corpus, plannedRuns, plannedFiles, searches = [] } = suite;
  const isCutOff = suite.interrupted === true || suite.unknown.length + missingParts.length > 0 || stoppedBy === "bail";
  if (plannedFiles === undefined || isCutOff || suite.verification !== undefined) return;
  const expected = [
    ["corpus file", corpus, plannedFiles],
    ["run", runs, stoppedBy || !plannedRuns ? runs : runCount({ runs: plannedRuns, shard })],
    ["run", sumBy(searches, ({ isMain, attempts }) => (isMain ? attempts : 0)), lacksMainSearch(searches) ? 0 : runs],
  ] as const;
  for (const [noun, made, planned] of expected)
    if (made !== planned)
      yield `the totals do not add up: ${formatCount(made)} of ${pluralize(planned, noun)} have a result`;
}

/** Whether a campaign is whole, and so large that each of its properties must have had something to check. */
export function isLargeEnough({ runs, runsToReach }: SuiteResult, { shard }: Campaign): boolean {
  return shard.of === 1 && runs >= (runsToReach ?? Number.POSITIVE_INFINITY);
}

/** Whether every generated run was exempt from the `eventually` properties, or every file if there was no such run. */
export function isLivenessUnchecked({ excused, excusedFiles = 0, runs, corpus }: SuiteResult): boolean {
  return runs > 0 ? excused - excusedFiles >= runs : excused > 0 && excused >= corpus;
}

/** Returns the required properties that no run has reached, or that had nothing to check in any. */
export function unreachedPropertiesOf({ properties, reached }: SuiteResult): SuiteResult["properties"] {
  return properties.filter(({ id, required }) => required === true && (reached[id] ?? 0) === 0);
}

/**
 * Says how far a pass goes, as in `for 3 of 14 fault points, without the corpus`. Returns an empty text for a whole
 * campaign of at least the default size.
 */
export function extentOf({ suites, shard }: Pick<CampaignResult, "suites" | "shard">): string {
  if (shard.of > 1) return `for part ${shard.index + 1} of ${shard.of}`;
  const generated = suites.filter(({ runs }) => runs > 0);
  if (generated.length === 0)
    return `for ${pluralize(
      sumBy(suites, ({ corpus }) => corpus),
      "corpus file",
    )}`;
  const tried = (table: "faultPoints" | "workloads", noun: string, bound = "") => {
    const counts = suites.flatMap((suite) => Object.values(suite[table] ?? {}));
    return describeShare(counts.filter((count) => count > 0).length, counts.length, noun, bound);
  };
  const bound = suites.map(({ workloads = {} }) => boundOf(workloads)).find(Boolean);
  const ofPlan = [...tried("faultPoints", "fault point", bound), ...tried("workloads", "workload")];
  const shares = [...ofPlan, ...shareOfRuns(suites.filter(({ faultPoints }) => ofPlan.length === 0 || !faultPoints))];
  const size = shares.length > 0 ? [`for ${joinNames(shares)}`] : [];
  const missing = [...new Set(generated.flatMap(missingPartsOf))];
  const untested = generated.flatMap(unreachedPropertiesOf).length;
  const unfinished = suites.flatMap(({ smallWorlds = [] }) => smallWorlds).filter(({ end }) => end === "time").length;
  return [
    ...(isVerification({ suites }) ? ["within the bounds of its searches"] : size),
    ...(missing.length > 0 ? [`without ${missing.join(" or ")}`] : []),
    ...(untested > 0 ? [`with ${pluralize(untested, "property", "properties")} untested`] : []),
    ...(unfinished > 0 ? [`with ${pluralize(unfinished, "small world")} unfinished`] : []),
    // Such a condition may also be correct, so it fails nothing.
    ...(generated.flatMap(openDoubtsOf).length > 0 ? ["with a condition that may check nothing"] : []),
  ].join(", ");
}

function describeShare(part: number, whole: number, noun: string, bound = ""): readonly string[] {
  return part < whole ? [`${formatCount(part)} of ${bound}${pluralize(whole, noun)}`] : [];
}

function shareOfRuns(suites: readonly SuiteResult[]): readonly string[] {
  const made = sumBy(suites, ({ runs }) => runs);
  const wholeOf = (field: "plannedRuns" | "defaultRuns") =>
    sumBy(suites, (suite) => Math.max(suite.runs, suite[field] ?? 0));
  return [
    ...describeShare(made, wholeOf("plannedRuns"), "planned run"),
    ...describeShare(made, wholeOf("defaultRuns"), "default run"),
  ].slice(0, 1);
}

function missingPartsOf(suite: SuiteResult): readonly string[] {
  const { searches = [], listedFaults = [], leftOut = [], faults } = suite;
  const kinds = listedFaults.filter((kind) => !faults[kind]) as Fault["kind"][];
  const untried = untriedKindsOf(suite.faultPoints ?? {}).filter(
    (kind) => !listedFaults.includes(kind) || faults[kind],
  );
  return [
    ...searches.filter(({ attempts }) => attempts === 0).map(({ noun }) => `${noun}s`),
    ...(suite.verification ? beyondScripts(kinds) : kinds).map((kind) => `the fault ${kind}`),
    ...(untried.length > 0 ? [`the points of ${joinNames(untried, untried.length)}`] : []),
    ...leftOut,
    ...(isLivenessUnchecked(suite) ? ["liveness"] : []),
  ];
}

/** Returns the words that follow the verdict in every report: the extent of a pass, and any pre-existing violations. */
export function verdictSuffix(result: Pick<CampaignResult, "suites" | "shard" | "verdict">): string {
  const extent = result.verdict === "holds" ? extentOf(result) : "";
  return `${extent === "" ? "" : ` ${extent}`}${preexistingSuffix(result.suites, result.verdict)}`;
}
