import {
  type BatchResult,
  type CampaignPlan,
  type FoundViolation,
  type NumberedRun,
  scenarioOf,
} from "../../engine/harness/campaign/campaign.ts";
import { type RunResult, runScenario, type Violation } from "../../engine/harness/run/run.ts";
import type { Scenario } from "../../engine/harness/suite/scenario.ts";
import { hideSecrets, scenarioRedactor, secretsOf } from "../../engine/harness/suite/secrets.ts";
import type { AnySuite } from "../../engine/harness/suite/suite.ts";
import type { Redactor } from "../../engine/narration/redactor.ts";
import type { PageData } from "../web/data.ts";

/**
 * Returns a redactor that knows all secret values in the run of a scenario. With programs, that takes a run of its own,
 * because a program may print a value before it stores it as a secret.
 */
export function redactorFor(suite: AnySuite, scenario: Scenario): Redactor {
  const redactor = scenarioRedactor(suite, scenario);
  const trace = secretsOf(suite, scenario)?.collector?.((bytes) => redactor.add(bytes));
  try {
    if (trace !== undefined) runScenario(suite, scenario, { trace });
  } catch {
    // Ignore the error: the run that is shown ends with the same error at the same event, and reports it.
  }
  return redactor;
}

/**
 * Redacts Secrets from the explanation of a violation or the reason of an undecided run. These texts come from users'
 * code, and may quote a Secret.
 */
export function redactResult(result: RunResult, redactor: Redactor): RunResult {
  const { verdict } = result;
  if (verdict.kind === "holds") return result;
  if (verdict.kind === "unknown") return { ...result, verdict: { ...verdict, reason: redactor.text(verdict.reason) } };
  return { ...result, verdict: { ...verdict, violation: redactViolation(verdict.violation, redactor) } };
}

export function redactError(error: unknown, redactor: Redactor): unknown {
  if (!(error instanceof Error)) return redactor.text(String(error));
  const { name, message, stack = "" } = error;
  return Object.assign(new Error(redactor.text(message)), { name, stack: redactor.text(stack) });
}

export function redactBatch(suite: AnySuite, plan: CampaignPlan, batch: BatchResult): BatchResult {
  const redact = ({ run, scenario }: NumberedRun, text: string) => {
    try {
      return redactorFor(suite, scenario ?? scenarioOf(suite, plan, run)).text(text);
    } catch {
      // The scenario could not be generated, so the run has seen no Secret.
      return text;
    }
  };
  return {
    ...batch,
    faults: batch.faults.map((fault) => ({ ...fault, message: redact(fault, fault.message) })),
    unknown: batch.unknown.map((row) => ({ ...row, reason: redact(row, row.reason) })),
    violations: batch.violations.map((found) => redactCounterexample(suite, found)),
    known: batch.known.map((found) => redactCounterexample(suite, found)),
  };
}

/**
 * Redacts Secrets from the violation of a counterexample. The scenario keeps its values, because a failure file needs
 * them.
 */
export function redactCounterexample<T extends Pick<FoundViolation, "scenario" | "violation">>(
  suite: AnySuite,
  found: T,
): T {
  return { ...found, violation: redactViolation(found.violation, redactorFor(suite, found.scenario)) };
}

function redactViolation(violation: Violation, redactor: Redactor): Violation {
  return {
    ...violation,
    explanation: redactor.text(violation.explanation),
    evidence: redactor.data(violation.evidence),
  };
}

/** Redacts the scenario and the violation of a page. Its story and its recording are redacted already. */
export function redactedPage<T extends Pick<PageData, "scenario" | "violation" | "recorded">>(
  suite: AnySuite,
  data: T,
): T {
  const scenario = hideSecrets(suite, data.scenario, data.scenario);
  if (data.violation === undefined) return { ...data, scenario };
  // Use the recorded verdict if there is one, because only a run reveals the Secrets that programs write.
  const verdict = data.recorded?.result.verdict;
  const redactor = scenarioRedactor(suite, data.scenario);
  const { property, explanation, atUs } = verdict?.kind === "violated" ? verdict.violation : data.violation;
  return { ...data, scenario, violation: { property, explanation: redactor.text(explanation), atUs } };
}
