/** Finds the nodes that can take a pod (kubernetes pkg/scheduler/schedule_one.go, findNodesThatFitPod). */
import { gridAt } from "./grid.ts";
import { type NodeInfo, withPodAdded } from "./node-info.ts";
import type { Cycle, Plugin } from "./plugin.ts";
import type { PodInfo } from "./pod-info.ts";
import type { Profile } from "./profile.ts";
import { nodesOf } from "./snapshot.ts";
import { type Status, unresolvable } from "./status.ts";

/** A filter that takes part in this cycle, with the state from its preFilter. */
export interface ActiveFilter {
  readonly plugin: Plugin;
  readonly state: unknown;
}

/** The combined answers of the preFilters. */
export interface PreFiltered {
  /** Why no node can take the pod; null if some may. */
  readonly status: Status | null;
  /** The plugin that returned `status`. */
  readonly plugin: string | null;
  readonly filters: readonly ActiveFilter[];
  /** The names of the only nodes to consider; null for all nodes. */
  readonly nodeNames: ReadonlySet<string> | null;
  /** The plugins that have restricted `nodeNames`, sorted. */
  readonly narrowedBy: readonly string[];
}

/** A node that cannot take the pod. */
export interface Rejection {
  readonly info: NodeInfo;
  readonly status: Status;
  readonly plugin: string;
}

export interface Filtered {
  readonly feasible: readonly NodeInfo[];
  readonly rejections: readonly Rejection[];
  /**
   * The rejection that applies to the nodes on which no filter ran, because a PreFilter plugin had already ruled them
   * out. Null if there are no such nodes.
   */
  readonly absent: Status | null;
  /** The index of the node at which the next search begins. */
  readonly nextStart: number;
}

/** The pods that are nominated to each node after a preemption, by node name. */
export type Nominations = ReadonlyMap<string, readonly PodInfo[]>;

export const NO_NOMINATIONS: Nominations = new Map();

/**
 * Runs the PreFilter plugins (runtime/framework.go, RunPreFilterPlugins). A plugin that returns Skip does not run as a
 * filter in this cycle.
 */
export function preFiltered(profile: Profile, cycle: Cycle): PreFiltered {
  const states = new Map<string, unknown>();
  const skipped = new Set<string>();
  const narrowedBy: string[] = [];
  let nodeNames: ReadonlySet<string> | null = null;
  let rejected: { readonly status: Status; readonly plugin: string } | null = null;
  const result = (status: Status | null, plugin: string | null): PreFiltered => ({
    status,
    plugin,
    filters: profile.filters
      .filter((one) => !skipped.has(one.name) && one.canRefuse?.(cycle) !== false)
      .map((one) => ({ plugin: one, state: states.get(one.name) ?? null })),
    nodeNames,
    narrowedBy: narrowedBy.toSorted(),
  });
  for (const plugin of profile.preFilters) {
    const answer = plugin.preFilter!(cycle);
    if (answer.status?.code === "Skip") {
      skipped.add(plugin.name);
      continue;
    }
    if (answer.status !== null) {
      if (answer.status.code !== "Unschedulable") return result(answer.status, plugin.name);
      // Another plugin may still find the pod unresolvable.
      rejected = { status: answer.status, plugin: plugin.name };
      continue;
    }
    states.set(plugin.name, answer.state);
    if (answer.nodeNames === null) continue;
    narrowedBy.push(plugin.name);
    nodeNames = nodeNames === null ? answer.nodeNames : answer.nodeNames.intersection(nodeNames);
    if (nodeNames.size === 0) return result(unresolvable(noneLeft(narrowedBy)), plugin.name);
  }
  return result(rejected?.status ?? null, rejected?.plugin ?? null);
}

function noneLeft(plugins: readonly string[]): string {
  return plugins.length === 1
    ? `node(s) didn't satisfy plugin ${plugins[0]}`
    : `node(s) didn't satisfy plugin(s) [${plugins.toSorted().join(" ")}] simultaneously`;
}

const NODES_MIN = 100;
const PERCENTAGE_MIN = 5;

/**
 * Returns the number of feasible nodes after which the search stops. In a small cluster, that is all nodes
 * (schedule_one.go, numFeasibleNodesToFind).
 */
export function feasibleWanted(nodes: number, percentage: number): number {
  if (nodes < NODES_MIN) return nodes;
  const share = percentage === 0 ? Math.max(PERCENTAGE_MIN, 50 - Math.trunc(nodes / 125)) : percentage;
  return Math.max(NODES_MIN, Math.trunc((nodes * share) / 100));
}

/**
 * Runs the filters on one node after the other, starting where the last search ended, until enough feasible nodes are
 * found (schedule_one.go, findNodesThatPassFilters).
 */
