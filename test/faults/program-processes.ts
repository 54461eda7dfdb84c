import type { Pair } from "./pair.ts";

/** The pairs for the connections, processes and clocks of Node and Go programs. */
export const PROGRAM_PROCESS_PAIRS: readonly Pair[] = [];
