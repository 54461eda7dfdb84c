import { SecretCollector } from "../../api/cluster-secrets.ts";
import { secretValuesIn, withoutSecretValues } from "../../cluster/scenario/scenario-secrets.ts";
import { runScenario, type Violation } from "../../harness/run.ts";
import type { Scenario } from "../../harness/scenario.ts";
import type { AnySuite } from "../../harness/suite.ts";
import { Redactor } from "../../narration/redactor.ts";
import { isProgramConfig } from "../../sandbox/node/machine.ts";
import type { PageData } from "../../web/data.ts";

/**
 * Knows all values of Kubernetes Secrets in the run of a scenario. With programs beside a cluster, that takes a run of its own,
 * because a program may print a value before it writes the Secret.
 */
export function redactorFor(suite: AnySuite, scenario: Scenario): Redactor {
  const redactor = new Redactor();
  const { concealed, processes } = suite.system(scenario);
  if (concealed === undefined) return redactor;
  for (const bytes of secretValuesIn(scenario)) redactor.add(bytes);
  if (!processes.some(({ config }) => isProgramConfig(config))) return redactor;
  try {
    runScenario(suite, scenario, { trace: new SecretCollector((bytes) => redactor.add(bytes)) });
  } catch {
    // The run that is shown ends with the same error at the same event, and reports it.
  }
  return redactor;
}

/** A violation without the values of Secrets, which a user's own explanation may quote. */
export function redactedViolation(violation: Violation, redactor: Redactor): Violation {
  return {
    ...violation,
    explanation: redactor.text(violation.explanation),
    evidence: redactor.data(violation.evidence),
  };
}

/** The data of a page without the values of Secrets in its scenario and its violation. Story and recording have none already. */
export function redactedPage<T extends Pick<PageData, "scenario" | "violation" | "recorded">>(data: T): T {
  const scenario = withoutSecretValues(data.scenario);
  if (data.violation === undefined) return { ...data, scenario };
  // Only a run shows what programs write.
  const verdict = data.recorded?.result.verdict;
  const redactor = new Redactor();
  for (const bytes of secretValuesIn(data.scenario)) redactor.add(bytes);
  const { property, explanation, atUs } = verdict?.kind === "violated" ? verdict.violation : data.violation;
  return { ...data, scenario, violation: { property, explanation: redactor.text(explanation), atUs } };
}
