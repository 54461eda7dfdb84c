import { CollectionCalls } from "../../engine/checkers/formats/collections.ts";
import type { ModelName } from "../../engine/checkers/formats/models.ts";
import {
  type ParsedHistory,
  parseGivenValue,
  type ReadOptions,
  readHistory,
  type SearchModelName,
} from "../../engine/checkers/formats/read.ts";
import { type InvalidHistory, readCalls } from "../../engine/checkers/formats/source.ts";
import { TransactionCalls } from "../../engine/checkers/formats/transactions.ts";
import type {
  Call,
  LinearizabilityEvidence,
  LinearizabilityVerdict,
  SearchBounds,
} from "../../engine/checkers/history.ts";
import { checkLinearizability } from "../../engine/checkers/linearizability.ts";
import { nameOfKey } from "../../engine/checkers/models/multi-register.ts";
import { type Anomaly, checkIsolation, type IsolationVerdict } from "../../engine/checkers/transactions/check.ts";
import { explainAnomaly } from "../../engine/checkers/transactions/explain.ts";
import { ANOMALIES, type IsolationLevel, isAsStrong } from "../../engine/checkers/transactions/levels.ts";
import type { TransactionLog } from "../../engine/checkers/transactions/log.ts";
import type { HistoryEvidence, HistoryResult } from "../../engine/harness/results/histories.ts";

/** The verdict on a history, and what led to it. */
export type HistoryVerdict = Omit<HistoryResult, "file" | "milliseconds" | "flaws" | "flawsFound">;

const TIED = "the verdict depends on the order of events that have the same time";
const NO_SUCCESS = "no call succeeded, so the history shows nothing";
const NO_OBSERVATION = "no successful call observed the state, so the history shows nothing";
const HINT_BOUNDS: SearchBounds = { stepsMax: 1_000_000, memoryBytesMax: 64 * 2 ** 20 };
/**
 * The maximum number of calls that the result of a failed linearizability check keeps from the longest valid order that
 * was found. Only the last ones are kept.
 */
const LAST_KEPT = 100;

/** Reads a history, and checks it against a model. */
export function checkHistory(
  bytes: Uint8Array,
  model: ModelName,
  options: ReadOptions,
  bounds: SearchBounds,
  isolation: IsolationLevel,
): HistoryVerdict | InvalidHistory {
  if (model === "txn") return checkTransactions(bytes, isolation, options, bounds);
  if (model === "set" || model === "queue") return checkCollection(bytes, model, options);
  return checkOrder(bytes, model, options, bounds);
}

/** Returns the verdict on a history without a violation. A pass needs a successful call and an observation. */
function passIfObserved(facts: Omit<HistoryVerdict, "verdict">, isObserved: boolean): HistoryVerdict {
  const hasSuccess = facts.operations > facts.failed + facts.unanswered;
  if (hasSuccess && isObserved) return { ...facts, verdict: "linearizable" };
  return { ...facts, verdict: "unknown", reason: hasSuccess ? NO_OBSERVATION : NO_SUCCESS, isolation: null };
}

/** Whether a call has an answer that depends on the state, as a read or a cas does. A write fits every state. */
function hasObservation({ model, calls }: ParsedHistory): boolean {
  return calls.some(({ op, returnedAt }) => {
    const effect = model.effect?.(op);
    return Number.isFinite(returnedAt) && effect !== "overwrites" && effect !== "total";
  });
}

/** Checks the history of a set or queue for elements that were lost, duplicated, or never added. */
function checkCollection(
  bytes: Uint8Array,
  model: "set" | "queue",
  options: ReadOptions,
): HistoryVerdict | InvalidHistory {
  const history = readCalls(bytes, options, (notation) => new CollectionCalls(model, notation));
  if (history.kind === "flawed") return history;
  const { visitor } = history;
  const violation = visitor.fault();
  const facts = { ...factsOf(history), claim: `a correct ${model}` };
  if (violation === null) {
    const unread =
      model === "set"
        ? "nobody read the set at the end"
        : "nobody drained the queue at the end, or a drain has no answer";
    const hint = visitor.isComplete ? null : `${unread}: lost elements cannot be seen`;
    return passIfObserved({ ...facts, hint }, visitor.isObserved);
  }
  if (history.tied && options.ties === "sequential") {
    const looser = checkCollection(bytes, model, { ...options, ties: "overlapping" });
    return "kind" in looser || looser.verdict === "notLinearizable"
      ? looser
      : { ...facts, verdict: "unknown", reason: TIED };
  }
  const where = violation.line === null ? "at the end" : `line ${violation.line}`;
  return { ...facts, verdict: "notLinearizable", explanation: [`${where}: ${violation.message}`] };
}

