/**
 * Continues a run after its violation, so that a frequent bug does not hide the others.
 *
 * A later violation may be a mere consequence of the first. It counts only if the suite knows that it cannot be one, or
 * if it remains in a variant of the scenario that does not have the first violation.
 */

import { type Remark, remark } from "../checkers/remarks.ts";
import { isSameViolation } from "../harness/run/cause.ts";
import { type RunResult, runScenario, type Violation } from "../harness/run/run.ts";
import type { Scenario } from "../harness/suite/scenario.ts";
import type { AnySuite } from "../harness/suite/suite.ts";

interface ViolatedRun {
  readonly scenario: Scenario;
  readonly result: RunResult;
  readonly violation: Violation;
}

/** How often one run is continued, and how many variants may try to avoid its earlier violations. */
const CONTINUATIONS_MAX = 3;
const VARIANTS_MAX = 6;
/** The events that all of these runs may take together, once the suite does not know the consequences. */
const EVENTS_MAX = 50_000;

interface Budget {
  events: number;
}

/** Yields a run for each further bug, and a remark for each later violation that may be a consequence. */
export function* furtherViolations(
  suite: AnySuite,
  scenario: Scenario,
  first: Violation,
): Generator<ViolatedRun | Remark> {
  let last = first;
  let isIndependent = true;
  let tolerates = scenario.tolerates ?? [];
  const budget: Budget = { events: EVENTS_MAX };
  for (let count = 0; count < CONTINUATIONS_MAX; count++) {
    const consequences = suite.consequencesOf?.(last) ?? "all";
    if (consequences === "all") return;
    isIndependent &&= consequences !== "unknown";
    tolerates = [...new Set([...tolerates, last.property, ...(consequences === "unknown" ? [] : consequences)])];
    if (!hasMoreToCheck(suite, last, tolerates)) return;
    // A continuation first repeats the run up to its violation.
    if (!isIndependent && last.event >= budget.events) return;
    const later = violatedRunOf(suite, { ...scenario, tolerates }, isIndependent ? undefined : budget);
    if (later === null) return;
    last = later.violation;
    const own = isIndependent ? later : isolate(suite, scenario, first, last, budget);
    yield own ?? remark("violation/consequence", last.property, first.property);
  }
}

/** A run that has violated liveness has come to its end, so only its other liveness properties are unchecked. */
function hasMoreToCheck({ properties }: AnySuite, { property }: Violation, tolerates: readonly string[]): boolean {
  const hasEnded = properties.some(({ id, kind }) => id === property && kind === "eventually");
  return properties.some(
    ({ id, kind }) => !tolerates.includes(id) && (hasEnded ? kind === "eventually" : kind !== "sometimes"),
  );
}

/** Looks for a variant of a scenario whose first violation is `wanted`. */
function isolate(
  suite: AnySuite,
  scenario: Scenario,
  first: Violation,
  wanted: Violation,
  budget: Budget,
): ViolatedRun | null {
  let obstacle = first;
  let variants = variantsBefore(suite, scenario, obstacle);
  for (let count = 0; count < VARIANTS_MAX && variants.length > 0 && budget.events > 0; count++) {
    const run = violatedRunOf(suite, variants.shift()!, budget);
    if (run === null) continue;
    if (isSameViolation(run.violation, wanted)) return run;
    if (run.violation.atUs <= obstacle.atUs) continue;
    obstacle = run.violation;
    variants = variantsBefore(suite, run.scenario, obstacle);
  }
  return null;
}

/** Returns variants without the likely causes of a violation: the last operation or fault before it, or all of them. */
export function variantsBefore(suite: AnySuite, scenario: Scenario, { atUs, originUs = 0 }: Violation): Scenario[] {
  const { workload, faults } = scenario;
  const isEarlier = ({ atMs }: { readonly atMs: number }) => originUs + atMs * 1000 <= atUs;
  const operations = workload.filter((one) => isEarlier(one) && suite.shrinkLimits?.isInEveryRun?.(one) !== true);
  const lists: (readonly object[])[] = [operations, faults.filter(isEarlier)].filter(({ length }) => length > 0);
  return [...lists.map((list) => list.slice(-1)), ...lists.filter(({ length }) => length > 1)].map((removed) => ({
    ...scenario,
    workload: workload.filter((one) => !removed.includes(one)),
    faults: faults.filter((one) => !removed.includes(one)),
  }));
}

function violatedRunOf(suite: AnySuite, scenario: Scenario, budget?: Budget): ViolatedRun | null {
  try {
    const result = runScenario(suite, scenario, budget && { eventsMax: budget.events });
    if (budget !== undefined) budget.events -= result.events;
    return result.verdict.kind === "violated" ? { scenario, result, violation: result.verdict.violation } : null;
  } catch {
    // A condition or a monitor may rely on the property that was violated. The run has failed in any case.
    return null;
  }
}
