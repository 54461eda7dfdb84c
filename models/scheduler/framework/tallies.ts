/**
 * Tallies: counts of pods by topology domain, so that a decision does not have to visit all pods of all nodes. A tally
 * is built when first needed, and updated as pods are added and removed. Its counts equal those of a loop over all
 * pods.
 */
import { mapEach, type OrderedMap } from "../../kernel/index.ts";
import type { Pod } from "../../machinery/kinds/index.ts";
import type { Selector } from "../../machinery/selectors.ts";
import { type Grid, gridAt, gridFrom, gridWith } from "./grid.ts";
import { eachGroup, type PodGroups } from "./groups.ts";
import { labelIn, matchesRequiredNodeAffinity, requiredNodeAffinityOf } from "./node-affinity.ts";
import type { NodeInfo } from "./node-info.ts";
import { isTerminating, type PodInfo } from "./pod-info.ts";
import { matchesEach } from "./selectors.ts";
import { hasUntoleratedTaint } from "./taints.ts";
import type { Topology } from "./topology.ts";

/** The criteria that a node must meet for its pods to be included in a count of pods by topology domain (a tally). */
export interface Population {
  /** Labels that a node must have. */
  readonly labels: readonly string[];
  /** Nodes must match the node selector and affinity of this pod; null for any node. */
  readonly affinityOf: Pod | null;
  /** The pod that must tolerate a node's taints for the node to count; null to ignore taints. */
  readonly tolerationsOf: Pod | null;
}

export interface TallyRequest {
  /** The namespaces of the pods that count; null for all. */
  readonly namespaces: readonly string[] | null;
  /** A pod is counted only if it matches all of these selectors. */
  readonly selectors: readonly Selector[];
  /** Whether to leave out pods that are being deleted. */
  readonly livingOnly: boolean;
  readonly topologyKey: string;
  /** The criteria for the nodes that count; null for every node that has the topology label. */
  readonly population: Population | null;
}

/** The criteria that a pod must meet to be counted, whichever node it is on. */
export type PodCriteria = Pick<TallyRequest, "namespaces" | "selectors" | "livingOnly">;

export interface Tally extends PodCriteria {
  readonly topology: Topology;
  /**
   * For each node, by its index in the snapshot, whether its pods are included in these counts by topology domain; null
   * if those of all nodes are.
   */
  readonly counted: readonly boolean[] | null;
  /** For each topology domain, whether it has a node that meets the criteria for having its pods counted. */
  readonly exists: readonly boolean[];
  /** The number of topology domains that have a node that meets the criteria for having its pods counted. */
  readonly domains: number;
  /** The number of pods in each domain. */
  readonly counts: Grid<number>;
  readonly total: number;
  /** For each pod count, the number of domains that have it; null if there are few domains. */
  readonly histogram: readonly number[] | null;
}

/**
 * The largest number of topology domains for which the scheduler finds the lowest pod count, which spread constraints
 * need, by a loop over the domains. With more domains, it keeps a histogram of the counts.
 */
const DOMAINS_LOOPED_MAX = 32;
/**
 * The placeholder for the namespace in the cache key of a tally (pod counts by topology domain) that counts the pods of
 * several namespaces.
 */
const SEVERAL = "*";

/**
 * Returns the key under which the snapshot caches a tally (counts of matching pods by topology domain). The key begins
 * with the namespace, and a label that all counted pods have, so that the tallies that may count a given pod are found
 * quickly.
 */
export function tallyKey(request: TallyRequest): string {
  const { namespaces, selectors, population } = request;
  const home = namespaces?.length === 1 ? namespaces[0]! : SEVERAL;
  const what = [namespaces, selectors, request.livingOnly, request.topologyKey, populationKey(population)];
  return `${home}\n${labelOfAll(selectors)}\n${JSON.stringify(what)}`;
}

/** A label that the selectors demand, as `key=value`; empty if there is none. */
function labelOfAll(selectors: readonly Selector[]): string {
  for (const { requirements } of selectors)
    for (const { key, operator, values } of requirements)
      if (operator === "In" && values.length === 1) return `${key}=${values[0]}`;
  return "";
}

function populationKey(population: Population | null): unknown {
  if (population === null) return null;
  const { labels, affinityOf, tolerationsOf } = population;
  const affinity = affinityOf?.spec.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution;
  return [
    labels,
    affinityOf?.spec.nodeSelector ?? 0,
    affinity ?? 0,
    tolerationsOf === null,
    tolerationsOf?.spec.tolerations,
  ];
}

/**
 * Visits the cached tallies (counts of matching pods by topology domain) that may include a pod, judging by its
 * namespace and labels.
 */
export function eachTallyFor(
  tallies: OrderedMap<Tally>,
  pod: PodInfo,
  visit: (tally: Tally, key: string) => void,
): void {
  const { labels } = pod.pod.metadata;
  const pairs = labels === undefined ? [] : Object.keys(labels).map((key) => `${key}=${labels[key]}`);
  for (const home of [pod.namespace, SEVERAL])
    for (const pair of ["", ...pairs]) mapEach(tallies, `${home}\n${pair}\n`, `${home}\n${pair}\v`, visit);
}

