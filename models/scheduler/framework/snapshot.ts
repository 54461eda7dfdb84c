/**
 * The nodes and their pods at the start of a decision (kubernetes pkg/scheduler/backend/cache/snapshot.go), with the
 * indexes that were asked for. Immutable.
 */
import { emptyOrderedMap, mapDelete, mapGet, mapHas, mapSet, type OrderedMap } from "../../kernel/index.ts";
import { deepEqual } from "../../machinery/equality.ts";
import type { Node, Pod } from "../../machinery/kinds/index.ts";
import { type Grid, gridAt, gridFrom, gridItems, gridWith } from "./grid.ts";
import { type PodGroups, withGrouped } from "./groups.ts";
import { type NodeInfo, nodeInfoOf, withNodeOf, withPodAdded, withPodRemoved } from "./node-info.ts";
import { inTurnByZone } from "./node-tree.ts";
import { type PodInfo, podInfoOf } from "./pod-info.ts";
import { eachTallyFor, isCounted, type Tally, type TallyRequest, talliedOn, tallyKey, tallyOf } from "./tallies.ts";
import { hasTerms, type TermTallies, withTermsOf } from "./term-tallies.ts";
import { type Topology, topologyOf } from "./topology.ts";

export interface Snapshot {
  /** The nodes, ordered round-robin across zones. */
  readonly nodes: Grid<NodeInfo>;
  readonly slots: Readonly<Record<string, number>>;
  /** The names of the nodes in the order of their creation. */
  readonly order: readonly string[];
  /** The number of nodes that have an image, by its name. */
  readonly images: Readonly<Record<string, number>>;
  /** The number of pods that use a claim, by `namespace/name`. */
  readonly claims: OrderedMap<number>;
  /**
   * For each topology key that was needed so far, such as the zone label, the division of the nodes into domains. These
   * are dropped when nodes are created, deleted or relabelled.
   */
  readonly topologies: Readonly<Record<string, Topology>>;
  readonly tallies: OrderedMap<Tally>;
  /** The index of the affinity terms of all pods on nodes; null until it is first needed. */
  readonly terms: TermTallies | null;
  /** The pods, in groups that selectors cannot tell apart; null until first needed. */
  readonly groups: PodGroups | null;
  /** Whether any node has a taint (`isTainted`), and whether any node is cordoned (`isCordoned`). */
  readonly isTainted: boolean;
  readonly isCordoned: boolean;
}

/**
 * The maximum number of tallies (counts of matching pods by topology domain) that the scheduler's snapshot caches. When
 * there would be more, all are dropped.
 */
const TALLIES_MAX = 5_000;

export const EMPTY_SNAPSHOT: Snapshot = Object.freeze({
  nodes: gridFrom<NodeInfo>([]),
  slots: Object.freeze({}),
  order: Object.freeze([]) as readonly string[],
  images: Object.freeze({}),
  claims: emptyOrderedMap<number>(),
  topologies: Object.freeze({}),
  tallies: emptyOrderedMap<Tally>(),
  terms: null,
  groups: null,
  isTainted: false,
  isCordoned: false,
});

/** Makes a snapshot of nodes and their pods. Pods whose `spec.nodeName` is not among the nodes are left out. */
export function snapshotOf(nodes: readonly Node[], pods: readonly Pod[]): Snapshot {
  const infos = new Map(nodes.map((node) => [node.metadata.name, nodeInfoOf(node, 0)]));
  let { claims } = EMPTY_SNAPSHOT;
  for (const pod of pods) {
    const info = podInfoOf(pod);
    const node = infos.get(pod.spec.nodeName ?? "");
    if (node === undefined) continue;
    infos.set(node.name, withPodAdded(node, info));
    claims = withClaims(claims, info, 1);
  }
  const order = nodes.map(({ metadata }) => metadata.name);
  return listed(claims, order, infos);
}

export function nodeNamed({ nodes, slots }: Snapshot, name: string): NodeInfo | null {
  return Object.hasOwn(slots, name) ? gridAt(nodes, slots[name]!) : null;
}

export function nodesOf({ nodes }: Snapshot): readonly NodeInfo[] {
  return gridItems(nodes);
}

/**
 * Whether two versions of a node have the same labels, taints, cordon state and images. Heartbeats change only other
 * fields.
 */
function isSamePlace(one: Node, two: Node): boolean {
  return (
    deepEqual(one.metadata.labels, two.metadata.labels) &&
    deepEqual(one.spec?.taints, two.spec?.taints) &&
    one.spec?.unschedulable === two.spec?.unschedulable &&
    deepEqual(one.status?.images, two.status?.images)
  );
}

/** A node with all of its pods, as input for updating a snapshot. */
export interface Placed {
  readonly node: Node;
  readonly pods: readonly PodInfo[];
}

