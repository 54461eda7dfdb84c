import { countUpTo } from "../../simulator/collections.ts";
import {
  type Graph,
  GraphBuilder,
  KeyWriters,
  ON,
  RW,
  RW_IN_TIME,
  TIME,
  WR,
  WW,
  WW_AFTER_READ,
  WW_IN_TIME,
} from "./graph.ts";
import { type ExternalRead, NO_WRITER, NOTHING, type TransactionLog } from "./log.ts";

interface Write {
  readonly writer: number;
  readonly version: number;
}

/**
 * When the order of a key's concurrent writes is inferred from real time, each write is compared only with those that
 * started next. This is the size of that window of writes.
 */
const OVERLAPS_MAX = 16;

/**
 * Builds the dependency graph of the transactions (Adya, Liskov, O'Neil 2000; Kingsbury and Alvaro 2020).
 *
 * Reads of lists show the order of the versions. For registers it follows from what transactions read before they
 * wrote: with any other order, reads and writes would already contradict each other.
 */
export function dependenciesOf(log: TransactionLog): Graph {
  const graph = new GraphBuilder(log.transactions.length);
  const writes = finalVersions(log).map((list) => writesOf(log, list));
  if (log.hasLists) listOrder(log, graph, writes);
  else registerOrder(log, graph, writes);
  for (const { transaction, key, found } of log.inconsistentReads) {
    if (found === NOTHING) continue;
    const version = log.hasLists ? log.keys[key]!.longest[found - 1]! : found;
    const { writer } = log.versions[version]!;
    if (writer >= 0) graph.edge(writer, transaction, WR, version);
  }
  timeOrder(log, graph);
  return graph.build();
}

/**
 * Returns, for each key, the versions whose order no read reveals. For a register, this is the final write of each
 * transaction. For a list, it is each transaction's last append that nobody read.
 */
export function unorderedVersions(log: TransactionLog): readonly number[][] {
  const { keys, versions, hasLists } = log;
  if (!hasLists) return finalVersions(log);
  const isRead = new Uint8Array(versions.length);
  for (const { longest } of keys) for (const version of longest) isRead[version] = 1;
  return finalVersions(log).map((list) => {
    const last = new Map<number, number>();
    for (const version of list) if (isRead[version] === 0) last.set(versions[version]!.writer, version);
    return [...last.values()];
  });
}

function writesOf({ versions }: TransactionLog, list: readonly number[]): Write[] {
  return list.map((version) => ({ writer: versions[version]!.writer, version }));
}

/** Returns, for each key, the last write to it of each transaction that certainly took effect. */
function finalVersions(log: TransactionLog): readonly number[][] {
  const { keys, versions, transactions, reads, hasLists } = log;
  // If any write of a transaction was read, then the transaction took effect, with all of its writes.
  const hasHappened = transactions.map(({ outcome }) => outcome === "committed");
  const happens = (version: number) => {
    const { writer } = versions[version]!;
    if (writer >= 0 && transactions[writer]!.outcome === "unknown") hasHappened[writer] = true;
  };
  if (hasLists) for (const { longest } of keys) longest.forEach(happens);
  else for (const { found } of reads) if (found !== NOTHING) happens(found);
  const writes: number[][] = keys.map(() => []);
  for (const [version, { key, writer, isIntermediate }] of versions.entries()) {
    if (writer < 0 || (isIntermediate && !hasLists)) continue;
    if (hasHappened[writer]) writes[key]!.push(version);
  }
  return writes;
}

function listOrder(log: TransactionLog, graph: GraphBuilder, writes: readonly Write[][]): void {
  const { keys, reads, versions } = log;
  // Collect the appends that nobody read, for each key. They come after all appends that were read.
  const unread = unorderedVersions(log).map((appends, key) => {
    const { longest } = keys[key]!;
    const writers = new KeyWriters(graph, writesOf(log, appends));
    const end = longest.length === 0 ? NO_WRITER : versions[longest.at(-1)!]!.writer;
    if (end >= 0) writers.follow(end, WW);
    return writers;
  });
  for (const { longest } of keys)
    for (let i = 1; i < longest.length; i++) {
      const before = versions[longest[i - 1]!]!;
      const after = versions[longest[i]!]!;
      if (before.writer >= 0 && after.writer >= 0) graph.edge(before.writer, after.writer, WW, longest[i]);
    }
  const writers = writes.map((list) => new Set(list.map(({ writer }) => writer)));
  for (const { transaction, key, found } of reads) {
    const { longest } = keys[key]!;
    const length = Math.max(found, 0);
    const writer = length === 0 ? NO_WRITER : versions[longest[length - 1]!]!.writer;
    if (writer >= 0) graph.edge(writer, transaction, WR, longest[length - 1]);
    let next = length;
    while (next < longest.length && versions[longest[next]!]!.writer === transaction) next++;
    if (next === longest.length) unread[key]!.follow(transaction, writers[key]!.has(transaction) ? WW_AFTER_READ : RW);
    else if (versions[longest[next]!]!.writer >= 0)
      graph.edge(transaction, versions[longest[next]!]!.writer, RW, longest[next]);
  }
}

