/** The number of times that all memos were emptied. A memo empties itself when it sees this change. */
let epoch = 0;

/** Empties all memos, so that the code which a run executes does not depend on the runs before it. */
export function forgetMemos(): void {
  epoch++;
}

/**
 * Wraps a pure function of one immutable object, so that it computes its result only once for each object. States and
 * stored objects share their unchanged parts, so the same part is often passed again. A result is kept for as long as
 * its argument exists, and must not be undefined.
 */
export function memoized<Argument extends object, Result extends NonNullable<unknown> | null>(
  compute: (argument: Argument) => Result,
): (argument: Argument) => Result {
  let results = new WeakMap<Argument, Result>();
  let seen = epoch;
  return (argument) => {
    if (seen !== epoch) {
      results = new WeakMap();
      seen = epoch;
    }
    let result = results.get(argument);
    if (result === undefined) {
      result = compute(argument);
      results.set(argument, result);
    }
    return result;
  };
}