/** Checks whether the transactions in a history satisfy the `required` isolation level. */
function checkTransactions(
  bytes: Uint8Array,
  required: IsolationLevel,
  options: ReadOptions,
  bounds: SearchBounds,
): HistoryVerdict | InvalidHistory {
  const { initial, ties } = options;
  const history = readCalls(
    bytes,
    options,
    (notation) => new TransactionCalls(notation, initial === null ? null : parseGivenValue(initial, notation)),
  );
  if (history.kind === "flawed") return history;
  const { log, isObserved } = history.visitor;
  const verdict = checkIsolation(log, required, bounds);
  const { level, levelMax, reason, anomalies } = verdict;
  const facts = {
    ...factsOf(history),
    hint: initialHint(log, anomalies),
    claim: required,
    isolation: level,
    explanation: explainIsolation(log, history.lines, verdict),
  };
  if (levelMax === null || !isAsStrong(levelMax, required)) {
    if (!history.tied || ties === "overlapping") return { ...facts, verdict: "notLinearizable" };
    const looser = checkTransactions(bytes, required, { ...options, ties: "overlapping" }, bounds);
    return "kind" in looser || looser.verdict === "notLinearizable"
      ? { ...facts, verdict: "notLinearizable" }
      : { ...facts, verdict: "unknown", reason: TIED };
  }
  if (!isObserved || (level !== null && isAsStrong(level, required))) return passIfObserved(facts, isObserved);
  if (!log.hasRepeatedWrites) return { ...facts, verdict: "unknown", reason };
  // Reads do not tell whose write they found. Only the search for an order of all transactions can.
  const searched = checkOrder(bytes, "txn", options, bounds);
  if ("kind" in searched) return searched;
  if (searched.verdict === "linearizable")
    return { ...facts, verdict: "linearizable", isolation: "strict-serializable" };
  if (searched.verdict === "notLinearizable" && required === "strict-serializable")
    return { ...searched, claim: required, isolation: null };
  return { ...facts, verdict: "unknown", isolation: null, reason };
}

/**
 * Returns lines that explain an isolation verdict: the strongest level that holds, and an example of each anomaly that
 * rules out a stronger level.
 */
function explainIsolation(log: TransactionLog, lines: readonly number[], verdict: IsolationVerdict): readonly string[] {
  const { level, levelMax, anomalies } = verdict;
  if (anomalies.length === 0 && (level === null || level === levelMax)) return [];
  const examples = anomalies.flatMap((anomaly) => [
    `${anomaly.kind}: ${ANOMALIES[anomaly.kind].name}`,
    ...anomaly.transactions.map((number, i) => {
      const { process, invokedAt, returnedAt } = log.transactions[number]!;
      const end = lines[returnedAt];
      const where = end === undefined ? `line ${lines[invokedAt]}, no answer` : `lines ${lines[invokedAt]} to ${end}`;
      return `  T${i + 1}: ${where}, process ${process}`;
    }),
    ...explainAnomaly(log, anomaly)
      .split("\n")
      .map((line) => `  ${line}`),
  ]);
  return [describeLevels(verdict), ...examples];
}

function describeLevels({ level, levelMax }: IsolationVerdict): string {
  if (levelMax === null) return "No level of isolation holds.";
  if (level === levelMax) return `The strongest level that holds is ${level}.`;
  if (level === null) return `No level above ${levelMax} holds. The others are undecided.`;
  return `The level ${level} holds. Stronger ones, up to ${levelMax}, are undecided.`;
}

