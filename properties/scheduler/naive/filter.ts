/**
 * A second, naive implementation of the filters, to compare the scheduler with. It follows the documented rules in
 * plain loops over nodes and pods, without indexes, and takes only types and names from the models. Volumes are in
 * `../volumes.ts` and `disks.ts`.
 */
import type {
  LabelSelector,
  Node,
  Pod,
  PodAffinityTerm,
  Taint,
  TopologySpreadConstraint,
} from "../../../models/machinery/kinds/index.ts";
import { UNSCHEDULABLE_TAINT } from "../../../models/machinery/well-known.ts";
import { isSidecar } from "../../cluster/containers.ts";
import { matchesTaint, selectsNode } from "../../cluster/desired.ts";
import { selects } from "../../cluster/objects.ts";
import { allocatable, requested, resourcesOf } from "./requests.ts";

/** The whole cluster. Pods on nodes have `spec.nodeName`. */
export interface NaiveCluster {
  readonly nodes: readonly Node[];
  readonly pods: readonly Pod[];
  /** The labels of each namespace. */
  readonly namespaces: Readonly<Record<string, Readonly<Record<string, string>>>>;
}

/**
 * Naive implementations of the scheduler's filter plugins that read only nodes and pods, by plugin name. Each returns
 * whether the node is acceptable for the pod.
 */
export const POD_FILTERS: Readonly<Record<string, (cluster: NaiveCluster, pod: Pod, node: Node) => boolean>> = {
  NodeUnschedulable: (_, pod, { spec }) =>
    !spec?.unschedulable || tolerated({ key: UNSCHEDULABLE_TAINT, effect: "NoSchedule" }, pod),
  NodeName: (_, { spec }, { metadata }) => !spec.nodeName || spec.nodeName === metadata.name,
  TaintToleration: (_, pod, node) => hardTaints(node).every((taint) => tolerated(taint, pod)),
  NodeAffinity: (_, pod, node) => wantsNode(pod, node),
  NodePorts: (cluster, pod, node) => !portsClash(pod, podsOn(cluster, node)),
  NodeResourcesFit: hasRoom,
  PodTopologySpread: isSpread,
  InterPodAffinity: isAmongFriends,
};

const POD_PLUGINS = Object.keys(POD_FILTERS);

/** The plugins that refuse the node; empty if the pod fits. */
export function refusals(cluster: NaiveCluster, pod: Pod, node: Node): readonly string[] {
  return POD_PLUGINS.filter((plugin) => !POD_FILTERS[plugin]!(cluster, pod, node));
}

export function podsOn({ pods }: NaiveCluster, node: Node): readonly Pod[] {
  return pods.filter(({ spec }) => spec.nodeName === node.metadata.name);
}

function hardTaints(node: Node): readonly Taint[] {
  return (node.spec?.taints ?? []).filter(({ effect }) => effect !== "PreferNoSchedule");
}

/** Whether one of the pod's tolerations covers the taint. */
export function tolerated(taint: Taint, pod: Pod): boolean {
  return (pod.spec.tolerations ?? []).some((toleration) => matchesTaint(toleration, taint));
}

/** Whether a node matches a pod's node selector, and at least one term of its required node affinity if it has any. */
export function wantsNode(pod: Pod, node: Node): boolean {
  return selectsNode(pod.spec, node, "");
}

/**
 * Returns the host ports of a pod's containers and sidecars. Other init containers do not count, because they have
 * exited when the pod runs.
 */
function portsOf({ spec: { containers, initContainers = [] } }: Pod) {
  return [...containers, ...initContainers.filter(isSidecar)]
    .flatMap(({ ports = [] }) => ports)
    .filter(({ hostPort = 0 }) => hostPort > 0)
    .map(({ hostPort, hostIP, protocol }) => ({ hostPort, ip: hostIP || "0.0.0.0", protocol: protocol || "TCP" }));
}

function portsClash(pod: Pod, others: readonly Pod[]): boolean {
  return portsOf(pod).some((one) =>
    others.flatMap(portsOf).some((two) => {
      const isSame = one.hostPort === two.hostPort && one.protocol === two.protocol;
      return isSame && (one.ip === two.ip || one.ip === "0.0.0.0" || two.ip === "0.0.0.0");
    }),
  );
}

function hasRoom(cluster: NaiveCluster, pod: Pod, node: Node): boolean {
  const there = podsOn(cluster, node);
  if (there.length + 1 > allocatable(node, "pods")) return false;
  return resourcesOf(pod).every(
    (name) => [...there, pod].reduce((sum, one) => sum + requested(one, name), 0) <= allocatable(node, name),
  );
}

/**
 * Returns the selector with an added requirement for each of `keys` that the pod has as a label, which compares that
 * label with the pod's value.
 */
function withKeys(
  selector: LabelSelector | undefined,
  pod: Pod,
  operator: "In" | "NotIn",
  keys: readonly string[] = [],
) {
  if (selector === undefined || keys.length === 0) return selector;
  const { labels = {} } = pod.metadata;
  const added = keys.flatMap((key) => (labels[key] === undefined ? [] : [{ key, operator, values: [labels[key]] }]));
  return { ...selector, matchExpressions: [...(selector.matchExpressions ?? []), ...added] };
}

