import type { CycleEdge } from "./cycles.ts";
import { unorderedVersions } from "./dependencies.ts";
import { ALL_EDGES, type Graph, GraphBuilder, ON, RW, UNTIMED_EDGES, WW } from "./graph.ts";
import { IndexGroups } from "./groups.ts";
import type { TransactionLog } from "./log.ts";
import type { Conflict, VersionOrderChoice } from "./proof.ts";
import { type Edge, TopologicalOrder } from "./topological-order.ts";

/** The isolation levels that can only be checked by searching for an order of the writes. */
export type SearchedLevel = "snapshot-isolation" | "serializable" | "strict-serializable";

/**
 * Two versions (written values) of the same key, in a proposed order. The search for an order of the writes decides one
 * such pair at a time.
 */
export type VersionPair = Pick<VersionOrderChoice, "earlier" | "later">;

/**
 * A total order of the starts and commits of all transactions. It respects the known dependencies and the version
 * orders chosen so far. It satisfies its isolation level once {@link takeViolations} returns nothing.
 *
 * Under snapshot isolation, a transaction reads at its start and writes at its commit, and two writers of a key must
 * not overlap (Berenson and others 1995). Under the other levels, start and commit are the same node.
 */
export class CommitSchedule {
  readonly #log: TransactionLog;
  /** The transaction that wrote each version, indexed by version. */
  readonly #writers: Int32Array;
  /** The number of nodes per transaction: 2 (start and commit) for snapshot isolation, and otherwise 1. */
  readonly #width: number;
  readonly #order: TopologicalOrder<VersionOrderChoice>;
  /**
   * For each key, the versions whose order no read reveals, sorted by where their writers committed in the schedule
   * when the key was last checked for violations.
   */
  readonly #versions: readonly number[][];
  /**
   * Lookup tables: the reads of each version, the reads of each transaction, and the versions that each transaction
   * wrote.
   */
  readonly #readsOfVersion: IndexGroups;
  readonly #readsOfTransaction: IndexGroups;
  readonly #versionsOfTransaction: IndexGroups;
  /** The keys whose readers or writers have moved in the schedule since the last `takeViolations`. */
  readonly #changed = new Set<number>();
  #steps = 0;