/** Checks a history for linearizability: whether some order of the calls explains all answers. */
function checkOrder(
  bytes: Uint8Array,
  model: SearchModelName,
  options: ReadOptions,
  bounds: SearchBounds,
): HistoryVerdict | InvalidHistory {
  const history = readHistory(bytes, model, options);
  if (history.kind === "flawed") return history;
  const verdict = decide(bytes, history, model, options, bounds);
  const facts = { ...factsOf(history), claim: "linearizable", verdict: verdict.kind };
  if (verdict.kind === "linearizable")
    return passIfObserved({ ...facts, hint: history.unchecked }, hasObservation(history));
  if (verdict.kind === "unknown") return { ...facts, reason: verdict.reason };
  const hint = options.initial === null ? firstValueHint(verdict.evidence, history) : null;
  return { ...facts, evidence: evidenceOf(verdict.evidence, history), hint };
}

function factsOf({
  format,
  operations,
  failed,
  unanswered,
  warnings,
}: Omit<ParsedHistory, "model" | "calls" | "unchecked">) {
  return {
    format,
    operations,
    failed,
    unanswered,
    warnings,
    reason: null,
    evidence: null,
    explanation: [],
    isolation: null,
    hint: null,
  } as const;
}

/**
 * Checks a parsed history for linearizability. If the verdict depends on how events with equal timestamps are ordered,
 * it is `unknown`.
 */
function decide(
  bytes: Uint8Array,
  history: ParsedHistory,
  model: SearchModelName,
  options: ReadOptions,
  bounds: SearchBounds,
): LinearizabilityVerdict<unknown> {
  const verdict = checkLinearizability(history.model, history.calls, bounds);
  if (verdict.kind !== "notLinearizable" || !history.tied) return verdict;
  const looser = readHistory(bytes, model, { ...options, ties: "overlapping" });
  if (looser.kind === "flawed" || checkLinearizability(looser.model, looser.calls, bounds).kind === "notLinearizable")
    return verdict;
  return { kind: "unknown", reason: TIED };
}

/**
 * Returns a hint to use `--initial` if a read returned a value that nobody wrote, because the register may have started
 * with that value. Otherwise returns null.
 */
function firstValueHint(
  { partition, longest, stuck }: LinearizabilityEvidence<unknown>,
  { model, calls }: ParsedHistory,
): string | null {
  const about = calls.filter(({ op }) => model.partition?.(op) === partition);
  for (const { call } of stuck) {
    const value = model.effect?.(call.op) === "reads" ? model.needs?.(call.op) : undefined;
    if (typeof value !== "string" || about.some(({ op }) => model.mayMake!(op, value))) continue;
    const other = checkLinearizability({ ...model, initial: value }, about, HINT_BOUNDS);
    if (other.kind === "notLinearizable" && other.evidence.longest.length <= longest.length) continue;
    return `nobody wrote ${value}: if it was there from the beginning, say so with --initial ${shellArgument(value)}`;
  }
  return null;
}

/**
 * Returns a hint to use `--initial` if a transaction read a value that nobody wrote, because the register may have
 * started with that value. Otherwise returns null.
 */
function initialHint({ versions, hasLists }: TransactionLog, anomalies: readonly Anomaly[]): string | null {
  const garbage = anomalies.find(({ kind }) => kind === "garbage-read");
  if (hasLists || garbage === undefined) return null;
  const value = String(versions[garbage.version!]!.value);
  return `if ${value} was there from the beginning, say so with --initial ${shellArgument(value)}`;
}

/** Quotes a value for use as a shell argument, if it needs quoting. */
function shellArgument(value: string): string {
  return /^[\w.:-]+$/.test(value) ? value : `'${value.replaceAll("'", "'\\''")}'`;
}

function evidenceOf(
  { partition, longest, stuck }: LinearizabilityEvidence<unknown>,
  { lines, calls, model }: ParsedHistory,
): HistoryEvidence {
  const row = ({ process, op, invokedAt, returnedAt }: Call<unknown>) => ({
    process,
    operation: model.describe(op),
    line: lines[invokedAt]!,
    answeredLine: lines[returnedAt] ?? null,
  });
  return {
    partition: partition === null ? null : nameOfKey(partition),
    calls: partition === null ? calls.length : calls.filter(({ op }) => model.partition?.(op) === partition).length,
    ordered: longest.length,
    last: longest.slice(-LAST_KEPT).map(({ call, state }) => ({ ...row(call), state })),
    stuck: stuck.map(({ call, reason }) => ({ ...row(call), reason })),
  };
}
