import { inTimeOrder, weighted } from "../../../engine/generators/arbitrary.ts";
import { type Arbitrary, fc } from "../../../engine/harness/suite/fast-check.ts";
import { decode } from "../../../engine/harness/suite/schema.ts";
import type { Profile } from "../../../engine/harness/suite/suite.ts";
import { sumBy } from "../../../engine/simulator/collections.ts";
import {
  CLUSTER_CIDR,
  type NetworkScenario,
  NetworkScenarioSchema,
  type NetworkSystem,
} from "../../cluster/scenario/network.ts";
import type { ClusterScenario } from "../../cluster/scenario/scenario.ts";
import type { ManifestSpec } from "../../cluster/scenario/schema.ts";
import type { WorkloadKind } from "../../cluster/scenario/workload-plan.ts";
import { topologyOf } from "../../cluster/system/process-ids.ts";
import type { Area } from "../shared/areas.ts";
import { listOf } from "../shared/draws.ts";
import { withEarlyEnds } from "../shared/early-end.ts";
import type { ClusterEpisode } from "../shared/episode.ts";
import { SERVING_KINDS } from "../shared/features/feature.ts";
import { SERVICE_FEATURES } from "../shared/features/services.ts";
import { type ClusterShape, clusterScenario, type GeneratorConfig } from "../shared/scenario.ts";
import { resourceOf } from "../shared/workloads.ts";
import { type AddressRanges, addressRanges, firstPodAddresses } from "./address-ranges.ts";
import { NETWORK_EPISODE_KINDS, networkEpisode, USER_SERVICE_EPISODES } from "./episodes.ts";
import { manualSlices } from "./manual-slices.ts";
import {
  type Backend,
  type ServicePlan,
  serviceManifest,
  servicePlansFor,
  userServiceTrafficPlans,
} from "./services.ts";
import { type TrafficPlans, trafficFor } from "./traffic.ts";

/**
 * The maximum number of ports of the user's own Services that receive requests. More would cost simulation events
 * without finding more bugs.
 */
const USER_PLANS_MAX = 3;

const sizes: Arbitrary<ClusterShape> = fc.record({
  masters: weighted([12, 1], [3, 2], [1, 3]),
  nodes: weighted([1, 1], [5, 2], [4, 3], [1, 4]),
  etcd: weighted<"stacked" | "external">([1, "stacked"], [4, "external"]),
  etcdMembers: weighted([9, 1], [1, 3]),
  zones: fc.constantFrom(1, 2, 3),
  runtime: weighted<"docker" | "containerd" | "rkt">([2, "docker"], [4, "containerd"], [1, "rkt"]),
  liveRestore: fc.boolean(),
  snapshots: weighted([3, false], [1, true]),
});

/**
 * The group of workload kinds, features and episodes that most runs of the suite `network` favour. It has few features
 * besides those of Services, so that most pods become ready and can answer requests.
 */
const SERVICES: Area = {
  weight: 1,
  workloads: [["Deployment", "ReplicaSet", "StatefulSet"], SERVING_KINDS],
  features: SERVICE_FEATURES,
  episodes: ["nodeGoesDuringRollout", "rollover", "podsDeletedInUpdate", "managerDies", "eventsLost"],
};

/**
 * The generator settings of the suite `network`. They use those control plane episodes in which pods and nodes come and
 * go, or caches are stale.
 */
const GENERATOR_CONFIG: GeneratorConfig = {
  workloads: ["Deployment", "ReplicaSet", "StatefulSet", "DaemonSet"],
  episodes: [
    "nodeGoesDuringRollout",
    "identityCutOff",
    "drained",
    "nodeProcessDies",
    "managerDies",
    "masterGoes",
    "staleServer",
    "cutWatch",
    "lostAnswer",
    "rollover",
    "podsDeletedInUpdate",
    "staleCaches",
    "eventsLost",
    "noNodeHeard",
    "nodeAndManagerGo",
    "budgetChanges",
  ],
  sizes,
  workloadsMax: 3,
  areas: weighted<readonly Area[]>([3, [SERVICES]], [1, []]),
};

/**
 * Generates scenarios for services: a cluster whose pods and nodes fail, with services of all types, and clients that
 * send requests all the time.
 *
 * @param given the user's own objects, which replace the generated workloads
 */
export function networkScenario(profile: Profile, given?: readonly unknown[]): Arbitrary<NetworkScenario> {
  const cluster = { ...profile, operationsMax: Math.ceil(profile.operationsMax / 2) };
  const scenarios = clusterScenario(cluster, given, GENERATOR_CONFIG).chain((base) =>
    fc.noBias(withTraffic(base, profile, given !== undefined)),
  );
  return given === undefined ? withEarlyEnds(scenarios) : scenarios;
}

/**
 * Generates the settings of the nodes' Service proxies: mostly the real defaults, and otherwise sync periods or UDP
 * timeouts that are short enough to expire during a run.
 */
