import type { CampaignPlan } from "../harness/campaign/campaign.ts";
import type { SmallWorld, SmallWorlds } from "../harness/suite/small-worlds.ts";
import { sideRoleOf } from "./side-searches.ts";
import type { Strategy } from "./strategy.ts";

/** Explores the small worlds of a suite: some beside the runs of a campaign, or all of them in `verify`. */
export const smallWorlds: Strategy = {
  name: "small-worlds",
  noun: "small world",
  isPartial: true,
  // A world simplifies the environment of its component, so a rule that it takes may be one that no run can take.
  isAuxiliary: true,
  lacks: ["virtualUs", "faults", "situations"],
  isAsync: true,
  roleIn: (suite, plan) =>
    plan.verification?.worlds === undefined ? sideRoleOf(suite.smallWorlds?.of, suite, plan) : "main",
  propertiesIn: (suite) => suite.smallWorlds!.worlds.flatMap(({ properties }) => properties),
  attempts: (job) =>
    worldsOfRun(job.suite.smallWorlds!, job.plan, job.run).map((world) => ({
      // A short campaign does not load the explorer.
      make: async () => (await import("./world-search.ts")).exploreWorld({ ...job, world }),
    })),
};

/** Returns the small worlds that belong to a run number. In `verify`, each number has one. */
export function worldsOfRun(
  { worlds, statesPerRun }: SmallWorlds,
  plan: CampaignPlan,
  run: number,
): readonly SmallWorld[] {
  if (plan.verification !== undefined) return worlds.slice(run, run + 1);
  let states = 0;
  return worlds.filter(({ size }) => {
    states += size;
    return Math.floor(states / statesPerRun) === run;
  });
}
