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

/** The criteria for the nodes whose pods a tally counts. */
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

export interface Tally {
  readonly namespaces: readonly string[] | null;
  readonly selectors: readonly Selector[];
  readonly livingOnly: boolean;
  readonly topology: Topology;
  /** For each node, by its index in the snapshot, whether it counts; null if all do. */
  readonly counted: readonly boolean[] | null;
  /** Whether each domain has a node that counts. */
  readonly exists: readonly boolean[];
  /** The number of domains that have a node that counts. */
  readonly domains: number;
  /** The number of pods in each domain. */
  readonly counts: Grid<number>;
  readonly total: number;
  /** For each pod count, the number of domains that have it; null if there are few domains. */
  readonly histogram: readonly number[] | null;
}

/**
 * The largest number of domains for which the minimum count is found by a loop. With more, a histogram of the counts is
 * kept.
 */
const DOMAINS_LOOPED_MAX = 32;
/** The placeholder for the namespace in the keys of tallies that count pods of several namespaces. */
const SEVERAL = "*";

/**
 * The key of a tally. It begins with the namespace, and a label that all counted pods have, so that the tallies that
 * may count a given pod are found quickly.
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

/** Visits the tallies that may count a pod. */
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

/** Whether a pod counts, regardless of its node. */
export function isCounted(
  { namespaces, selectors, livingOnly }: Pick<Tally, "namespaces" | "selectors" | "livingOnly">,
  pod: PodInfo,
): boolean {
  if (namespaces !== null && !namespaces.includes(pod.namespace)) return false;
  if (livingOnly && isTerminating(pod.pod)) return false;
  return matchesEach(selectors, pod.pod.metadata.labels);
}

/** Returns the tally with one counted pod added to or removed from the node at `slot`. */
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

/** The count in the domain of a node; 0 if the node does not have the label. */
export function countAt({ topology, counts }: Tally, slot: number): number {
  const domain = topology.domainOf[slot]!;
  return domain < 0 ? 0 : gridAt(counts, domain);
}
