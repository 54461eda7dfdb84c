import * as Schema from "effect/Schema";
import { chaosDuration, clockDriftMax, weighted } from "../../../engine/generators/arbitrary.ts";
import { COMMON_FAULTS } from "../../../engine/generators/fault-arbitrary.ts";
import { type Arbitrary, fc } from "../../../engine/harness/suite/fast-check.ts";
import type { Profile } from "../../../engine/harness/suite/suite.ts";
import { clusterFields } from "../../cluster/scenario/scenario.ts";
import { type ClusterSpec, clusterWith, type ManifestSpec } from "../../cluster/scenario/schema.ts";
import { KUBELET_FOR_MANIFESTS, settingsWith } from "../../cluster/scenario/settings.ts";
import { planUserObjects, type UserObjects } from "../../cluster/scenario/user-manifests.ts";
import { componentField } from "../components/index.ts";
import { SCHEDULER } from "../components/scheduler-history.ts";
import { SCHEDULING_QUEUE } from "../components/scheduling-queue.ts";
import { SCHEDULING_QUEUE_NAME } from "../components/system.ts";
import { type ChaosPlan, withFaultsAndOperations, withFeaturesAndChaos } from "../shared/chaos.ts";
import { withEarlyEnds } from "../shared/early-end.ts";
import type { ClusterEpisodeContext } from "../shared/episode.ts";
import { type NodePlan, nodePlans } from "../shared/features/scheduling/nodes.ts";
import { schedulerSettings } from "../shared/features/scheduling.ts";
import { type OperationKind, SESSIONS } from "../shared/operations.ts";
import { overlay } from "../shared/overlay.ts";
import type { ClusterShape } from "../shared/scenario.ts";
import { quietSettings, REAL_TIMINGS, SHORT_TIMINGS } from "../shared/timings.ts";
import { IMAGE_BEHAVIOURS } from "../shared/workloads.ts";
import { SCHEDULING_EPISODE_KINDS, type SchedulingEpisodeKind, schedulingEpisode } from "./episodes.ts";
import { SCHEDULER_SUITE_FEATURES } from "./features.ts";
import { OBSTACLES_MS, obstructedPods } from "./obstacles/index.ts";
import { baseObjects, KINDS, plainPlans } from "./workloads.ts";

export const COMPONENTS = { scheduler: SCHEDULER, [SCHEDULING_QUEUE_NAME]: SCHEDULING_QUEUE };

/** The schema of a scenario of the suite `scheduler`, which has the same fields as one of `control-plane`. */
export const SchedulerScenarioSchema = Schema.Struct({
  ...clusterFields,
  ...componentField(COMPONENTS),
  suite: Schema.Literal("scheduler"),
});
export type SchedulerScenario = typeof SchedulerScenarioSchema.Type;

/** The kinds of kubectl operation that the suite `scheduler` generates, chosen because they give the scheduler work. */
const OPERATIONS = [
  "scale",
  "setImage",
  "rolloutRestart",
  "apply",
  "delete",
  "cordon",
  "uncordon",
  "drain",
  "taint",
] as const satisfies readonly OperationKind[];

/**
 * The random choices for one run of the suite `scheduler`: its cluster, its settings, and its kinds of operation, fault
 * and episode. Each run uses only some kinds (swarm testing), so that runs differ more from each other.
 */
interface Swarm extends ChaosPlan {
  readonly episodes: readonly SchedulingEpisodeKind[];
  readonly objects: readonly ManifestSpec[];
  readonly size: Size;
  readonly nodes: readonly NodePlan[];
  /** Whether requests time out before the leader's lease does. */
  readonly hasShortTimeout: boolean;
  /** Settings of the scheduler. */
  readonly settings: object;
}

type Size = Pick<ClusterShape, "masters" | "nodes" | "etcd" | "etcdMembers" | "zones"> & { readonly volumes: number };

/**
 * Generates the size of a cluster. Most clusters have one master, because the suite `control-plane` already tests
 * failures of masters.
 */
const size: Arbitrary<Size> = fc.record({
  masters: weighted([33, 1], [6, 2], [1, 3]),
  nodes: weighted([4, 1], [12, 2], [7, 3], [1, 4]),
  etcd: weighted<"stacked" | "external">([1, "stacked"], [6, "external"]),
  etcdMembers: weighted([30, 1], [1, 3]),
  zones: fc.constantFrom(1, 2, 2, 3),
  volumes: fc.integer({ min: 0, max: 2 }),
});

/**
 * Generates scenarios for the scheduler of a cluster.
 *
 * @param given the user's own objects, which replace the generated ones
 */
export function schedulerScenario(profile: Profile, given?: readonly unknown[]): Arbitrary<SchedulerScenario> {
  const own = given === undefined ? null : planUserObjects(given);
  const scenarios = fc.noBias(swarm(profile, own)).chain((drawn) => scenarioIn(drawn, profile, own));
  return own === null ? withEarlyEnds(scenarios) : scenarios;
}

