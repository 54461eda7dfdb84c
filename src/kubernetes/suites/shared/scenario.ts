import { chaosDuration, clockDriftMax, weighted } from "../../../engine/generators/arbitrary.ts";
import { COMMON_FAULTS } from "../../../engine/generators/fault-arbitrary.ts";
import { type Arbitrary, fc } from "../../../engine/harness/suite/fast-check.ts";
import type { Profile } from "../../../engine/harness/suite/suite.ts";
import type { Fault } from "../../../engine/simulator/faults.ts";
import type { ClusterScenario } from "../../cluster/scenario/scenario.ts";
import { type ClusterSpec, clusterWith } from "../../cluster/scenario/schema.ts";
import { KUBELET_FOR_MANIFESTS, type SettingChanges, settingsWith } from "../../cluster/scenario/settings.ts";
import { planUserObjects, type UserObjects } from "../../cluster/scenario/user-manifests.ts";
import { WORKLOAD_KINDS, type WorkloadKind, type WorkloadPlan } from "../../cluster/scenario/workload-plan.ts";
import type { Area } from "./areas.ts";
import { type ChaosPlan, withFaultsAndOperations, withFeaturesAndChaos } from "./chaos.ts";
import { listOf } from "./draws.ts";
import type { ClusterEpisodeContext } from "./episode.ts";
import { storeFailovers } from "./episodes/store-failovers.ts";
import { clusterEpisodeArbitrary, EPISODE_KINDS, type EpisodeKind } from "./episodes.ts";
import type { FeatureTable } from "./features/feature.ts";
import { OPERATION_KINDS, SESSIONS, startReplicas } from "./operations.ts";
import { overlay } from "./overlay.ts";
import { quietSettings, REAL_TIMINGS, SHORT_TIMINGS, type Timings } from "./timings.ts";
import { IMAGE_BEHAVIOURS, IMAGES, isJob } from "./workloads.ts";

/**
 * The random choices for one cluster run: its size, its timings, and its kinds of operation, fault and episode. Each
 * run uses only some kinds (swarm testing), so that runs differ more from each other.
 */
interface Swarm extends ChaosPlan {
  readonly episodes: readonly EpisodeKind[];
  readonly size: ClusterShape;
  /**
   * Whether the run uses {@link quietSettings}, which reduce idle traffic such as heartbeats and bookmarks. They apply
   * only to runs with shortened timings.
   */
  readonly isQuiet: boolean;
  /** Whether the store changes its leader during rollouts. */
  readonly hasFailovers: boolean;
}

/**
 * The dimensions of a generated cluster: its numbers of masters, nodes, zones and etcd members, where etcd runs, and
 * its container runtime.
 */
export interface ClusterShape {
  readonly masters: number;
  readonly nodes: number;
  readonly etcd: "stacked" | "external";
  readonly etcdMembers: number;
  readonly zones: number;
  readonly runtime: "docker" | "containerd" | "rkt";
  readonly liveRestore: boolean;
  readonly snapshots: boolean;
}

/** The workloads, episodes and sizes from which a suite chooses. */
export interface GeneratorConfig {
  readonly workloads: readonly WorkloadKind[];
  readonly episodes: readonly EpisodeKind[];
  readonly sizes: Arbitrary<ClusterShape>;
  /** The kinds of fault to draw from. Defaults to all kinds that every system supports. */
  readonly faults?: readonly Fault["kind"][];
  /** The timings of the cluster. By default, most runs use the short timings. */
  readonly pace?: Timings;
  /** The kubelet's settings in a run with the user's objects. Defaults to {@link KUBELET_FOR_MANIFESTS}. */
  readonly kubelet?: SettingChanges["kubelet"];
  /** The maximum number of workloads in a run. Defaults to six. */
  readonly workloadsMax?: number;
  /** Generates the areas that a run with generated workloads emphasises. Defaults to no areas. */
  readonly areas?: Arbitrary<readonly Area[]>;
  /** The features from which runs draw. Defaults to the features shared by all suites with a cluster. */
  readonly availableFeatures?: FeatureTable;
  /** The only features that a run may have, all of which it emphasises. They replace `availableFeatures`. */
  readonly features?: FeatureTable;
}

/**
 * Generates scenarios for a cluster.
 *
 * @param given the user's own objects, which replace the generated ones
 */
export function clusterScenario(
  profile: Profile,
  given: readonly unknown[] | undefined,
  config: GeneratorConfig,
): Arbitrary<ClusterScenario> {
  const own = given === undefined ? null : planUserObjects(given);
  return fc.noBias(swarm(profile, own, config)).chain((drawn) => scenarioIn(drawn, profile, own, config));
}

