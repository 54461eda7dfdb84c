/**
 * Every timed run has at least two requests, and a liveness property may rely on them, as in "the counter is positive".
 * Walks and screened runs can have fewer, so not all of their violations count.
 */
import { isLiveness } from "../checkers/property-kinds.ts";
import { type RunResult, runScenario } from "../harness/run/run.ts";
import { withOnly } from "../harness/shrinking/shrink-steps.ts";
import type { Scenario } from "../harness/suite/scenario.ts";
import type { AnySuite } from "../harness/suite/suite.ts";

/** For the base of each search: whether a run without faults and requests meets a property, by the property's id. */
const idleResults = new WeakMap<Scenario, Map<string, boolean>>();

/**
 * Drops a violation of liveness that may only be due to missing requests. A stall without any request counts if the
 * property needs none when there are no faults.
 */
export function withoutIdleLiveness(
  suite: AnySuite,
  base: Scenario,
  result: RunResult,
  workload: readonly object[],
): RunResult {
  const { verdict } = result;
  if (verdict.kind !== "violated" || suite.walks?.isWholeWorkload(workload) !== false) return result;
  const { property } = verdict.violation;
  if (!isLiveness(suite.properties, property)) return result;
  const counts = workload.length === 0 && holdsWhenIdle(suite, base, property);
  return counts ? result : { ...result, verdict: { kind: "holds" } };
}

function holdsWhenIdle(suite: AnySuite, base: Scenario, property: string): boolean {
  return idleResults.getOrInsert(base, new Map()).getOrInsertComputed(property, () => {
    // Leaving the other liveness properties out could also remove a monitor that this one shares.
    const tolerates = suite.properties.flatMap(({ id, kind }) => (kind === "eventually" && id !== property ? id : []));
    return runScenario(suite, { ...withOnly(base, []), tolerates }).verdict.kind === "holds";
  });
}
