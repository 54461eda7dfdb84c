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
 * Returns the strongly connected components that have a cycle (Tarjan 1972), without recursion.
 *
 * @param isIncluded whether a node belongs to the part of the graph that is searched
 */
export function cyclicComponents({ starts, targets }: Graph, isIncluded: (node: number) => boolean): number[][] {
  const count = starts.length - 1;
  const order = new Int32Array(count);
  const low = new Int32Array(count);
  const edge = new Int32Array(count);
  const components: number[][] = [];
  const open: number[] = [];
  const path: number[] = [];
  let visited = 0;
  const enter = (node: number) => {
    order[node] = low[node] = ++visited;
    edge[node] = starts[node]!;
    open.push(node);
    path.push(node);
  };
  for (let root = 0; root < count; root++) {
    if (order[root] === 0 && isIncluded(root)) enter(root);
    while (path.length > 0) {
      const node = path.at(-1)!;
      if (edge[node]! < starts[node + 1]!) {
        const target = targets[edge[node]!++]!;
        if (target < 0 || !isIncluded(target)) continue;
        if (order[target] === 0) enter(target);
        else if (order[target]! > 0) low[node] = Math.min(low[node]!, order[target]!);
        continue;
      }
      path.pop();
      const parent = path.at(-1);
      if (parent !== undefined) low[parent] = Math.min(low[parent]!, low[node]!);
      if (low[node] !== order[node]) continue;
      const component = open.splice(open.lastIndexOf(node));
      // A negative order marks a node whose component is complete.
      for (const member of component) order[member] = -1;
      if (component.length > 1 || targets.slice(starts[node], starts[node + 1]).includes(node))
        components.push(component);
    }
  }
  return components;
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
