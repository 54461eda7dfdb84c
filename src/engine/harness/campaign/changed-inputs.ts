/** Decides whether a saved failure holds only because its simulation now gives it other inputs. */
import { joinNames } from "../../narration/text.ts";
import { runScenario, type Verdict } from "../run/run.ts";
import { runNearby } from "../shrinking/nearby.ts";
import type { Scenario } from "../suite/scenario.ts";
import type { AnySuite } from "../suite/suite.ts";

const NAMES_MAX = 5;

/** Returns the verdict of a scenario that holds but is outdated, or null if it still tests its bug. */
export function judgeChangedInputs(suite: AnySuite, scenario: Scenario, variations: number): Verdict | null {
  if (suite.inputs === undefined) return null;
  const outdated = (change: string, why: string): Verdict => {
    const reason = `it is outdated: ${why}`;
    const advice = "Run a campaign to see whether the bug is still there, and delete the failure's file";
    return {
      kind: "unknown",
      ...(scenario.expect === undefined ? { reason: `${reason}. ${advice}` } : { reason, change }),
    };
  };
  const changes = suite.inputs.changes(scenario);
  if (changes.length > 0) {
    const more = changes.length > NAMES_MAX ? [`${changes.length - NAMES_MAX} more inputs`] : [];
    const names = joinNames([...changes.slice(0, NAMES_MAX), ...more]);
    return outdated(names, `${names} changed after it was saved`);
  }
  const outcomes = suite.inputs.withSavedConfigs(scenario).map((former) => {
    // A copy of the simulation may have added the property that was violated.
    const added = suite.properties.filter(({ id }) => !former.properties.some((own) => own.id === id));
    return outcomeOf({ ...former, properties: [...former.properties, ...added] }, scenario, variations);
  });
  // Today's code may need the added fields of a config, so only the version that has them must hold.
  if (!outcomes.includes("sameFailure") && outcomes.at(-1) !== "otherFailure") return null;
  const configs = "configs of the processes";
  return outdated(`the ${configs}`, `it holds with today's ${configs}, but not with the saved ones`);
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