const proxySettings = weighted<Partial<NetworkSystem["proxy"]>>(
  [3, {}],
  [1, { minSyncMs: 200, udpTimeoutMs: 1500, udpStreamTimeoutMs: 4000 }],
  [1, { minSyncMs: 3000, maxSyncMs: 10_000, fullSyncMs: 25_000 }],
);

/**
 * Extends a cluster scenario with Services, client traffic and network episodes.
 *
 * @param isGiven whether the objects are the user's own, including the Services
 */
function withTraffic(base: ClusterScenario, profile: Profile, isGiven: boolean): Arbitrary<NetworkScenario> {
  const { objects, nodes } = base.system;
  const backends = backendsOf(objects);
  const ofUser = { onNodes: userServiceTrafficPlans(objects).slice(0, USER_PLANS_MAX), outside: [] };
  if (backends.length === 0) return fc.constant(withServices(base, [], ofUser, {}, []));
  const pods = sumBy(backends, ({ resource, replicas }) => (resource === "daemonsets" ? nodes : replicas));
  return fc
    .record({
      services: isGiven ? fc.constant([]) : servicePlansFor(backends.map(({ name }) => name)),
      kinds: fc.subarray([...(isGiven ? USER_SERVICE_EPISODES : NETWORK_EPISODE_KINDS)], { minLength: 3 }),
      ranges: isGiven ? fc.constant(USER_RANGES) : addressRanges(nodes, pods),
      proxy: proxySettings,
    })
    .chain(({ services, kinds, ranges, proxy }) => {
      const cast = topologyOf({ ...base.system, traffic: true });
      const podAddresses = firstPodAddresses(ranges, nodes);
      const context = { cast, chaosMs: base.phases.chaosMs, services, backends, podAddresses };
      const changes = () => listOf(networkEpisode(["serviceChanges"], context), 3);
      const lengths = { minLength: profile.episodesMax, maxLength: 2 * profile.episodesMax };
      return fc
        .record({
          traffic: isGiven ? fc.constant(ofUser) : trafficFor(context),
          episodes: fc.array(networkEpisode(kinds, context), lengths),
          // The manual slices and Service changes cost few events, so every run with generated objects has them.
          cheap: isGiven ? fc.constant([]) : fc.tuple(manualSlices(context), changes()).map((drawn) => drawn.flat()),
        })
        .map(({ traffic, episodes, cheap }) =>
          withServices(withRanges(ranges, base), services, traffic, proxy, [...episodes, ...cheap]),
        );
    });
}

/**
 * The pod address ranges for runs with the user's own manifests. Unlike the small generated ranges, they have room for
 * any number of pods and nodes.
 */
const USER_RANGES: AddressRanges = { clusterCIDR: CLUSTER_CIDR, nodeMaskSize: 24 };

function withRanges(ranges: AddressRanges, base: ClusterScenario): ClusterScenario {
  const { config } = base.system;
  const controllers = { ...config.controllers, "node-ipam": { ...ranges } };
  return { ...base, system: { ...base.system, config: { ...config, controllers } } };
}

function withServices(
  base: ClusterScenario,
  services: readonly ServicePlan[],
  traffic: TrafficPlans,
  proxy: Partial<NetworkSystem["proxy"]>,
  episodes: readonly ClusterEpisode[],
): NetworkScenario {
  const { chaosMs } = base.phases;
  const system: NetworkSystem = {
    ...base.system,
    objects: [...base.system.objects, ...services.map(serviceManifest)],
    proxy: { ...DEFAULTS.proxy, ...proxy },
    traffic: { ...DEFAULTS.traffic, ...traffic },
  };
  return {
    ...base,
    suite: "network",
    system,
    faults: inTimeOrder([...base.faults, ...episodes.flatMap(({ faults }) => faults)], chaosMs),
    workload: inTimeOrder([...base.workload, ...episodes.flatMap(({ workload }) => workload)], chaosMs),
  };
}

/** The workloads that services can select. Their pods have the label `app` with the name of the workload. */
function backendsOf(objects: readonly ManifestSpec[]): readonly Backend[] {
  return objects.flatMap(({ kind, metadata, spec }) => {
    if (!GENERATOR_CONFIG.workloads.includes(kind as WorkloadKind)) return [];
    const { name } = metadata as { readonly name: string };
    const { replicas = 1 } = spec as { readonly replicas?: number };
    return [{ resource: resourceOf(kind as WorkloadKind), name, replicas }];
  });
}

/** Adds defaults to the `parts` of a scenario. Throws if a field does not fit the schema. */
export function networkScenarioWith(parts: object): NetworkScenario {
  const defaults = { suite: "network", system: {}, phases: { chaosMs: 0 } };
  return decode(NetworkScenarioSchema, { ...defaults, ...parts }, "a scenario of the network");
}

const DEFAULTS = networkScenarioWith({}).system;
