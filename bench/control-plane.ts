import process from "node:process";
import type { ClusterTypes } from "../models/cluster/types.ts";
import type { Pod } from "../models/machinery/kinds/index.ts";
import { isPodReady } from "../models/machinery/pods.ts";
import type { Scenario } from "../src/engine/harness/suite/scenario.ts";
import { FAULT_KINDS } from "../src/engine/simulator/faults.ts";
import { World } from "../src/engine/simulator/world.ts";
import { cachedObjects } from "../src/kubernetes/cluster/http/auth/readers.ts";
import { type ClusterScenario, scenarioWith } from "../src/kubernetes/cluster/scenario/scenario.ts";
import type { ManifestSpec } from "../src/kubernetes/cluster/scenario/schema.ts";
import { settingsWith } from "../src/kubernetes/cluster/scenario/settings.ts";
import type { WorkloadPlan } from "../src/kubernetes/cluster/scenario/workload-plan.ts";
import { clusterSystem } from "../src/kubernetes/cluster/system/system.ts";
import { controlPlaneSuite } from "../src/kubernetes/suites/control-plane/suite.ts";
import { REAL_TIMINGS, SHORT_TIMINGS, type Timings } from "../src/kubernetes/suites/shared/timings.ts";
import { manifestsOf } from "../src/kubernetes/suites/shared/workloads.ts";
import type { Figure } from "./figures.ts";
import { simulate } from "./simulate.ts";

const MASTERS = 3;
const WORKERS = 10;
const WORKLOADS = 20;

/** The length of the chaos in a run at the real pace. */
const TROUBLE_MS = 600_000;

/**
 * Runs generated scenarios on a cluster of 3 masters and 10 workers with 20 workloads, with all properties.
 *
 * The time includes the start of each cluster. At the real pace, all durations are those of a real cluster, and the
 * faults and operations of the quick profile span ten minutes. At the short pace, all takes about a fifth of that.
 */
export function controlPlaneSimulate(): readonly Figure[] {
  const long = { ...controlPlaneSuite.profiles["quick"]!, chaosMsMax: TROUBLE_MS };
  return [
    ...simulate("control-plane", controlPlaneSuite, 2_000_000, (one) => enlarged(one, REAL_TIMINGS), long),
    ...simulate("control-plane short", controlPlaneSuite, 1_000_000, (one) => enlarged(one, SHORT_TIMINGS)),
  ];
}

/** Gives a generated scenario the size of the benchmark. More workloads follow its own, up to twenty. */
function enlarged(scenario: Scenario, pace: Timings): Scenario {
  const { system, phases } = scenario as ClusterScenario;
  const own = system.objects.filter(({ kind }) => !["Service", "PodDisruptionBudget"].includes(String(kind))).length;
  const more = Array.from({ length: Math.max(0, WORKLOADS - own) }, (_, i) => manifestsOf(planOf(i)));
  const etcdMembers = system.etcd === "external" ? MASTERS : 0;
  const objects = [...system.objects, ...more.flat()];
  const enlargedSystem = { ...system, masters: MASTERS, nodes: WORKERS, etcdMembers, config: configAt(pace, system) };
  if (pace !== REAL_TIMINGS) return { ...scenario, system: { ...enlargedSystem, objects } } as Scenario;
  return {
    ...scenario,
    system: { ...enlargedSystem, objects: unhurried(objects) },
    phases: { ...phases, chaosMs: TROUBLE_MS, settleMs: pace.settleMs },
  } as Scenario;
}

/** The durations of a pace, and what else the scenario has. */
function configAt(pace: Timings, { config }: ClusterScenario["system"]): ClusterScenario["system"]["config"] {
  const paced = settingsWith(pace.config);
  const operator = Object.entries(config.controllers).filter(([name]) => name === "database-operator");
  return { ...paced, store: config.store, controllers: { ...paced.controllers, ...Object.fromEntries(operator) } };
}