/** Applies changed nodes with their pods, and deletions of nodes. */
export function withChanges(snapshot: Snapshot, changed: readonly Placed[], gone: readonly string[]): Snapshot {
  const isMoved = changed.some(({ node }) => {
    const before = nodeNamed(snapshot, node.metadata.name);
    return before === null || !isSamePlace(before.node, node);
  });
  let result = isMoved || gone.length > 0 ? relisted(snapshot, changed, gone) : snapshot;
  for (const { node, pods } of changed) {
    const info = nodeNamed(result, node.metadata.name)!;
    if (info.node !== node)
      result = { ...result, nodes: gridWith(result.nodes, info.slot, withNodeOf(info, node, info.slot)) };
    result = withPodsOn(result, node.metadata.name, pods);
  }
  return result;
}

function relisted(snapshot: Snapshot, changed: readonly Placed[], gone: readonly string[]): Snapshot {
  const infos = new Map(nodesOf(snapshot).map((info) => [info.name, info]));
  const order = snapshot.order.filter((name) => !gone.includes(name));
  let { claims } = snapshot;
  for (const name of gone) {
    for (const pod of infos.get(name)?.pods ?? []) claims = withClaims(claims, pod, -1);
    infos.delete(name);
  }
  for (const { node } of changed) {
    const { name } = node.metadata;
    const before = infos.get(name);
    if (before === undefined) order.push(name);
    infos.set(name, before === undefined ? nodeInfoOf(node, 0) : withNodeOf(before, node, before.slot));
  }
  return listed(claims, order, infos);
}

/** Replaces the pods of a node. */
function withPodsOn(snapshot: Snapshot, name: string, pods: readonly PodInfo[]): Snapshot {
  const { pods: before } = nodeNamed(snapshot, name)!;
  let same = 0;
  while (same < before.length && before[same] === pods[same]) same++;
  if (same === before.length && same === pods.length) return snapshot;
  const wanted = new Map(pods.slice(same).map((pod) => [pod.id, pod]));
  let result = snapshot;
  for (const pod of before.slice(same)) {
    const now = wanted.get(pod.id);
    if (now !== undefined && isAlike(pod, now)) {
      if (now !== pod) result = withPodInstead(result, now, name);
      wanted.delete(pod.id);
    } else result = withoutPod(result, pod.id, name);
  }
  for (const pod of wanted.values()) result = withPod(result, pod, name);
  return result;
}

/**
 * Whether two versions of a pod contribute equally to all counts of the snapshot, as they do if only the status has
 * changed.
 */
function isAlike(one: PodInfo, two: PodInfo): boolean {
  if (one.group !== two.group) return false;
  if (one.requests === two.requests && one.terms === two.terms && one.ports === two.ports) return true;
  return deepEqual([one.requests, one.terms, one.ports, one.claims], [two.requests, two.terms, two.ports, two.claims]);
}

function withPodInstead(snapshot: Snapshot, pod: PodInfo, name: string): Snapshot {
  const info = nodeNamed(snapshot, name)!;
  const pods = info.pods.map((one) => (one.id === pod.id ? pod : one));
  return { ...snapshot, nodes: gridWith(snapshot.nodes, info.slot, { ...info, pods }) };
}

/** Adds a pod to a node. Returns the same snapshot if there is no such node. */
export function withPod(snapshot: Snapshot, pod: PodInfo, name: string): Snapshot {
  const info = nodeNamed(snapshot, name);
  if (info === null) return snapshot;
  return changedBy(snapshot, pod, info.slot, withPodAdded(info, pod), 1);
}

/** Removes a pod from a node. */
export function withoutPod(snapshot: Snapshot, id: string, name: string): Snapshot {
  const info = nodeNamed(snapshot, name);
  const pod = info?.pods.find((one) => one.id === id);
  return info === null || pod === undefined
    ? snapshot
    : changedBy(snapshot, pod, info.slot, withPodRemoved(info, id), -1);
}

function changedBy(snapshot: Snapshot, pod: PodInfo, slot: number, info: NodeInfo, change: 1 | -1): Snapshot {
  const isTermed = snapshot.terms !== null && hasTerms(pod);
  const { slots, order, images, topologies, terms } = isTermed ? withTermTopologies(snapshot, pod) : snapshot;
  const forKey = (key: string): Topology => topologies[key]!;
  return {
    nodes: gridWith(snapshot.nodes, slot, info),
    slots,
    order,
    images,
    claims: withClaims(snapshot.claims, pod, change),
    topologies,
    tallies: withTallied(snapshot.tallies, pod, slot, change),
    terms: isTermed ? withTermsOf(terms!, pod, slot, change, forKey) : terms,
    groups: snapshot.groups === null ? null : withGrouped(snapshot.groups, pod, slot, change),
    isTainted: snapshot.isTainted,
    isCordoned: snapshot.isCordoned,
  };
}

function withTermTopologies(snapshot: Snapshot, { terms }: PodInfo): Snapshot {
  let result = snapshot;
  for (const { topologyKey } of [
    ...terms.requiredAffinity,
    ...terms.requiredAntiAffinity,
    ...terms.preferredAffinity,
    ...terms.preferredAntiAffinity,
  ])
    result = withTopology(result, topologyKey);
  return result;
}

