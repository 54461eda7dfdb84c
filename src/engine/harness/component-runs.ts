/** Runs of a single component on a small generated input. A campaign makes a group of them for each of its runs. */
import { hashTexts } from "../simulator/hash.ts";
import { fc, runSeedOf } from "./fast-check.ts";
import { applicableProperties } from "./run.ts";
import type { Scenario } from "./scenario.ts";
import { type SidePlan, sideSearchIn } from "./side-searches.ts";
import type { AnySuite } from "./suite.ts";

/**
 * Returns the scenarios of the component runs of a generated run. Those for which the suite has no
 * property are left out.
 */
export function componentScenariosAfter(suite: AnySuite, plan: SidePlan, run: number): readonly Scenario[] {
  const settings = sideSearchIn(suite, plan, "componentRuns");
  if (settings === undefined) return [];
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
