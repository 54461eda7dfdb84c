/** Counts the obligations of a history: whether its answers show what a pass would claim. */
import type { CollectionCalls } from "../../engine/checkers/formats/collections.ts";
import { TRUNCATED_LINE } from "../../engine/checkers/formats/events.ts";
import type { ParsedHistory } from "../../engine/checkers/formats/read.ts";
import type { ParsedCalls } from "../../engine/checkers/formats/source.ts";
import type { TransactionCalls } from "../../engine/checkers/formats/transactions.ts";
import { countOf, type ObligationCounts } from "../../engine/checkers/obligations.ts";
import { formatCount, pluralize } from "../../engine/narration/numbers.ts";

/** Counts the obligations that all models share. */
export function countCalls({
  operations,
  failed,
  unanswered,
  warnings,
}: Pick<ParsedCalls<unknown>, "operations" | "failed" | "unanswered" | "warnings">): ObligationCounts {
  const isCutShort = warnings.some(({ message }) => message === TRUNCATED_LINE);
  return {
    ...countOf("runs/made", "", 1),
    ...countOf("history/succeeded", "", operations - failed - unanswered),
    ...(isCutShort && countOf("history/answers-checked", "the last line")),
  };
}

/** A call observes a write if its answer would be impossible in the initial state. */
export function countOrderObservations({ model, calls, unchecked }: ParsedHistory): ObligationCounts {
  const written = new Set<unknown>();
  const observed = new Set<unknown>();
  for (const { op, returnedAt } of calls) {
    if (!Number.isFinite(returnedAt)) continue;
    const key = model.partition?.(op);
    if (observed.has(key)) continue;
    if (model.step(model.initial, op) === undefined) observed.add(key);
    else if (model.effect?.(op) !== "reads") written.add(key);
  }
  return {
    ...countOf("history/observed", "", observed.size),
    ...countKeys(written, observed),
    ...(unchecked !== null && countOf("history/answers-checked", unchecked)),
  };
}

export function countTransactionObservations({
  isObserved,
  writtenKeys,
  observedKeys,
}: TransactionCalls): ObligationCounts {
  return { ...countOf("history/observed", "", Number(isObserved)), ...countKeys(writtenKeys, observedKeys) };
}

export function countCollectionObservations({ isObserved, isComplete, unchecked }: CollectionCalls): ObligationCounts {
  return {
    ...countOf("history/observed", "", Number(isObserved)),
    ...countOf("history/elements-checked", pluralize(unchecked, "acknowledged element"), Number(isComplete)),
  };
}

function countKeys(written: ReadonlySet<unknown>, observed: ReadonlySet<unknown>): ObligationCounts {
  const missed = [...written].filter((key) => !observed.has(key)).length;
  const share = `${formatCount(missed)} of ${pluralize(missed + observed.size, "written key")}`;
  return countOf("history/keys-observed", share, Number(missed === 0));
}
