import type { AnySuite } from "./suite.ts";

/** The global keys of the registry, which is shared by all copies of this module that a process may have loaded. */
const KEY = Symbol.for("seatrial.simulations");
const PLACES = Symbol.for("seatrial.places");
const LOADS = Symbol.for("seatrial.loads");

const shared = globalThis as { [KEY]?: AnySuite[]; [PLACES]?: WeakMap<AnySuite, Place>; [LOADS]?: number };

/** The position of a call of `simulate`. */
export interface Place {
  readonly file: string;
  readonly line: number;
}

/** Remembers a simulation, so that the command line finds it in the file that defines it. */
export function registerSimulation(suite: AnySuite, place?: Place): void {
  shared[KEY] ??= [];
  shared[KEY].push(suite);
  shared[PLACES] ??= new WeakMap();
  if (place !== undefined) shared[PLACES].set(suite, place);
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

export function placeOfSimulation(suite: AnySuite): Place | undefined {
  return shared[PLACES]?.get(suite);
}

/** Calls `load`, which imports a user's module in order to take its simulations. */
export async function whileLoading<T>(load: () => Promise<T>): Promise<T> {
  shared[LOADS] = (shared[LOADS] ?? 0) + 1;
  try {
    return await load();
  } finally {
    shared[LOADS]--;
  }
}

/** Says whether seatrial is importing a user's module in this thread, or has done so. */
export function loadingState(): "notStarted" | "loading" | "done" {
  if (shared[LOADS] === undefined) return "notStarted";
  return shared[LOADS] > 0 ? "loading" : "done";
}
