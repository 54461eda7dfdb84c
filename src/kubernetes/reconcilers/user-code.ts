/** Calls the user's functions, and refuses those whose results a run could not repeat. */
import { isAssertionError } from "../../api/conditions.ts";
import { contractError, currentPlace, placeIn } from "../../api/contract/places.ts";
import { EXTREMES, traps, withOtherValues, withTraps } from "../../api/contract/traps.ts";
import { callWatched, EndlessCall, RAISE_LIMIT } from "../../api/contract/watched-calls.ts";
import { stateJson } from "../../engine/narration/state-changes.ts";
import { printable } from "../../engine/narration/text.ts";

const INSTEAD_OF_TIMER = "To wait, a reconciler returns { requeueAfter: milliseconds }";
const INSTEAD_OF_FETCH = "Put a fake of that service in the option services, and call it through context.services";

export const INSTEAD_OF_WAITING = `${INSTEAD_OF_TIMER}. For another service, put a fake in the option services`;

const BUGS = ["TypeError", "ReferenceError", "RangeError", "SyntaxError"];

/** Whether an error comes from the language, and not from a `throw` that the code has meant. */
export function isBug(error: unknown): error is Error {
  return BUGS.includes((error as Error | null)?.name ?? "");
}

/** Whether an error of a reconcile is a violation, and not a reason to retry its key. */
export function isException(error: unknown): error is Error {
  return isBug(error) || isAssertionError(error);
}

export function refusal(message: string, place: string | null = null): Error {
  return contractError(printable(message), place);
}

/**
 * Calls `work`, which runs a function of the user, with traps on timers, `fetch`, real time and randomness.
 *
 * @param subject names the function in messages
 * @param isSame whether two results are equal
 * @throws ContractError if the function defers work, or if its result depends on real time or randomness
 */
export function callTrapped<R>(subject: string, work: () => R, isSame: (one: R, other: R) => boolean): R {
  return withTraps(() => {
    traps.wasRead = false;
    const result = callArmed(subject, work);
    // A function may read these sources only to log them.
    for (const extreme of traps.wasRead ? EXTREMES : []) {
      const { result: other, uses } = withOtherValues(extreme, () => callArmed(subject, work));
      const [use] = uses;
      if (use === undefined || isSame(result, other)) continue;
      const remedy = "A reconciler can use context.uuid() and context.now(), and a service can count its ids";
      throw refusal(`${subject} depends on ${use.source}, so no run could be repeated. ${remedy}`, use.place);
    }
    return result;
  });
}

/**
 * Like {@link callTrapped}, for a synchronous function. It calls `work` twice, to find data that is kept in a module.
 *
 * @param remedy says where such data belongs
 */
export function callPurely<R>(subject: string, remedy: string, work: () => R): R {
  const isSame = (one: R, other: R) => one === other || stateJson(one) === stateJson(other);
  const result = callTrapped(subject, work, isSame);
  const repeated = withTraps(() => callArmed(subject, work));
  if (isSame(result, repeated)) return result;
  throw hiddenState(subject, remedy);
}

export function hiddenState(subject: string, remedy: string, place: string | null = null): Error {
  const cause = "so it keeps data in a module or a closure";
  return refusal(`${subject} acted differently when it was repeated with the same inputs, ${cause}. ${remedy}`, place);
}

function callArmed<R>(subject: string, work: () => R): R {
  const { fetch } = globalThis;
  globalThis.fetch = () => {
    traps.deferred ??= { source: "fetch()", place: currentPlace() };
    throw new Error("a simulation cannot call fetch");
  };
  traps.deferred = null;
  traps.isArmed = true;
  try {
    const result = callWatched(work);
    refuseDeferred(subject);
    return result;
  } catch (error) {
    refuseDeferred(subject);
    throw error instanceof EndlessCall
      ? refusal(`${subject} does not return. ${RAISE_LIMIT}`, placeIn(error.stack))
      : error;
  } finally {
    traps.isArmed = false;
    globalThis.fetch = fetch;
  }
}

/** The trap has thrown too, but the function may have caught that error. */
function refuseDeferred(subject: string): void {
  const { deferred } = traps;
  if (deferred === null) return;
  traps.deferred = null;
  const remedy = deferred.source === "fetch()" ? INSTEAD_OF_FETCH : INSTEAD_OF_TIMER;
  throw refusal(`${subject} calls ${deferred.source}, which is not simulated. ${remedy}`, deferred.place);
}
