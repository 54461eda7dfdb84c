/** Runs of a single component on a small generated input. A campaign makes a group of them after each of its runs. */
import { hashTexts } from "../simulator/hash.ts";
import type { CampaignPlan } from "./campaign.ts";
import { fc, runSeedOf } from "./fast-check.ts";
import { applicableProperties } from "./run.ts";
import type { Scenario } from "./scenario.ts";
import type { AnySuite, ComponentRuns } from "./suite.ts";

type Plan = Pick<CampaignPlan, "seed" | "profile" | "focus" | "given" | "stored">;

/** Returns a suite's settings for component runs, unless it has none, or its generator or its processes were replaced. */
export function componentRunsOfSuite({ componentRuns, arbitrary, system }: AnySuite): ComponentRuns | undefined {
  return componentRuns?.of.arbitrary === arbitrary && componentRuns.of.system === system ? componentRuns : undefined;
}

/**
 * Returns the scenarios of the component runs that follow a generated run. A campaign that prescribes its scenarios or
 * their objects has none. Those for which the suite has no property are left out.
 */
export function componentScenariosAfter(suite: AnySuite, plan: Plan, run: number): readonly Scenario[] {
  const settings = componentRunsOfSuite(suite);
  if (settings === undefined || (plan.focus ?? plan.stored ?? plan.given) !== undefined) return [];
  const seed = runSeedOf(runSeedOf(plan.seed, run), 0);
  return fc
    .sample(settings.arbitrary, { seed, numRuns: settings.count(plan.profile), unbiased: true })
    .map((scenario, i) => ({ ...scenario, suite: suite.name, seed: runSeedOf(seed, i) >>> 0 }))
    .filter((scenario) => applicableProperties(suite, scenario).length > 0);
}

/** Combines the trace hashes of a group of component runs. An empty group has no hash. */
export function componentsHash(hashes: readonly string[]): string | undefined {
  return hashes.length === 0 ? undefined : hashTexts(hashes);
}

/** Returns a copy of a suite for a campaign that cannot apply known findings. Component runs would soon meet one. */
export function withoutComponentRuns(suite: AnySuite): AnySuite {
  const { componentRuns, ...others } = suite;
  return componentRuns === undefined ? suite : others;
}
