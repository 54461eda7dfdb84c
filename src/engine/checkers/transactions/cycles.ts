import { type Digraph, strongComponents } from "../strong-components.ts";
import { type Graph, ON, RW, RW_IN_TIME } from "./graph.ts";

/**
 * Defines the cycles to search for. `kinds` is a bit mask of the edge kinds to follow, and `isAdjacentAllowed` says
 * whether two read-write (RW) edges may be consecutive.
 */
export interface CycleRule {
  readonly kinds: number;
  readonly isAdjacentAllowed: boolean;
}

/**
 * An edge in a dependency cycle: transaction `from` must come before transaction `to`, for the reason given by `kind`.
 */
export interface CycleEdge {
  readonly from: number;
  readonly to: number;
  readonly kind: number;
  /** The version that causes the dependency, or -1 if there is none. */
  readonly version: number;
}

/** How many edges the search for a short cycle may look at. */
const EDGES_MAX = 20_000_000;

/**
 * Returns a short dependency cycle that matches the rule. Returns null only if there is no such cycle.
 *
 * The search runs over places. A place is a node plus a flag for whether the last edge was RW, encoded as twice the
 * node's number, plus one if the flag is set. This lets the same search find cycles without adjacent RW edges, and all
 * other cycles.
 */
export function findCycle(graph: Graph, rule: CycleRule): readonly CycleEdge[] | null {
  const component = smallestComponent(graph, rule);
  if (component === null) return null;
  const within = new Set(component);
  let best: readonly CycleEdge[] | null = null;
  let edgesLeft = EDGES_MAX;
  for (const start of component) {
    if (start >>> 1 >= graph.transactions) continue;
    const { steps, edges } = shortestFrom(graph, rule, start, within, best?.length ?? Number.POSITIVE_INFINITY);
    if (steps !== null) best = steps;
    edgesLeft -= edges;
    if (best !== null && (best.length === 2 || edgesLeft < 0)) break;
  }
  return best;
}

/**
 * Follows one dependency edge in the cycle search, and returns the new search state (place): twice the target node,
 * plus one after a read-write edge that may not be followed by another. Returns -1 if the rule forbids the edge.
 */
function follow({ to, kind }: Graph, rule: CycleRule, place: number, edge: number): number {
  const why = kind[edge]!;
  if (why === ON) return 2 * to[edge]! + (place & 1);
  if ((rule.kinds & why) === 0) return -1;
  if (rule.isAdjacentAllowed || (why !== RW && why !== RW_IN_TIME)) return 2 * to[edge]!;
  return (place & 1) === 1 ? -1 : 2 * to[edge]! + 1;
}

/** Returns the smallest strongly connected component of places that has a cycle, or null if there is none. */
function smallestComponent(graph: Graph, rule: CycleRule): readonly number[] | null {
  const places: Digraph = {
    nodes: 2 * graph.nodes,
    firstEdge: (place) => graph.first[place >>> 1]!,
    endOfEdges: (place) => graph.first[(place >>> 1) + 1]!,
    targetOf: (place, edge) => follow(graph, rule, place, edge),
  };
  const components = strongComponents(places, (place) => place % 2 === 0 && place < 2 * graph.transactions);
  return components.sort((a, b) => a.length - b.length)[0] ?? null;
}

/** Rotates a cycle so that it starts at the transaction that was answered first. */
export function rotateToEarliest<S extends CycleEdge>(cycle: readonly S[]): readonly S[] {
  const start = cycle.reduce((first, { from }, i) => (from < cycle[first]!.from ? i : first), 0);
  return [...cycle.slice(start), ...cycle.slice(0, start)];
}

/**
 * Finds the shortest dependency cycle through `start` by breadth-first search, and counts the edges examined. Only
 * transactions count toward the length, not the auxiliary nodes that the graph uses to save edges.
 */
function shortestFrom(
  graph: Graph,
  rule: CycleRule,
  start: number,
  within: ReadonlySet<number>,
  lengthMax: number,
): { readonly steps: readonly CycleEdge[] | null; readonly edges: number } {
  /** Maps each place that the search has reached to its predecessor and the edge from that predecessor. */
  const reached = new Map<number, readonly [place: number, edge: number]>();
  let edges = 0;
  let layer = [start];
  for (let length = 1; layer.length > 0 && length < lengthMax; length++) {
    const next: number[] = [];
    // Auxiliary nodes are appended to the current layer during the loop, because they add no length.
    for (const place of layer) {
      for (let edge = graph.first[place >>> 1]!; edge < graph.first[(place >>> 1) + 1]!; edge++) {
        edges++;
        const to = follow(graph, rule, place, edge);
        if (to < 0 || !within.has(to) || reached.has(to)) continue;
        reached.set(to, [place, edge]);
        if (to === start) return { steps: stepsOf(graph, reached, start), edges };
        (to >>> 1 < graph.transactions ? next : layer).push(to);
      }
    }
    layer = next;
  }
  return { steps: null, edges };
}

function stepsOf(
  { transactions, kind, version }: Graph,
  reached: ReadonlyMap<number, readonly [place: number, edge: number]>,
  start: number,
): readonly CycleEdge[] {
  const steps: CycleEdge[] = [];
  let to = start >>> 1;
  let about = -1;
  let place = start;
  do {
    const [before, edge] = reached.get(place)!;
    if (about < 0) about = version[edge]!;
    if (before >>> 1 < transactions) {
      steps.unshift({ from: before >>> 1, to, kind: kind[edge]!, version: about });
      to = before >>> 1;
      about = -1;
    }
    place = before;
  } while (place !== start);
  return steps;
}