function registerOrder(log: TransactionLog, graph: GraphBuilder, writes: readonly Write[][]): void {
  const { keys, reads, versions } = log;
  const all = keys.map((_, key) => new KeyWriters(graph, writes[key]!));
  const byWriter = keys.map((_, key) => new Map(writes[key]!.map((write) => [write.writer, write])));
  /** Maps each version to the writes to the same key by the transactions that read that version. */
  const later = new Map<number, Write[]>();
  for (const { transaction, key, found } of reads) {
    const write = found === NOTHING ? undefined : byWriter[key]!.get(transaction);
    if (write === undefined) continue;
    later.getOrInsert(found, []).push(write);
  }
  const followers = new Map<number, KeyWriters>();
  for (const [version, list] of later) {
    if (versions[version]!.writer < 0) continue;
    const writers = new KeyWriters(graph, list);
    followers.set(version, writers);
    writers.follow(versions[version]!.writer, WW);
  }
  for (const read of reads) {
    const { transaction, key, found } = read;
    if (log.isAmbiguous(read)) continue;
    if (found === NOTHING) all[key]!.follow(transaction, RW);
    else if (versions[found]!.writer >= 0) {
      graph.edge(versions[found]!.writer, transaction, WR, found);
      followers.get(found)?.follow(transaction, RW);
    }
  }
  const readsOf: ExternalRead[][] = keys.map(() => []);
  for (const read of reads) if (read.found !== NOTHING) readsOf[read.key]!.push(read);
  for (const [key, list] of writes.entries()) timesOfWrites(log, graph, list, readsOf[key]!);
}

/**
 * Adds the edges that real-time order implies for the writes to one key. A write that began after another ended creates
 * the later version, so readers of the earlier version come before it. If a version was read after another write ended,
 * that other write came first.
 */
function timesOfWrites(
  { transactions, versions }: TransactionLog,
  graph: GraphBuilder,
  list: readonly Write[],
  reads: readonly ExternalRead[],
): void {
  if (list.length < 2) return;
  const at = ({ writer }: Write) => transactions[writer]!;
  const byStart = [...list].sort((a, b) => at(a).invokedAt - at(b).invokedAt);
  /**
   * For each index in the list of a key's writes sorted by start time (`byStart`), the two writes from that index on
   * that ended earliest.
   */
  const soonest: (readonly [Write | null, Write | null])[] = Array(byStart.length + 1);
  soonest[byStart.length] = [null, null];
  for (let i = byStart.length - 1; i >= 0; i--) {
    const [one, two] = soonest[i + 1]!;
    const write = byStart[i]!;
    if (one === null || at(write).returnedAt < at(one).returnedAt) soonest[i] = [write, one];
    else soonest[i] = two === null || at(write).returnedAt < at(two).returnedAt ? [one, write] : [one, two];
  }
  const lastRead = new Map<number, number>();
  for (const { transaction, found } of reads) {
    const { writer } = versions[found]!;
    if (writer < 0) continue;
    const { invokedAt } = transactions[transaction]!;
    lastRead.set(found, Math.max(lastRead.get(found) ?? 0, invokedAt));
    const next = countUpTo(byStart, transactions[writer]!.returnedAt, (write) => at(write).invokedAt);
    for (const write of soonest[next]!)
      if (write !== null) graph.edge(transaction, write.writer, RW_IN_TIME, write.version);
  }
  for (let i = 0; i < byStart.length; i++)
    for (let j = i + 1; j < Math.min(byStart.length, i + OVERLAPS_MAX); j++) {
      const one = byStart[i]!;
      const other = byStart[j]!;
      if (at(other).invokedAt > at(one).returnedAt) break;
      for (const [before, after] of [
        [one, other],
        [other, one],
      ] as const)
        if ((lastRead.get(after.version) ?? 0) > at(before).returnedAt)
          graph.edge(before.writer, after.writer, WW_IN_TIME, after.version);
    }
}

/**
 * Adds real-time edges, which order each transaction before all that began after it ended. To limit the number of
 * edges, one auxiliary node represents all transactions that had ended by a given time.
 */
function timeOrder({ transactions }: TransactionLog, graph: GraphBuilder): void {
  const events: number[] = [];
  for (const [i, { outcome, invokedAt, returnedAt }] of transactions.entries()) {
    if (outcome === "aborted") continue;
    events[invokedAt] = i;
    if (returnedAt !== Number.POSITIVE_INFINITY) events[returnedAt] = ~i;
  }
  let ended = -1;
  let waiting: number[] = [];
  for (const event of events) {
    if (event === undefined) continue;
    if (event < 0) {
      waiting.push(~event);
      continue;
    }
    if (waiting.length > 0) {
      const node = graph.node();
      if (ended >= 0) graph.edge(ended, node, ON);
      for (const transaction of waiting) graph.edge(transaction, node, TIME);
      ended = node;
      waiting = [];
    }
    if (ended >= 0) graph.edge(ended, event, ON);
  }
}
