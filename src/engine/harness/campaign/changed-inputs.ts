/** Decides whether a saved failure holds only because its simulation now gives it other inputs. */
import { joinNames } from "../../narration/text.ts";
import { runScenario } from "../run/run.ts";
import { runNearby } from "../shrinking/nearby.ts";
import type { Scenario } from "../suite/scenario.ts";
import type { AnySuite } from "../suite/suite.ts";

const NAMES_MAX = 5;

/** Returns the reason why a scenario that holds is outdated, or null if it still tests its bug. */
export function describeChangedInputs(suite: AnySuite, scenario: Scenario, variations: number): string | null {
  if (suite.inputs === undefined) return null;
  const advice =
    scenario.expect === undefined
      ? "Run a campaign to see whether the bug is still there, and delete the failure's file"
      : "If its bug is fixed, accept the change with: seatrial replay FILE --save";
  const changes = suite.inputs.changes(scenario);
  if (changes.length > 0) {
    const more = changes.length > NAMES_MAX ? [`${changes.length - NAMES_MAX} more inputs`] : [];
    return `it is outdated: ${joinNames([...changes.slice(0, NAMES_MAX), ...more])} changed after it was saved. ${advice}`;
  }
  const outcomes = suite.inputs.withSavedConfigs(scenario).map((former) => {
    // A copy of the simulation may have added the property that was violated.
    const added = suite.properties.filter(({ id }) => !former.properties.some((own) => own.id === id));
    return outcomeOf({ ...former, properties: [...former.properties, ...added] }, scenario, variations);
  });
  // Today's code may need the added fields of a config, so only the version that has them must hold.
  if (!outcomes.includes("sameFailure") && outcomes.at(-1) !== "otherFailure") return null;
  return `it is outdated: it holds with today's configs of the processes, but not with the saved ones. ${advice}`;
}

function outcomeOf(suite: AnySuite, scenario: Scenario, variations: number): "holds" | "sameFailure" | "otherFailure" {
  const property = scenario.expect?.regressionOf ?? scenario.inputs?.property;
  try {
    const own = runScenario(suite, scenario);
    for (let number = -1; number < variations; number++) {
      const { verdict } = number < 0 ? own : runNearby(suite, scenario, own, number).result;
      if (verdict.kind === "violated" && verdict.violation.property === property) return "sameFailure";
      if (own.verdict.kind !== "holds") return "otherFailure";
    }
    return "holds";
  } catch {
    return "otherFailure";
  }
}
