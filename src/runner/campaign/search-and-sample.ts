/** The default of `verify`: its searches, and then an ordinary campaign, which looks beyond their bounds. */

import { joinCounts, unmetCounts } from "../../engine/checkers/obligations.ts";
import { RUNS_UNBOUNDED } from "../../engine/harness/campaign/campaign.ts";
import { addSearchFigures, type FiguresBySearch } from "../../engine/harness/campaign/search-figures.ts";
import { isFinal } from "../../engine/harness/campaign/search-plan.ts";
import type { SuiteResult } from "../../engine/harness/results/result.ts";
import { eventsPerSecond } from "../../engine/harness/results/suite-result.ts";
import { mergeFindings } from "../../engine/harness/verdict/shards.ts";
import type { SuitePlan } from "./run-suites.ts";
import { type RunContext, runSuite, type SuiteOutcome } from "./suite-run.ts";

/** The share of the time that the campaign gets. */
const SAMPLING_SHARE = 0.55;
/** Its time after a search that no bound has cut. Even that search leaves out some faults, times and requests. */
const SHORT_SECONDS = 5;

/** The searches go first, because their counterexamples are the shortest. */
export async function searchAndSample(context: RunContext, planned: SuitePlan): Promise<SuiteOutcome> {
  const { suite, plan, secondsMax } = planned;
  const withoutCorpus = { ...planned, corpus: [], unreadable: [] };
  const total = secondsMax ?? context.deadline.searchSeconds;
  const seconds = SAMPLING_SHARE * total;
  const searched = await runSuite(context, { ...withoutCorpus, secondsMax: total - seconds });
  const { violations, verification, runs: searches } = searched.result;
  if (violations.length + searched.faults.length > 0 || searches === 0 || context.signal.aborted) return searched;
  const isShort = verification!.searches.some(isFinal);
  const { verification: _searches, ...ordinary } = plan;
  const sampling = {
    ...withoutCorpus,
    // The searches have already accounted for the listed faults.
    suite: { ...suite, listedFaults: [] },
    plan: { ...ordinary, runs: isShort ? searched.result.defaultRuns! : RUNS_UNBOUNDED },
    secondsMax: isShort ? Math.min(seconds, SHORT_SECONDS) : seconds,
  };
  const sampled = await runSuite({ ...context, coverage: undefined }, sampling);
  const isOwnStop = sampled.stoppedBy === "bail" || sampled.stoppedBy === "interrupt";
  return {
    result: withSamples(searched.result, sampled),
    faults: sampled.faults,
    stoppedBy: isOwnStop ? sampled.stoppedBy : searched.stoppedBy,
  };
}

function asPartial(searchFigures: FiguresBySearch = {}): FiguresBySearch {
  return Object.fromEntries(Object.entries(searchFigures).map(([name, one]) => [name, { ...one, isPartial: true }]));
}

/** Situations, faults and coverage stay those of the searches, because they show what was verified. */
function withSamples(searched: SuiteResult, { result: sampled, faults, stoppedBy }: SuiteOutcome): SuiteResult {
  const rows = (sampled.searches ?? []).map(({ isMain: _isMain, ...row }) => row);
  const events = searched.events + sampled.events;
  const wallSeconds = searched.wallSeconds + sampled.wallSeconds;
  const reached = Object.keys(sampled.reached).filter((id) => sampled.reached[id]! > 0);
  // Runs can show that a condition works, but they do not meet the obligations of the searches.
  // On a queue, they need a fingerprint too.
  const shared = Object.entries(sampled.obligations ?? {}).filter(([key]) =>
    /^(property\/|condition\/|system\/)/.test(key),
  );
  const isLate = stoppedBy === "time" && sampled.runs === 0;
  const late = unmetCounts("runs/in-time", isLate ? ["the runs that follow the searches had begun"] : []);
  const obligations = joinCounts([searched.obligations, Object.fromEntries(shared), late]);
  return {
    ...searched,
    ...(obligations !== undefined && { obligations }),
    searches: [...(searched.searches ?? []), ...rows],
    searchFigures: addSearchFigures(searched.searchFigures, asPartial(sampled.searchFigures)),
    ...(sampled.interrupted && { interrupted: true }),
    events,
    wallSeconds,
    eventsPerSecond: eventsPerSecond(events, wallSeconds),
    violations: sampled.violations,
    unknown: [...searched.unknown, ...sampled.unknown],
    knownFindings: mergeFindings([...searched.knownFindings, ...sampled.knownFindings]),
    verification: { ...searched.verification!, sampled: { reached }, ...(faults.length > 0 && { hasErrors: true }) },
  };
}
