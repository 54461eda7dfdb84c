/** The three main invariants as ordinary fast-check tests. Campaigns make many more runs, and check all properties. */
import * as Schema from "effect/Schema";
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

const atMs = fc.integer({ min: 8000, max: 12_000 });
const operation = fc
  .tuple(
    atMs,
    fc.constantFrom(
      { kind: "delete", resource: "pods", name: "web-*", wait: false },
      { kind: "scale", resource: "deployments", name: "web", replicas: 3 },
      { kind: "setImage", resource: "deployments", name: "web", image: "app:v2" },
      { kind: "setImage", resource: "deployments", name: "web", image: "stalling:v2" },
    ),
  )
  .map(([atMs, fields]) => ({ ...fields, atMs }));
const fault = fc
  .tuple(
    atMs,
    fc.constantFrom(
      { kind: "kill", target: "api-1", downMs: 3000 },
      { kind: "kill", target: "controller-manager-1", downMs: 1000 },
      { kind: "crash", target: "busyKubelet", downMs: 2000 },
      { kind: "partition", side: ["node-1"], durationMs: 60_000 },
    ),
  )
  .map(([atMs, fields]) => ({ ...fields, atMs }));

/** One Deployment on one node, with one operation and one fault. Such a run is far shorter than the suite's own. */
const smallScenarios = fc
  .record({ seed: fc.nat(), strategy: fc.constantFrom("RollingUpdate", "Recreate"), operation, fault })
  .map(({ seed, strategy, operation, fault }) => {
    const labels = { app: "web" };
    const template = { metadata: { labels }, spec: { containers: [{ name: "main", image: "app:v1" }] } };
    const spec = { replicas: 2, strategy: { type: strategy }, selector: { matchLabels: labels }, template };
    return Schema.decodeUnknownSync(controlPlaneSuite.schema)({
      suite: "control-plane",
      seed,
      system: {
        masters: 1,
        nodes: 1,
        runtime: "containerd",
        images: [{ image: "stalling:*", createStalls: 1 }],
        objects: [{ apiVersion: "apps/v1", kind: "Deployment", metadata: { name: "web" }, spec }],
      },
      workload: [operation],
      faults: [fault],
      phases: { chaosMs: 15_000 + ("durationMs" in fault ? fault.durationMs : 0) },
    });
  });

test("workloads converge after the faults have ended", () => {
  const properties = ["workloads/replicasets-converge", "workloads/deployments-converge"];
  fc.assert(
    fc.property(smallScenarios, (scenario) => assertScenario(controlPlaneSuite, scenario, { properties })),
    { seed: 1, numRuns: 15, endOnFailure: true },
  );
  fc.assert(
    fc.property(scenarios(controlPlaneSuite), (scenario) =>
      assertScenario(controlPlaneSuite, scenario, { properties }),
    ),
    // A run of a full cluster takes a second or two. The printed replay command shrinks it much sooner, with --shrink.
    { seed: 121, numRuns: 1, endOnFailure: true },
  );
});
