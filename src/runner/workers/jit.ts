import process from "node:process";
import { setFlagsFromString } from "node:v8";

/**
 * Makes V8 wait longer before it optimizes a function. The models have thousands of functions that are only warm, and
 * that meet new shapes of objects for a long time. By default, compiling them again and again takes a quarter of the
 * CPU time of a campaign's first minute. Only the V8 of Node.js 20 has this flag.
 */
export function delayOptimization(): void {
  if (process.versions.v8.startsWith("11.3.")) setFlagsFromString("--ticks-before-optimization=40");
}
