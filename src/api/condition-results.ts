/** Decides what the results of users' conditions mean, and refuses those that a mistake has caused. */
import { printable } from "../engine/narration/text.ts";
import { evaluateCondition, FailedAssertion, isAssertionError, mistake } from "./conditions.ts";
import { type EmptyResult, isComplaint, meaningOfEmptyResult } from "./mistakes/condition-source.ts";
import { FieldProbe, type MissingField } from "./mistakes/missing-fields.ts";

const EXPECTED = "expected true, false, or a sentence that says what is wrong";

/** Interprets the results of one condition. It reads the condition's source only if a result is ambiguous. */
export class ResultReader {
  /** The fields that the condition read in vain in its first call. Null until {@link probe} has been called. */
  missingFields: readonly MissingField[] | null;
  readonly #name: string;
  readonly #condition: object;
  readonly #place: string | null;
  #ofEmpty: EmptyResult | undefined;

  /** @param place the position at which the property was created */
  constructor(name: string, condition: object, place: string | null) {
    this.#name = name;
    this.#condition = condition;
    this.#place = place;
    this.missingFields = place === null ? [] : null;
  }

  /**
   * Evaluates the condition, and sets {@link missingFields}.
   *
   * @throws ConditionError if the condition takes a process for its state
   */
  probe(seen: readonly unknown[], condition: object): unknown {
    const holds = condition as (...seen: readonly unknown[]) => unknown;
    const probe = new FieldProbe();
    const watched = (...[first, ...rest]: readonly unknown[]) => {
      try {
        return holds(Array.isArray(first) ? first.map((process) => probe.watch(process)) : first, ...rest);
      } catch (error) {
        if (isAssertionError(error)) throw error;
        // Some functions, such as structuredClone, refuse a stand-in.
        return holds(first, ...rest);
      }
    };
    const result = evaluateCondition(this.#name, watched, seen);
    const missing = probe.missing(this.#place);
    const { name } = missing.find(({ isOfProcess }) => isOfProcess) ?? {};
    if (name !== undefined)
      throw this.refusal(`reads ${name} of a process, which has no such field: read state.${name}`);
    this.missingFields = missing;
    return result;
  }

  /** The remark on a run in which the condition may have checked nothing; see `Property.doubt`. */
  get doubt(): string {
    return `${this.#subject} counts as untested; check the ids, roles and fields that it looks for`;
  }

  /** Returns the remark on a run in which no state had a field. */
  remarkOnField({ name, hint }: MissingField): string {
    return `${this.#subject} reads state.${name}, which no process had${hint}, so it may check nothing`;
  }

  /**
   * Returns why the property does not hold, or null if it does.
   *
   * @throws ConditionError if the result has another type, or the condition cannot fail
   */
  reasonOf(result: unknown, kind: "always" | "eventually"): string | null {
    if (result === true) return null;
    if (result === false) return `does not hold: ${this.#name}`;
    if (typeof result === "string") return result === "" ? null : result;
    if (result instanceof FailedAssertion) return result.message;
    // A condition may map its processes to assertions.
    if (!(Array.isArray(result) ? result.every(isEmpty) : isEmpty(result)))
      throw this.refusal(`returns ${describeType(result)}: ${EXPECTED}`);
    this.#ofEmpty ??= meaningOfEmptyResult(this.#condition);
    if (this.#ofEmpty === "cannotFail")
      throw this.refusal(`returns nothing and asserts nothing, so it cannot fail: ${EXPECTED}. Is a return missing?`);
    if (kind === "always" || this.#ofEmpty !== "notFound") return null;
    return `does not hold: ${this.#name} (its condition finds nothing, and so does not return true)`;
  }

  /** Returns the remarks on a run in which the condition has returned only `undefined` or lists. */
  remarksOnSilence(): readonly string[] {
    if (this.#ofEmpty === "holds") return [];
    return [
      `${this.#subject} never returned true and has no assertion, so it may check nothing; end it with return true`,
    ];
  }

  /**
   * Whether the result of a `sometimes` condition says that its situation is reached.
   *
   * @throws ConditionError if JavaScript takes the result for true, although it means the opposite or nothing
   */
  isReached(result: unknown): boolean {
    if (!result || result === true) return result === true;
    if (Array.isArray(result)) return result.some((item) => item !== false && !isEmpty(item));
    if (result instanceof Set || result instanceof Map) return result.size > 0;
    const isWrong =
      typeof result === "string" ? isComplaint(this.#condition, result) : result === -1 || typeof result === "function";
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

/** Whether a value is nothing, or the object that a matcher of Vitest or Chai returns. */
function isEmpty(value: unknown): boolean {
  return value === undefined || value === null || Object.hasOwn(value, "__flags");
}

function describeType(value: unknown): string {
  if (Array.isArray(value)) return "a list";
  if (typeof value === "string") return "a sentence";
  return typeof value === "object" ? "an object" : `a ${typeof value}`;
}
