/** The list of all searches, and the choice of those that a campaign makes. */
import type { CampaignPlan } from "../harness/campaign/campaign.ts";
import { NO_ATTEMPTS, type SearchRow } from "../harness/campaign/search-rows.ts";
import type { AnySuite } from "../harness/suite/suite.ts";
import { componentRuns } from "./component-runs.ts";
import { directedComponentRuns, directedRuns } from "./directed.ts";
import { exhaustive } from "./exhaustive.ts";
import { rounds } from "./rounds.ts";
import { smallWorlds } from "./small-worlds.ts";
import type { Strategy } from "./strategy.ts";
import { faultPoints, timedRuns } from "./timed-runs.ts";
import { walks } from "./walks.ts";

/** The searches in the order in which they work for each run number. Component runs find bugs soonest, and so go first. */
export const STRATEGIES: readonly Strategy[] = [
  componentRuns,
  timedRuns,
  faultPoints,
  exhaustive,
  walks,
  rounds,
  smallWorlds,
];

/** The searches of a campaign with a change. Directed runs vary the generated run, so they follow it at once. */
export const WITH_CHANGE: readonly Strategy[] = [
  directedComponentRuns,
  ...STRATEGIES.flatMap((strategy) => (strategy === timedRuns ? [strategy, directedRuns] : strategy)),
];

/** A search of a campaign, and its row before any attempt. */
export interface ChosenSearch {
  readonly strategy: Strategy;
  readonly row: SearchRow;
}

/** Returns the searches of a campaign, including those that it omits for a reason. */
export function searchesOf(suite: AnySuite, plan: CampaignPlan): readonly ChosenSearch[] {
  return (plan.change === undefined ? STRATEGIES : WITH_CHANGE).flatMap((strategy) => {
    const { name, noun } = strategy;
    const role = strategy.roleIn(suite, plan);
    // `verify` and the trial of a stored scenario make only their main search.
    if (role === null || (role !== "main" && (plan.verification ?? plan.stored) !== undefined)) return [];
    const part = role === "main" ? { isMain: true } : role === "side" ? {} : role;
    const limit = plan.searches?.includes(name) === false && { omitted: "the campaign is limited to another search" };
    return { strategy, row: { name, noun, ...limit, ...part, ...NO_ATTEMPTS } };
  });
}

/** Whether a campaign makes other attempts than its numbered runs. */
export function hasSideSearches(suite: AnySuite, plan: CampaignPlan): boolean {
  return searchesOf(suite, plan).some(({ row }) => !row.isMain && row.omitted === undefined);
}

/** Returns the ids of the properties that the searches of a campaign check, or null if they check all. */
export function checkedPropertiesOf(suite: AnySuite, plan: CampaignPlan): readonly string[] | null {
  if (plan.searches === undefined) return null;
  const made = searchesOf(suite, plan).filter(({ row }) => row.omitted === undefined);
  const lists = made.map(({ strategy }) => strategy.propertiesIn?.(suite, plan));
  return lists.every((ids) => ids !== undefined) ? lists.flat() : null;
}
