/** A directed graph whose nodes are numbered from 0. The edges of a node have consecutive numbers. */
export interface Digraph {
  readonly nodes: number;
  firstEdge(node: number): number;
  endOfEdges(node: number): number;
  /** Returns a negative number for an edge that is not followed. */
  targetOf(node: number, edge: number): number;
}

/** Returns the strongly connected components with a cycle that the roots lead to (Tarjan 1972), without recursion. */
export function strongComponents(graph: Digraph, isRoot: (node: number) => boolean): number[][] {
  const order = new Int32Array(graph.nodes);
  const low = new Int32Array(graph.nodes);
  const edge = new Int32Array(graph.nodes);
  const hasLoop = new Uint8Array(graph.nodes);
  const components: number[][] = [];
  const open: number[] = [];
  const path: number[] = [];
  let visited = 0;
  const enter = (node: number) => {
    order[node] = low[node] = ++visited;
    edge[node] = graph.firstEdge(node);
    open.push(node);
    path.push(node);
  };
  for (let root = 0; root < graph.nodes; root++) {
    if (order[root] === 0 && isRoot(root)) enter(root);
    while (path.length > 0) {
      const node = path.at(-1)!;
      if (edge[node]! < graph.endOfEdges(node)) {
        const target = graph.targetOf(node, edge[node]!++);
        if (target < 0) continue;
        if (target === node) hasLoop[node] = 1;
        if (order[target] === 0) enter(target);
        else if (order[target]! > 0) low[node] = Math.min(low[node]!, order[target]!);
        continue;
      }
      path.pop();
      const parent = path.at(-1);
      if (parent !== undefined) low[parent] = Math.min(low[parent]!, low[node]!);
      if (low[node] !== order[node]) continue;
      const from = open.lastIndexOf(node);
      if (from < open.length - 1 || hasLoop[node] === 1) components.push(open.slice(from));
      // A negative order marks a node whose component is complete.
      while (open.length > from) order[open.pop()!] = -1;
    }
  }
  return components;
}
