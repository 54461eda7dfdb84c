import type { CycleEdge } from "./cycles.ts";
import { type Graph, ON } from "./graph.ts";
import { IndexGroups } from "./groups.ts";

/**
 * An edge between two nodes. `cause` is the reason for which it was added, or null for an edge of the initial graph.
 */
export interface Edge<Cause> extends CycleEdge {
  readonly cause: Cause | null;
}

/**
 * Maintains a topological order of an acyclic graph while edges are added and removed.
 *
 * If a new edge contradicts the order, the ancestors of its source move in front of its target, and all other nodes
 * keep their relative order (Marchetti-Spaccamela, Nanni, Rohnert 1996).
 */
export class TopologicalOrder<Cause> {
  /** The position of each node in the topological order. */
  readonly position: Int32Array;
  /** How many nodes and edges were visited so far. */
  steps = 0;
  readonly #graph: Graph;
  readonly #nodeAt: Int32Array;
  /** The source node of each edge of the initial graph. */
  readonly #from: Int32Array;
  /** The incoming edges of each node: `#incoming` has those of the initial graph, and `#added` those added later. */
  readonly #incoming: IndexGroups;
  readonly #added = new Map<number, Edge<Cause>[]>();
  /** For each node, the number of the last search that visited it. */
  readonly #reachedBy: Int32Array;
  #searches = 0;

  /**
   * @param kinds A bit mask of the edge kinds to respect. These edges must not form a cycle.
   * @param preferred The preferred order of the nodes, which is followed wherever the edges allow it.
   */
  constructor(graph: Graph, kinds: number, preferred: Iterable<number>) {
    const { nodes, first, to, kind } = graph;
    this.#graph = graph;
    this.#from = new Int32Array(to.length);
    for (let node = 0; node < nodes; node++) this.#from.fill(node, first[node], first[node + 1]);
    this.#incoming = new IndexGroups(nodes, to.length, (edge) => ((kind[edge]! & (kinds | ON)) === 0 ? -1 : to[edge]!));
    this.position = new Int32Array(nodes);
    this.#nodeAt = new Int32Array(nodes);
    this.#reachedBy = new Int32Array(nodes);
    this.#sort(preferred);
  }

  /**
   * Returns the cycle that adding these edges would create, starting at their common target node. Returns null if they
   * create no cycle.
   */
  cycleWith(edges: readonly Edge<Cause>[]): readonly Edge<Cause>[] | null {
    const { nodes, via, towards } = this.#ancestors(edges);
    if (nodes.length === 0 || nodes.at(-1) !== edges[0]!.to) return null;
    const cycle: Edge<Cause>[] = [];
    for (let i = nodes.length - 1; i >= 0; i = towards[i]!) {
      const edge = via[i]!;
      cycle.push(typeof edge === "number" ? this.#edgeOfGraph(edge) : edge);
    }
    return cycle;
  }

  /** Adds edges that share one target and create no cycle. Returns the nodes that had to move earlier in the order. */
  add(edges: readonly Edge<Cause>[]): readonly number[] {
    if (edges.length === 0) return [];
    const { position } = this;
    const target = edges[0]!.to;
    const moved = this.#ancestors(edges).nodes.sort((a, b) => position[a]! - position[b]!);
    this.#added.set(target, (this.#added.get(target) ?? []).concat(edges));
    if (moved.length === 0) return moved;
    const start = position[target]!;
    const end = position[moved.at(-1)!]!;
    let free = end;
    for (let at = end; at >= start; at--) {
      const node = this.#nodeAt[at]!;
      if (this.#reachedBy[node] !== this.#searches) this.#place(node, free--);
    }
    for (const [i, node] of moved.entries()) this.#place(node, start + i);
    this.steps += end - start;
    return moved;
  }

  /** Removes the edges with this cause that lead to a node. The order stays as it is. */
  remove(target: number, cause: Cause): void {
    const left = (this.#added.get(target) ?? []).filter((edge) => edge.cause !== cause);
    if (left.length > 0) this.#added.set(target, left);
    else this.#added.delete(target);
  }

  /**
   * Searches backwards from the sources of the edges, and returns the nodes reached, nearest first. Skips nodes that
   * come before the edges' target in the order. If the search reaches the target, that is the last node. For each node,
   * `via` has the edge that leaves it on the path, and `towards` the index of the node that this edge leads to.
   */
  #ancestors(edges: readonly Edge<Cause>[]): { nodes: number[]; via: (Edge<Cause> | number)[]; towards: number[] } {
    const found = { nodes: [] as number[], via: [] as (Edge<Cause> | number)[], towards: [] as number[] };
    if (edges.length === 0) return found;
    const { first, members } = this.#incoming;
    const target = edges[0]!.to;
    const start = this.position[target]!;
    const search = ++this.#searches;
    const reachesTarget = (node: number, edge: Edge<Cause> | number, towards: number): boolean => {
      this.steps++;
      if (this.position[node]! < start || this.#reachedBy[node] === search) return false;
      this.#reachedBy[node] = search;
      found.nodes.push(node);
      found.via.push(edge);
      found.towards.push(towards);
      return node === target;
    };
    for (const edge of edges) if (reachesTarget(edge.from, edge, -1)) return found;
    for (let i = 0; i < found.nodes.length; i++) {
      const node = found.nodes[i]!;
      for (let at = first[node]!; at < first[node + 1]!; at++)
        if (reachesTarget(this.#from[members[at]!]!, members[at]!, i)) return found;
      const added = this.#added.get(node);
      if (added !== undefined) for (const edge of added) if (reachesTarget(edge.from, edge, i)) return found;
    }
    return found;
  }

  /**
   * Computes the initial topological order. Takes the nodes in the preferred order, and places each one right after
   * those of its ancestors that are not placed yet.
   */
  #sort(preferred: Iterable<number>): void {
    const { first, members } = this.#incoming;
    const cursor = first.slice();
    const isEntered = new Uint8Array(this.#graph.nodes);
    const path: number[] = [];
    let placed = 0;
    const enter = (node: number) => {
      if (isEntered[node] === 0) path.push(node);
      isEntered[node] = 1;
    };
    const placeWithAncestors = (root: number) => {
      enter(root);
      while (path.length > 0) {
        const node = path[path.length - 1]!;
        if (cursor[node]! < first[node + 1]!) enter(this.#from[members[cursor[node]!++]!]!);
        else this.#place(path.pop()!, placed++);
      }
    };
    for (const node of preferred) placeWithAncestors(node);
    for (let node = 0; node < this.#graph.nodes; node++) placeWithAncestors(node);
  }

  #place(node: number, position: number): void {
    this.position[node] = position;
    this.#nodeAt[position] = node;
  }

  #edgeOfGraph(edge: number): Edge<Cause> {
    const { to, kind, version } = this.#graph;
    return { from: this.#from[edge]!, to: to[edge]!, kind: kind[edge]!, version: version[edge]!, cause: null };
  }
}
