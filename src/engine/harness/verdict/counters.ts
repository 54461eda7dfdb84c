/**
 * Counts the obligations that follow from a suite's totals, such as its faults by kind. Attempts and shards already add
 * those totals.
 */

import {
  countOf,
  countsBySubject,
  joinCounts,
  type ObligationCounts,
  unmetCounts,
  unmetSubjects,
} from "../../checkers/obligations.ts";
import { formatCount, pluralize } from "../../narration/numbers.ts";
import { sumBy, totalOf } from "../../simulator/collections.ts";
import { STAY_DOWN } from "../../simulator/failures.ts";
import { runCount } from "../campaign/campaign.ts";
import { untriedKindsOf } from "../campaign/fault-plan.ts";
import { isDirected, lacksMainSearch } from "../campaign/search-rows.ts";
import type { CampaignResult, SuiteResult } from "../results/result.ts";
import { countSuccesses } from "../suite/client-tally.ts";
import { countOldBugs } from "./preexisting.ts";
import { countVerified, countWorlds, hasWorldOutOfTime } from "./verification.ts";

/** The facts of a campaign on which the verdict of one suite depends. */
export type CampaignFacts = Pick<CampaignResult, "shard"> &
  Partial<Pick<CampaignResult, "stoppedBy" | "missingParts" | "faults">>;

type Counter = (suite: SuiteResult, campaign: CampaignFacts) => Iterable<ObligationCounts>;

const OF_RUN: readonly Counter[] = [
  countRuns,
  countPlanned,
  countOldBugs,
  countSearches,
  countWorlds,
  countFaults,
  countFaultPoints,
  countProperties,
  ({ clients = {} }) => countSuccesses(clients),
];
const OF_VERIFY: readonly Counter[] = [countRuns, countSearches, countFaults, countVerified];

/** A campaign should last this many times as long as its first fault-free runs. */
const TIME_FACTOR = 4;

/** Returns the counts of all obligations of a suite. */
export function countObligations(suite: SuiteResult, campaign: CampaignFacts): ObligationCounts {
  const counters = suite.verification === undefined ? OF_RUN : OF_VERIFY;
  const counts = joinCounts([suite.obligations, ...counters.flatMap((counter) => [...counter(suite, campaign)])])!;
  return hasWorldOutOfTime(suite) ? blamingTime(counts) : counts;
}

/** An edit may need an earlier one, so a search that was stopped does not show that the edit is wrong. */
function blamingTime(counts: ObligationCounts): ObligationCounts {
  const edits = unmetSubjects(counts, "edit/applied");
  const replaced = unmetCounts("edit/applied", edits);
  const reasons = edits.map((name) => `the time was up before the edit "${name}" had changed anything`);
  const others = Object.entries(counts).filter(([key]) => !(key in replaced));
  return { ...Object.fromEntries(others), ...unmetCounts("search/complete", reasons) };
}

function* countRuns({ runs, corpus, unknown, plannedRuns = 0 }: SuiteResult): Iterable<ObligationCounts> {
  // An undecided file has a reason of its own, which more runs would not remove.
  yield countOf("runs/made", "", runs + corpus + unknown.length);
  if (corpus > 0 && plannedRuns !== 0) yield countOf("runs/generated", "", runs);
}

/** A suite that nothing has stopped must have run all that was planned. */
function* countPlanned(
  suite: SuiteResult,
  { shard, stoppedBy, missingParts = [] }: CampaignFacts,
): Iterable<ObligationCounts> {
  const { runs, corpus, plannedRuns, plannedFiles, searches = [] } = suite;
  const isCutOff = suite.interrupted === true || suite.unknown.length + missingParts.length > 0 || stoppedBy === "bail";
  if (plannedFiles === undefined || isCutOff || unmetSubjects(suite.obligations, "runs/in-time").length > 0) return;
  const expected = [
    ["saved scenario", corpus, plannedFiles],
    ["run", runs, stoppedBy || !plannedRuns ? runs : runCount({ runs: plannedRuns, shard })],
    ["run", sumBy(searches, ({ isMain, attempts }) => (isMain ? attempts : 0)), lacksMainSearch(searches) ? 0 : runs],
  ] as const;
  for (const [noun, made, planned] of expected)
    yield countOf("runs/planned", `${formatCount(made)} of ${pluralize(planned, noun)}`, Number(made === planned));
}

