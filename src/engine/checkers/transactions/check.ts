import type { SearchBounds } from "../history.ts";
import { type CycleEdge, findCycle, rotateToEarliest } from "./cycles.ts";
import { dependenciesOf } from "./dependencies.ts";
import {
  ALL_EDGES,
  type Graph,
  RW,
  RW_IN_TIME,
  TIME,
  UNTIMED_EDGES,
  WR,
  WW,
  WW_AFTER_READ,
  WW_IN_TIME,
} from "./graph.ts";
import {
  type AnomalyKind,
  ISOLATION_LEVELS,
  type IsolationLevel,
  isAsStrong,
  strongestLevelAllowing,
} from "./levels.ts";
import { NO_WRITER, NOTHING, SEVERAL_WRITERS, type TransactionLog } from "./log.ts";
import { type ProofLine, proofOf } from "./proof.ts";
import type { SearchedLevel } from "./schedule.ts";
import { searchWriteOrder } from "./write-order.ts";

/** An isolation anomaly in a history. Only one example of each kind is reported. */
export interface Anomaly {
  readonly kind: AnomalyKind;
  /** The numbers of the transactions involved in the anomaly. */
  readonly transactions: readonly number[];
  /** The key and the version that the anomaly concerns. In a cycle, each edge has its own version instead. */
  readonly key: number | null;
  readonly version: number | null;
  /**
   * The dependency cycle, or an empty list if the anomaly is not a cycle. Each edge orders one transaction before the
   * next, and the last edge leads back to the first transaction.
   */
  readonly cycle: readonly CycleEdge[];
  /** For an anomaly that the search for a write order found: the proof that every order of the writes fails. */
  readonly proof?: readonly ProofLine[];
}

/** The isolation level of a history, and its anomalies. */
export interface IsolationVerdict {
  /** The strongest level that the history was shown to satisfy; null: there is none. */
  readonly level: IsolationLevel | null;
  /** The strongest level that allows the anomalies. Levels above `level`, up to this one, are undecided. */
  readonly levelMax: IsolationLevel | null;
  /** The reason why the weakest undecided level could not be decided, or null if no level is undecided. */
  readonly reason: string | null;
  /** The anomalies found, with one example of each kind. */
  readonly anomalies: readonly Anomaly[];
}

/** The kinds of dependency cycle that each isolation level forbids, from the weakest level to the strongest. */
const RULES = [
  { kinds: WW, isAdjacentAllowed: true },
  { kinds: WW | WR, isAdjacentAllowed: true },
  { kinds: UNTIMED_EDGES, isAdjacentAllowed: false },
  { kinds: UNTIMED_EDGES, isAdjacentAllowed: true },
  { kinds: ALL_EDGES, isAdjacentAllowed: true },
] as const;

/**
 * The isolation levels that need a search for an order of the writes, strongest first, each with the anomaly to report
 * if there is no such order. Weaker levels allow any order that is consistent with the reads.
 */
const SEARCHED = [
  ["strict-serializable", "no-realtime-order"],
  ["serializable", "no-serial-order"],
  ["snapshot-isolation", "no-snapshot-order"],
] as const satisfies readonly (readonly [SearchedLevel, AnomalyKind])[];

/**
 * The base amount of the step limit when searching for an order of the writes that satisfies an isolation level other
 * than the requested one. The limit also grows by an amount per transaction.
 */
const SIDE_STEPS = 20_000_000;
const SIDE_STEPS_EACH = 500;

const REPEATED = "some values were written to the same key twice, so reads do not tell whose write they found";

/**
 * Finds anomalies in a history of transactions, and the strongest isolation level that allows them.
 *
 * @param demanded The level whose search may use all of `bounds`. Searches for other levels end sooner.
 */
