import type { AnySuite } from "./suite.ts";

/** The global key of the registered simulations, shared by all copies of this module that a process may have loaded. */
const KEY = Symbol.for("seatrial.simulations");

const shared = globalThis as { [KEY]?: AnySuite[] };

/** Remembers a simulation, so that the command line finds it in the file that defines it. */
export function registerSimulation(suite: AnySuite): void {
  shared[KEY] ??= [];
  shared[KEY].push(suite);
}

/** Returns and clears the simulations that were defined since the last call, in the order of their definition. */
export function takeSimulations(): readonly AnySuite[] {
  const suites = shared[KEY] ?? [];
  shared[KEY] = [];
  return suites;
}

/** Returns the names of the simulations that nobody has taken. In a test, these include all of its file. */
export function simulationNames(): readonly string[] {
  return (shared[KEY] ?? []).map(({ name }) => name);
}
