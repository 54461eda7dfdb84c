/** Runs single searches for tests. */
import type { MachineTypes } from "../../../../models/kernel/index.ts";
import { machineSuite, type Simulation } from "../../../api/simulate.ts";
import { planSearches } from "../../harness/campaign/search-plan.ts";
import type { Scenario } from "../../harness/suite/scenario.ts";
import { decode } from "../../harness/suite/schema.ts";
import type { AnySuite } from "../../harness/suite/suite.ts";
import { runSearch } from "../../searches/exhaustive-search.ts";
import type { Bounds } from "../types.ts";

export function suiteOf<T extends MachineTypes>(simulation: Simulation<T>): AnySuite {
  return machineSuite("test", simulation) as AnySuite;
}

/** Returns a scenario with exact clocks. Generating one would take a whole run first. */
export function baseOf(suite: AnySuite): Scenario {
  const phases = { chaosMs: 5000, settleMs: 3000 };
  return decode(suite.schema, { suite: suite.name, phases, clock: { driftMax: 0, skewMaxUs: 0 } }, "the base");
}

/** Makes one search as `verify` does. `verdict` is the id of the violated property, `undecided` or `verified`. */
export function search(
  suite: AnySuite,
  bounds: Partial<Bounds>,
  { bytesMax = 2 ** 30, goesOn = (states: number): boolean => states < 200_000 } = {},
) {
  const plan = planSearches(suite.exploration!, [bounds], bytesMax);
  const { search: facts, result, scenario } = runSearch(suite, plan, 0, baseOf(suite), goesOn);
  const isVerified = facts.end === "complete" && facts.unjudged.length === 0 && facts.safetyOnly === undefined;
  const violation = result.verdict.kind === "violated" ? result.verdict.violation : null;
  return {
    ...facts,
    verdict: violation?.property.split("/").slice(1).join("/") ?? (isVerified ? "verified" : "undecided"),
    explanation: violation?.explanation,
    script: scenario.schedule.kind === "script" ? scenario.schedule : null,
    reached: result.reached,
  };
}
