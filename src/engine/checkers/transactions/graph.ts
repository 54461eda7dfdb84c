/**
 * The kinds of dependency edge, as bit flags. An edge from transaction A to transaction B means that A comes before B.
 *
 * - `WW`: A wrote an earlier version than B.
 * - `WR`: B read what A wrote.
 * - `RW`: A read an earlier version than B wrote.
 * - `TIME`: A ended before B began.
 * - `WW_IN_TIME`, `RW_IN_TIME`: like `WW` and `RW`, but the order of the versions follows only from real-time order.
 * - `WW_AFTER_READ`: A read the earlier version and wrote to the key. So either A's write is also the earlier one, or A
 *   overwrote a version that it had not seen, which snapshot isolation forbids too.
 * - `ON`: an edge out of an auxiliary node, which continues the edge that led into that node.
 */
export const WW = 1;
export const WR = 2;
export const RW = 4;
export const TIME = 8;
export const WW_IN_TIME = 16;
export const RW_IN_TIME = 32;
export const ON = 64;
export const WW_AFTER_READ = 128;

/** Bit masks of edge kinds: those that do not depend on real-time order, and all kinds. */
export const UNTIMED_EDGES = WW | WR | RW | WW_AFTER_READ;
export const ALL_EDGES = UNTIMED_EDGES | TIME | WW_IN_TIME | RW_IN_TIME;

/** A growing list of numbers. */
class Numbers {
  #values = new Int32Array(1024);
  length = 0;

  push(value: number): void {
    if (this.length === this.#values.length) {
      const grown = new Int32Array(this.length * 2);
      grown.set(this.#values);
      this.#values = grown;
    }
    this.#values[this.length++] = value;
  }

  get values(): Int32Array {
    return this.#values.subarray(0, this.length);
  }
}

/** A dependency graph in compressed sparse row form: its edges are sorted by their source node. */
export interface Graph {
  /** The number of transactions. Nodes numbered below this are transactions, and the rest are auxiliary nodes. */
  readonly transactions: number;
  readonly nodes: number;
  /** The index of each node's first outgoing edge. A final extra entry marks the end of the last node's edges. */
  readonly first: Int32Array;
  /** Three arrays indexed by edge: the target node, the kind of dependency, and the version that causes it (or -1). */
  readonly to: Int32Array;
  readonly kind: Uint8Array;
  readonly version: Int32Array;
}

export class GraphBuilder {
  readonly #transactions: number;
  #nodes: number;
  readonly #from = new Numbers();
  readonly #to = new Numbers();
  readonly #kind = new Numbers();
  readonly #version = new Numbers();

  constructor(transactions: number) {
    this.#transactions = transactions;
    this.#nodes = transactions;
  }

  /**
   * Adds an auxiliary node and returns its number. Auxiliary nodes keep the number of edges linear in the size of the
   * history.
   */
  node(): number {
    return this.#nodes++;
  }

  edge(from: number, to: number, kind: number, version = -1): void {
    if (from === to) return;
    this.#from.push(from);
    this.#to.push(to);
    this.#kind.push(kind);
    this.#version.push(version);
  }

  build(): Graph {
    const [from, targets, kinds, versions] = [this.#from, this.#to, this.#kind, this.#version].map(
      (list) => list.values,
    );
    const first = new Int32Array(this.#nodes + 1);
    for (const node of from!) first[node + 1]!++;
    for (let node = 0; node < this.#nodes; node++) first[node + 1]! += first[node]!;
    const next = first.slice();
    const to = new Int32Array(from!.length);
    const kind = new Uint8Array(from!.length);
    const version = new Int32Array(from!.length);
    for (let i = 0; i < from!.length; i++) {
      const place = next[from![i]!]!++;
      to[place] = targets![i]!;
      kind[place] = kinds![i]!;
      version[place] = versions![i]!;
    }
    return { transactions: this.#transactions, nodes: this.#nodes, first, to, kind, version };
  }
}

/**
 * The transactions that wrote to one key. Uses auxiliary nodes so that another transaction can be ordered before all of
 * them with just one or two edges.
 */
export class KeyWriters {
  readonly #graph: GraphBuilder;
  readonly #writes: readonly { readonly writer: number; readonly version: number }[];
  /**
   * Maps each transaction that wrote the key to its index in the list of writes. Null until the first call that needs
   * the auxiliary graph nodes, which each stand for several writers.
   */
  #places: Map<number, number> | null = null;
  /**
   * Auxiliary nodes for each index in the list of writes. `#onwards[i]` leads to the writers from index i on, and
   * `#back[i]` to the writers up to index i.
   */
  readonly #onwards: number[] = [];
  readonly #back: number[] = [];

  /** @param writes versions, with their writers */
  constructor(graph: GraphBuilder, writes: readonly { readonly writer: number; readonly version: number }[]) {
    this.#graph = graph;
    this.#writes = writes;
  }

  /** Adds edges of the given kind that order a transaction before all writers of the key, except itself. */
  follow(transaction: number, kind: number): void {
    if (this.#writes.length < 2) {
      for (const { writer, version } of this.#writes) this.#graph.edge(transaction, writer, kind, version);
      return;
    }
    this.#places ??= this.#connect();
    const place = this.#places.get(transaction);
    const nodes = place === undefined ? [this.#onwards[0]] : [this.#back[place - 1], this.#onwards[place + 1]];
    for (const node of nodes) if (node !== undefined) this.#graph.edge(transaction, node, kind);
  }

  #connect(): Map<number, number> {
    const places = new Map<number, number>();
    for (const [place, { writer, version }] of this.#writes.entries()) {
      places.set(writer, place);
      const onwards = this.#graph.node();
      const back = this.#graph.node();
      this.#onwards.push(onwards);
      this.#back.push(back);
      for (const node of [onwards, back]) this.#graph.edge(node, writer, ON, version);
      if (place === 0) continue;
      this.#graph.edge(this.#onwards[place - 1]!, onwards, ON);
      this.#graph.edge(back, this.#back[place - 1]!, ON);
    }
    return places;
  }
}
