import { type Digraph, strongComponents } from "../checkers/strong-components.ts";

/** A directed graph whose nodes are numbered from 0, with the edges of each node in one range of an array. */
export interface Graph {
  /** For each node, the position of its first edge. One more entry marks the end. */
  readonly starts: readonly number[];
  /** For each edge, its target. A negative one lies outside the graph. */
  readonly targets: readonly number[];
}

/** @param successors for each node, the targets of its edges */
export function graphOf(successors: readonly (readonly number[])[]): Graph {
  const starts = [0];
  for (const { length } of successors) starts.push(starts.at(-1)! + length);
  return { starts, targets: successors.flat() };
}

/**
 * Returns the strongly connected components that have a cycle.
 *
 * @param isIncluded whether a node belongs to the part of the graph that is searched
 */
export function cyclicComponents({ starts, targets }: Graph, isIncluded: (node: number) => boolean): number[][] {
  const part: Digraph = {
    nodes: starts.length - 1,
    firstEdge: (node) => starts[node]!,
    endOfEdges: (node) => starts[node + 1]!,
    targetOf: (_node, edge) => (targets[edge]! >= 0 && isIncluded(targets[edge]!) ? targets[edge]! : -1),
  };
  return strongComponents(part, isIncluded);
}

/** Returns the edges of a shortest path within some nodes, from a node to the first edge that is wanted, inclusive. */
export function edgesTo(
  { starts, targets }: Graph,
  within: ReadonlySet<number>,
  from: number,
  isWanted: (edge: number) => boolean,
): number[] {
  const reachedBy = new Map<number, readonly [edge: number, from: number] | null>([[from, null]]);
  for (const node of reachedBy.keys())
    for (let edge = starts[node]!; edge < starts[node + 1]!; edge++) {
      const target = targets[edge]!;
      if (!within.has(target)) continue;
      if (isWanted(edge)) {
        const edges = [edge];
        for (let step = reachedBy.get(node); step; step = reachedBy.get(step[1])) edges.push(step[0]);
        return edges.reverse();
      }
      if (!reachedBy.has(target)) reachedBy.set(target, [edge, node]);
    }
  return [];
}
