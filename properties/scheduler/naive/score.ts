/** A second, naive implementation of the scores of the default plugins. */
import type {
  Node,
  Pod,
  TopologySpreadConstraint,
  WeightedPodAffinityTerm,
} from "../../../models/machinery/kinds/index.ts";
import { HOSTNAME_LABEL } from "../../../models/machinery/well-known.ts";
import { containersOf } from "../../cluster/containers.ts";
import { matchesNode } from "../../cluster/desired.ts";
import { countedOn, includes, isAbout, type NaiveCluster, nodeOf, podsOn, together, tolerated } from "./filter.ts";
import { allocatable, requested, requestedInScores } from "./requests.ts";

/**
 * Returns each node's total score for a pod: the weighted sum over naive implementations of the scheduler's default
 * score plugins.
 *
 * @param allocated the pod as the score of NodeResourcesFit counts it
 * @param defaultSpread the default topology spread constraints that apply to the pod
 */
export function naiveScores(
  cluster: NaiveCluster,
  pod: Pod,
  nodes: readonly Node[],
  allocated = pod,
  defaultSpread: readonly TopologySpreadConstraint[] = [],
): readonly number[] {
  const parts = Object.values(naivePluginScores(cluster, pod, nodes, allocated, defaultSpread));
  return nodes.map((_, i) => parts.reduce((sum, scores) => sum + scores[i]!, 0));
}

/** Returns the terms of {@link naiveScores}: for each plugin, the weighted scores of the nodes. */
export function naivePluginScores(
  cluster: NaiveCluster,
  pod: Pod,
  nodes: readonly Node[],
  allocated: Pod,
  defaultSpread: readonly TopologySpreadConstraint[],
): Readonly<Record<string, readonly number[]>> {
  const weighted = (weight: number, scores: readonly number[]) => scores.map((score) => weight * score);
  return {
    TaintToleration: weighted(3, inverted(nodes.map((node) => badTaints(pod, node)))),
    NodeAffinity: weighted(2, upTo100(nodes.map((node) => preferredNode(pod, node)))),
    NodeResourcesFit: nodes.map((node) => leastAllocated(cluster, allocated, node)),
    PodTopologySpread: weighted(2, spreadScores(cluster, pod, nodes, defaultSpread)),
    InterPodAffinity: weighted(2, between(nodes.map((node) => friendship(cluster, pod, node)))),
    NodeResourcesBalancedAllocation: nodes.map((node) => balance(cluster, pod, node)),
    ImageLocality: nodes.map((node) => imagesThere(cluster, pod, node)),
  };
}

function upTo100(scores: readonly number[]): readonly number[] {
  const most = Math.max(0, ...scores);
  return most === 0 ? scores : scores.map((score) => Math.floor((100 * score) / most));
}

function inverted(scores: readonly number[]): readonly number[] {
  return upTo100(scores).map((score) => 100 - score);
}

function between(scores: readonly number[]): readonly number[] {
  const least = Math.min(...scores);
  const most = Math.max(...scores);
  return scores.map((score) => (most === least ? 0 : Math.trunc(100 * ((score - least) / (most - least)))));
}

function badTaints(pod: Pod, node: Node): number {
  const soft = (node.spec?.taints ?? []).filter(({ effect }) => effect === "PreferNoSchedule");
  return soft.filter((taint) => !tolerated(taint, pod)).length;
}

function preferredNode(pod: Pod, node: Node): number {
  const preferred = pod.spec.affinity?.nodeAffinity?.preferredDuringSchedulingIgnoredDuringExecution ?? [];
  return preferred.reduce((sum, { weight, preference }) => sum + (matchesNode(preference, node) ? weight : 0), 0);
}

function leastAllocated(cluster: NaiveCluster, pod: Pod, node: Node): number {
  const free = (["cpu", "memory"] as const).flatMap((name) => {
    const all = allocatable(node, name);
    if (all === 0) return [];
    const used = [...podsOn(cluster, node), pod].reduce((sum, one) => sum + requestedInScores(one, name), 0);
    return [used > all ? 0 : Math.floor(((all - used) * 100) / all)];
  });
  return free.length === 0 ? 0 : Math.floor(free.reduce((sum, one) => sum + one, 0) / free.length);
}

function balance(cluster: NaiveCluster, pod: Pod, node: Node): number {
  if (requested(pod, "cpu") === 0 && requested(pod, "memory") === 0) return 0;
  const evenness = (pods: readonly Pod[]): number => {
    const fractions = ["cpu", "memory"].flatMap((name) => {
      const all = allocatable(node, name);
      if (all === 0) return [];
      return [Math.min(1, pods.reduce((sum, one) => sum + requested(one, name), 0) / all)];
    });
    const deviation = fractions.length < 2 ? 0 : Math.abs((fractions[0]! - fractions[1]!) / 2);
    return Math.trunc((1 - deviation) * 100);
  };
  const there = podsOn(cluster, node);
  return 50 + Math.trunc((50 + evenness([...there, pod]) - evenness(there)) / 2);
}

