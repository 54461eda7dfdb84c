/**
 * Learns in which roles a process acts on a request. A walk has only a few requests, and would spend most of them on
 * followers, or before there is a leader.
 */
import type { ProcessId } from "../../../models/kernel/index.ts";
import { fieldOf } from "../simulator/collections.ts";
import { mix } from "./frontier.ts";
import { hashOf, WORD } from "./shapes.ts";

/** For each role, how readily a process in it acts on a request, from 0 to 1. */
export type Readiness = ReadonlyMap<number, number>;

const ROLES_MAX = 1000;

export class Receivers {
  readonly #roles = new Map<number, { asked: number; acted: number }>();

  /** @param hasActed whether the process has changed its state or sent a message */
  record(role: number, hasActed: boolean): void {
    const counts = this.#roles.get(role) ?? { asked: 1, acted: 1 };
    if (this.#roles.size < ROLES_MAX) this.#roles.set(role, counts);
    counts.asked++;
    if (hasActed) counts.acted++;
  }

  /** Returns the present estimate, relative to the readiest role. It stays as it is, so that a walk can be repeated. */
  readiness(): Readiness {
    const shares = Array.from(this.#roles, ([role, { asked, acted }]) => [role, acted / asked] as const);
    const highest = Math.max(...shares.map(([, share]) => share));
    return new Map(shares.map(([role, share]) => [role, share / highest]));
  }
}

/** Returns a hash of the fields of a state that are null, have a word such as "leader", or name the process itself. */
export function roleOf(id: ProcessId, state: unknown, depth = 2): number {
  if (typeof state === "string") return state === id ? 1 : WORD.test(state) ? hashOf(state) : 0;
  if (state === null) return 2;
  if (depth === 0 || state?.constructor !== Object) return 0;
  let role = 0;
  for (const key in state) {
    const part = roleOf(id, fieldOf(state, key), depth - 1);
    if (part !== 0) role = mix(role ^ hashOf(key), part);
  }
  return role >> 2;
}
