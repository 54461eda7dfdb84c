import type { CycleEdge } from "./cycles.ts";
import { type Graph, ON } from "./graph.ts";
import { IndexGroups } from "./groups.ts";

/** An edge between two nodes. Its cause is null if it belongs to the given graph. */
export interface Edge<Cause> extends CycleEdge {
  readonly cause: Cause | null;
}

/**
 * Keeps the nodes of a graph without cycles in an order that follows all edges, while edges are added and removed.
 *
 * A new edge against the order moves the ancestors of its source in front of its target, and leaves all other nodes in
 * their order (Marchetti-Spaccamela, Nanni, Rohnert 1996).
 */
export class TopologicalOrder<Cause> {
  /** By node: its position. */
  readonly position: Int32Array;
  /** How many nodes and edges were visited so far. */
  steps = 0;
  readonly #graph: Graph;
  readonly #nodeAt: Int32Array;
  /** By edge of the graph: where it begins. */
  readonly #from: Int32Array;
  /** By node: the edges that lead to it, those of the graph and the added ones. */
  readonly #incoming: IndexGroups;
  readonly #added = new Map<number, Edge<Cause>[]>();
  /** By node: the number of the last search that reached it. */
  readonly #reachedBy: Int32Array;
  #searches = 0;

  /**
   * @param kinds The kinds of edges that count. They must form no cycle.
   * @param preferred Nodes in the order that they get where the edges allow it.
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

  /** The cycle that one of these edges would close, from their common target on; or null. */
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

  /** Adds edges that have the same target and close no cycle. Returns the nodes that moved in front of others. */
  add(edges: readonly Edge<Cause>[]): readonly number[] {
    if (edges.length === 0) return [];
    const { position } = this;
    const target = edges[0]!.to;
    const moved = this.#ancestors(edges).nodes.sort((a, b) => position[a]! - position[b]!);
    this.#added.set(target, (this.#added.get(target) ?? []).concat(edges));
    if (moved.length === 0) return moved;
    const [start, end] = [position[target]!, position[moved.at(-1)!]!];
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
   * The sources of the edges and their ancestors, nearest first, without those before the target. If the target is
   * among them, it is the last. Each comes with the edge that leaves it, and the index of the node at its end.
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

  /** Places each node right after those of its ancestors that have no position yet. */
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
