import { describe, expect, test } from "vitest";
import { type Controller, DONE } from "../../../../models/controllers/controller.ts";
import { CONTROLLERS } from "../../../../models/controllers/controllers.ts";
import { controllerManager } from "../../../../models/controllers/manager.ts";
import { runScenario } from "../../../engine/harness/run/run.ts";
import { fc, sampleSync } from "../../../engine/harness/suite/fast-check.ts";
import { validate } from "../../../engine/harness/suite/schema.ts";
import type { AnySuite } from "../../../engine/harness/suite/suite.ts";
import { componentRuns, componentScenariosOf } from "../../../engine/searches/component-runs.ts";
import { type ClusterScenario, scenarioWith } from "../../cluster/scenario/scenario.ts";
import { CONTROLLER_COMPONENTS } from "../control-plane/controllers.ts";
import { controlPlaneSuite } from "../control-plane/suite.ts";
import { networkSuite } from "../network/suite.ts";
import { schedulerSuite } from "../scheduler/suite.ts";
import { deleting } from "../shared/features/lifecycle/actions.ts";
import { controlledBy } from "./component.ts";
import { SLICE, zonedNode } from "./endpoints.ts";
import { replicaSet } from "./pods.ts";

const planOf = (suite: AnySuite, more = {}) => ({
  suite: suite.name,
  runs: 1,
  shard: { index: 0, of: 1 },
  seed: 1,
  profile: suite.profiles["quick"]!,
  ...more,
});

describe.each([controlPlaneSuite, networkSuite, schedulerSuite] as AnySuite[])("$name", (suite) => {
  const scenarios = componentScenariosOf(suite, planOf(suite), 0).slice(0, 60);

  test("component runs have valid scenarios, which name properties of the suite", () => {
    const ids = suite.properties.map(({ id }) => id);
    for (const scenario of scenarios) {
      expect(validate(suite.schema, JSON.parse(JSON.stringify(scenario)))).toEqual({ kind: "fits", value: scenario });
      expect(suite.contradiction(scenario)).toBeNull();
      expect(ids).toEqual(expect.arrayContaining([...suite.propertiesOf!(scenario)!]));
    }
  });

  test("every component decides something before its run ends", () => {
    const expected: Record<string, string[]> = {
      network: ["endpointslice/updated", "endpoints/created", "endpoints/mirrored", "proxy/packet/endpoint-chosen"],
      scheduler: ["scheduler/assumed", "scheduler/nominated", "scheduler/bind-unknown", "queue/backoff-over"],
      "control-plane": [
        "replicaset/deleted",
        "deployment/proportional-scaling",
        "statefulset/claim-created",
        "daemonset/pod-created",
        "job/backoff-limit-exceeded",
        "job/ttl-deleted",
        "cronjob/job-created",
        "disruption/expected-by-scale",
        "autoscaler/scaled-down",
        "resource-quota/status-written",
      ],
    };
    let missing = expected[suite.name]!;
    for (let run = 0; run < 10 && missing.length > 0; run++)
      for (const scenario of componentScenariosOf(suite, planOf(suite), run)) {
        if (missing.length === 0) break;
        const rules = Object.entries(runScenario(suite, scenario).coverage).filter(([, [count]]) => count! > 0);
        missing = missing.filter((part) => !rules.some(([row]) => row.includes(part)));
      }
    expect(missing).toEqual([]);
  });

  test("the seed and the run number determine them", () => {
    expect(componentScenariosOf(suite, planOf(suite), 0).slice(0, 60)).toEqual(scenarios);
    expect(componentScenariosOf(suite, planOf(suite), 1)[0]).not.toEqual(scenarios[0]);
  });

  test("a campaign that prescribes its objects, or a copy with another generator, has none", () => {
    expect(componentRuns.roleIn(suite, planOf(suite, { given: [] }))).toHaveProperty("omitted");
    const copy: AnySuite = { ...suite, arbitrary: (profile) => suite.arbitrary(profile) };
    expect(componentRuns.roleIn(copy, planOf(suite))).toHaveProperty("omitted");
  });

  test("a scenario that leaves the component no decision is refused", () => {
    const { system, phases } = scenarios[0]!;
    const pathWith = (part: object) => suite.contradiction({ ...scenarios[0]!, ...part })?.path;
    expect(pathWith({ phases: { ...phases, chaosMs: 0 } })).toEqual(["phases", "chaosMs"]);
    expect(pathWith({ system: { ...(system as object), objects: [] } })).toEqual(["system", "objects"]);
  });

  test("an operation that comes too late to be judged is refused", () => {
    const scenario = scenarios.find((one) => /job|endpoint|queue/.test((one as { component?: string }).component!))!;
    const late = { ...scenario, workload: deleting(SLICE)(1900) };
    expect(suite.contradiction(late)).toMatchObject({ path: ["phases", "chaosMs"] });
    const phases = { ...scenario.phases, chaosMs: scenario.phases.chaosMs + 1900 };
    expect(suite.contradiction({ ...late, phases })).toBeNull();
  });

  test("a fault is refused, because it would have no effect", () => {
    const faults = [{ kind: "crash", atMs: 0, target: "master-1", downMs: 1 } as const];
    const scenario = scenarios.find((one) => (one as { component?: string }).component !== "apiserver")!;
    expect(suite.contradiction({ ...scenario, faults })).toMatchObject({ path: ["faults"] });
  });
});

