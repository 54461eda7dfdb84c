/**
 * Why one transaction comes before another.
 *
 * - `WW`: it wrote the earlier version.
 * - `WR`: the other read what it wrote.
 * - `RW`: it read an earlier version than the other wrote.
 * - `TIME`: it ended before the other began.
 * - `WW_IN_TIME`, `RW_IN_TIME`: the order of the versions follows only from the times, if these count.
 * - `WW_AFTER_READ`: it read the earlier version and wrote to the key. So it also wrote the earlier version, or it
 *   overwrote a version that it had not seen, which no snapshot allows either.
 * - `ON`: continues the reason that led to an auxiliary node.
 */
export const [WW, WR, RW, TIME, WW_IN_TIME, RW_IN_TIME, ON, WW_AFTER_READ] = [1, 2, 4, 8, 16, 32, 64, 128] as const;

/** The reasons that do not depend on time, and all reasons. */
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

/** A graph whose edges are sorted by where they begin. */
export interface Graph {
  /** Nodes below this are transactions; the others are auxiliary. */
  readonly transactions: number;
  readonly nodes: number;
  /** By node: its first edge. There is one more entry than nodes. */
  readonly first: Int32Array;
  /** By edge: where it leads, why, and the version that this is about, or -1. */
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

  /** An auxiliary node. With these, the number of edges stays in step with the history. */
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

/** Transactions that wrote to one key. Others can be put before all of them with one or two edges. */
export class KeyWriters {
  readonly #graph: GraphBuilder;
  readonly #writes: readonly { readonly writer: number; readonly version: number }[];
  /** By writer: its place. Null while no nodes are needed. */
  #places: Map<number, number> | null = null;
  /** By place: a node that leads to the writers from there on, and one that leads to those up to there. */
  readonly #onwards: number[] = [];
  readonly #back: number[] = [];

  /** @param writes versions, with their writers */
  constructor(graph: GraphBuilder, writes: readonly { readonly writer: number; readonly version: number }[]) {
    this.#graph = graph;
    this.#writes = writes;
  }

  /** Puts a transaction before all writers but itself. */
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
      const [onwards, back] = [this.#graph.node(), this.#graph.node()];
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
