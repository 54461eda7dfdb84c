import * as Schema from "effect/Schema";
import { clusterFields } from "../../cluster/scenario/scenario.ts";
import { type ClusterSpec, clusterWith, type ManifestSpec } from "../../cluster/scenario/schema.ts";
import { settingsWith } from "../../cluster/scenario/settings.ts";
import { planUserObjects, type UserObjects } from "../../cluster/scenario/user-manifests.ts";
import { type Arbitrary, fc } from "../../harness/fast-check.ts";
import type { Profile } from "../../harness/suite.ts";
import { type ChaosPlan, withFaultsAndOperations } from "../kubernetes/chaos.ts";
import type { ClusterEpisodeContext } from "../kubernetes/episode.ts";
import type { OperationKind } from "../kubernetes/operations.ts";
import type { ClusterShape } from "../kubernetes/scenario.ts";
import { REAL_TIMINGS, SHORT_TIMINGS } from "../kubernetes/timings.ts";
import { IMAGE_BEHAVIOURS } from "../kubernetes/workloads.ts";
import { chaosDuration, clockDriftMax, weighted } from "../shared/arbitrary.ts";
import { COMMON_FAULTS } from "../shared/fault-arbitrary.ts";
import { SCHEDULING_EPISODE_KINDS, type SchedulingEpisodeKind, schedulingEpisode } from "./episodes.ts";
import { type NodePlan, nodePlans } from "./nodes.ts";
import { baseObjects, KINDS, workloadPlans } from "./workloads.ts";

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
  /** The maximum duration of a scheduling attempt. In a long one, as with many nodes, more happens concurrently. */
  readonly attemptMaxMs: number;
  /** How long a pod waits for its claims. */
  readonly bindTimeoutMs: number;
}

type Size = Pick<ClusterShape, "masters" | "nodes" | "etcd" | "etcdMembers" | "zones"> & { readonly volumes: number };

/** Most clusters have one master, because the suite `control-plane` already tests failures of masters. */
const size: Arbitrary<Size> = fc.record({
  masters: weighted([6, 1], [3, 2], [1, 3]),
  nodes: weighted([1, 1], [3, 2], [5, 3], [4, 4], [2, 6], [1, 10]),
  etcd: weighted<"stacked" | "external">([1, "stacked"], [3, "external"]),
  etcdMembers: weighted([4, 1], [1, 3]),
  zones: fc.constantFrom(1, 2, 2, 3),
  volumes: fc.integer({ min: 0, max: 6 }),
});

/**
 * Generates scenarios for the scheduler of a cluster.
 *
 * @param given the user's own objects, which replace the generated ones
 */
export function schedulerScenario(profile: Profile, given?: readonly unknown[]): Arbitrary<SchedulerScenario> {
  const own = given === undefined ? null : planUserObjects(given);
  return swarm(profile, own).chain((drawn) => scenarioIn(drawn, profile));
}

function swarm(profile: Profile, own: UserObjects | null): Arbitrary<Swarm> {
  return fc
    .record({
      faults: fc.subarray([...COMMON_FAULTS], { minLength: 0, maxLength: 6 }),
      operations: fc.subarray([...OPERATIONS], { minLength: 0 }),
      episodes: fc.subarray([...SCHEDULING_EPISODE_KINDS], { minLength: 1 }),
      chaosMs: chaosDuration(5000, profile),
      pace: weighted([12, SHORT_TIMINGS], [1, REAL_TIMINGS]),
      kinds: fc.subarray([...KINDS], { minLength: 1 }),
      size,
      driftMax: clockDriftMax,
      hasShortTimeout: fc.boolean(),
      attemptMaxMs: fc.constantFrom(5, 5, 50, 400),
      bindTimeoutMs: fc.constantFrom(3000, 30_000),
    })
    .chain(({ kinds, size, ...rest }) =>
      fc.tuple(workloadPlans(kinds), nodePlans(size.nodes)).map(([list, nodes]): Swarm => {
        const base = baseObjects(size.zones, size.volumes);
        const generated = list.flatMap(({ plan, beside }) => [plan.given!, ...beside]);
        const objects = own === null ? [...base, ...generated] : [...base, ...own.objects];
        return { ...rest, size, nodes, plans: own === null ? list.map(({ plan }) => plan) : own.plans, objects };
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

function configOf({ pace: { config }, hasShortTimeout, attemptMaxMs, bindTimeoutMs }: Swarm) {
  const client = hasShortTimeout ? { ...config.client, requestTimeoutMs: 1500 } : config.client;
  const scheduler = { ...config.scheduler, attemptMaxMs, bindTimeoutMs };
  return settingsWith({ ...config, ...(client === undefined ? {} : { client }), scheduler });
}

function scenarioIn(drawn: Swarm, profile: Profile): Arbitrary<SchedulerScenario> {
  const base = { suite: "scheduler", system: systemOf(drawn) };
  const episodeIn = (context: ClusterEpisodeContext) => schedulingEpisode(drawn.episodes, context);
  return withFaultsAndOperations(base, drawn, episodeIn, profile) as Arbitrary<SchedulerScenario>;
}