/**
 * Generates the size of a cluster. It is mostly small, because every process costs simulation events. An area can ask
 * for a highly available one.
 */
const sizes: Arbitrary<ClusterShape> = fc.record({
  masters: weighted([12, 1], [4, 2], [1, 3]),
  nodes: weighted([3, 1], [10, 2], [8, 3], [2, 4], [1, 6]),
  etcd: weighted<"stacked" | "external">([1, "stacked"], [4, "external"]),
  etcdMembers: weighted([9, 1], [1, 3]),
  zones: fc.constantFrom(1, 1, 2, 3),
  runtime: weighted<"docker" | "containerd" | "rkt">([3, "docker"], [3, "containerd"], [1, "rkt"]),
  liveRestore: fc.boolean(),
  snapshots: weighted([3, false], [1, true]),
});

export const DEFAULT_CONFIG: GeneratorConfig = { workloads: WORKLOAD_KINDS, episodes: EPISODE_KINDS, sizes };

const plan: Arbitrary<Omit<WorkloadPlan, "name" | "kind" | "image" | "namespace">> = fc.record({
  replicas: startReplicas,
  graceSeconds: fc.constantFrom(1, 2, 5),
  tolerationSeconds: fc.constantFrom(2, 5, 10, 30),
  readinessProbe: fc.boolean(),
  livenessProbe: weighted([3, false], [1, true]),
  surge: fc.constantFrom<(number | string)[]>("25%", 1, 2, 0),
  unavailable: fc.constantFrom<(number | string)[]>("25%", 0, 1, 2),
  recreate: weighted([5, false], [1, true]),
  parallel: weighted([2, false], [1, true]),
  budget: fc.constantFrom(null, null, { maxUnavailable: 1 }, { minAvailable: 1 }),
  service: fc.boolean(),
  minReadySeconds: weighted([4, 0], [1, 2], [1, 5]),
  claims: weighted<WorkloadPlan["claims"]>([3, "none"], [1, "Immediate"], [1, "WaitForFirstConsumer"]),
});

function planOf(kinds: readonly WorkloadKind[]): Arbitrary<Omit<WorkloadPlan, "name" | "namespace">> {
  return fc.tuple(fc.constantFrom(...kinds), plan, startImage).map(([kind, rest, image]) => {
    // If both were 0, a rollout could not make progress.
    const surge = rest.unavailable === 0 && rest.surge === 0 ? 1 : rest.surge;
    return { ...rest, surge, kind, image: isJob({ kind }) ? jobImage(image) : image };
  });
}

/** Generates the workload plans that the areas call for. Without areas, generates some workloads of the given kinds. */
function plansOf(areas: readonly Area[], kinds: readonly WorkloadKind[], maxLength = 6) {
  const drawn =
    areas.length > 0
      ? fc.tuple(...areas.flatMap(({ workloads }) => workloads.map(planOf)))
      : listOf(planOf(kinds), Math.min(2, maxLength), maxLength);
  return drawn.map((list) =>
    list.map((plan, i): WorkloadPlan => ({ ...plan, name: `w${i + 1}`, namespace: "default" })),
  );
}

const { v1, slow, flaky, stubborn, stalling } = IMAGES;
const startImage = fc.constantFrom(v1, v1, v1, slow, flaky, stubborn, stalling);

function jobImage(image: string): string {
  if (image === IMAGES.slow || image === IMAGES.stubborn) return IMAGES.longJob;
  return image === IMAGES.flaky ? IMAGES.failingJob : IMAGES.job;
}

function swarm(profile: Profile, own: UserObjects | null, config: GeneratorConfig): Arbitrary<Swarm> {
  return fc
    .record({
      faults: fc.subarray([...(config.faults ?? COMMON_FAULTS)], { minLength: 0 }),
      operations: fc.subarray([...OPERATION_KINDS], { minLength: 3 }),
      episodes: fc.subarray([...config.episodes], { minLength: 1 }),
      chaosMs: chaosDuration(profile.chaosMsMax / 2, profile),
      isQuiet: weighted([7, true], [1, false]),
      pace: config.pace === undefined ? weighted([24, SHORT_TIMINGS], [1, REAL_TIMINGS]) : fc.constant(config.pace),
      kinds: fc.subarray([...config.workloads], { minLength: 1 }),
      size: config.sizes,
      driftMax: clockDriftMax,
      areas: (own === null ? config.areas : undefined) ?? fc.constant([]),
    })
    .chain(({ kinds, areas, ...rest }) =>
      fc
        .record({
          plans: own === null ? plansOf(areas, kinds, config.workloadsMax) : fc.constant(own.plans),
          episodes: episodesOf(areas, rest.episodes),
          size: sizeOf(areas, rest.size),
        })
        .map((drawn) => {
          const tables = config.features === undefined ? areas.map(({ features }) => features) : [config.features];
          return { ...rest, ...drawn, emphasised: tables.flatMap(Object.keys), hasFailovers: needsReplicas(areas) };
        }),
    );
}

