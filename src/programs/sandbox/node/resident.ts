import type { ProcessId } from "../../../../models/kernel/index.ts";
import { bundleProgram } from "./bundle.ts";
import { realmOfState } from "./machine.ts";
import { runUntilIdle } from "./standalone.ts";

/**
 * A program that is slow to start, such as a database engine, and so is kept alive in a worker from one run to the
 * next.
 */
export interface ResidentProgram {
  readonly program: URL;
  readonly env: Readonly<Record<string, string>>;
}

/**
 * The source of the global `$resident`, through which a simulated process uses something outside its sandbox, such as a
 * database engine. It is a program that is kept alive between runs, or a function that provides a value at each start
 * of the process.
 */
export type Resident = ResidentProgram | ((user: ProcessId) => unknown);

/**
 * The optional exports through which a resident program, one that stays alive in a worker between runs, tells the
 * loader whether it can be reused.
 */
interface Exports {
  /**
   * Returns whether this program, which normally stays alive between runs, can no longer be reused and has to be
   * restarted before the next process uses it.
   */
  isSpent?(): boolean;
}

const residents = new Map<string, Exports>();

/**
 * Returns the exports of a resident program, which stays alive in a worker from one run to the next. The exports must
 * behave as if the program had just started, so that runs do not depend on the number of workers.
 *
 * @param user the process that uses the program. Each process gets its own instance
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
