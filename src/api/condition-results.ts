/** Decides what the results of users' conditions mean, and refuses those that a mistake has caused. */

import type { ConditionOutcome } from "../engine/checkers/condition-samples.ts";
import { printable } from "../engine/narration/text.ts";
import { type AnyCondition, evaluateCondition, FailedAssertion, isAssertionError, mistake } from "./conditions.ts";
import { type EmptyResult, explainEmptyResult } from "./mistakes/condition-source.ts";
import { watchProcessFields } from "./mistakes/process-fields.ts";
import { contentsIn, isDataIn, isFlagIn } from "./mistakes/seen-data.ts";

const EXPECTED = "expected true, false, or a sentence that says what is wrong";
/** A condition that throws one of these has not rejected a state on purpose. */
const ACCIDENTS = ["TypeError", "RangeError", "SyntaxError", "ReferenceError", "DataCloneError", "ConditionError"];

/** Classifies a call of a condition on a state that may be damaged. */
export function outcomeOf(call: () => unknown, kind: "always" | "eventually"): ConditionOutcome {
  try {
    const result = call();
    if (result === true) return "holds";
    if (isEmptyResult(result)) return "empty";
    // A run refuses other values, and so does not pass. But a liveness condition may return the object that it waits for.
    const isFailure = result === false || [result].flat().some((part) => typeof part === "string");
    return isFailure || (kind === "always" && typeof result === "object") ? "fails" : "invalid";
  } catch (error) {
    return isAssertionError(error) || !ACCIDENTS.includes((error as Error | null)?.name ?? "") ? "fails" : "invalid";
  }
}

/** Interprets the results of one condition. */
export class ResultReader {
  readonly #name: string;
  readonly #condition: object;
  readonly #place: string | null;
  #isFirstCall: boolean;
  #ofEmpty: EmptyResult | undefined;

  /** @param place the position at which the user has created the property */
  constructor(name: string, condition: object, place: string | null) {
    this.#name = name;
    this.#condition = condition;
    this.#place = place;
    this.#isFirstCall = place !== null;
  }

  /** @throws ConditionError if the condition takes a process for its state */
  evaluate(seen: readonly unknown[]): unknown {
    const condition = this.#condition as AnyCondition;
    if (!this.#isFirstCall) return evaluateCondition(this.#name, condition, seen);
    const watched = watchProcessFields(condition, (name) => {
      throw this.refusal(`reads ${name} of a process, which has no such field: read state.${name}`);
    });
    const result = evaluateCondition(this.#name, watched, seen);
    this.#isFirstCall = false;
    return result;
  }

  /**
   * Returns why the property does not hold, or null. Unless the result is `true`, null is provisional: the caller must
   * declare the obligation `property/empty-result`.
   *
   * @throws ConditionError if the result has another type, or the condition cannot fail
   */
  reasonOf(result: unknown, kind: "always" | "eventually", skipsTest: () => boolean): string | null {
    if (result === true) return null;
    if (result === false) return `does not hold: ${this.#name}`;
    if (typeof result === "string" && result !== "") return result;
    if (result === "" && kind === "always") return null;
    if (result instanceof FailedAssertion) return result.message;
    if (!isEmptyResult(result)) throw this.refusal(`returns ${describeType(result)}: ${EXPECTED}`);
    this.#ofEmpty ??= explainEmptyResult(this.#condition);
    if (this.#ofEmpty.cannotFail)
      throw this.refusal(`returns nothing and asserts nothing, so it cannot fail: ${EXPECTED}. Is a return missing?`);
    if (kind === "always" || !skipsTest()) return null;
    return `does not hold: ${this.#name} (its condition finds nothing, and so does not return true)`;
  }

  /** Whether an empty result of a liveness condition for these arguments visibly means "not yet". */
  skipsTest(seen: readonly unknown[]): boolean {
    this.#ofEmpty ??= explainEmptyResult(this.#condition);
    return this.#ofEmpty.hasSkippedTest((field) => isFlagIn(contentsIn(this.#condition, seen), field));
  }

  /**
   * Whether the result of a `sometimes` condition says that its situation is reached.
   *
   * @throws ConditionError if JavaScript takes the result for true, although it means the opposite or nothing
   */
  isReached(result: unknown, seen: readonly unknown[]): boolean {
    if (!result || result === true) return result === true;
    if (Array.isArray(result)) return result.some((item) => item !== false && !isEmpty(item));
    if (result instanceof Set || result instanceof Map) return result.size > 0;
    const isWrong =
      typeof result === "string"
        ? !isDataIn(contentsIn(this.#condition, seen), result)
        : result === -1 || typeof result === "function";
    if (isWrong) throw this.refusal(`returns ${describeType(result)}: sometimes expects true or false`);
    return true;
  }

  /** Creates the error for a mistake, from a phrase that follows the name of the condition. */
  refusal(phrase: string): Error {
    return mistake(printable(`${this.#subject} ${phrase}${this.#place === null ? "" : ` (at ${this.#place})`}`));
  }

  get #subject(): string {
    return `the condition ${JSON.stringify(this.#name)}`;
  }
}

/** A condition may also map its processes to assertions. */
function isEmptyResult(result: unknown): boolean {
  return result === "" || (Array.isArray(result) ? result.every(isEmpty) : isEmpty(result));
}

/** Whether a value is nothing, or the object that a matcher of Vitest or Chai returns. */
function isEmpty(value: unknown): boolean {
  return value === undefined || value === null || Object.hasOwn(value, "__flags");
}

function describeType(value: unknown): string {
  if (Array.isArray(value)) return "a list";
  if (typeof value === "string") return "a sentence";
  return typeof value === "object" ? "an object" : `a ${typeof value}`;
}