/**
 * Generates a run's kinds of episode: some from each area, plus one of `others`. Without areas, the result is all of
 * `others`.
 */
function episodesOf(areas: readonly Area[], others: readonly EpisodeKind[]): Arbitrary<readonly EpisodeKind[]> {
  if (areas.length === 0) return fc.constant(others);
  const ofAreas = areas.map(({ episodes }) => fc.subarray([...episodes], { minLength: 1, maxLength: 2 }));
  return fc.tuple(fc.constantFrom(...others), ...ofAreas).map((kinds) => kinds.flat());
}

/**
 * Adjusts a cluster's size to the run's areas: enough nodes for them, and in most runs only as many masters and store
 * members as they need.
 */
function sizeOf(areas: readonly Area[], size: ClusterShape): Arbitrary<ClusterShape> {
  if (areas.length === 0) return fc.constant(size);
  const nodes = Math.max(size.nodes, ...areas.map(({ nodesMin = 1 }) => nodesMin));
  if (needsReplicas(areas)) {
    const masters = Math.max(size.etcd === "stacked" ? 3 : 2, size.masters);
    return fc.constant({ ...size, nodes, masters, etcdMembers: 3 });
  }
  return weighted([1, { ...size, nodes }], [7, { ...size, nodes, masters: 1, etcdMembers: 1 }]);
}

function needsReplicas(areas: readonly Area[]): boolean {
  return areas.some(({ isReplicated }) => isReplicated);
}

function systemOf(
  { size, pace, episodes, isQuiet }: Swarm,
  own: UserObjects | null,
  kubelet: SettingChanges["kubelet"],
): ClusterSpec {
  const { snapshots, etcdMembers, ...rest } = size;
  const store = snapshots ? { snapshotEntries: 100, snapshotCatchUpEntries: 20 } : {};
  const members = size.etcd === "external" ? etcdMembers : size.masters;
  const settings =
    isQuiet && pace.name === "short" ? overlay(pace.config, quietSettings(size.masters, members)) : pace.config;
  return {
    ...clusterWith({
      ...rest,
      nodes: Math.max(size.nodes, own?.nodesMin ?? 1),
      zones: Math.min(10, Math.max(size.zones, own?.zonesMin ?? 1)),
      etcdMembers: size.etcd === "external" ? etcdMembers : 0,
      images: IMAGE_BEHAVIOURS,
      objects: own === null ? [] : own.objects,
      ...(own === null ? {} : { node: LARGE_NODE }),
    }),
    config: settingsWith({
      ...settings,
      store: { ...settings.store, ...store },
      kubelet: { ...settings.kubelet, ...kubelet },
      kubectl: { ...settings.kubectl, sessions: SESSIONS },
      controllers: {
        ...pace.config.controllers,
        ...(episodes.includes("operatedDatabase") ? { "database-operator": {} } : {}),
      },
    }),
  };
}

/** Nodes that are large enough for the user's own pods. */
export const LARGE_NODE = { cpu: "64", memory: "256Gi", pods: 250 };

function scenarioIn(
  drawn: Swarm,
  profile: Profile,
  own: UserObjects | null,
  { availableFeatures, features = availableFeatures, kubelet = KUBELET_FOR_MANIFESTS }: GeneratorConfig,
): Arbitrary<ClusterScenario> {
  const base = { suite: "control-plane", system: systemOf(drawn, own, own === null ? {} : kubelet) };
  const episodeIn = (context: ClusterEpisodeContext) => clusterEpisodeArbitrary(drawn.episodes, context);
  const failovers = drawn.hasFailovers && {
    requiredEpisode: storeFailovers(base.system.config.store.electionTimeoutMs),
  };
  const generate = own === null ? withFeaturesAndChaos : withFaultsAndOperations;
  return generate(base, { ...drawn, ...failovers }, episodeIn, profile, features) as Arbitrary<ClusterScenario>;
}