test("a controller's requests may be delayed, but only until the checks begin", () => {
  const suite = controlPlaneSuite as AnySuite;
  const scenario = [0, 1, 2, 3]
    .flatMap((run) => componentScenariosOf(suite, planOf(suite), run))
    .find((one) => one.faults.length > 0 && /set$|^job$/.test((one as { component?: string }).component!))!;
  expect(suite.contradiction(scenario)).toBeNull();
  const faults = scenario.faults.map((one) => ({ ...one, durationMs: 2000 }));
  expect(suite.contradiction({ ...scenario, faults })).toMatchObject({ path: ["faults"] });
});

test.each(["replicaset", "deployment", "statefulset", "daemonset", "job"])(
  "the controller %s sees an expired watch, a refused write and a timeout",
  (name) => {
    const suite = controlPlaneSuite as AnySuite;
    const scenarios = sampleSync(fc.noBias(suite.componentRuns!.components![name]!), { seed: 1, numRuns: 800 });
    const missing = new Set(["informer/watch-expired", "call/connection-refused", "call/timed-out"]);
    for (const scenario of scenarios) {
      if (scenario.faults.length === 0 || missing.size === 0) continue;
      expect(suite.contradiction(scenario)).toBeNull();
      const { coverage } = runScenario(suite, scenario);
      for (const rule of missing) if (coverage[`client/${rule}`]?.some((count) => count > 0)) missing.delete(rule);
    }
    expect([...missing]).toEqual([]);
  },
);

describe("a missing action", () => {
  const suite = controlPlaneSuite as AnySuite;
  const scenarios = [0, 1, 2, 3].flatMap((run) => componentScenariosOf(suite, planOf(suite), run));

  /** Returns the first violation in the runs of a controller of which some functions are replaced. */
  function violationWith(name: string, partOf: (controller: Controller) => Partial<Controller>) {
    const controller = CONTROLLERS.find((one) => one.name === name)!;
    const machine = controllerManager([{ ...controller, ...partOf(controller) }]);
    const system: AnySuite["system"] = (scenario) => {
      const { processes, ...rest } = suite.system(scenario);
      const replaced = processes.map((one) => (one.config.kind === "controllerManager" ? { ...one, machine } : one));
      return { ...rest, processes: replaced };
    };
    for (const scenario of scenarios.filter((one) => (one as { component?: string }).component === name)) {
      const { verdict } = runScenario({ ...suite, system }, scenario);
      if (verdict.kind !== "violated") continue;
      expect(runScenario(suite, scenario).verdict).toEqual({ kind: "holds" });
      return verdict.violation;
    }
    return undefined;
  }

  test.each([
    ["replicaset", "workloads/apps/idle-replicasets-are-done"],
    ["deployment", "workloads/apps/idle-deployments-are-done"],
    ["statefulset", "workloads/apps/idle-statefulsets-are-done"],
    ["daemonset", "workloads/apps/idle-daemonsets-are-done"],
    ["resourcequota", "apiserver/quota-usage-is-counted"],
    ["horizontal-pod-autoscaler", "workloads/apps/autoscalers-sync-periodically"],
    ["job", "workloads/batch/jobs-act-in-time"],
    ["cronjob", "workloads/batch/crons-act-in-time"],
    ["ttl-after-finished", "workloads/batch/finished-jobs-expire"],
    ["disruption", "workloads/batch/budget-status-is-true"],
  ])("is noticed if the controller %s does nothing", (name, property) => {
    expect(violationWith(name, () => ({ sync: () => DONE }))).toMatchObject({ property });
  });

  test.each([
    "endpointslice",
    "garbage-collector",
    "node-lifecycle",
    "taint-eviction",
    "pod-garbage-collector",
    "persistentvolume-binder",
    "persistentvolume-attach-detach",
  ])("is noticed if the controller %s does nothing", (name) => {
    expect(violationWith(name, () => ({ sync: () => DONE }))?.explanation).toMatch(/ has not | plans no write /);
  });

  test("is noticed in the runs of every controller", () => {
    const isMissed = (name: string) => violationWith(name, () => ({ sync: () => DONE })) === undefined;
    expect(Object.keys(CONTROLLER_COMPONENTS).filter(isMissed)).toEqual([]);
  });

  test.each(["replicaset", "statefulset", "daemonset", "disruption"])(
    "is noticed if the controller %s ignores the later changes of pods",
    (name) => {
      const violation = violationWith(name, ({ observe }) => ({
        observe(turn, change) {
          if (change.resource !== "pods" || turn.now < 300_000) observe(turn, change);
        },
      }));
      expect(violation).toBeDefined();
    },
  );

  test.each(["replicaset", "deployment", "statefulset", "daemonset", "job", "endpointslice", "garbage-collector"])(
    "is noticed if the controller %s only retries",
    (name) => {
      const violation = violationWith(name, () => ({ sync: () => ({ kind: "retry", error: "no reason" }) }));
      expect(violation?.explanation).toContain("keeps retrying");
    },
  );

  test("is noticed before it is due if the controller sets no timer", () => {
    const violation = violationWith("ttl-after-finished", ({ sync }) => ({
      sync(turn, key) {
        const outcome = sync(turn, key);
        return outcome.kind === "after" ? DONE : outcome;
      },
    }));
    expect(violation?.explanation).toContain("no timer for work that is due within 600 s; without one, it keeps Job");
  });
});

