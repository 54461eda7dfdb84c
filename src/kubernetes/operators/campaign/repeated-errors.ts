/** Finds the reconcile errors that an operator keeps logging after the faults have ended. */

import type { Micros } from "../../../../models/kernel/index.ts";
import { normalizeMessage } from "../../../engine/harness/run/cause.ts";
import { BoundedMap } from "../../../engine/simulator/bounded-map.ts";

export interface RepeatedError {
  /** The error without its names and numbers. */
  readonly cause: string;
  readonly text: string;
  /** The write whose refusal by the API server the error quotes, or null if it quotes none. */
  readonly write: string | null;
  /** The times at which the error was logged since the end of the last fault. */
  readonly timesUs: Micros[];
}

const REPEATS_MIN = 5;
/** How long an error must go on. With controller-runtime's backoff, the 15th attempt comes after 82 s. */
export const LASTING_US = 60_000_000;
/** How much later than a doubling backoff predicts the next attempt may come. */
const SLACK_US = 2_000_000;
const REFUSALS_MAX = 20;

export class RepeatedErrors {
  /** The writes of the latest refusals, by the message of the API server. */
  readonly #refusals = new BoundedMap<string, string>(REFUSALS_MAX);
  readonly #errors = new Map<string, RepeatedError>();
  #faultsEndUs: Micros = 0;

  onFault(endUs: Micros): void {
    this.#faultsEndUs = Math.max(this.#faultsEndUs, endUs);
    this.#errors.clear();
  }

  onRefusal(write: string, message: string): void {
    this.#refusals.renew(message, write);
  }

  onLogged(text: string, atUs: Micros): void {
    if (atUs < this.#faultsEndUs) return;
    const plain = text.replaceAll('\\"', '"');
    const [message, write = null] = [...this.#refusals].find(([one]) => plain.includes(one)) ?? [];
    const cause = normalizeMessage(message ?? text);
    // The message of a refusal names its object, which keeps the single errors of different objects apart.
    const error = this.#errors.getOrInsert(message ?? cause, { cause, text, write, timesUs: [] });
    // An operator may log one error in several places.
    if (error.timesUs.at(-1) !== atUs) error.timesUs.push(atUs);
  }

  /** Returns the errors that were repeated for at least this long. */
  lasting(us: Micros): readonly RepeatedError[] {
    return [...this.#errors.values()].filter((error) => error.timesUs.length >= REPEATS_MIN && spanOf(error) >= us);
  }

  /** Whether a repeated refusal has not lasted long yet, but its next attempt may still come. */
  isUndecided(nowUs: Micros): boolean {
    const mayGoOn = (error: RepeatedError) => nowUs - error.timesUs.at(-1)! < 2 * spanOf(error) + SLACK_US;
    return this.lasting(0).some((error) => error.write !== null && spanOf(error) < LASTING_US && mayGoOn(error));
  }
}

export function describeRepeats(error: RepeatedError): string {
  return `${error.timesUs.length} times in ${Math.round(spanOf(error) / 1_000_000)} s`;
}

function spanOf({ timesUs }: RepeatedError): Micros {
  return timesUs.at(-1)! - timesUs[0]!;
}