export function filtered(
  profile: Profile,
  cycle: Cycle,
  { filters, nodeNames, narrowedBy }: PreFiltered,
  nominations: Nominations,
  start: number,
  wantsAll = false,
): Filtered {
  const { snapshot } = cycle;
  const named = nodeNames === null ? null : nodesOf(snapshot).filter(({ name }) => nodeNames.has(name));
  const count = named === null ? snapshot.nodes.length : named.length;
  const wanted = wantsAll
    ? count
    : profile.scores.length === 0
      ? 1
      : feasibleWanted(count, profile.percentageOfNodesToScore);
  const feasible: NodeInfo[] = [];
  const rejections: Rejection[] = [];
  for (let i = 0; i < count && feasible.length < wanted; i++) {
    const place = (start + i) % count;
    const info = named === null ? gridAt(snapshot.nodes, place) : named[place]!;
    const rejection = rejectionOf(cycle, filters, info, nominations);
    if (rejection === null) feasible.push(info);
    else rejections.push(rejection);
  }
  const absent = named === null ? null : unresolvable(`node(s) didn't satisfy plugin(s) [${narrowedBy.join(" ")}]`);
  const nextStart = (start + feasible.length + rejections.length) % snapshot.nodes.length;
  return { feasible, rejections, absent, nextStart };
}

/**
 * Runs the filters on a node, and returns the rejection or null. Runs them first with the pods that are nominated to
 * the node and then without them, because those may or may not end up there (runtime/framework.go,
 * RunFilterPluginsWithNominatedPods).
 */
export function rejectionOf(
  cycle: Cycle,
  filters: readonly ActiveFilter[],
  info: NodeInfo,
  nominations: Nominations,
): Rejection | null {
  const nominated = nominations.size === 0 ? undefined : nominations.get(info.name);
  if (nominated === undefined) return firstRejection(cycle, filters, info);
  const { pod } = cycle;
  const counted = nominated.filter(({ id, priority }) => id !== pod.id && priority >= pod.priority);
  if (counted.length === 0) return firstRejection(cycle, filters, info);
  let withThem: readonly ActiveFilter[] = filters;
  let there = info;
  for (const one of counted) {
    there = withPodAdded(there, one);
    withThem = withPodCounted(cycle, withThem, one, there, 1);
  }
  return firstRejection(cycle, withThem, there) ?? firstRejection(cycle, filters, info);
}

/**
 * Updates the states of the filters as if a pod were added to a node, or removed (RunPreFilterExtensionAddPod,
 * RunPreFilterExtensionRemovePod).
 */
export function withPodCounted(
  cycle: Cycle,
  filters: readonly ActiveFilter[],
  pod: PodInfo,
  info: NodeInfo,
  change: 1 | -1,
): readonly ActiveFilter[] {
  return filters.map((filter) => {
    const { plugin, state } = filter;
    if (plugin.withPod === undefined || state === null) return filter;
    return { plugin, state: plugin.withPod(state, cycle, pod, info, change) };
  });
}

/** The rejection by the first filter that refuses the node, or null (runtime/framework.go, RunFilterPlugins). */
function firstRejection(cycle: Cycle, filters: readonly ActiveFilter[], info: NodeInfo): Rejection | null {
  for (let i = 0; i < filters.length; i++) {
    const { plugin, state } = filters[i]!;
    const status = plugin.filter!(state, cycle, info);
    if (status !== null) return { info, status, plugin: plugin.name };
  }
  return null;
}

/**
 * The results of one filter for all nodes, in node order, regardless of the other filters. A plugin that returns Skip
 * rejects no node.
 */
export interface OwnAnswer {
  readonly plugin: string;
  /** The status from the plugin's preFilter; null for success. */
  readonly preFilter: Status | null;
  readonly nodeNames: readonly string[] | null;
  readonly statuses: readonly (Status | null)[];
}

export function ownAnswers(profile: Profile, cycle: Cycle): readonly OwnAnswer[] {
  const nodes = nodesOf(cycle.snapshot);
  const prepared = new Map(profile.preFilters.map((plugin) => [plugin.name, plugin.preFilter!(cycle)]));
  return profile.filters.map((plugin) => {
    const answer = prepared.get(plugin.name);
    const status = answer?.status ?? null;
    const ask = (info: NodeInfo): Status | null => {
      if (status !== null) return status.code === "Skip" ? null : status;
      return plugin.filter!(answer?.state ?? null, cycle, info);
    };
    const nodeNames = answer?.nodeNames == null ? null : [...answer.nodeNames].sort();
    return { plugin: plugin.name, preFilter: status, nodeNames, statuses: nodes.map(ask) };
  });
}
