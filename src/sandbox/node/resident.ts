import type { ProcessId } from "../../../models/kernel/index.ts";
import { bundled } from "./bundle.ts";
import { realmOf } from "./machine.ts";
import { runToRest } from "./standalone.ts";

/** A program that takes long to start, such as the engine of a database. */
export interface Resident {
  readonly program: URL;
  readonly env: Readonly<Record<string, string>>;
}

/** What such a program exports, among others. */
interface Exports {
  /** Whether it has to start again before the next process can use it. */
  isSpent?(): boolean;
}

const residents = new Map<string, Exports>();

/**
 * The exports of a program that stays in a worker from one run to the next. Each of them has to behave as if it had just
 * started: one worker and two must see the same runs.
 *
 * @param user the process that uses it. Each one has its own
 */
export function residentOf(user: ProcessId, { program, env }: Resident): unknown {
  const key = JSON.stringify([user, program, env]);
  const known = residents.get(key);
  if (known !== undefined && !known.isSpent?.()) return known;
  residents.delete(key);
  const config = { program: bundled(program, "/").file, root: "/", env, stepLimitMs: Number.POSITIVE_INFINITY };
  const { printed, state } = runToRest(config, 60_000);
  if (state.exitCode !== null) throw new Error(`${program.pathname} does not start: ${printed}`);
  const made = realmOf(state).exports as Exports;
  residents.set(key, made);
  return made;
}
