import * as experiment from "../../kubernetes/check/experiment.ts";
import * as changes from "../../kubernetes/check/fix/changes.ts";
import * as report from "../../kubernetes/check/fix/report.ts";
import * as search from "../../kubernetes/check/fix/search.ts";
import * as unit from "../../kubernetes/check/fix/unit.ts";
import * as outages from "../../kubernetes/check/index.ts";
import type { SteadyState } from "../../kubernetes/check/steady-state.ts";
import { type Released, upgradeArgument, type WithFields, withDefaults } from "./upgrade.ts";

export type WithReleasedSteadyState<T> = WithFields<T, { readonly calm: Released<SteadyState, "placed"> }>;
type Added = keyof typeof WORKLOAD_DEFAULTS;
type Outcome = search.FixSearchResult["outcomes"][number];
type ReleasedOutcome = WithFields<Outcome, { readonly unit: Released<unit.FixTarget, Added> }>;
type ReleasedSearchResult = WithFields<search.FixSearchResult, { readonly outcomes: readonly ReleasedOutcome[] }>;

/**
 * Defaults for the fields that a workload of `seatrial check` has gained since an earlier release: such a workload
 * needs no quorum, and its preStop hook sleeps for five seconds.
 */
const WORKLOAD_DEFAULTS = { majority: 0, pauseSeconds: 5 };

export const upgradeSteadyState = withDefaults<SteadyState, "placed">({ placed: [] });
const upgradeModelledState = withDefaults<experiment.ModelledState, "placed">({ placed: [] });
const upgradeWorkload = withDefaults<unit.ServedWorkload, Added>(WORKLOAD_DEFAULTS);
const upgradeTarget = withDefaults<unit.FixTarget, Added>(WORKLOAD_DEFAULTS);

function upgradeSearchInput(input: WithReleasedSteadyState<search.FixSearchInput>): search.FixSearchInput {
  return { ...input, calm: upgradeSteadyState(input.calm) };
}

function upgradeSearchResult(result: ReleasedSearchResult): search.FixSearchResult {
  return { ...result, outcomes: result.outcomes.map((outcome) => ({ ...outcome, unit: upgradeTarget(outcome.unit) })) };
}

export const candidateChanges = upgradeArgument(changes.candidateChanges, 0, upgradeTarget);
export const planExperiments = upgradeArgument(outages.planExperiments, 0, upgradeModelledState);
export const searchForFix = upgradeArgument(search.searchForFix, 0, upgradeSearchInput);
export const servingContainers = upgradeArgument(unit.servingContainers, 0, upgradeWorkload);
export const subjectsToMeasure = upgradeArgument(experiment.subjectsToMeasure, 0, upgradeModelledState);
export const summarizeFix = upgradeArgument(report.summarizeFix, 0, upgradeSearchResult);
