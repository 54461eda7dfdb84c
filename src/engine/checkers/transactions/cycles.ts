import { type Graph, ON, RW, RW_IN_TIME } from "./graph.ts";

/** Which reasons count, and whether two of the kind RW may follow each other. */
export interface CycleRule {
  readonly kinds: number;
  readonly isAdjacentAllowed: boolean;
}

/** One transaction comes before another. */
export interface CycleEdge {
  readonly from: number;
  readonly to: number;
  readonly kind: number;
  /** The version that this is about, or -1. */
  readonly version: number;
}

/** How many edges the search for a short cycle may look at. */
const EDGES_MAX = 20_000_000;

/**
 * A short cycle that a rule allows; null: there is none, which is certain.
 *
 * A place in the search is a node, and whether the last reason was RW: twice the node's number, plus one if so. So the
 * search for cycles without adjacent RWs is the same as for all others.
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

/** The place that an edge leads to; -1: the rule forbids it. */
function follow({ to, kind }: Graph, rule: CycleRule, place: number, edge: number): number {
  const why = kind[edge]!;
  if (why === ON) return 2 * to[edge]! + (place & 1);
  if ((rule.kinds & why) === 0) return -1;
  if (rule.isAdjacentAllowed || (why !== RW && why !== RW_IN_TIME)) return 2 * to[edge]!;
  return (place & 1) === 1 ? -1 : 2 * to[edge]! + 1;
}

/** The smallest set of places that can all reach each other (Tarjan 1972); null: there are only single ones. */
function smallestComponent(graph: Graph, rule: CycleRule): readonly number[] | null {
  const { first, nodes, transactions } = graph;
  const order = new Int32Array(2 * nodes);
  const low = new Int32Array(2 * nodes);
  const cursor = new Int32Array(2 * nodes);
  const path: number[] = [];
  const open: number[] = [];
  let visited = 0;
  let smallest: readonly number[] | null = null;
  const enter = (place: number) => {
    order[place] = low[place] = ++visited;
    cursor[place] = first[place >>> 1]!;
    path.push(place);
    open.push(place);
  };
  for (let root = 0; root < transactions; root++) {
    if (order[2 * root] === 0) enter(2 * root);
    while (path.length > 0) {
      const place = path[path.length - 1]!;
      if (cursor[place]! < first[(place >>> 1) + 1]!) {
        const next = follow(graph, rule, place, cursor[place]!++);
        if (next < 0) continue;
        if (order[next] === 0) enter(next);
        // The order of places whose component is complete is negative.
        else if (order[next]! > 0 && order[next]! < low[place]!) low[place] = order[next]!;
        continue;
      }
      path.pop();
      const before = path[path.length - 1];
      if (before !== undefined && low[place]! < low[before]!) low[before] = low[place]!;
      if (low[place] !== order[place]) continue;
      const from = open.lastIndexOf(place);
      const size = open.length - from;
      if (size > 1 && (smallest === null || size < smallest.length)) smallest = open.slice(from);
      for (let i = from; i < open.length; i++) order[open[i]!] = -1;
      open.length = from;
    }
  }
  return smallest;
}

/** The same cycle, from the transaction that was answered first. */
export function rotateToEarliest<S extends CycleEdge>(cycle: readonly S[]): readonly S[] {
  const start = cycle.reduce((first, { from }, i) => (from < cycle[first]!.from ? i : first), 0);
  return [...cycle.slice(start), ...cycle.slice(0, start)];
}

/** The shortest way back to a place. Auxiliary nodes add nothing to its length. */
function shortestFrom(
  graph: Graph,
  rule: CycleRule,
  start: number,
  within: ReadonlySet<number>,
  lengthMax: number,
): { readonly steps: readonly CycleEdge[] | null; readonly edges: number } {
  /** By place: the place before it, and the edge between them. */
  const reached = new Map<number, readonly [place: number, edge: number]>();
  let edges = 0;
  let layer = [start];
  for (let length = 1; layer.length > 0 && length < lengthMax; length++) {
    const next: number[] = [];
    // Auxiliary nodes join the layer while it is visited.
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
