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
import { type Arbitrary, fc } from "../../harness/fast-check.ts";
import { decode } from "../../harness/schema.ts";
import type { Profile } from "../../harness/suite.ts";
import { type ClusterShape, clusterScenario, type GeneratorConfig } from "../kubernetes/scenario.ts";
import { resourceOf } from "../kubernetes/workloads.ts";
import { inTimeOrder, weighted } from "../shared/arbitrary.ts";
import { NETWORK_EPISODE_KINDS, networkEpisode, USER_SERVICE_EPISODES } from "./episodes.ts";
import {
  type Backend,
  externalTrafficPlans,
  nodeTrafficPlans,
  type ServicePlan,
  serviceManifest,
  servicePlansFor,
  type TrafficShape,
  trafficShape,
  userServiceTrafficPlans,
} from "./services.ts";

/** Limits for the plans of clients. More of them would cost events and find nothing more. */
const ON_NODES_MAX = 3;
const OUTSIDE_MAX = 2;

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

/** The episodes of the control plane in which pods and nodes come and go, or caches are stale. */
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
};

/**
 * Generates scenarios for services: a cluster whose pods and nodes fail, with services of all types, and clients that
 * send requests all the time.
 *
 * @param given the user's own objects, which replace the generated workloads
 */
export function networkScenario(profile: Profile, given?: readonly unknown[]): Arbitrary<NetworkScenario> {
  const cluster = { ...profile, operationsMax: Math.ceil(profile.operationsMax / 2) };
  return clusterScenario(cluster, given, GENERATOR_CONFIG).chain((base) =>
    fc.noBias(withTraffic(base, profile, given !== undefined)),
  );
}

/** @param isGiven whether the objects are the user's own, including the services */
function withTraffic(base: ClusterScenario, profile: Profile, isGiven: boolean): Arbitrary<NetworkScenario> {
  const backends = backendsOf(base.system.objects);
  if (backends.length === 0) return fc.constant(withServices(base, [], [], [], []));
  return fc
    .record({
      services: isGiven ? fc.constant([]) : servicePlansFor(backends.map(({ name }) => name)),
      shapes: fc.array(trafficShape, { minLength: 3, maxLength: 3 }),
      kinds: fc.subarray([...(isGiven ? USER_SERVICE_EPISODES : NETWORK_EPISODE_KINDS)], { minLength: 1 }),
      clusterCIDR: fc.constantFrom(...CLUSTER_CIDRS),
    })
    .chain(({ services, shapes, kinds, clusterCIDR }) => {
      const cast = topologyOf({ ...base.system, traffic: true });
      const context = { cast, chaosMs: base.phases.chaosMs, services, backends };
      return fc
        .array(networkEpisode(kinds, context), { minLength: 1, maxLength: profile.episodesMax, size: "max" })
        .map((episodes) => {
          const faults = episodes.flatMap((episode) => episode.faults);
          const workload = episodes.flatMap((episode) => episode.workload);
          return withServices(withBlocksOf(clusterCIDR, base), services, shapes, faults, workload);
        });
    });
}

/** One range with enough blocks for any number of nodes, and one with few more blocks than nodes. */
const CLUSTER_CIDRS = [CLUSTER_CIDR, "10.244.0.0/21"];

function withBlocksOf(clusterCIDR: string, base: ClusterScenario): ClusterScenario {
  const { config } = base.system;
  const controllers = { ...config.controllers, "node-ipam": { clusterCIDR } };
  return { ...base, system: { ...base.system, config: { ...config, controllers } } };
}

function withServices(
  base: ClusterScenario,
  services: readonly ServicePlan[],
  shapes: readonly TrafficShape[],
  faults: NetworkScenario["faults"],
  workload: NetworkScenario["workload"],
): NetworkScenario {
  const { chaosMs } = base.phases;
  const plans = (of: typeof nodeTrafficPlans) =>
    services.flatMap((service, i) => of(service, shapes[i % shapes.length]!));
  const onNodes = services.length === 0 ? userServiceTrafficPlans(base.system.objects) : plans(nodeTrafficPlans);
  const system: NetworkSystem = {
    ...base.system,
    objects: [...base.system.objects, ...services.map(serviceManifest)],
    proxy: DEFAULTS.proxy,
    traffic: {
      onNodes: onNodes.slice(0, ON_NODES_MAX),
      outside: plans(externalTrafficPlans).slice(0, OUTSIDE_MAX),
      timeoutMs: DEFAULTS.traffic.timeoutMs,
    },
  };
  return {
    ...base,
    suite: "network",
    system,
    faults: inTimeOrder([...base.faults, ...faults], chaosMs),
    workload: inTimeOrder([...base.workload, ...workload], chaosMs),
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
