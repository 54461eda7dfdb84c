import { bytesOf, Redactor, type Replacer } from "../narration/redactor.ts";
import type { Scenario } from "./scenario.ts";
import type { AnySuite, Secrets } from "./suite.ts";

/** Returns the suite's way to find secret values. A custom suite that only borrows a system gets that of the system. */
export function secretsOf(suite: AnySuite, scenario: Scenario): Secrets {
  if (suite.secrets !== undefined) return suite.secrets;
  let concealed: Replacer | undefined;
  try {
    concealed = suite.system(scenario).concealed;
  } catch {
    // The run of this scenario ends with the same error, and reports it.
  }
  const hide = <T extends object>(data: T): T => (concealed ? JSON.parse(JSON.stringify(data, concealed)) : data);
  return { hide, find: (data) => new Set(changedTexts(data, hide(data)).map(bytesOf)) };
}

/** Whether a scenario has a secret value, and so must not be printed or passed on as it is. */
export function holdsSecrets(suite: AnySuite, scenario: Scenario): boolean {
  return secretsOf(suite, scenario).find(scenario).size > 0;
}

/** Returns a redactor that knows the secret values in a scenario, but not those that its run creates. */
export function scenarioRedactor(suite: AnySuite, scenario: Scenario): Redactor {
  const redactor = new Redactor();
  for (const bytes of secretsOf(suite, scenario).find(scenario)) redactor.add(bytes);
  return redactor;
}

/** Returns the strings in `plain` that are different in `hidden`. */
function changedTexts(plain: unknown, hidden: unknown): readonly string[] {
  if (plain === hidden) return [];
  if (typeof plain === "string") return [plain];
  if (typeof plain !== "object" || plain === null) return [];
  return Object.entries(plain).flatMap(([key, value]) => changedTexts(value, Object(hidden)[key]));
}