/** Workloads whose probes have the period that is the API's default. */
function unhurried(objects: readonly ManifestSpec[]): readonly ManifestSpec[] {
  const text = JSON.stringify(objects, (key, value: unknown) => (key === "periodSeconds" ? undefined : value));
  return JSON.parse(text) as readonly ManifestSpec[];
}

const KINDS = ["Deployment", "StatefulSet", "ReplicaSet", "DaemonSet", "Job"] as const;

function planOf(index: number): WorkloadPlan {
  const kind = KINDS[index % KINDS.length]!;
  return {
    kind,
    name: `more-${index + 1}`,
    namespace: "default",
    replicas: 3,
    image: kind === "Job" ? "job:v1" : "app:v1",
    graceSeconds: 2,
    tolerationSeconds: 10,
    minReadySeconds: 0,
    readinessProbe: index % 2 === 0,
    livenessProbe: false,
    surge: "25%",
    unavailable: "25%",
    recreate: false,
    parallel: index % 3 === 0,
    budget: null,
    service: index % 4 === 0,
    claims: "none",
  };
}

/** Measures the cost of starting a large cluster. */
export function controlPlaneScale(): readonly Figure[] {
  startCluster(10, 300);
  const small = startCluster(100, 3000);
  const few = startCluster(1000, 3000);
  const large = startCluster(1000, 30_000);
  const [growth, ofCluster] = [few, small].map(({ usPerPod }) => (large.usPerPod / usPerPod).toFixed(2));
  const ready = `1,000 nodes and 30,000 pods ready after ${large.virtualSeconds} virtual s, ${large.events} events`;
  const compared = `${growth} times that of 3,000 pods on as many nodes; ${ofCluster} times that of 3,000 on 100 nodes`;
  const name = "control-plane-scale";
  return [
    { name, value: large.seconds, unit: "s", note: ready },
    { name: `${name} a pod`, value: large.usPerPod, unit: "us", note: compared },
    { name: `${name} memory`, value: process.memoryUsage.rss() / 2 ** 20, unit: "MiB", note: "resident, at the end" },
  ];
}

const PODS_A_DEPLOYMENT = 100;
/** How often to check whether all pods are ready, in virtual microseconds. */
const LOOK_US = 5_000_000;
const LATEST_US = 3_600_000_000;

/** Starts Deployments of 100 pods each on a cluster with one master, no faults and the real settings. */
function startCluster(nodes: number, pods: number) {
  const objects = Array.from({ length: pods / PODS_A_DEPLOYMENT }, (_, i) => deployment(`app-${i + 1}`));
  const node = { cpu: "32", memory: "128Gi", pods: 110 };
  const scenario = scenarioWith({ system: { masters: 1, nodes, node, objects } });
  const { seed, network, disk, clock } = scenario;
  const from = performance.now();
  const options = { seed, network, disk, clock, faultKinds: FAULT_KINDS };
  const world = new World<ClusterTypes>(clusterSystem(scenario.system), options);
  world.start();
  while (readyPods(world) < pods) {
    if (world.now >= LATEST_US) throw new Error(`only ${readyPods(world)} of ${pods} pods are ready after an hour`);
    world.run(world.now + LOOK_US);
  }
  const seconds = (performance.now() - from) / 1000;
  return { seconds, usPerPod: (seconds / pods) * 1e6, events: world.events, virtualSeconds: world.now / 1e6 };
}

function readyPods(world: World<ClusterTypes>): number {
  const { state } = world.process("api-1");
  if (state?.kind !== "apiServer") return 0;
  return (cachedObjects(state).list("pods", "") as readonly Pod[]).filter(isPodReady).length;
}

function deployment(name: string): ManifestSpec {
  const container = {
    name: "main",
    image: "app:v1",
    resources: { requests: { cpu: "100m", memory: "100Mi" }, limits: { memory: "200Mi" } },
  };
  return {
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: { name, namespace: "default" },
    spec: {
      replicas: PODS_A_DEPLOYMENT,
      selector: { matchLabels: { app: name } },
      template: { metadata: { labels: { app: name } }, spec: { containers: [container] } },
    },
  };
}
