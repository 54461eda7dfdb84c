import process from "node:process";
import { setFlagsFromString } from "node:v8";

const TICKS = { usual: 3, delayed: 40 } as const;

let current: number = TICKS.usual;

/**
 * Says whether V8 waits longer before it optimizes a function. The models of a cluster have thousands of functions that
 * are only warm, and compiling them takes a quarter of the CPU time of a campaign's first minute. Raft has a few hot
 * ones, and loses a third if they are optimized late. Only the V8 of Node.js 20 has this flag.
 */
export function setOptimizationDelayed(isDelayed: boolean): void {
  const ticks = isDelayed ? TICKS.delayed : TICKS.usual;
  if (ticks === current || !process.versions.v8.startsWith("11.3.")) return;
  current = ticks;
  setFlagsFromString(`--ticks-before-optimization=${ticks}`);
}
