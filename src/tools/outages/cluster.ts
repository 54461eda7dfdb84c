import type { ClusterTypes } from "../../../models/cluster/types.ts";
import type { ControllerSettings } from "../../../models/controllers/types.ts";
import type { KubeObject, Node, Service } from "../../../models/machinery/kinds/index.ts";
import { podRequests, requestOf } from "../../../models/machinery/pods.ts";
import { Cluster, type ClusterOptions } from "../../cluster/index.ts";
import { desiredPodCount, podSpecOf, topologyNeeded } from "../../cluster/manifests/index.ts";
import { scenarioWith } from "../../cluster/scenario/scenario.ts";
import { controllerSettingsFor } from "../../cluster/system/optional-controllers.ts";
import { clusterSystem } from "../../cluster/system/system.ts";
import { withNetwork } from "../../cluster/system/with-network.ts";
import { FAULT_KINDS } from "../../simulator/faults.ts";
import type { ProcessSpec } from "../../simulator/system.ts";
import { World } from "../../simulator/world.ts";
import { sampleProxies } from "./trial.ts";

/** The version whose behaviour the models have. */
const KUBERNETES_VERSION = "v1.36.3";

/** Images from this registry cannot be pulled. */
export const BROKEN_REGISTRY = "broken.example.com";

/** What a rollout brings. It answers only after a second, so that a missing readiness probe shows. */
export const NEW_VERSION = "registry.example.com/new-version:2";

/** Programs take no new connections after SIGTERM, and end once they have answered. */
const ORDINARY = { image: "*", closesOnSigterm: true, pullMs: 1000, stopsAfterMs: 1000 };

const ZONES = 3;
const NODES_A_ZONE = 2;
const GI = 2 ** 30;
const NODES_MAX = 200;

/** How many pods a simulated cluster may have; more would take hours. */
export const PODS_MAX = 5000;

/** How many pods the objects ask for; of a DaemonSet, one. */
export function totalDesiredPods(objects: readonly KubeObject[]): number {
  return objects.reduce((sum, object) => sum + (podSpecOf(object) === null ? 0 : desiredPodCount(object)), 0);
}

/** A cluster for these objects, at Kubernetes' own durations, with the given nodes or as many as are needed. */
export function clusterSpecFor(objects: readonly KubeObject[], nodes: readonly Node[]): ClusterOptions {
  return {
    runtime: "containerd",
    kubernetesVersion: KUBERNETES_VERSION,
    images: [
      { image: `${BROKEN_REGISTRY}/*`, pullFails: true },
      { ...ORDINARY, image: NEW_VERSION, startsAfterMs: 1000 },
      ORDINARY,
    ],
    config: {
      controllers: {
        "service-lb-controller": {},
        "persistentvolume-attach-detach": {},
        ...controllerSettingsFor(objects),
      },
    },
    ...(nodes.length > 0 ? givenNodes(nodes) : largeEnough(objects)),
  };
}

/** Kinds that only some clusters use. People may add them at any time. */
const OPTIONAL = [{ kind: "ResourceQuota" }, { kind: "LimitRange" }, { kind: "HorizontalPodAutoscaler" }];

/** {@link clusterSpecFor}, for people who go on to add objects of any kind. */
export function interactiveClusterSpec(objects: readonly KubeObject[], nodes: readonly Node[]): ClusterOptions {
  const { config, ...system } = clusterSpecFor(objects, nodes);
  const controllers = controllerSettingsFor(OPTIONAL, config?.controllers as ControllerSettings);
  // Several commands of kubectl may wait for something at the same time.
  return { ...system, config: { ...config, controllers, kubectl: { sessions: 20 } } };
}

