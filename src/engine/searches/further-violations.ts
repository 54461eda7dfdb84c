/**
 * Continues a run after its violation, so that a frequent bug does not hide the others.
 *
 * A later violation may be a mere consequence of the first. It counts only if the suite knows that it cannot be one, or
 * if it remains in a variant of the scenario that does not have the first violation. If the first may be excused, as
 * an old bug is, every later violation counts, because it may be the only sign of a new bug.
 */

import { isLiveness } from "../checkers/property-kinds.ts";
import { type Remark, remark } from "../checkers/remarks.ts";
import { isSameViolation } from "../harness/run/cause.ts";
import { type RunResult, runScenario, type Violation } from "../harness/run/run.ts";
import type { Scenario } from "../harness/suite/scenario.ts";
import type { AnySuite } from "../harness/suite/suite.ts";

interface ViolatedRun {
  readonly scenario: Scenario;
  readonly result: RunResult;
  readonly violation: Violation;
  /** Set if the violation may be a consequence of one that the scenario tolerates. */
  readonly mayFollow?: true;
}

/** How often one run is continued, and how many variants may try to avoid its earlier violations. */
const CONTINUATIONS_MAX = 3;
const VARIANTS_MAX = 6;
/** The events that all of these runs may take together, once the suite does not know the consequences. */
const EVENTS_MAX = 50_000;

interface Budget {
  events: number;
}

/**
 * Yields a run for each further bug, and a remark for each later violation that may be a consequence. Returns whether
 * the other properties were checked up to the end of the run.
 *
 * @param isExcusable whether the first violation may not count. A possible consequence is then yielded as a run too
 */
export function* furtherViolations(
  suite: AnySuite,
  scenario: Scenario,
  first: Violation,
  isExcusable = false,
): Generator<ViolatedRun | Remark, boolean> {
  let last = first;
  let isIndependent = true;
  let tolerates = scenario.tolerates ?? [];
  const budget: Budget = { events: EVENTS_MAX };
  for (let count = 0; count < CONTINUATIONS_MAX; count++) {
    const consequences = suite.consequencesOf?.(last) ?? "all";
    if (consequences === "all") return false;
    isIndependent &&= consequences !== "unknown";
    tolerates = [...new Set([...tolerates, last.property, ...(consequences === "unknown" ? [] : consequences)])];
    if (!hasMoreToCheck(suite, last, tolerates)) return true;
    const isLimited = !isIndependent && !isExcusable;
    // A continuation first repeats the run up to its violation.
    if (isLimited && last.event >= budget.events) return false;
    const continued = { ...scenario, tolerates };
    const result = tryScenario(suite, continued, isLimited ? budget : undefined);
    const later = violatedRunOf(continued, result);
    if (later === null) return result?.verdict.kind === "holds";
    last = later.violation;
    const own = isIndependent ? later : isolate(suite, scenario, first, last, budget);
    yield own ??
      (isExcusable ? { ...later, mayFollow: true } : remark("violation/consequence", last.property, first.property));
  }
  return false;
}

/**
 * Yields runs that have a later violation. A broken state mostly stays broken, so a run cannot go on to show a
 * second bug of its property. Each of these runs therefore lacks a likely cause of the violation before it.
 */
export function* laterViolations(suite: AnySuite, scenario: Scenario, first: Violation): Generator<ViolatedRun> {
  if (isLiveness(suite.properties, first.property)) return;
  yield* runsPast(suite, scenario, first, { events: EVENTS_MAX });
}

/** A run that has violated liveness has come to its end, so only its other liveness properties are unchecked. */
function hasMoreToCheck({ properties }: AnySuite, { property }: Violation, tolerates: readonly string[]): boolean {
  const hasEnded = isLiveness(properties, property);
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
  for (const run of runsPast(suite, scenario, first, budget, wanted))
    if (isSameViolation(run.violation, wanted)) return run;
  return null;
}

/** Yields variants of a scenario whose violations come ever later, and those that have the `wanted` one. */
function* runsPast(
  suite: AnySuite,
  scenario: Scenario,
  first: Violation,
  budget: Budget,
  wanted?: Violation,
): Generator<ViolatedRun> {
  let obstacle = first;
  let variants = variantsBefore(suite, scenario, obstacle);
  for (let count = 0; count < VARIANTS_MAX && variants.length > 0 && budget.events > 0; count++) {
    const variant = variants.shift()!;
    const run = violatedRunOf(variant, tryScenario(suite, variant, budget));
    if (run === null && wanted === undefined) return;
    if (run === null) continue;
    const isLater = run.violation.atUs > obstacle.atUs;
    if (isLater || (wanted !== undefined && isSameViolation(run.violation, wanted))) yield run;
    if (!isLater) continue;
    obstacle = run.violation;
    variants = variantsBefore(suite, run.scenario, obstacle);
  }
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

function violatedRunOf(scenario: Scenario, result: RunResult | null): ViolatedRun | null {
  return result?.verdict.kind === "violated" ? { scenario, result, violation: result.verdict.violation } : null;
}

function tryScenario(suite: AnySuite, scenario: Scenario, budget?: Budget): RunResult | null {
  try {
    const result = runScenario(suite, scenario, budget && { eventsMax: budget.events });
    if (budget !== undefined) budget.events -= result.events;
    return result;
  } catch {
    // A condition or a monitor may rely on the property that was violated. The run has failed in any case.
    return null;
  }
}