  /** @param graph The known dependencies. They have no cycle that the level forbids. */
  constructor(log: TransactionLog, graph: Graph, level: SearchedLevel) {
    const { transactions, versions, reads, hasLists } = log;
    this.#log = log;
    this.#writers = new Int32Array(versions.length).map((_, version) => versions[version]!.writer);
    this.#width = level === "snapshot-isolation" ? 2 : 1;
    // Transactions are numbered in the order of their answers, which is usually close to that of their commits.
    this.#order = new TopologicalOrder(
      this.#width === 2 ? splitTransactions(graph) : graph,
      // For registers, omit the WW edges. They are inferred from reads, and the edges of those reads give a clearer
      // proof.
      (level === "strict-serializable" ? ALL_EDGES : UNTIMED_EDGES) & (hasLists ? ALL_EDGES : ~WW),
      transactions.map((_, transaction) => this.#commit(transaction)),
    );
    this.#versions = unorderedVersions(log);
    const registerReads = hasLists ? 0 : reads.length;
    this.#readsOfVersion = new IndexGroups(versions.length, registerReads, (read) => reads[read]!.found);
    this.#readsOfTransaction = new IndexGroups(transactions.length, registerReads, (read) => reads[read]!.transaction);
    this.#versionsOfTransaction = new IndexGroups(transactions.length, versions.length, (i) => this.#writer(i));
    for (const key of this.#versions.keys()) this.#changed.add(key);
  }

  /**
   * The work that the schedule has done so far, counted in versions, reads, nodes and edges examined. The search for an
   * order of the writes compares this with its step limit.
   */
  get steps(): number {
    return this.#steps + this.#order.steps;
  }

  /**
   * Returns the pairs of consecutive versions of a key for which the scheduled order of transactions fits neither order
   * of the two writes, so that the search must choose one. Checks only the keys whose readers or writers have moved
   * since the last call.
   */
  takeViolations(): VersionPair[] {
    const { position } = this.#order;
    const committedAt = (version: number) => position[this.#commit(this.#writer(version))]!;
    const pairs: VersionPair[] = [];
    for (const key of this.#changed) {
      const versions = this.#versions[key]!.sort((a, b) => committedAt(a) - committedAt(b));
      for (let i = 1; i < versions.length; i++) {
        const earlier = versions[i - 1]!;
        const later = versions[i]!;
        if (!this.#fits(earlier, later)) pairs.push({ earlier, later });
      }
    }
    this.#changed.clear();
    return pairs;
  }

  /**
   * Whether the scheduled order of transactions contradicts both possible orders of two versions of a key. An order of
   * versions requires that the first writer commits before the second starts, and that readers of the first version
   * start before the second writer commits.
   */
  isViolated({ earlier, later }: VersionPair): boolean {
    return !this.#fits(earlier, later) && !this.#fits(later, earlier);
  }

  /**
   * Marks the key of two versions as changed, so that the next {@link takeViolations} checks again whether the
   * scheduled order of transactions fits that key's versions.
   */
  revisit({ earlier }: VersionPair): void {
    this.#changed.add(this.#log.versions[earlier]!.key);
  }

  /**
   * Returns the distance, in event positions, from the end of the earlier version's writer to the start of the later
   * version's writer. Returns 0 if the later writer starts before the earlier one ends.
   */
  gapOf({ earlier, later }: VersionPair): number {
    const { transactions } = this.#log;
    return Math.max(0, transactions[this.#writer(later)]!.invokedAt - transactions[this.#writer(earlier)]!.returnedAt);
  }

  /**
   * Whether real-time order suggests that `earlier` precedes `later`. Compares the times of the two writers and, if
   * those overlap, also the times of the readers.
   */
  isLikely({ earlier, later }: VersionPair): boolean {
    const { transactions, reads } = this.#log;
    const writerOf = (version: number) => transactions[this.#writer(version)]!;
    if (this.gapOf({ earlier, later }) > 0) return true;
    if (this.gapOf({ earlier: later, later: earlier }) > 0) return false;
    const middleOf = (version: number) => {
      let { invokedAt: last, returnedAt: first } = writerOf(version);
      for (const read of this.#readsOfVersion.of(version)) {
        const { invokedAt, returnedAt } = transactions[reads[read]!.transaction]!;
        last = Math.max(last, invokedAt);
        first = Math.min(first, returnedAt);
      }
      return (first + last) / 2;
    };
    return middleOf(earlier) <= middleOf(later);
  }

  /**
   * Tests whether two versions of a key can be put in the chosen order. Returns the dependency cycle that this would
   * create, with the choices that the cycle depends on, or null if there is no cycle.
   */
  conflictWith(choice: VersionOrderChoice): Conflict | null {
    // Testing each group of edges separately is enough. A cycle that uses both groups can be shortened, through the
    // edge from the writer's start to its commit, to a cycle that uses only one.
    for (const edges of this.#edgesOf(choice)) {
      const cycle = this.#order.cycleWith(edges);
      if (cycle === null) continue;
      const choices = new Set(cycle.map(({ cause }) => cause).filter((cause) => cause !== null));
      return { cycle: this.#stepsOf(cycle), choices: [...choices] };
    }
    return null;
  }

  /**
   * Adds the dependency edges for a chosen order of two versions, and moves transactions in the schedule to respect
   * them. The choice must create no cycle.
   */
  add(choice: VersionOrderChoice): void {
    const { transactions, reads, versions } = this.#log;
    for (const edges of this.#edgesOf(choice))
      for (const node of this.#order.add(edges)) {
        const transaction = this.#transactionOf(node);
        if (transaction >= transactions.length) continue;
        for (const read of this.#readsOfTransaction.of(transaction)) this.#changed.add(reads[read]!.key);
        for (const version of this.#versionsOfTransaction.of(transaction)) this.#changed.add(versions[version]!.key);
      }
  }

  /**
   * Removes the dependency edges that a chosen order of two versions added, if any. The order of the transactions does
   * not change.
   */
  remove(choice: VersionOrderChoice): void {
    const writer = this.#writer(choice.later);
    this.#order.remove(this.#start(writer), choice);
    this.#order.remove(this.#commit(writer), choice);
  }

  /**
   * Returns the edges that a version order implies, in two groups. The earlier writer commits before the later writer
   * starts, and readers of the earlier version start before the later writer commits.
   */
  #edgesOf(choice: VersionOrderChoice): readonly (readonly Edge<VersionOrderChoice>[])[] {
    const writer = this.#writer(choice.later);
    const edge = (from: number, to: number, kind: number) => ({ from, to, kind, version: choice.later, cause: choice });
    const ofReaders: Edge<VersionOrderChoice>[] = [];
    for (const read of this.#readsOfVersion.of(choice.earlier)) {
      const reader = this.#log.reads[read]!.transaction;
      if (reader !== writer) ofReaders.push(edge(this.#start(reader), this.#commit(writer), RW));
    }
    return [[edge(this.#commit(this.#writer(choice.earlier)), this.#start(writer), WW)], ofReaders];
  }

  /**
   * Whether the schedule already fits this order of two versions: the earlier writer commits before the later writer
   * starts, and readers of the earlier version start before the later writer commits.
   */
  #fits(earlier: number, later: number): boolean {
    const { position } = this.#order;
    const { first, members } = this.#readsOfVersion;
    const writer = this.#writer(later);
    this.#steps++;
    if (position[this.#commit(this.#writer(earlier))]! > position[this.#start(writer)]!) return false;
    const committedAt = position[this.#commit(writer)]!;
    this.#steps += first[earlier + 1]! - first[earlier]!;
    for (let at = first[earlier]!; at < first[earlier + 1]!; at++)
      if (position[this.#start(this.#log.reads[members[at]!]!.transaction)]! > committedAt) return false;
    return true;
  }

  /**
   * Converts a cycle of graph nodes (starts, commits and auxiliary nodes) into a cycle of transactions. The first edge
   * must leave a transaction's node.
   */
  #stepsOf(cycle: readonly Edge<VersionOrderChoice>[]): readonly CycleEdge[] {
    const steps: CycleEdge[] = [];
    for (const { from, to, kind, version } of cycle) {
      const end = this.#transactionOf(to);
      if (kind !== ON) steps.push({ from: this.#transactionOf(from), to: end, kind, version });
      else if (this.#transactionOf(from) >= this.#log.transactions.length)
        steps.push({ ...steps.pop()!, to: end, version });
    }
    return steps;
  }

  #writer(version: number): number {
    return this.#writers[version]!;
  }

  #start(transaction: number): number {
    return transaction * this.#width;
  }

  #commit(transaction: number): number {
    return (transaction + 1) * this.#width - 1;
  }

  #transactionOf(node: number): number {
    return Math.floor(node / this.#width);
  }
}

/**
 * Returns the graph with each node `n` split in two: `2n` is the start, and `2n + 1` the commit. An anti-dependency
 * leads from a start to a commit, and every other dependency from a commit to a start.
 */
function splitTransactions({ transactions, nodes, first, to, kind, version }: Graph): Graph {
  const split = new GraphBuilder(2 * nodes);
  for (let node = 0; node < nodes; node++) {
    if (node < transactions) split.edge(2 * node, 2 * node + 1, ON);
    for (let edge = first[node]!; edge < first[node + 1]!; edge++) {
      const why = kind[edge]!;
      const target = 2 * to[edge]!;
      if (why === ON) for (const half of [0, 1]) split.edge(2 * node + half, target + half, ON, version[edge]);
      else if (why === RW) split.edge(2 * node, target + 1, why, version[edge]);
      else if ((why & UNTIMED_EDGES) !== 0) split.edge(2 * node + 1, target, why, version[edge]);
    }
  }
  return split.build();
}
