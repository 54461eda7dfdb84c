/** Tells a kind of fault that a campaign has missed by chance from one that cannot be injected into its system. */

import { type ObligationCounts, unmetCounts } from "../../checkers/obligations.ts";
import { CLOCK_FAULTS, type Fault, TIMING_FAULTS } from "../../simulator/fault-kinds.ts";
import { beyondScripts } from "../../simulator/script/schema.ts";
import { runScenario } from "../run/run.ts";
import { sampleArbitrary } from "../suite/fast-check.ts";
import type { Scenario } from "../suite/scenario.ts";
import type { AnySuite } from "../suite/suite.ts";
import type { CampaignPlan, NumberedSearch, RunTotals } from "./campaign.ts";

/** The number of scenarios that are drawn. */
const DRAWS = 400;
/** The most of them that run for one kind of fault. */
export const TRIALS_MAX = 25;

/** Returns the kinds of fault that a suite lists, and that none of these runs has injected. */
export function missedFaultsOf({ listedFaults = [] }: AnySuite, { struck }: RunTotals): readonly Fault["kind"][] {
  return listedFaults.filter((kind) => !struck[kind]);
}

/** Declares the listed kinds that these runs lack, and that no larger campaign would inject either. */
export function tryMissedFaults(suite: AnySuite, plan: CampaignPlan, totals: RunTotals): ObligationCounts {
  const kinds = totals.runs === 0 ? [] : missedFaultsOf(suite, totals);
  return kinds.length === 0 ? {} : unmetCounts("fault/possible", findIneffectiveFaults(suite, plan, kinds));
}

/** Returns those of the kinds whose effects the exhaustive searches lack. */
export function unexploredFaults(
  kinds: readonly Fault["kind"][],
  searches: readonly NumberedSearch[],
): readonly string[] {
  const covered = [...TIMING_FAULTS, ...(searches.some(({ search }) => search.hasClock) ? [] : CLOCK_FAULTS)];
  return beyondScripts(kinds).filter((kind) => !covered.includes(kind));
}

/** Returns those of the kinds that no generated scenario injects. The trials check no property. */
export function findIneffectiveFaults(
  suite: AnySuite,
  { seed, profile, given }: CampaignPlan,
  kinds: readonly string[],
): readonly string[] {
  const arbitrary = suite.planFaults?.(seed, profile, given, 0).random ?? suite.arbitrary(profile, given);
  const trials = new Map(kinds.map((kind) => [kind, 0]));
  for (let draw = 0; draw < DRAWS; draw++) {
    const open = [...trials].filter(([, count]) => count < TRIALS_MAX);
    if (open.length === 0) break;
    const scenario: Scenario = { ...sampleArbitrary(arbitrary, 1, draw), seed: draw };
    const tried = open.filter(([kind]) => scenario.faults.some((fault) => fault.kind === kind));
    if (tried.length === 0) continue;
    for (const [kind, count] of tried) trials.set(kind, count + 1);
    for (const kind of Object.keys(runScenario(suite, scenario, { properties: [] }).faultCounts)) trials.delete(kind);
  }
  return [...trials.keys()];
}
