import type {
  HorizontalPodAutoscaler,
  KubeObject,
  Node,
  NodeSelectorRequirement,
  NodeSelectorTerm,
  PersistentVolume,
  PodSpec,
  StringMap,
} from "../../../../models/machinery/kinds/index.ts";
import { fitsNode } from "../../../../models/machinery/node-affinity.ts";
import * as keys from "../../../../models/machinery/well-known.ts";
import { objectNameOf } from "../../cluster/driver/names.ts";
import { clusterSpecFor } from "../../cluster/driver/sizing.ts";
import { desiredPodCount, podSpecOf, topologyNeeded } from "../../cluster/manifests/index.ts";
import { podSpecFieldOf } from "../../cluster/manifests/pod-specs.ts";
import { selectsPodsOf } from "../application/selection.ts";
import type { Finding } from "../result.ts";
import type { Placement } from "./types.ts";

/** The constraints that a pod or a volume places on its node. */
type Demand = Pick<PodSpec, "nodeSelector" | "affinity" | "nodeName">;

interface Topologies {
  readonly allowedTopologies?: readonly {
    readonly matchLabelExpressions?: readonly { readonly key: string; readonly values: readonly string[] }[];
  }[];
}

interface Host {
  readonly name: string;
  readonly labels: StringMap;
}

/** The labels that every simulated node has, apart from those for its name and zone. */
const USUAL: StringMap = {
  [keys.OS_LABEL]: "linux",
  [keys.BETA_OS_LABEL]: "linux",
  [keys.ARCH_LABEL]: "amd64",
  [keys.BETA_ARCH_LABEL]: "amd64",
  [keys.INSTANCE_TYPE_LABEL]: "standard",
  [keys.REGION_LABEL]: "region-1",
};

const USUAL_RESOURCES: readonly string[] = ["cpu", "memory"];
/**
 * The resource name for a node's local storage. Every real node has this resource, but the default simulated nodes do
 * not.
 */
const LOCAL_STORAGE = "ephemeral-storage";
/** The capacity that assumed nodes get for devices and huge pages. It is more than any pods request. */
const PLENTY = "100Ti";
const NODES_MAX = 200;
const OVERRIDE = "(--nodes takes your own)";

/**
 * Creates nodes for manifests that need more than the default cluster has: labels, node names or devices. Nothing is
 * known about the user's nodes, so such nodes are assumed to exist, and a note says so. Returns no nodes if the default
 * cluster is enough.
 */
export function assumedNodes(
  objects: readonly KubeObject[],
  placements: readonly Placement[],
): { readonly nodes: readonly Node[]; readonly notes: readonly Finding[] } {
  const { nodes: count = 1, zones = 1, node: capacity } = clusterSpecFor(objects, []);
  const hosts: Host[] = [];
  const add = (name: string, labels: StringMap = {}) => {
    const zone = `zone-${(hosts.length % zones) + 1}`;
    const own = { [keys.HOSTNAME_LABEL]: name, [keys.ZONE_LABEL]: zone, [keys.BETA_ZONE_LABEL]: zone };
    if (!hosts.some((host) => host.name === name)) hosts.push({ name, labels: { ...USUAL, ...own, ...labels } });
  };
  const notes: Finding[] = [];
  const note = (object: KubeObject, field: string, text: string) =>
    notes.push({ ...objectNameOf(object), id: "nodes-taken-to-exist", severity: "note", field, key: field, text });
  const dumped = [...new Set(placements.flatMap(({ nodes }) => nodes))].sort();
  for (const name of dumped) add(name);
  if (placements[0] !== undefined) {
    const text = `has its pods on the nodes of the dump, whose zones, labels and sizes are made up ${OVERRIDE}`;
    notes.push({ ...placements[0].workload, id: "nodes-taken-to-exist", severity: "note", text });
  }
  const needed = Math.max(count, nodesToKeepApart(objects));
  for (let i = 1; hosts.length < needed; i++) add(`node-${i}`);
  const usual = [...hosts];
  for (const object of objects) {
    const { demand, field } = demandOf(object);
    const fits = ({ name, labels }: Host) =>
      (demand.nodeName || name) === name && fitsNode({ spec: demand }, name, labels);
    if (usual.some(fits)) continue;
    const size = Math.max(zones, topologyNeeded([object]).nodes + 1);
    for (let i = 0; i < size && hosts.filter(fits).length < size; i++) {
      const { name = `node-${hosts.length + 1}`, labels } = hostFor(demand, i);
      add(name, labels);
    }
    const { name, labels } = hostFor(demand, 0);
    const pairs = Object.entries(labels).map(([key, value]) => (value === "" ? key : `${key}=${value}`));
    const wanted = name === undefined ? `nodes with ${pairs.join(", ")}: they are` : `node ${name}: it is`;
    if (hosts.some(fits)) note(object, field, `needs ${wanted} taken to exist ${OVERRIDE}`);
  }
  const domains = new Set<string>();
  const devices = new Set<string>();
  for (const object of objects) {
    const spec = podSpecOf(object) ?? { containers: [] };
    const topologies = topologyKeysOf(spec).filter((key) => !(key in usual[0]!.labels));
    const resources = resourcesOf(spec).filter((name) => !USUAL_RESOURCES.includes(name));
    for (const key of topologies) domains.add(key);
    for (const name of resources) devices.add(name);
    const all = [...new Set([...topologies, ...resources])].filter((name) => name !== LOCAL_STORAGE);
    const text = `needs nodes with ${all.join(", ")}: all are taken to have that ${OVERRIDE}`;
    if (all.length > 0) note(object, podSpecFieldOf(object), text);
  }
  if (notes.length + devices.size === 0 && needed === count) return { nodes: [], notes };
  const allocatable = { ...capacity, ...Object.fromEntries([...devices].map((name) => [name, PLENTY])) };
  const nodes = hosts.map(({ name, labels }, i) => {
    const own = Object.fromEntries([...domains].map((key) => [key, `domain-${i + 1}`]));
    return {
      apiVersion: "v1",
      kind: "Node",
      metadata: { name, labels: { ...own, ...labels } },
      status: { allocatable },
    };
  });
  return { nodes: nodes as readonly Node[], notes };
}

