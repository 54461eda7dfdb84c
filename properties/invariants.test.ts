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

/** Gives an operation or a fault a time at which the cluster has started. */
function timed<Action>(action: fc.Arbitrary<Action>) {
  return fc.tuple(action, fc.integer({ min: 5000, max: 12_000 })).map(([fields, atMs]) => ({ ...fields, atMs }));
}

/** Generates a Deployment with its user's operations. Nothing follows the last one, so nothing can repair a stall. */
function application(name: string) {
  const deployment = { resource: "deployments", name };
  const pod = { resource: "pods", name: `${name}-*` };
  const operation = fc.constantFrom(
    { kind: "scale", ...deployment, replicas: 2 },
    { kind: "setImage", ...deployment, image: "app:v2" },
    { kind: "rolloutRestart", ...deployment },
    { kind: "delete", resource: "replicasets", name: `${name}-*`, wait: false },
    { kind: "delete", ...pod, wait: false },
    { kind: "patch", ...pod, patch: { spec: { activeDeadlineSeconds: 1 } } }, // The pod fails.
  );
  const manifest = fc
    .record({
      replicas: fc.integer({ min: 1, max: 3 }),
      image: fc.constantFrom("app:v1", "app:v1", "stalling:v1", "missing:v1"),
      type: fc.constantFrom("RollingUpdate", "Recreate"),
      minReadySeconds: fc.constantFrom(0, 5),
    })
    .map(({ replicas, image, type, minReadySeconds }) => {
      const labels = { app: name };
      const template = { metadata: { labels }, spec: { containers: [{ name: "main", image }] } };
      const spec = { replicas, minReadySeconds, strategy: { type }, selector: { matchLabels: labels }, template };
      return { apiVersion: "apps/v1", kind: "Deployment", metadata: { name }, spec };
    });
  return fc.record({ manifest, earlier: fc.array(timed(operation), { minLength: 1, maxLength: 5 }), last: operation });
}

const fault = fc.constantFrom(
  { kind: "kill", target: "api-1", downMs: 3000 },
  { kind: "kill", target: "controller-manager-1", downMs: 1000 },
  { kind: "crash", target: "busyKubelet", downMs: 2000 },
  { kind: "partition", side: ["node-1"], durationMs: 60_000 },
);
const applications = fc.tuple(...["web", "shop", "chat", "mail", "wiki", "blog"].map(application));

/** Six applications on one node, with one fault. Such a run is far shorter than the suite's own. */
const smallClusters = fc
  .record({ seed: fc.nat(), applications, fault: timed(fault) })
  .map(({ seed, applications, fault }) => {
    // The last operations come after the cluster has recovered from the fault.
    const endMs = 35_000 + (fault.durationMs ?? 0);
    return Schema.decodeUnknownSync(controlPlaneSuite.schema)({
      suite: "control-plane",
      seed,
      system: {
        masters: 1,
        nodes: 1,
        runtime: "containerd",
        images: [
          { image: "stalling:*", createStalls: 1 },
          { image: "missing:*", pullFails: true },
        ],
        // Fewer heartbeats and a shorter timeout save most of the simulation's time.
        config: { store: { heartbeatIntervalMs: 900 }, kubelet: { runtimeRequestTimeoutMs: 5000 } },
        objects: applications.map(({ manifest }) => manifest),
      },
      workload: applications.flatMap(({ earlier, last }) => [...earlier, { ...last, atMs: endMs }]),
      faults: [fault],
      phases: { chaosMs: endMs },
    });
  });

test("workloads converge after the faults have ended", () => {
  const properties = ["workloads/replicasets-converge", "workloads/deployments-converge"];
  fc.assert(
    // Without fast-check's bias towards extreme values, even the first runs have varied times and operations.
    fc.property(fc.noBias(smallClusters), (scenario) => assertScenario(controlPlaneSuite, scenario, { properties })),
    // The printed replay command shrinks a failure much sooner than fast-check, with --shrink.
    { seed: 1, numRuns: 10, endOnFailure: true },
  );
});
