import type { Pair } from "./pair.ts";

/** The pairs for the disks of Node and Go programs. */
export const PROGRAM_DISK_PAIRS: readonly Pair[] = [];
