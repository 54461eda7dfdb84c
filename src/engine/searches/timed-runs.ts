/** The searches that run one whole scenario in virtual time for each run number. */

import { remark } from "../checkers/remarks.ts";
import { scenarioOf } from "../harness/campaign/campaign.ts";
import { notesOfPlan } from "../harness/campaign/fault-plan.ts";
import { notesOfMissedTimers } from "../harness/suite/missed-timers.ts";
import type { Scenario } from "../harness/suite/scenario.ts";
import type { AttemptOutcome, Job, Strategy } from "./strategy.ts";

/** Returns the scenario that the suite generates for the run number of a job. */
export function generatedScenario({ plan, run, generate }: Job): Scenario {
  return generate((suite) => scenarioOf(suite, plan, run));
}

/** Runs the scenarios that fast-check generates. */
export const timedRuns: Strategy = {
  name: "timed-runs",
  noun: "generated run",
  roleIn: (suite, plan) => (plan.verification === undefined && suite.planFaults === undefined ? "main" : null),
  attempts(job) {
    const scenario = generatedScenario(job);
    const notes = notesOfMissedTimers(job.generate((suite) => suite.missedTimers?.(job.plan.profile) ?? []));
    return [{ scenario, make: () => ({ result: job.execute(scenario), notes }) }];
  },
};

/** Tries the fault points of a suite's plan one by one and with several timings, and generated scenarios. */
export const faultPoints: Strategy = {
  name: "fault-points",
  noun: "generated run",
  roleIn: (suite, plan) => (plan.verification === undefined && suite.planFaults !== undefined ? "main" : null),
  attempts(job) {
    const scenario = generatedScenario(job);
    return [{ scenario, make: () => tryFaultPoint(job, scenario) }];
  },
};

function tryFaultPoint({ plan, run, generate, execute }: Job, scenario: Scenario): AttemptOutcome {
  const result = execute(scenario);
  const faultPlan = generate((suite) => suite.planFaults!(plan.seed, plan.profile, plan.given, run));
  if (!faultPlan.isExhausted || result.verdict.kind === "holds")
    return { result, notes: notesOfPlan(faultPlan, run, result) };
  const notes = notesOfPlan(faultPlan, run, result, [remark("workloads/exhausted")]);
  return { result, notes, details: { isFinal: true } };
}