export function checkIsolation(
  log: TransactionLog,
  demanded: IsolationLevel = "strict-serializable",
  bounds: Pick<SearchBounds, "stepsMax" | "expired"> = { stepsMax: 500_000_000 },
): IsolationVerdict {
  const graph = dependenciesOf(log);
  const certain = findAnomalies(log, graph);
  let anomalies = certain;
  let levelMax = strongestLevelAllowing(certain.map(({ kind }) => kind));
  if (levelMax === null) return { level: null, levelMax, reason: null, anomalies };
  if (log.hasRepeatedWrites) return { level: null, levelMax, reason: REPEATED, anomalies };
  const sideSteps = Math.min(bounds.stepsMax, SIDE_STEPS + SIDE_STEPS_EACH * log.transactions.length);
  let reason: string | null = null;
  for (const [level, kind] of SEARCHED) {
    if (!isAsStrong(levelMax, level)) continue;
    const stepsMax = level === demanded ? bounds.stepsMax : sideSteps;
    const result = searchWriteOrder(log, graph, level, { stepsMax, expired: () => bounds.expired?.() === true });
    if (result.kind === "found") return { level, levelMax, reason, anomalies };
    if (result.kind === "unknown") {
      if (reason === null || isAsStrong(level, demanded)) reason = result.reason;
      continue;
    }
    // A proof against this level also refutes the stronger levels, so it replaces their proofs.
    anomalies = [...certain, { kind, ...proofOf(result.conflict, log.versions), key: null, version: null, cycle: [] }];
    levelMax = ISOLATION_LEVELS[ISOLATION_LEVELS.indexOf(level) - 1]!;
    reason = null;
  }
  return { level: isAsStrong(levelMax, "read-committed") ? "read-committed" : levelMax, levelMax, reason, anomalies };
}

/** Finds the anomalies that can be detected without searching for an order of the writes. */
function findAnomalies(log: TransactionLog, graph: Graph): readonly Anomaly[] {
  const found = new Map<AnomalyKind, Anomaly>();
  const add = (anomaly: Anomaly) => found.getOrInsert(anomaly.kind, anomaly);
  const repeating = new Set(log.versions.filter(({ writer }) => writer === SEVERAL_WRITERS).map(({ key }) => key));
  for (const { kind, transaction, key } of log.faults)
    if (kind !== "repeatedElement" || !repeating.has(key))
      add({ kind: LOCAL_KINDS[kind], transactions: [transaction], key, version: null, cycle: [] });
  for (const find of [wrongReads, futureReads, reorderedAppends, lostUpdates])
    for (const anomaly of find(log)) add(anomaly);
  for (const cycle of cyclesOf(graph))
    add({ kind: kindOf(cycle, log), transactions: cycle.map(({ from }) => from), key: null, version: null, cycle });
  return [...found.values()];
}

const LOCAL_KINDS = {
  internal: "internal",
  incompatibleOrder: "incompatible-order",
  repeatedElement: "repeated-element",
} as const;

/**
 * Returns one dependency cycle for each isolation rule that the graph violates. Tries the strictest rule first, because
 * it forbids all cycles and usually finds none.
 */
function cyclesOf(graph: Graph): readonly (readonly CycleEdge[])[] {
  const last = findCycle(graph, RULES[RULES.length - 1]!);
  if (last === null) return [];
  const weaker = RULES.slice(0, -1).map((rule) => findCycle(graph, rule));
  return [...weaker, last].filter((cycle) => cycle !== null).map(rotateToEarliest);
}

function kindOf(cycle: readonly CycleEdge[], { hasLists, versions }: TransactionLog): AnomalyKind {
  const count = (kinds: number) => cycle.filter(({ kind }) => (kind & kinds) !== 0).length;
  const antiDependencies = count(RW | RW_IN_TIME);
  const isAdjacent = cycle.some(
    ({ kind }, i) =>
      (kind & (RW | RW_IN_TIME)) !== 0 && (cycle[(i + 1) % cycle.length]!.kind & (RW | RW_IN_TIME)) !== 0,
  );
  if (count(TIME | WW_IN_TIME | RW_IN_TIME) > 0) {
    if (antiDependencies > 1) return "G2-realtime";
    if (antiDependencies === 1) return "G-single-realtime";
    return count(WR) > 0 ? "G1c-realtime" : "G0-realtime";
  }
  if (antiDependencies === 1) return "G-single";
  if (antiDependencies > 1) return isAdjacent ? "G2" : "G-nonadjacent";
  // A `WW_AFTER_READ` edge depends on a read that missed a write. Read committed allows that, so such a cycle is not G0
  // or G1c.
  const missed = count(WW_AFTER_READ);
  if (missed === cycle.length && new Set(cycle.map(({ version }) => versions[version]!.key)).size === 1)
    return "lost-update";
  if (missed > 0) return missed === 1 ? "G-single" : "G-nonadjacent";
  // A write cycle on registers counts as G1c, not G0, because the order of their writes is inferred from reads.
  return count(WR) > 0 || !hasLists ? "G1c" : "G0";
}

