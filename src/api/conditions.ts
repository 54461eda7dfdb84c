/** Calls users' conditions, and distinguishes between a result, a deliberate throw, and a bug in the condition. */
import { ConditionError, EndlessConditionError, withPlace } from "../engine/harness/run/condition-error.ts";
import { truncate, withoutColors } from "../engine/narration/text.ts";
import { callUndoingChanges } from "./contract/conditions.ts";
import { placeIn } from "./contract/places.ts";
import { EndlessCall, RAISE_LIMIT } from "./contract/watched-calls.ts";
import { refuseUncopied } from "./uncopied.ts";

const SYNCHRONOUS = "a condition must answer at once, because the simulation stands still while it runs";
const MESSAGE_LENGTH_MAX = 500;
/** A condition that throws one of these has not rejected a state on purpose. */
const ACCIDENTS = [TypeError, RangeError, SyntaxError, ReferenceError, URIError]
  .map(({ name }) => name)
  .concat("DataCloneError", "ConditionError", "UnknownNameError", "ModelBug");

export type AnyCondition = (...seen: readonly unknown[]) => unknown;

/** The answer of a condition that has thrown on purpose, as `expect` and `assert` do. */
export class FailedAssertion {
  readonly message: string;

  constructor(error: unknown) {
    const plain = withoutColors(String((error as Error | null)?.message ?? error));
    this.message = truncate(plain.replace(/\s+/g, " ").trim() || "an assertion failed", MESSAGE_LENGTH_MAX);
  }
}

/** @throws ConditionError if the condition is not a synchronous function */
export function checkCondition(name: string, condition: unknown): void {
  if (typeof condition !== "function")
    throw new ConditionError(`${JSON.stringify(name)}: expected a name and a function, such as (nodes) => true`);
  const kind = condition.constructor.name;
  if (/^Async|Generator/.test(kind))
    throw new ConditionError(
      `the condition ${JSON.stringify(name)} is ${kind === "GeneratorFunction" ? "a generator" : "async"}: ${SYNCHRONOUS}`,
    );
}

/**
 * Calls a condition and returns its result, or a `FailedAssertion` if it throws on purpose.
 *
 * @throws ConditionError if the condition returns a promise, or throws by accident
 */
export function evaluateCondition<Seen extends readonly unknown[]>(
  name: string,
  condition: (...seen: Seen) => unknown,
  seen: Seen,
): unknown {
  let answer: unknown;
  try {
    answer = refuseUncopied(() => callUndoingChanges(condition, seen));
  } catch (error) {
    if (error instanceof ConditionError) throw error;
    if (error instanceof EndlessCall) throw endlessCondition(name, error);
    if (!isAccident(error)) return new FailedAssertion(error);
    throw conditionError(`the condition ${JSON.stringify(name)} throws ${String(error)}`, error);
  }
  if (!isPromise(answer)) return answer;
  // An unhandled rejection would end the process before the error below is reported.
  answer.then(undefined, () => {});
  throw new ConditionError(`the condition ${JSON.stringify(name)} returns a promise: ${SYNCHRONOUS}`);
}

/**
 * Whether an error comes from a failed assertion. Node, Chai and Vitest have "Assertion" in the error's name; Jest's
 * `expect` attaches the result of its matcher.
 */
export function isAssertionError(error: unknown): error is Error {
  if (typeof error !== "object" || error === null) return false;
  return /Assertion/.test(String((error as Error).name)) || "matcherResult" in error;
}

/** Whether an error only shows that a condition could not handle its arguments. */
export function isAccident(error: unknown): boolean {
  if (error instanceof ConditionError || error instanceof EndlessCall) return true;
  return !isAssertionError(error) && ACCIDENTS.includes((error as Error | null)?.name ?? "");
}

function endlessCondition(name: string, { stack }: EndlessCall): ConditionError {
  const error = new EndlessConditionError(`the condition ${JSON.stringify(name)} does not return. ${RAISE_LIMIT}`);
  return Object.assign(error, { stack: `${error}\n    at ${placeIn(stack)}` });
}

function isPromise(value: unknown): value is PromiseLike<unknown> {
  return typeof value === "object" && typeof (value as PromiseLike<unknown> | null)?.then === "function";
}

/** Creates a `ConditionError` without stack frames, for cases where they would only show seatrial's own code. */
export function mistake(message: string): ConditionError {
  return withPlace(new ConditionError(message));
}

/** Wraps an error in a `ConditionError`. Keeps the original stack, which points to the line in the user's condition. */
export function conditionError(message: string, cause: unknown): ConditionError {
  const error = new ConditionError(message, { cause });
  if (cause instanceof Error && cause.stack !== undefined) error.stack = cause.stack;
  return error;
}

/**
 * The result of an overload that nobody can call, and that each function which makes a property has. If a generic
 * overload returns a function, TypeScript checks a call only after it has inferred the types of the surrounding call.
 * A condition inside `simulate` therefore gets the types of the machine.
 */
export type Deferred<T> = { (): T; id: never; kind: never; source: never; monitor: never };

/** The parameters of that overload. No call has so many arguments, so no error message names it. */
export type NoCall = [never, never, never, never, never];