/**
 * Returns the number of nodes that the manifests need: one more than the largest group of pods that exclude each other
 * by anti-affinity or by a host port.
 */
function nodesToKeepApart(objects: readonly KubeObject[]): number {
  const autoscalers = objects.filter(({ kind }) => kind === "HorizontalPodAutoscaler") as HorizontalPodAutoscaler[];
  const workloads = objects.flatMap((object) => {
    const spec = object.kind === "DaemonSet" ? null : podSpecOf(object);
    if (spec === null) return [];
    const terms = spec.affinity?.podAntiAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? [];
    const selectors = terms
      .filter(({ topologyKey }) => topologyKey === keys.HOSTNAME_LABEL)
      .map((term) => term.labelSelector);
    const ports = spec.containers
      .flatMap(({ ports = [] }) => ports)
      .flatMap((port) => (spec.hostNetwork ? port.containerPort : port.hostPort) || []);
    const scaled = autoscalers.filter((one) => one.spec.scaleTargetRef.name === object.metadata.name);
    const pods = Math.max(desiredPodCount(object), ...scaled.map((one) => one.spec.minReplicas ?? 1));
    return selectors.length + ports.length === 0 ? [] : { object, selectors, ports, pods };
  });
  const groups = workloads.map(({ selectors, ports }) =>
    workloads
      .filter(
        (other) =>
          selectors.some((one) => selectsPodsOf(one, other.object)) || ports.some((port) => other.ports.includes(port)),
      )
      .reduce((sum, { pods }) => sum + pods, 0),
  );
  return Math.min(NODES_MAX, Math.max(0, ...groups) + 1);
}

function demandOf(object: KubeObject): { readonly demand: Demand; readonly field: string } {
  const of = (nodeSelectorTerms: readonly NodeSelectorTerm[], field: string) => ({
    demand: { affinity: { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } } } },
    field,
  });
  const required =
    object.kind === "PersistentVolume" ? (object as PersistentVolume).spec.nodeAffinity?.required : undefined;
  if (required !== undefined) return of(required.nodeSelectorTerms, "spec.nodeAffinity");
  const { allowedTopologies = [] } = (object.kind === "StorageClass" ? object : {}) as Topologies;
  const topologies = allowedTopologies.map(({ matchLabelExpressions = [] }) => ({
    matchExpressions: matchLabelExpressions.map(({ key, values }) => ({ key, values, operator: "In" as const })),
  }));
  if (topologies.length > 0) return of(topologies, "allowedTopologies");
  const demand: Demand = podSpecOf(object) ?? {};
  const name = demand.nodeName ? "nodeName" : demand.affinity?.nodeAffinity === undefined ? "nodeSelector" : "affinity";
  return { demand, field: `${podSpecFieldOf(object)}.${name}` };
}

/**
 * Returns the name and labels of the i-th node that satisfies the constraints. Where several values are allowed,
 * successive nodes cycle through them.
 */
function hostFor(
  { nodeName, nodeSelector, affinity }: Demand,
  i: number,
): { name: string | undefined; labels: StringMap } {
  const [term] = affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms ?? [];
  const meeting = (requirements: readonly NodeSelectorRequirement[] = []): StringMap =>
    Object.fromEntries(
      requirements.flatMap(({ key, operator, values = [] }) => {
        if (operator === "In") return [[key, values[i % values.length]!]];
        if (operator === "Gt" || operator === "Lt")
          return [[key, String(Number(values[0]) + (operator === "Gt" ? 1 : -1))]];
        if (operator === "NotIn") return values.includes(USUAL[key]!) ? [[key, "other"]] : [];
        return operator === "Exists" && !(key in USUAL) && key !== keys.HOSTNAME_LABEL ? [[key, ""]] : [];
      }),
    );
  const labels = { ...meeting(term?.matchExpressions), ...nodeSelector };
  const host = labels[keys.HOSTNAME_LABEL]?.toLowerCase().replaceAll("_", "-");
  return { name: nodeName || meeting(term?.matchFields)["metadata.name"] || host || undefined, labels };
}

/** The labels that a node needs for the pod's hard constraints. */
function topologyKeysOf({ affinity, topologySpreadConstraints = [] }: PodSpec): readonly string[] {
  return [
    ...topologySpreadConstraints.filter(({ whenUnsatisfiable }) => whenUnsatisfiable === "DoNotSchedule"),
    ...(affinity?.podAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? []),
  ].map(({ topologyKey }) => topologyKey);
}

function resourcesOf({ containers, initContainers = [] }: PodSpec): readonly string[] {
  return [...containers, ...initContainers].flatMap(({ resources }) =>
    Object.keys({ ...resources?.limits, ...resources?.requests }),
  );
}
