/** Validates the results of a machine's functions. A problem is a phrase that follows the description of the call. */
import { didYouMean } from "../../engine/narration/nearest.ts";
import { joinNames } from "../../engine/narration/text.ts";
import { show } from "./places.ts";

type Fields = Readonly<Record<string, unknown>>;

/** The names that effects may refer to. */
export interface Addresses {
  readonly processes: ReadonlySet<string>;
  /** The ids of all requests that the machine has received, in any run. */
  readonly requests: ReadonlySet<unknown>;
}

const KINDS = ["send", "persist", "setTimer", "cancelTimer", "reply", "note"];

export const RETURNS_PROMISE = "returns a promise, but a machine must be synchronous";

/**
 * Returns the problem with the result of a boot or a step, apart from its single effects, or null.
 *
 * @param before the state before the step. A machine that never has a state may omit the field
 */
export function stepProblem(result: unknown, before: unknown): string | null {
  if (typeof result !== "object" || result === null) return `returns ${show(result)}, not { state, effects }`;
  if (!Array.isArray((result as Fields)["effects"]))
    return result instanceof Promise ? RETURNS_PROMISE : `returns ${show(result)}, which has no list of effects`;
  if ((result as Fields)["state"] === undefined && before !== undefined && !("state" in result))
    return "returns no state";
  return null;
}

/** Returns the problem with an effect, or null. */
export function effectProblem(value: unknown, { processes, requests }: Addresses, hasDisk: boolean): string | null {
  if (typeof value !== "object" || value === null) return `has the effect ${show(value)}, which is not an object`;
  const effect = value as Fields;
  switch (effect["kind"]) {
    case "send":
      if (!processes.has(effect["to"] as string)) return receiverProblem(effect["to"], [...processes]);
      return effect["message"] !== undefined || "message" in effect ? null : lacks(effect, "message");
    case "persist":
      if (!hasDisk) return "writes a record, but its machine has no disk";
      return effect["record"] !== undefined || "record" in effect ? null : lacks(effect, "record");
    case "setTimer":
      return effect["name"] === undefined ? lacks(effect, "name") : rangeProblem(effect);
    case "cancelTimer":
    case "note":
      return effect["name"] === undefined ? lacks(effect, "name") : null;
    case "reply":
      return requests.has(effect["id"]) ? null : `replies to the id ${show(effect["id"])}, which no request has had`;
    default: {
      const hint = didYouMean(String(effect["kind"]), KINDS) || `. The kinds are ${KINDS.join(", ")}`;
      return `has an effect of the unknown kind ${show(effect["kind"])}${hint}`;
    }
  }
}

function lacks(effect: Fields, field: string): string {
  return `has the effect ${show(effect)}, which lacks the field ${field}`;
}

function receiverProblem(to: unknown, processes: readonly string[]): string {
  const hint = didYouMean(String(to), processes) || `. The processes are ${joinNames(processes)}`;
  return `sends to ${show(to)}, which is not ${typeof to === "string" ? "a process" : "a string"}${hint}`;
}

function rangeProblem({ name, minUs, maxUs }: Fields): string | null {
  const areNumbers = typeof minUs === "number" && typeof maxUs === "number";
  // A timer that is set to Infinity never fires, but no duration can be drawn from an infinite range.
  if (areNumbers && minUs >= 0 && (minUs === maxUs || (minUs < maxUs && Number.isFinite(maxUs)))) return null;
  const range = `minUs ${show(minUs)} and maxUs ${show(maxUs)}`;
  return `sets the timer ${show(name)} with ${range}: expected finite numbers with 0 <= minUs <= maxUs`;
}