test("an operation can select an object that the controller has created, and the controller sees the change", () => {
  const spec = { selector: { app: "web" }, ports: [{ port: 80 }] };
  const objects = [zonedNode(1, null), { apiVersion: "v1", kind: "Service", metadata: { name: "web" }, spec }];
  const parts = { system: { objects }, workload: deleting(SLICE)(300), phases: { chaosMs: 3000 } };
  const scenario = { ...scenarioWith(parts), component: "endpointslice" } as ClusterScenario;
  expect(controlPlaneSuite.contradiction(scenario)).toBeNull();
  const rows = Object.entries(runScenario(controlPlaneSuite, scenario).coverage);
  expect(rows.find(([row]) => row.endsWith("endpointslice/created"))?.[1][0]).toBe(2);
});

describe("a correct component", () => {
  const labels = { app: "web" };
  const containers = [{ name: "main", image: "app:v1" }];
  const workload = { selector: { matchLabels: labels }, template: { metadata: { labels }, spec: { containers } } };
  const podOn = (metadata: object, ...nodes: string[]) => {
    const matchFields = nodes.map((node) => ({ key: "metadata.name", operator: "In", values: [node] }));
    const nodeAffinity = { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [{ matchFields }] } };
    return { apiVersion: "v1", kind: "Pod", metadata, spec: { containers, affinity: { nodeAffinity } } };
  };
  const verdictOf = (suite: typeof schedulerSuite, component: string, chaosMs: number, objects: object[]) =>
    runScenario(suite, { ...scenarioWith({ system: { objects }, phases: { chaosMs } }), component } as ClusterScenario)
      .verdict;

  test("may keep the nomination of a pod whose node names contradict each other", () => {
    const pod = { ...podOn({ name: "a" }, "node-1", "node-2"), status: { nominatedNodeName: "node-1" } };
    expect(verdictOf(schedulerSuite, "scheduler", 50, [zonedNode(1, null), pod])).toEqual({ kind: "holds" });
  });

  test.each(["many", "-1", "2147483648", "01"])("rolls out although a ReplicaSet was last scaled for %j", (count) => {
    const annotations = { "deployment.kubernetes.io/desired-replicas": count };
    const objects = [
      { apiVersion: "apps/v1", kind: "Deployment", metadata: { name: "web" }, spec: workload },
      replicaSet("old", 1, { metadata: { annotations, ...controlledBy("Deployment", "web") } }),
    ];
    expect(verdictOf(controlPlaneSuite, "deployment", 2100, objects)).toEqual({ kind: "holds" });
  });

  test("may delete the revision of a daemon pod that the same sync has adopted and deleted", () => {
    const named = (name: string, hash: string) => ({ name, labels: { ...labels, "controller-revision-hash": hash } });
    const metadata = { ...named("web-old", "old"), ...controlledBy("DaemonSet", "web") };
    const objects = [
      {
        apiVersion: "apps/v1",
        kind: "DaemonSet",
        metadata: { name: "web" },
        spec: { ...workload, revisionHistoryLimit: 0 },
      },
      {
        apiVersion: "apps/v1",
        kind: "ControllerRevision",
        metadata,
        data: { spec: { template: { spec: { containers: [] } } } },
        revision: 1,
      },
      podOn(named("a", "old"), "gone-1"),
      podOn(named("b", "other"), "gone-2"),
    ];
    expect(verdictOf(controlPlaneSuite, "daemonset", 2100, objects)).toEqual({ kind: "holds" });
  });
});