function swarm(profile: Profile, own: UserObjects | null): Arbitrary<Swarm> {
  return fc
    .record({
      faults: fc.subarray([...COMMON_FAULTS], { minLength: 0, maxLength: 6 }),
      operations: fc.subarray([...OPERATIONS], { minLength: 0 }),
      episodes: fc.subarray([...SCHEDULING_EPISODE_KINDS], { minLength: 1 }),
      chaosMs: chaosDuration(profile.chaosMsMax / 2, profile),
      pace: weighted([24, SHORT_TIMINGS], [1, REAL_TIMINGS]),
      kinds: fc.subarray([...KINDS], { minLength: 1 }),
      size,
      driftMax: clockDriftMax,
      hasShortTimeout: fc.boolean(),
      settings: schedulerSettings,
    })
    .chain(({ kinds, size, ...rest }) =>
      fc.tuple(plainPlans(kinds), nodePlans(size.nodes)).map(([plans, nodes]): Swarm => {
        const objects = [...baseObjects(size.zones, size.volumes), ...(own?.objects ?? [])];
        return { ...rest, size, nodes, plans: own?.plans ?? plans, objects };
      }),
    );
}

function systemOf(drawn: Swarm, own: UserObjects | null): ClusterSpec {
  const { size, nodes, objects } = drawn;
  const { etcdMembers, volumes: _, ...rest } = size;
  return {
    ...clusterWith({
      ...rest,
      runtime: "containerd",
      etcdMembers: size.etcd === "external" ? etcdMembers : 0,
      images: IMAGE_BEHAVIOURS,
      objects,
      nodeOverrides: nodes.map((node, i) => ({ name: `node-${i + 1}`, ...node })),
    }),
    config: configOf(drawn, own),
  };
}

/**
 * Settings that make kubelets report less often, because the scheduler does not read their heartbeats. They also keep a
 * node without a kubelet from being declared lost during a run, which would only cost writes.
 */
const QUIET_NODES = {
  kubelet: {
    leaseDurationSeconds: 24,
    leaseRenewMs: 6000,
    nodeStatusUpdateMs: 6000,
    nodeStatusReportMs: 60_000,
    runtimeDownMs: 18_000,
  },
  controllers: {
    "node-lifecycle": {
      nodeMonitorPeriodUs: 3_000_000,
      nodeMonitorGraceUs: 15_000_000,
      nodeStartupGraceUs: 120_000_000,
    },
  },
};

function configOf({ pace, size, hasShortTimeout, settings }: Swarm, own: UserObjects | null) {
  const members = size.etcd === "external" ? size.etcdMembers : size.masters;
  const changes = [
    ...(pace.name === "short" ? [quietSettings(size.masters, members), QUIET_NODES] : []),
    hasShortTimeout ? { client: { requestTimeoutMs: 1500 } } : {},
    own === null ? {} : { kubelet: KUBELET_FOR_MANIFESTS },
    { scheduler: settings, kubectl: { sessions: SESSIONS } },
  ];
  return settingsWith(changes.reduce<typeof pace.config>(overlay, pace.config));
}

function scenarioIn(drawn: Swarm, profile: Profile, own: UserObjects | null): Arbitrary<SchedulerScenario> {
  const base = { suite: "scheduler", system: systemOf(drawn, own) };
  const episodeIn = (context: ClusterEpisodeContext) => schedulingEpisode(drawn.episodes, context);
  if (own !== null) return withFaultsAndOperations(base, drawn, episodeIn, profile) as Arbitrary<SchedulerScenario>;
  const chaos = { ...drawn, chaosMs: Math.max(drawn.chaosMs - PRELUDE_MS, Math.ceil(drawn.chaosMs * 0.7)) };
  const scenario = withFeaturesAndChaos(base, chaos, episodeIn, profile, SCHEDULER_SUITE_FEATURES);
  return fc
    .tuple(scenario as Arbitrary<SchedulerScenario>, fc.noBias(obstructedPods), fc.noBias(delayOfChaos))
    .map(([main, obstacles, delayMs]) => withPrelude(main, obstacles, delayMs));
}

/** The time by which the scheduler has become leader and the initial objects exist. */
const STARTED_MS = 1500;
const PRELUDE_MS = STARTED_MS + OBSTACLES_MS;

/**
 * Generates the delay before a run's random operations and faults. Faults keep the scheduler from working for much of
 * the fault phase, so in most runs they begin only after the opening tests, in which pods are made unschedulable and
 * then unblocked.
 */
const delayOfChaos = weighted([6, PRELUDE_MS - 1000], [1, 0]);

/**
 * Inserts the operations of `prelude` at the start of a scenario, and postpones the scenario's own operations and
 * faults by `delayMs`.
 */
function withPrelude(
  { workload, faults, phases, ...rest }: SchedulerScenario,
  prelude: SchedulerScenario["workload"],
  delayMs: number,
): SchedulerScenario {
  const later = <T extends { readonly atMs: number }>(list: readonly T[], byMs: number) =>
    list.map((one) => ({ ...one, atMs: one.atMs + byMs }));
  return {
    ...rest,
    workload: [...later(prelude, STARTED_MS), ...later(workload, delayMs)].sort((one, two) => one.atMs - two.atMs),
    faults: later(faults, delayMs),
    phases: { ...phases, chaosMs: Math.max(PRELUDE_MS, phases.chaosMs + delayMs) },
  };
}
