import process from "node:process";
import { setFlagsFromString } from "node:v8";
import type { Suite } from "../../engine/harness/suite.ts";

/** Optimization flags for the V8 of Node.js 20, each as a pair of the default and the value for cluster suites. */
const FLAGS = [
  ["--ticks-before-optimization=3", "--ticks-before-optimization=8"],
  ["--bytecode-size-allowance-per-tick=150", "--bytecode-size-allowance-per-tick=1200"],
  ["--max-inlined-bytecode-size=460", "--max-inlined-bytecode-size=60"],
  ["--max-inlined-bytecode-size-cumulative=920", "--max-inlined-bytecode-size-cumulative=120"],
  ["--turbo-loop-peeling", "--no-turbo-loop-peeling"],
  ["--no-turbo-force-mid-tier-regalloc", "--turbo-force-mid-tier-regalloc"],
  ["--max-valid-polymorphic-map-count=4", "--max-valid-polymorphic-map-count=10"],
] as const;

const IS_NODE_20 = process.versions.v8.startsWith("11.3.");

let current = false;

export function tuneV8For({ manifests, binaries }: Pick<Suite, "manifests" | "binaries">): void {
  // Limit optimization for cluster suites, which are the only ones that take manifests.
  setOptimizationLimited(manifests !== undefined);
  if (binaries !== undefined) limitHeapGrowth();
}

/**
 * Sets whether V8 spends less effort on optimizing each function. The cluster models have thousands of functions that
 * are only warm, and with V8's defaults, compiling them takes a quarter of the CPU time of a campaign's first minute.
 * Raft has a few hot functions, and loses a third of its speed if they are optimized late. Has an effect only in
 * Node.js 20.
 */
export function setOptimizationLimited(isLimited: boolean): void {
  if (isLimited === current || !IS_NODE_20) return;
  current = isLimited;
  for (const [usual, limited] of FLAGS) setFlagsFromString(isLimited ? limited : usual);
}

/**
 * Lets the heap grow by half between two full collections, instead of fourfold. Go programs have hundreds of megabytes
 * of code and memory beside the heap, and a worker would otherwise need more than 1 GB.
 */
function limitHeapGrowth(): void {
  setFlagsFromString("--heap-growing-percent=50");
}

/** The flags that make V8 wait longer before it optimizes a function. Unlike the others, they leave no slower code. */
const DELAYS = FLAGS.slice(0, 2);

/**
 * Says whether V8 waits longer before it optimizes. Corpus files and a few generated runs end before optimized code
 * would repay its compilation. Has an effect only in Node.js 20.
 */
export function setOptimizationDelayed(delayed: boolean): void {
  if (!IS_NODE_20) return;
  // The flags belong to the process, so another thread may have changed them since the last call.
  for (const [usual, late] of DELAYS) setFlagsFromString(delayed || current ? late : usual);
}