/** The image of a volume counts like that of a container. */
function imagesThere(cluster: NaiveCluster, pod: Pod, node: Node): number {
  const tagged = (name: string) => (/:[^/]*$/.test(name) ? name : `${name}:latest`);
  const has = (other: Node, name: string) => other.status?.images?.find(({ names }) => names?.includes(name));
  const mebi = 1024 * 1024;
  const mounted = (pod.spec.volumes ?? []).flatMap((volume) => (volume["image"] as { reference?: string }) ?? []);
  const images = [...containersOf(pod.spec).map(({ image }) => image), ...mounted.map(({ reference }) => reference)];
  let sum = 0;
  for (const image of images) {
    const name = tagged(image ?? "");
    const size = has(node, name)?.sizeBytes ?? 0;
    sum += Math.trunc(size * (cluster.nodes.filter((other) => has(other, name)).length / cluster.nodes.length));
  }
  const most = 1000 * mebi * images.length;
  const bounded = Math.min(Math.max(sum, 23 * mebi), most);
  return Math.trunc((100 * (bounded - 23 * mebi)) / (most - 23 * mebi));
}

/** A node without the key of an own constraint scores 0. Without the key of a default one, it only skips that one. */
function spreadScores(
  cluster: NaiveCluster,
  pod: Pod,
  nodes: readonly Node[],
  defaults: readonly TopologySpreadConstraint[],
): readonly number[] {
  const own = (pod.spec.topologySpreadConstraints ?? []).filter(
    ({ whenUnsatisfiable }) => whenUnsatisfiable === "ScheduleAnyway",
  );
  const constraints = [...own, ...defaults];
  if (constraints.length === 0) return nodes.map(() => 0);
  const isComplete = ({ metadata }: Node) =>
    own.every(({ topologyKey }) => metadata.labels?.[topologyKey] !== undefined);
  const scored = nodes.filter(isComplete);
  const raw = (node: Node): number =>
    Math.round(
      constraints.reduce((sum, one) => {
        if (node.metadata.labels?.[one.topologyKey] === undefined) return sum;
        const domains = new Set(scored.map(({ metadata }) => metadata.labels?.[one.topologyKey]));
        const size = one.topologyKey === HOSTNAME_LABEL ? scored.length : domains.size;
        return sum + spreadCount(cluster, pod, one, node, isComplete) * Math.log(size + 2) + (one.maxSkew - 1);
      }, 0),
    );
  const scores = scored.map(raw);
  const least = Math.min(...scores);
  const most = Math.max(0, ...scores);
  return nodes.map((node) => {
    if (!isComplete(node)) return 0;
    return most === 0 ? 100 : Math.trunc((100 * (most + least - raw(node))) / most);
  });
}

function spreadCount(
  cluster: NaiveCluster,
  pod: Pod,
  constraint: TopologySpreadConstraint,
  node: Node,
  isComplete: (node: Node) => boolean,
): number {
  if (constraint.topologyKey === HOSTNAME_LABEL) return countedOn(cluster, pod, constraint, node);
  const others = cluster.nodes.filter(
    (other) => together(constraint.topologyKey, node, other) && isComplete(other) && includes(pod, constraint, other),
  );
  return others.reduce((sum, other) => sum + countedOn(cluster, pod, constraint, other), 0);
}

function friendship(cluster: NaiveCluster, pod: Pod, node: Node): number {
  let sum = 0;
  const preferred = (one: Pod): readonly (readonly [WeightedPodAffinityTerm, number])[] => [
    ...(one.spec.affinity?.podAffinity?.preferredDuringSchedulingIgnoredDuringExecution ?? []).map(
      (term) => [term, 1] as const,
    ),
    ...(one.spec.affinity?.podAntiAffinity?.preferredDuringSchedulingIgnoredDuringExecution ?? []).map(
      (term) => [term, -1] as const,
    ),
  ];
  for (const other of cluster.pods) {
    const at = nodeOf(cluster, other);
    if (at === undefined) continue;
    for (const [{ weight, podAffinityTerm: term }, sign] of preferred(pod))
      if (isAbout(cluster, pod, term, other) && together(term.topologyKey, at, node)) sum += weight * sign;
    for (const [{ weight, podAffinityTerm: term }, sign] of preferred(other))
      if (isAbout(cluster, other, term, pod) && together(term.topologyKey, at, node)) sum += weight * sign;
    for (const term of other.spec.affinity?.podAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? [])
      if (isAbout(cluster, other, term, pod) && together(term.topologyKey, at, node)) sum += 1;
  }
  return sum;
}
