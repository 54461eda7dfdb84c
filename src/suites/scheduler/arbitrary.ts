import * as Schema from "effect/Schema";
import { clusterFields } from "../../cluster/scenario/scenario.ts";
import { type ClusterSpec, clusterWith, type ManifestSpec } from "../../cluster/scenario/schema.ts";
import { settingsWith } from "../../cluster/scenario/settings.ts";
import { planUserObjects, type UserObjects } from "../../cluster/scenario/user-manifests.ts";
import { type Arbitrary, fc } from "../../harness/fast-check.ts";
import type { Profile } from "../../harness/suite.ts";
import { type ChaosPlan, withFaultsAndOperations, withFeaturesAndChaos } from "../kubernetes/chaos.ts";
import type { ClusterEpisodeContext } from "../kubernetes/episode.ts";
import { schedulerSettings } from "../kubernetes/features/scheduling.ts";
import { type OperationKind, SESSIONS } from "../kubernetes/operations.ts";
import { overlay } from "../kubernetes/overlay.ts";
import type { ClusterShape } from "../kubernetes/scenario.ts";
import { quietSettings, REAL_TIMINGS, SHORT_TIMINGS } from "../kubernetes/timings.ts";
import { IMAGE_BEHAVIOURS } from "../kubernetes/workloads.ts";
import { chaosDuration, clockDriftMax, weighted } from "../shared/arbitrary.ts";
import { COMMON_FAULTS } from "../shared/fault-arbitrary.ts";
import { SCHEDULING_EPISODE_KINDS, type SchedulingEpisodeKind, schedulingEpisode } from "./episodes.ts";
import { SCHEDULER_SUITE_FEATURES } from "./features.ts";
import { type NodePlan, nodePlans } from "./nodes.ts";
import { baseObjects, KINDS, plainPlans } from "./workloads.ts";

/** The same fields as in a scenario of `control-plane`. */
export const SchedulerScenarioSchema = Schema.Struct({ ...clusterFields, suite: Schema.Literal("scheduler") });
export type SchedulerScenario = typeof SchedulerScenarioSchema.Type;

/** Operations that give the scheduler work. */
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

/** The features of one run. Each run uses only some (swarm testing), so that runs differ more from each other. */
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

/** Most clusters have one master, because the suite `control-plane` already tests failures of masters. */
const size: Arbitrary<Size> = fc.record({
  masters: weighted([14, 1], [5, 2], [1, 3]),
  nodes: weighted([3, 1], [8, 2], [10, 3], [4, 4], [1, 6]),
  etcd: weighted<"stacked" | "external">([1, "stacked"], [6, "external"]),
  etcdMembers: weighted([14, 1], [1, 3]),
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
  return fc.noBias(swarm(profile, own)).chain((drawn) => scenarioIn(drawn, profile, own));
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

function systemOf(drawn: Swarm): ClusterSpec {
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
    config: configOf(drawn),
  };
}

function configOf({ pace, size, hasShortTimeout, settings }: Swarm) {
  const members = size.etcd === "external" ? size.etcdMembers : size.masters;
  const changes = [
    pace.name === "short" ? quietSettings(size.masters, members) : {},
    hasShortTimeout ? { client: { requestTimeoutMs: 1500 } } : {},
    { scheduler: settings, kubectl: { sessions: SESSIONS } },
  ];
  return settingsWith(changes.reduce<typeof pace.config>(overlay, pace.config));
}

function scenarioIn(drawn: Swarm, profile: Profile, own: UserObjects | null): Arbitrary<SchedulerScenario> {
  const base = { suite: "scheduler", system: systemOf(drawn) };
  const episodeIn = (context: ClusterEpisodeContext) => schedulingEpisode(drawn.episodes, context);
  const scenario =
    own === null
      ? withFeaturesAndChaos(base, drawn, episodeIn, profile, SCHEDULER_SUITE_FEATURES)
      : withFaultsAndOperations(base, drawn, episodeIn, profile);
  return scenario as Arbitrary<SchedulerScenario>;
}