/** Starts a cluster for these objects. */
export function startClusterFor(objects: readonly KubeObject[], nodes: readonly Node[]): Cluster {
  const scenario = scenarioWith({ system: clusterSpecFor(objects, nodes) });
  const { seed, network, disk, clock } = scenario;
  const networked = withNetwork(clusterSystem(scenario.system), { onNodes: [], outside: [] });
  const system = { ...networked, processes: neededOf(networked.processes, objects) };
  const world = new World(system, { seed, network, disk, clock, faultKinds: FAULT_KINDS });
  world.start();
  return new Cluster(scenario, world);
}

/**
 * The processes without which nothing changes. Nobody sends requests: what they would meet is read from the rules of some proxies,
 * and each further proxy would make every change of an endpoint more expensive. A Service with the
 * traffic policy Local needs them all.
 */
function neededOf(
  processes: readonly ProcessSpec<ClusterTypes>[],
  objects: readonly KubeObject[],
): readonly ProcessSpec<ClusterTypes>[] {
  const isLocal = objects.some((object) => (object as Service).spec?.externalTrafficPolicy === "Local");
  const proxies = sampleProxies(processes);
  return processes.filter(({ id, config: { kind } }) =>
    kind === "proxy" ? isLocal || proxies.has(id) : kind !== "trafficClient" && kind !== "dns",
  );
}

/** A plain cluster of three zones that has room for all pods, even if a zone is lost. */
function largeEnough(objects: readonly KubeObject[]): ClusterOptions {
  const needed = topologyNeeded(objects);
  const zones = Math.max(ZONES, Math.min(10, needed.zones));
  // One node more than pods that must not share one, so that a lost node can be replaced.
  const count = Math.min(NODES_MAX, Math.max(zones * NODES_A_ZONE, needed.nodes + 1));
  let [cpu, memory, pods] = [0, 0, 0];
  for (const object of objects) {
    const spec = podSpecOf(object);
    if (spec === null) continue;
    const requests = podRequests({ apiVersion: "v1", kind: "Pod", metadata: { name: "" }, spec });
    const times = object.kind === "DaemonSet" ? count : desiredPodCount(object);
    cpu += times * requestOf(requests, "cpu");
    memory += times * requestOf(requests, "memory");
    pods += times;
  }
  // Twice what is asked for, and never less than an ordinary node.
  return {
    nodes: count,
    zones,
    node: {
      cpu: String(Math.max(16, Math.ceil((2 * cpu) / 1000))),
      memory: `${Math.max(64, Math.ceil((2 * memory) / GI))}Gi`,
      pods: Math.max(110, 2 * pods),
    },
  };
}

export const ZONE = "topology.kubernetes.io/zone";
const CONTROL_PLANE = ["node-role.kubernetes.io/control-plane", "node-role.kubernetes.io/master"];

export function isMaster({ metadata: { labels = {} } }: Node): boolean {
  return CONTROL_PLANE.some((label) => label in labels);
}

/** The nodes of a real cluster. Their masters count only if the cluster shows them. */
function givenNodes(nodes: readonly Node[]): ClusterOptions {
  const masters = nodes.filter(isMaster);
  return {
    masters: Math.min(5, Math.max(1, masters.length)),
    nodes: nodes.length,
    nodeNames: nodes.map(({ metadata }) => metadata.name),
    nodeOverrides: nodes.map(({ metadata, spec, status }) => {
      const { cpu = "4", memory = "8Gi", pods = 110, ...resources } = { ...status?.capacity, ...status?.allocatable };
      const { labels = {} } = metadata;
      return {
        name: metadata.name,
        cpu,
        memory: String(memory),
        pods: Number(pods),
        resources,
        labels,
        ...(labels[ZONE] === undefined ? {} : { zone: labels[ZONE] }),
        // The cluster sets the taints of conditions by itself.
        taints: (spec?.taints ?? [])
          .filter(({ key }) => !key.startsWith("node.kubernetes.io/"))
          .map(({ key, value, effect }) => ({ key, effect, ...(value === undefined ? {} : { value }) })),
      };
    }),
  } as ClusterOptions;
}
