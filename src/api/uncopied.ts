/** The parts of a program's exports that cannot be copied. They are no evidence, so a property must not read them. */
import { ConditionError, withPlace } from "../engine/harness/run/condition-error.ts";
import { printable } from "../engine/narration/text.ts";

/** This key is true in the list that stands for an exported `Map` or `Set`. */
export const IS_UNORDERED = Symbol("is unordered");

/** The description of the first such part that was read in the present call of `refuseUncopied`. */
let firstRead: string | null = null;

/** Returns the getter of a field that has no copy. Stories and pages read it too, and find no value. */
export function uncopiedGetter(path: string, what: string): () => undefined {
  return () => {
    firstRead ??= `${path}, which is ${what}`;
  };
}

/**
 * Calls a function whose result decides a verdict.
 *
 * @throws ConditionError if it reads a field that has no copy, whatever it then returns or throws
 */
export function refuseUncopied<Result>(call: () => Result): Result {
  const outer = firstRead;
  firstRead = null;
  try {
    return call();
  } finally {
    endCall(outer);
  }
}

function endCall(outer: string | null): void {
  const read = firstRead;
  firstRead = outer;
  if (read === null) return;
  const remedy = "Select the fields that have data, or give the exported object a toJSON method that returns its data";
  throw withPlace(
    new ConditionError(printable(`a property reads or compares ${read} and cannot be copied. ${remedy}`)),
  );
}
