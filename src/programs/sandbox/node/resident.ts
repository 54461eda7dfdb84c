import type { ProcessId } from "../../../../models/kernel/index.ts";
import { bundleProgram } from "./bundle.ts";
import { realmOfState } from "./machine.ts";
import { runUntilIdle } from "./standalone.ts";

/** A program that takes long to start, such as the engine of a database. */
export interface ResidentProgram {
  readonly program: URL;
  readonly env: Readonly<Record<string, string>>;
}

/** Such a program, or a function that gives a process something from outside the sandbox at each of its starts. */
export type Resident = ResidentProgram | ((user: ProcessId) => unknown);

/** The exports of such a program that matter here. */
interface Exports {
  /** Whether it has to start again before the next process can use it. */
  isSpent?(): boolean;
}

const residents = new Map<string, Exports>();

/**
 * The exports of a program that stays in a worker from one run to the next. Each of them has to behave as if it had
 * just started: one worker and two must see the same runs.
 *
 * @param user the process that uses it. Each one has its own
 */
export function loadResident(user: ProcessId, resident: Resident): unknown {
  if (typeof resident === "function") return resident(user);
  const { program, env } = resident;
  const key = JSON.stringify([user, program, env]);
  const known = residents.get(key);
  if (known !== undefined && !known.isSpent?.()) return known;
  residents.delete(key);
  const config = { program: bundleProgram(program, "/").file, root: "/", env, stepLimitMs: Number.POSITIVE_INFINITY };
  const { printed, state } = runUntilIdle(config, 60_000);
  if (state.exitCode !== null) throw new Error(`${program.pathname} does not start: ${printed}`);
  const made = realmOfState(state).exports as Exports;
  residents.set(key, made);
  return made;
}
