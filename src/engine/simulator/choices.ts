/** The choices that a user's machine makes within a step or a boot. */
import type { ProcessId } from "../../../models/kernel/index.ts";

/**
 * Decides a choice among `count` values, and returns the index of one.
 *
 * @param position the number of earlier choices in the same step
 */
export type Picker = (process: ProcessId, count: number, position: number) => number;

export interface Picked {
  readonly index: number;
  readonly value: unknown;
}

const PICKED = Symbol.for("seatrial.picked");

/** Returns the choices that were made for an input, or for the clock reading of a boot. */
export function pickedFor(input: object | undefined): readonly Picked[] {
  return (input as { readonly [PICKED]?: readonly Picked[] } | undefined)?.[PICKED] ?? [];
}

/** Keeps a choice in a hidden field of the input, so that audits and stories can repeat the step. */
export function recordPick(input: object, picked: Picked): void {
  Object.defineProperty(input, PICKED, { value: [...pickedFor(input), picked], configurable: true });
}