/** Reads of values that were never committed, or that nobody wrote. */
function* wrongReads(log: TransactionLog): Generator<Anomaly> {
  const { reads, inconsistentReads, versions, transactions, keys, hasLists } = log;
  /**
   * Returns the anomaly that any read of this version constitutes (nobody wrote it, or its writer aborted), or null.
   */
  const wrongWith = (version: number): AnomalyKind | null => {
    const { writer } = versions[version]!;
    if (writer === NO_WRITER) return "garbage-read";
    return transactions[writer]?.outcome === "aborted" ? "G1a" : null;
  };
  const wrongIn = hasLists
    ? keys.map(({ longest }) => longest.findIndex((version) => wrongWith(version) !== null))
    : [];
  for (const { transaction, key, found } of reads.concat(inconsistentReads)) {
    const { longest } = keys[key]!;
    if (found === NOTHING) continue;
    const last = hasLists ? longest[found - 1]! : found;
    const position = hasLists ? wrongIn[key]! : 0;
    const wrong = hasLists ? (position >= 0 && position < found ? longest[position]! : null) : last;
    const about = (kind: AnomalyKind, version: number): Anomaly => {
      const { writer } = versions[version]!;
      return { kind, transactions: writer < 0 ? [transaction] : [transaction, writer], key, version, cycle: [] };
    };
    const kind = wrong === null ? null : wrongWith(wrong);
    if (kind !== null) yield about(kind, wrong!);
    const { isIntermediate, writer } = versions[last]!;
    if (kind === null && isIntermediate && writer >= 0 && writer !== transaction) yield about("G1b", last);
  }
}

/** Reads of a value that only the reader wrote, and only later. */
function* futureReads({ futureReads, versions }: TransactionLog): Generator<Anomaly> {
  for (const { transaction, version } of futureReads) {
    const { writer, key } = versions[version]!;
    if (writer === transaction) yield { kind: "future-read", transactions: [transaction], key, version, cycle: [] };
  }
}

/**
 * Finds list reads that contain an element, but not preceded by the element that the same transaction appended before
 * it.
 */
function* reorderedAppends({ keys, versions, reads, inconsistentReads }: TransactionLog): Generator<Anomaly> {
  const isSeen = new Uint8Array(versions.length);
  for (const [key, { longest }] of keys.entries())
    for (const [position, version] of longest.entries()) {
      isSeen[version] = 1;
      const { writer, previous } = versions[version]!;
      if (writer < 0 || previous === NOTHING || isSeen[previous] === 1) continue;
      const read = reads.concat(inconsistentReads).find((read) => read.key === key && read.found > position)!;
      const transactions = [...new Set([read.transaction, writer])];
      yield { kind: "reordered-appends", transactions, key, version, cycle: [] };
      return;
    }
}

/** Two transactions that read the same version and both replaced it. */
function* lostUpdates(log: TransactionLog): Generator<Anomaly> {
  const { reads, versions, transactions, keys } = log;
  const writers: Set<number>[] = keys.map(() => new Set());
  for (const { key, writer } of versions)
    if (writer >= 0 && transactions[writer]!.outcome === "committed") writers[key]!.add(writer);
  const first: Map<number, number>[] = keys.map(() => new Map());
  for (const read of reads) {
    const { transaction, key, found } = read;
    if (!writers[key]!.has(transaction) || log.isAmbiguous(read)) continue;
    const other = first[key]!.get(found);
    if (other === undefined) first[key]!.set(found, transaction);
    else yield { kind: "lost-update", transactions: [other, transaction], key, version: null, cycle: [] };
  }
}
