/** Runs scenarios with the audit of their system, which looks for hidden state in a user's machine. */

import type { Scenario } from "../suite/scenario.ts";
import type { AnySuite } from "../suite/suite.ts";
import { ContractError, withPlace } from "./condition-error.ts";
import { type RunOptions, type RunResult, runScenario } from "./run.ts";

/** The generated runs of a campaign with a lower number are audited. */
export const AUDITED_RUNS = 5;

/**
 * Runs a scenario like `runScenario`, with an audit if the suite has one.
 *
 * @throws ContractError if the audit finds a breach
 */
export function runAudited(suite: AnySuite, scenario: Scenario, options: RunOptions = {}): RunResult {
  if (suite.isAudited !== true) return runScenario(suite, scenario, options);
  const { trace, ...untraced } = options;
  let result: RunResult;
  try {
    result = audit(suite, scenario, untraced);
  } catch (error) {
    if (trace !== undefined) runScenario(suite, scenario, options);
    throw error;
  }
  // An audit may discard its run, so a trace gets a run of its own.
  return trace === undefined ? result : runScenario(suite, scenario, options);
}

/**
 * Runs a scenario again with an audit, if its result is a violation. Returns the result to report.
 *
 * @throws ContractError if the audit finds a breach, or if the second run differs
 */
export function confirmViolation(suite: AnySuite, scenario: Scenario, result: RunResult): RunResult {
  if (suite.isAudited !== true || result.verdict.kind !== "violated") return result;
  return audit(suite, scenario, {}, result);
}

function audit(suite: AnySuite, scenario: Scenario, options: RunOptions, earlier?: RunResult): RunResult {
  const system = suite.system(scenario);
  const begun = system.beginAudit?.();
  let result: RunResult;
  try {
    result = runScenario({ ...suite, system: () => system }, scenario, options);
  } catch (error) {
    // Hidden state may be the cause of the error. If so, report that instead.
    if (!(error instanceof ContractError) && begun?.finish() === false) return audit(suite, scenario, options);
    throw error;
  }
  if (begun?.finish() === false) return audit(suite, scenario, options);
  if (earlier === undefined || (earlier.hash === result.hash && result.verdict.kind === "violated")) return result;
  const cause = "the machine, a condition or the request function keeps data outside the state, or is random";
  const message = `the scenario violated a property, but ran differently when it was repeated: ${cause}`;
  throw withPlace(new ContractError(message));
}