function withTallied(tallies: OrderedMap<Tally>, pod: PodInfo, slot: number, change: 1 | -1): OrderedMap<Tally> {
  if (tallies.size === 0) return tallies;
  let result = tallies;
  eachTallyFor(tallies, pod, (tally, key) => {
    if (isCounted(tally, pod)) result = mapSet(result, key, talliedOn(tally, slot, change));
  });
  return result;
}

function withClaims(claims: OrderedMap<number>, pod: PodInfo, change: 1 | -1): OrderedMap<number> {
  let result = claims;
  for (const key of pod.claims) {
    const count = (mapGet(result, key) ?? 0) + change;
    result = count === 0 ? mapDelete(result, key) : mapSet(result, key, count);
  }
  return result;
}

/** Rebuilds the snapshot's node list, round-robin across zones, and drops the indexes that depend on its order. */
function listed(claims: OrderedMap<number>, order: readonly string[], infos: ReadonlyMap<string, NodeInfo>): Snapshot {
  const list = inTurnByZone(order.map((name) => infos.get(name)!.node));
  const slots: Record<string, number> = {};
  const images: Record<string, number> = {};
  const nodes = list.map((node, slot) => {
    const { name } = node.metadata;
    slots[name] = slot;
    const info = withNodeOf(infos.get(name)!, node, slot);
    for (const image of Object.keys(info.images)) images[image] = (images[image] ?? 0) + 1;
    return info;
  });
  return {
    ...EMPTY_SNAPSHOT,
    nodes: gridFrom(nodes),
    slots,
    order,
    images,
    claims,
    isTainted: list.some(({ spec }) => (spec?.taints ?? []).length > 0),
    isCordoned: list.some(({ spec }) => spec?.unschedulable === true),
  };
}

function topologyFor({ topologies, nodes }: Snapshot, key: string): Topology {
  return Object.hasOwn(topologies, key) ? topologies[key]! : topologyOf(nodes, key);
}

// ---- Indexes

/**
 * Returns the snapshot with the indexes that a scheduling cycle needs: the requested tallies (counts of matching pods
 * by topology domain), and the counts of the affinity terms of the pods on nodes.
 */
export function indexed(snapshot: Snapshot, requests: readonly TallyRequest[]): Snapshot {
  let result = snapshot.terms === null ? withTermIndex(snapshot) : snapshot;
  if (result.groups === null) result = { ...result, groups: groupsOf(result) };
  for (const request of requests) {
    const key = tallyKey(request);
    if (mapHas(result.tallies, key)) continue;
    result = withTopology(result, request.topologyKey);
    const tally = tallyOf(request, topologyFor(result, request.topologyKey), result.nodes, result.groups!);
    const tallies = result.tallies.size < TALLIES_MAX ? result.tallies : emptyOrderedMap<Tally>();
    result = { ...result, tallies: mapSet(tallies, key, tally) };
  }
  return result;
}

/**
 * Returns a tally (pod counts by topology domain) from the snapshot, or computes it now if the snapshot does not have
 * it.
 */
export function tallied(snapshot: Snapshot, request: TallyRequest): Tally {
  const kept = mapGet(snapshot.tallies, tallyKey(request));
  if (kept !== undefined) return kept;
  const { nodes, groups } = snapshot;
  return tallyOf(request, topologyFor(snapshot, request.topologyKey), nodes, groups ?? groupsOf(snapshot));
}

/**
 * Returns the distinct affinity terms of all pods on nodes, each with the number of pods that have it in each topology
 * domain. Computes them if the snapshot does not have them yet.
 */
export function termsOf(snapshot: Snapshot): TermTallies {
  return snapshot.terms ?? withTermIndex(snapshot).terms!;
}

function withTermIndex(snapshot: Snapshot): Snapshot {
  const topologies = new Map(Object.entries(snapshot.topologies));
  let terms: TermTallies = emptyOrderedMap();
  const forKey = (key: string): Topology => {
    const topology = topologies.get(key) ?? topologyOf(snapshot.nodes, key);
    topologies.set(key, topology);
    return topology;
  };
  for (let slot = 0; slot < snapshot.nodes.length; slot++)
    for (const pod of gridAt(snapshot.nodes, slot).pods)
      if (hasTerms(pod)) terms = withTermsOf(terms, pod, slot, 1, forKey);
  return { ...snapshot, terms, topologies: Object.fromEntries([...topologies]) };
}

function groupsOf({ nodes }: Snapshot): PodGroups {
  let groups: PodGroups = emptyOrderedMap();
  for (let slot = 0; slot < nodes.length; slot++)
    for (const pod of gridAt(nodes, slot).pods) groups = withGrouped(groups, pod, slot, 1);
  return groups;
}

function withTopology(snapshot: Snapshot, key: string): Snapshot {
  if (Object.hasOwn(snapshot.topologies, key)) return snapshot;
  return { ...snapshot, topologies: { ...snapshot.topologies, [key]: topologyOf(snapshot.nodes, key) } };
}
