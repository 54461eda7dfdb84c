/** Collects the scenarios that seatrial makes, mostly without running them. */
import type { CampaignPlan } from "../../src/engine/harness/campaign/campaign.ts";
import { type ChangePlan, LEVEL, type RunEffect } from "../../src/engine/harness/campaign/change-effect.ts";
import { ScenarioArbitrary } from "../../src/engine/harness/campaign/scenario-arbitrary.ts";
import type { Violation } from "../../src/engine/harness/run/run.ts";
import { runNearby } from "../../src/engine/harness/shrinking/nearby.ts";
import { isScripted } from "../../src/engine/harness/shrinking/shrink-script.ts";
import { NO_OUTCOME, runTrial } from "../../src/engine/harness/shrinking/shrink-trial.ts";
import { Shrinker } from "../../src/engine/harness/shrinking/shrinker.ts";
import { varyScenario } from "../../src/engine/harness/shrinking/variations.ts";
import type { Scenario } from "../../src/engine/harness/suite/scenario.ts";
import type { AnySuite } from "../../src/engine/harness/suite/suite.ts";
import type { Draws } from "../../src/engine/rounds/draws.ts";
import { resultOfExploration } from "../../src/engine/searches/exhaustive-search.ts";
import { variantsBefore } from "../../src/engine/searches/further-violations.ts";
import { jobOf } from "../../src/engine/searches/pipeline.ts";
import type { AttemptResult, Strategy } from "../../src/engine/searches/strategy.ts";

export const CHANGE: ChangePlan = { id: "", instrumented: {}, base: {}, comparesAll: true, folders: [], variations: 6 };

const HOLDS = resultOfExploration([]);

/**
 * Returns about `count` scenarios of a search, from the first run numbers for which it has any. A scenario that the
 * search wants to run is only recorded. It then seems to hold, and to differ from the base at some step.
 */
export async function scenariosOfSearch(
  strategy: Strategy,
  suite: AnySuite,
  plan: CampaignPlan,
  count: number,
  draws: Draws,
  generated: (run: number) => Scenario,
): Promise<readonly Scenario[]> {
  const made: Scenario[] = [];
  const resultOf = (scenario: Scenario): AttemptResult => {
    const step = { event: 1, atMs: draws.below(Math.ceil(scenario.phases.chaosMs) + 1) };
    return { ...HOLDS, effect: { scenario, step, level: LEVEL.state } as RunEffect };
  };
  const execute = (scenario: Scenario) => {
    made.push(scenario);
    return resultOf(scenario);
  };
  for (let run = 0, attempts = 0; run < plan.runs && attempts < count; run++) {
    const job = {
      ...jobOf(suite, plan, run, { execute }),
      get mainResult() {
        return resultOf(generated(run));
      },
    };
    for (const attempt of strategy.attempts(job)) {
      const scenario = attempt.scenario ?? (await attempt.make()).scenario?.();
      if (scenario !== undefined) made.push(scenario);
      if (++attempts === count) break;
    }
  }
  return made;
}

/** Returns about `count` scenarios that are derived from one. */
type Derivation = (suite: AnySuite, scenario: Scenario, count: number, draws: Draws) => Iterable<Scenario>;

/** Every way in which seatrial derives scenarios from one that has failed. */
export const DERIVATIONS: Readonly<Record<string, Derivation>> = {
  variation: (suite, scenario, count) => Array.from({ length: count }, (_, i) => varyScenario(suite, scenario, i)),
  "nearby run": (suite, scenario, count) => Array.from({ length: count }, (_, i) => nearbyScenario(suite, scenario, i)),
  "variant without the first violation": (suite, scenario, _count, draws) =>
    // Only generated runs go on after a violation.
    isScripted(scenario) ? [] : variantsBefore(suite, scenario, violationIn(suite, scenario, draws)),
  shrinker: candidatesOfShrinker,
  "shrinker for fast-check": candidatesForFastCheck,
};

function nearbyScenario(suite: AnySuite, scenario: Scenario, number: number): Scenario {
  // Only a run can adapt a script. A timed scenario is complete when its run would build the system.
  if (isScripted(scenario)) return runNearby(suite, scenario, {}, number).scenario;
  const system = (cause: Scenario) => {
    throw new Error("the run is not needed", { cause });
  };
  try {
    return runNearby({ ...suite, system }, scenario, {}, number).scenario;
  } catch (error) {
    if ((error as Error).cause === undefined) throw error;
    return (error as Error).cause as Scenario;
  }
}

/** Invents a violation of any property, during the faults or after them. */
function violationIn({ properties }: AnySuite, { phases }: Scenario, draws: Draws): Violation {
  const { id } = draws.pick(properties.filter(({ kind }) => kind !== "sometimes"));
  const atUs = 1000 * draws.below(Math.ceil(1.5 * phases.chaosMs) + 1000);
  return { property: id, explanation: "it is violated", evidence: {}, event: 1, atUs };
}

/** Lets chance decide which trials fail, so that the shrinker takes the paths of many different bugs. */
function* candidatesOfShrinker(suite: AnySuite, scenario: Scenario, count: number, draws: Draws): Iterable<Scenario> {
  const violation = violationIn(suite, scenario, draws);
  const failure = {
    ...NO_OUTCOME,
    fails: true,
    result: { ...HOLDS, verdict: { kind: "violated", violation } },
  } as const;
  const executionsMax = isScripted(scenario) ? count / 5 : 10 * count;
  const shrinker = new Shrinker(
    suite,
    { scenario, violation, events: 10_000 },
    { executionsMax, eventsMax: 1e9 },
    false,
  );
  const odds = 2 + draws.below(3);
  for (const { trials, take } of shrinker.searches())
    for (const trial of trials) {
      yield trial.scenario;
      const played = trial.isRecorded ? runTrial(suite, { ...trial, eventsMax: 1e6 }).played : undefined;
      if (take(trial, { ...(draws.below(odds) === 0 ? failure : NO_OUTCOME), ...(played && { played }) })) break;
    }
  yield shrinker.proven.scenario;
}

function* candidatesForFastCheck(suite: AnySuite, scenario: Scenario, count: number, draws: Draws): Iterable<Scenario> {
  const arbitrary = new ScenarioArbitrary(suite, suite.profiles["quick"]!);
  let candidates = arbitrary.shrink(scenario, undefined);
  for (let left = 4 * count; left > 0; left--) {
    const { done, value: candidate } = candidates.next();
    if (done) return;
    yield candidate.value;
    if (draws.below(3) === 0) candidates = arbitrary.shrink(candidate.value, candidate.context);
  }
}