function* countSearches({ searches = [] }: SuiteResult): Iterable<ObligationCounts> {
  for (const { name, noun, attempts, omitted } of searches) {
    // A change that no run notices needs no directed attempt.
    if (isDirected(name)) continue;
    const isChosen = omitted === undefined && lacksMainSearch(searches);
    yield countOf(isChosen ? "search/chosen" : "search/attempted", noun, attempts);
  }
}

function* countFaults(suite: SuiteResult): Iterable<ObligationCounts> {
  const { faults, verification, searches, obligations: declared = {} } = suite;
  for (const id of ["fault/possible", "fault/explorable", "fault/injected"] as const)
    for (const kind of Object.keys(countsBySubject(declared, id))) yield countOf(id, kind, faults[kind]);
  if ("fault/stay-down" in declared) yield countOf("fault/stay-down", "", faults[STAY_DOWN]);
  // Exhaustive searches do not count their faults, and those of component runs meet no obligation.
  if (verification !== undefined || lacksMainSearch(searches)) return;
  // A kind that cannot be injected at all has its own reason.
  const impossible = unmetSubjects(declared, "fault/possible");
  for (const kind of Object.keys(countsBySubject(declared, "fault/injected")))
    if (!impossible.includes(kind)) yield countOf("fault/drawn", kind, faults[kind]);
  yield countOf("fault/any", "", totalOf(faults));
}

function* countFaultPoints(suite: SuiteResult, { stoppedBy }: CampaignFacts): Iterable<ObligationCounts> {
  const { faultPoints = {}, workloads = {}, faults } = suite;
  const tries = Object.values(faultPoints);
  if (tries.length === 0) return;
  // More time does not help an operator that fails even without faults.
  const why = stoppedBy === "time" && suite.unknown.length === 0 ? `, ${adviceOnTime(suite)}` : "";
  const reason = `none of ${pluralize(tries.length, "fault point")} was tried${why}`;
  yield countOf("fault-points/any", reason, totalOf(faultPoints));
  // A listed kind that no run has injected is already named.
  if (tries.some(Boolean))
    yield countOf("fault-points/all", "", Number(![...tries, ...Object.values(workloads)].includes(0)));
  const listed = countsBySubject(suite.obligations, "fault/injected");
  yield unmetCounts(
    "fault-points/kind",
    untriedKindsOf(faultPoints).filter((kind) => !(kind in listed) || faults[kind]),
  );
}

function adviceOnTime({ wallSeconds }: SuiteResult): string {
  const minutes = Math.ceil((TIME_FACTOR * wallSeconds) / 60);
  const advice = `Later runs reuse them: give --time ${minutes}m or more, or --runs without --time`;
  return `because the fault-free runs took ${Math.ceil(wallSeconds)} s and used up the time. ${advice}`;
}

function* countProperties(suite: SuiteResult): Iterable<ObligationCounts> {
  // A property without reads has its own reason.
  const unread = unmetSubjects(suite.obligations, "property/read");
  for (const { id, kind, required } of suite.properties)
    if (required === true && !unread.includes(id))
      yield countOf(kind === "sometimes" ? "situation/reached" : "property/exercised", id, suite.reached[id]);
  yield countOf("liveness/checked", "", Number(!isLivenessUnchecked(suite)));
}

/** Whether every generated run was exempt from the `eventually` properties, or every file if there was no such run. */
export function isLivenessUnchecked({ excused, excusedFiles = 0, runs, corpus }: SuiteResult): boolean {
  return runs > 0 ? excused - excusedFiles >= runs : excused > 0 && excused >= corpus;
}