export function tallyOf(request: TallyRequest, topology: Topology, nodes: Grid<NodeInfo>, groups: PodGroups): Tally {
  const { namespaces, selectors, livingOnly } = request;
  const counted = request.population === null ? null : countedNodes(request.population, nodes);
  const exists: boolean[] = topology.values.map(() => false);
  const counts = topology.values.map(() => 0);
  let total = 0;
  for (let slot = 0; slot < nodes.length; slot++) {
    const domain = topology.domainOf[slot]!;
    if (domain < 0 || (counted !== null && !counted[slot])) continue;
    exists[domain] = true;
  }
  eachGroup(groups, namespaces, ({ sample, slots }) => {
    if (!isCounted(request, sample)) return;
    for (const slot of slots) {
      const domain = topology.domainOf[slot]!;
      if (domain < 0 || (counted !== null && !counted[slot])) continue;
      counts[domain]!++;
      total++;
    }
  });
  const domains = exists.filter((one) => one).length;
  const histogram = domains > DOMAINS_LOOPED_MAX ? histogramOf(counts, exists) : null;
  return {
    namespaces,
    selectors,
    livingOnly,
    topology,
    counted,
    exists,
    domains,
    counts: gridFrom(counts),
    total,
    histogram,
  };
}

function countedNodes(
  { labels, affinityOf, tolerationsOf }: Population,
  nodes: Grid<NodeInfo>,
): readonly boolean[] | null {
  const affinity = affinityOf === null ? null : requiredNodeAffinityOf(affinityOf);
  let all = true;
  const counted: boolean[] = [];
  for (let slot = 0; slot < nodes.length; slot++) {
    const { node } = gridAt(nodes, slot);
    const counts =
      labels.every((key) => labelIn(node.metadata.labels, key) !== undefined) &&
      (affinity === null || matchesRequiredNodeAffinity(affinity, node)) &&
      (tolerationsOf === null || !hasUntoleratedTaint(node.spec?.taints, tolerationsOf.spec.tolerations));
    counted.push(counts);
    all &&= counts;
  }
  return all ? null : counted;
}

function histogramOf(counts: readonly number[], exists: readonly boolean[]): readonly number[] {
  const histogram: number[] = [];
  for (const [domain, count] of counts.entries()) {
    if (!exists[domain]) continue;
    while (histogram.length <= count) histogram.push(0);
    histogram[count]!++;
  }
  return histogram;
}

/**
 * Whether a pod meets the criteria of a tally (pod counts by topology domain) for namespace, labels and deletion. The
 * pod's node is not considered.
 */
export function isCounted({ namespaces, selectors, livingOnly }: PodCriteria, pod: PodInfo): boolean {
  if (namespaces !== null && !namespaces.includes(pod.namespace)) return false;
  if (livingOnly && isTerminating(pod.pod)) return false;
  return matchesEach(selectors, pod.pod.metadata.labels);
}

/**
 * Returns the pod counts by topology domain after a matching pod was added to a node, or removed if `change` is -1.
 * `slot` is the node's index in the snapshot.
 */
export function talliedOn(tally: Tally, slot: number, change: 1 | -1): Tally {
  const domain = tally.topology.domainOf[slot]!;
  if (domain < 0 || (tally.counted !== null && !tally.counted[slot])) return tally;
  const before = gridAt(tally.counts, domain);
  const { namespaces, selectors, livingOnly, topology, counted, exists, domains } = tally;
  const counts = gridWith(tally.counts, domain, before + change);
  const total = tally.total + change;
  const histogram = tally.histogram === null ? null : moved(tally.histogram, before, before + change);
  return { namespaces, selectors, livingOnly, topology, counted, exists, domains, counts, total, histogram };
}

function moved(histogram: readonly number[], from: number, to: number): readonly number[] {
  const copy = histogram.slice();
  while (copy.length <= to) copy.push(0);
  copy[from]!--;
  copy[to]!++;
  return copy;
}

/** Returns the lowest pod count among the domains that have a counted node, or null if there is no such domain. */
export function leastOf({ histogram, exists, counts, domains }: Tally): number | null {
  if (domains === 0) return null;
  if (histogram !== null) return histogram.findIndex((number) => number > 0);
  let least = Number.MAX_SAFE_INTEGER;
  for (let domain = 0; domain < exists.length; domain++)
    if (exists[domain]) least = Math.min(least, gridAt(counts, domain));
  return least;
}

/**
 * Returns the number of counted pods in the topology domain of a node, or 0 if the node lacks the topology label.
 * `slot` is the node's index in the snapshot.
 */
export function countAt({ topology, counts }: Tally, slot: number): number {
  const domain = topology.domainOf[slot]!;
  return domain < 0 ? 0 : gridAt(counts, domain);
}
