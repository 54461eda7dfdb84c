/** Reads the outcome of a call from the fields of its record. */
import type { Edn } from "./edn.ts";
import { type EventType, formatValue, type HistoryError, historyError, isError, isNil, wordOf } from "./events.ts";

export type Outcome = Exclude<EventType, "invoke">;

/** Sets of outcomes are bit masks. */
const OK = 1;
const FAIL = 2;
const INFO = 4;
const ANY = OK | FAIL | INFO;

/**
 * The words for each outcome. Words such as `error` and `500` are missing on purpose: they do not say whether the call
 * may have taken effect.
 */
const WORDS: ReadonlyMap<string, number> = new Map([
  ...["ok", "success", "succeeded", "200", "201", "204"].map((word) => [word, OK] as const),
  ...["fail", "failed"].map((word) => [word, FAIL] as const),
  ...["info", "unknown", "timeout"].map((word) => [word, INFO] as const),
]);

const FLAGS: ReadonlyMap<string, boolean> = new Map([
  ...["true", "t", "yes", "1"].map((word) => [word, true] as const),
  ...["false", "f", "no", "0"].map((word) => [word, false] as const),
]);

interface OutcomeField {
  /** Returns the outcomes that a value allows, or undefined if the value is not understood. */
  allows(value: Edn): number | undefined;
  readonly accepted: string;
  /** Whether a call needs a value in this field to count as successful, if its record has the field. */
  readonly statesSuccess: boolean;
}

const WORD_FIELD: OutcomeField = {
  allows: (value) => WORDS.get(wordOf(value) ?? ""),
  accepted:
    '"ok" (or "success", "succeeded", 200, 201, 204), "fail" (or "failed") if the call had no effect, or "info" (or "unknown", "timeout") if it may have had one',
  statesSuccess: true,
};

function flagField(ifTrue: number, ifFalse: number): OutcomeField {
  return {
    allows(value) {
      const flag = FLAGS.get(wordOf(value) ?? "");
      return flag === undefined ? undefined : flag ? ifTrue : ifFalse;
    },
    accepted: "true (or t, yes, 1) or false (or f, no, 0)",
    statesSuccess: ifTrue === OK,
  };
}

const ERROR_FIELD: OutcomeField = {
  allows: (value) => (isError(value) ? FAIL | INFO : ANY),
  accepted: "an error",
  statesSuccess: false,
};

/** The fields that say how a call ended, by their names in lower case and without underscores. */
export const OUTCOME_FIELDS = {
  type: WORD_FIELD,
  status: WORD_FIELD,
  outcome: WORD_FIELD,
  ok: flagField(OK, FAIL | INFO),
  success: flagField(OK, FAIL | INFO),
  succeeded: flagField(OK, FAIL | INFO),
  failed: flagField(FAIL | INFO, OK | INFO),
  unknown: flagField(INFO, OK | FAIL),
  timedout: flagField(INFO, ANY),
  error: ERROR_FIELD,
  err: ERROR_FIELD,
  exception: ERROR_FIELD,
} as const;

export type OutcomeFieldName = keyof typeof OUTCOME_FIELDS;

/**
 * Returns the outcome on which all fields of a record agree, or the error in them. A call that did not succeed has an
 * unknown outcome if it has an error or no end, unless a field says that it had no effect.
 */
export function outcomeOf(
  fields: readonly (readonly [name: OutcomeFieldName, value: Edn])[],
  hasEnd: boolean,
  line: number,
): { readonly outcome: Outcome; readonly hasReason: boolean } | HistoryError {
  let allowed = ANY;
  let hasReason = false;
  let blank: OutcomeFieldName | null = null;
  let isStated = false;
  for (const [i, [name, value]] of fields.entries()) {
    const field = OUTCOME_FIELDS[name];
    if (isNil(value) || wordOf(value) === "") {
      if (field.statesSuccess) blank = name;
      continue;
    }
    const own = field.allows(value);
    if (own === undefined)
      return historyError(line, name, `expected ${field.accepted}, not ${formatValue(value, "json")}`);
    if ((allowed & own) === 0) {
      const others = fields.slice(0, i).map(([other, said]) => `${other} ${formatValue(said, "json")}`);
      const expected = `expected a value that agrees with ${others.join(" and ")}`;
      return historyError(line, name, `${expected}, not ${formatValue(value, "json")}`);
    }
    allowed &= own;
    isStated ||= field.statesSuccess;
    hasReason ||= field === ERROR_FIELD && own !== ANY;
  }
  if (!hasEnd && (allowed & INFO) === 0 && allowed !== FAIL)
    return historyError(line, "time", "expected the time of the end, because the call has an answer, not nothing");
  if (hasEnd && (allowed & OK) !== 0) {
    if (blank === null || isStated) return { outcome: "ok", hasReason };
    return historyError(line, blank, `expected ${OUTCOME_FIELDS[blank].accepted}, not an empty value`);
  }
  const isUnknown = (allowed & FAIL) === 0 || ((allowed & INFO) !== 0 && (hasReason || !hasEnd));
  return { outcome: isUnknown ? "info" : "fail", hasReason };
}
