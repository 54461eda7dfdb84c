/**
 * Lets generated runs show a lost wake-up: work that stalls until the next request or election. In a busy run, the next
 * operation or fault soon repairs such a stall, and after the heal the first probe does.
 */
import { weighted } from "../../engine/generators/arbitrary.ts";
import { type Arbitrary, fc } from "../../engine/harness/suite/fast-check.ts";
import type { Operation, Scenario } from "../../engine/harness/suite/scenario.ts";

/** Makes all runs quiet after the heal, and ends one in three right after one of its operations. */
export function withQuietEnding<S extends Scenario>(scenarios: Arbitrary<S>): Arbitrary<S> {
  // The last operation of a kind is preferred. It often completes an episode, and the cut then drops less of the run.
  const fromEnd = fc.oneof(fc.constant(0), fc.nat());
  const ending = fc.record({ isCut: weighted([2, false], [1, true]), kind: fc.nat(), fromEnd });
  return fc.tuple(scenarios, fc.noBias(ending)).map(([drawn, { isCut, kind, fromEnd }]) => {
    const scenario = { ...drawn, phases: { ...drawn.phases, quiet: true } };
    const last = isCut ? pickOperation(scenario.workload, kind, fromEnd) : undefined;
    return last === undefined ? scenario : cutAfter(scenario, last);
  });
}

/** Picks a kind first, so that rare kinds of operation end a workload as often as writes do. */
function pickOperation(workload: readonly Operation[], kindDraw: number, fromEnd: number): Operation | undefined {
  // The time of an operation that waits for a point is not known.
  const timed = workload.filter(({ on }) => on === undefined);
  const kinds = [...new Set(timed.map(({ kind }) => kind))];
  const ofKind = timed.filter(({ kind }) => kind === kinds[kindDraw % kinds.length]);
  return ofKind.at(-1 - (fromEnd % ofKind.length));
}

/** Drops all later operations and faults, and heals at once. The workload must be sorted by time. */
function cutAfter<S extends Scenario>(scenario: S, last: Operation): S {
  const { workload, faults, phases } = scenario;
  return {
    ...scenario,
    workload: workload.slice(0, workload.indexOf(last) + 1),
    faults: faults.filter(({ atMs }) => atMs <= last.atMs),
    phases: { ...phases, chaosMs: last.atMs + 1 },
  };
}