// ---- Spread

export function countedOn(cluster: NaiveCluster, pod: Pod, constraint: TopologySpreadConstraint, node: Node): number {
  const selector = spreadSelector(pod, constraint);
  return podsOn(cluster, node).filter(
    ({ metadata }) =>
      metadata.namespace === pod.metadata.namespace &&
      metadata.deletionTimestamp === undefined &&
      selects(selector, metadata.labels),
  ).length;
}

function spreadSelector(pod: Pod, { labelSelector, matchLabelKeys }: TopologySpreadConstraint) {
  return withKeys(labelSelector, pod, "In", matchLabelKeys);
}

/**
 * Whether a topology spread constraint counts the pods on a node, according to its node affinity and taint policies.
 * The node must have all topology keys.
 */
export function includes(pod: Pod, constraint: TopologySpreadConstraint, node: Node): boolean {
  if (constraint.nodeAffinityPolicy !== "Ignore" && !wantsNode(pod, node)) return false;
  return constraint.nodeTaintsPolicy !== "Honor" || hardTaints(node).every((taint) => tolerated(taint, pod));
}

export function hardConstraintsOf({ spec }: Pod): readonly TopologySpreadConstraint[] {
  return (spec.topologySpreadConstraints ?? []).filter(
    ({ whenUnsatisfiable }) => whenUnsatisfiable === "DoNotSchedule",
  );
}

function isSpread(cluster: NaiveCluster, pod: Pod, node: Node): boolean {
  const constraints = hardConstraintsOf(pod);
  return constraints.every((constraint) => {
    const { topologyKey, maxSkew, minDomains = 1 } = constraint;
    const value = node.metadata.labels?.[topologyKey];
    if (value === undefined) return false;
    const domains = new Map<string, number>();
    for (const other of cluster.nodes) {
      if (!constraints.every((one) => other.metadata.labels?.[one.topologyKey] !== undefined)) continue;
      if (!includes(pod, constraint, other)) continue;
      const domain = other.metadata.labels![topologyKey]!;
      domains.set(domain, (domains.get(domain) ?? 0) + countedOn(cluster, pod, constraint, other));
    }
    const least = domains.size < minDomains || domains.size === 0 ? 0 : Math.min(...domains.values());
    const self = selects(spreadSelector(pod, constraint), pod.metadata.labels) ? 1 : 0;
    return (domains.get(value) ?? 0) + self - least <= maxSkew;
  });
}

// ---- Affinity

export function requiredTerms({ spec }: Pod, kind: "podAffinity" | "podAntiAffinity"): readonly PodAffinityTerm[] {
  return spec.affinity?.[kind]?.requiredDuringSchedulingIgnoredDuringExecution ?? [];
}

/** Whether an affinity term of the pod `owner` selects another pod. */
export function isAbout(cluster: NaiveCluster, owner: Pod, term: PodAffinityTerm, other: Pod): boolean {
  const { namespaces = [], namespaceSelector, labelSelector, matchLabelKeys, mismatchLabelKeys } = term;
  const namespace = other.metadata.namespace ?? "";
  const isOwn = namespaces.length === 0 && namespaceSelector === undefined;
  const isThere =
    (isOwn && namespace === owner.metadata.namespace) ||
    namespaces.includes(namespace) ||
    selects(namespaceSelector, cluster.namespaces[namespace]);
  const selector = withKeys(withKeys(labelSelector, owner, "In", matchLabelKeys), owner, "NotIn", mismatchLabelKeys);
  return isThere && selects(selector, other.metadata.labels);
}

export function nodeOf(cluster: NaiveCluster, pod: Pod): Node | undefined {
  return cluster.nodes.find(({ metadata }) => metadata.name === pod.spec.nodeName);
}

export function together(key: string, one: Node, two: Node): boolean {
  const value = one.metadata.labels?.[key];
  return value !== undefined && value === two.metadata.labels?.[key];
}

function isAmongFriends(cluster: NaiveCluster, pod: Pod, node: Node): boolean {
  const there = cluster.pods.flatMap((other) => {
    const at = nodeOf(cluster, other);
    return at === undefined ? [] : [[other, at] as const];
  });
  for (const [other, at] of there)
    for (const term of requiredTerms(other, "podAntiAffinity"))
      if (isAbout(cluster, other, term, pod) && together(term.topologyKey, at, node)) return false;
  for (const term of requiredTerms(pod, "podAntiAffinity"))
    if (there.some(([other, at]) => isAbout(cluster, pod, term, other) && together(term.topologyKey, at, node)))
      return false;
  const terms = requiredTerms(pod, "podAffinity");
  if (terms.length === 0) return true;
  if (terms.some(({ topologyKey }) => node.metadata.labels?.[topologyKey] === undefined)) return false;
  const friends = there.filter(([other]) => terms.every((term) => isAbout(cluster, pod, term, other)));
  if (terms.every(({ topologyKey }) => friends.some(([, at]) => together(topologyKey, at, node)))) return true;
  const isAnywhere = friends.some(([, at]) =>
    terms.some(({ topologyKey }) => at.metadata.labels?.[topologyKey] !== undefined),
  );
  return !isAnywhere && terms.every((term) => isAbout(cluster, pod, term, pod));
}
