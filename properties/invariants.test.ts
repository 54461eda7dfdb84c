/** The three main invariants as ordinary fast-check tests. Campaigns make many more runs, and check all properties. */
import fc from "fast-check";
import { controlPlaneSuite, raftSuite, storeSuite } from "seatrial/suites";
import { assertScenario, scenarios } from "seatrial/vitest";
import { test } from "vitest";

test("a term has at most one leader", () => {
  const properties = ["raft/election-safety"];
  fc.assert(
    fc.property(scenarios(raftSuite), (scenario) => assertScenario(raftSuite, scenario, { properties })),
    { seed: 1, numRuns: 20 },
  );
});

test("no committed write is lost", () => {
  const properties = ["store/committed-entries-stay", "store/acknowledged-writes-survive"];
  fc.assert(
    fc.property(scenarios(storeSuite), (scenario) => assertScenario(storeSuite, scenario, { properties })),
    { seed: 1, numRuns: 10 },
  );
});

test("workloads converge after the faults have ended", () => {
  const properties = ["workloads/replicasets-converge", "workloads/deployments-converge"];
  fc.assert(
    fc.property(scenarios(controlPlaneSuite), (scenario) =>
      assertScenario(controlPlaneSuite, scenario, { properties }),
    ),
    // A run of a cluster takes a second or two. The printed replay command shrinks it much sooner, with --shrink.
    { seed: 121, numRuns: 1, endOnFailure: true },
  );
});
