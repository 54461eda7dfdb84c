/**
 * Wraps a pure function of one immutable object, so that it computes its result only once for each object. States and
 * stored objects share their unchanged parts, so the same part is often passed again. A result is kept for as long as
 * its argument exists, and must not be undefined.
 */
export function memoized<Argument extends object, Result extends NonNullable<unknown> | null>(
  compute: (argument: Argument) => Result,
): (argument: Argument) => Result {
  const results = new WeakMap<Argument, Result>();
  return (argument) => {
    let result = results.get(argument);
    if (result === undefined) {
      result = compute(argument);
      results.set(argument, result);
    }
    return result;
  };
}
