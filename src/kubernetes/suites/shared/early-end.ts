/**
 * Ends some workloads right after a random operation. A later operation or restart can make a component look at an
 * object again, and so hide that it has missed an earlier change.
 */
import { weighted } from "../../../engine/generators/arbitrary.ts";
import { type Arbitrary, fc } from "../../../engine/harness/suite/fast-check.ts";
import type { ClusterScenario } from "../../cluster/scenario/scenario.ts";

/** The earliest end. Until about then, the cluster is still starting. */
const END_MS_MIN = 5000;

/** Ends one scenario in ten early. Its draws come last, so the other scenarios do not depend on them. */
export function withEarlyEnds<S extends ClusterScenario>(scenarios: Arbitrary<S>): Arbitrary<S> {
  return scenarios.chain((scenario) => {
    const { workload, phases } = scenario;
    // An operation with a trigger does not happen at its own time.
    const timed = workload.filter(({ on }) => on === undefined);
    const times = timed.map(({ atMs }) => atMs).filter((atMs) => atMs >= END_MS_MIN && atMs < phases.chaosMs);
    if (times.length === 0) return fc.constant(scenario);
    return fc
      .noBias(fc.tuple(weighted([9, false], [1, true]), fc.constantFrom(...times)))
      .map(([endsEarly, endMs]) => (endsEarly ? endingAt(scenario, endMs) : scenario));
  });
}

/**
 * Ends the fault phase at an earlier time, and drops the later operations and faults. The operations at the end of the
 * phase move with it, because they remove what would keep the cluster from converging, such as taints.
 */
function endingAt<S extends ClusterScenario>(scenario: S, endMs: number): S {
  const { workload, faults, phases } = scenario;
  const cleanup = workload.filter(({ atMs }) => atMs >= phases.chaosMs).map((one) => ({ ...one, atMs: endMs }));
  return {
    ...scenario,
    workload: [...workload.filter(({ atMs }) => atMs <= endMs), ...cleanup],
    faults: faults.filter(({ atMs }) => atMs < endMs),
    phases: { ...phases, chaosMs: endMs },
  };
}
