import process from "node:process";
import { loadedSandbox } from "../../engine/harness/suite/sandbox.ts";
import type { Suite } from "../../engine/harness/suite/suite.ts";
import { setV8Flag } from "../../os/own-process.mjs";

/**
 * Flags for the V8 of Node.js 20. A row has the default, the value for cluster suites and Node programs, and that for
 * protocols: Raft, the store and users' machines.
 */
const NODE_20_FLAGS = [
  ["--bytecode-size-allowance-per-tick=150", "--bytecode-size-allowance-per-tick=1200", null],
  // Never change `--max-inlined-bytecode-size` here. The background compiler reads it twice for one call, and aborts the
  // process if the function no longer fits.
  [
    "--max-inlined-bytecode-size-cumulative=920",
    "--max-inlined-bytecode-size-cumulative=120",
    "--max-inlined-bytecode-size-cumulative=200",
  ],
  ["--turbo-loop-peeling", "--no-turbo-loop-peeling", "--no-turbo-loop-peeling"],
  ["--no-turbo-force-mid-tier-regalloc", "--turbo-force-mid-tier-regalloc", "--turbo-force-mid-tier-regalloc"],
  // A run is short, but its objects may outlive one collection. V8 then allocates those of all later runs in the old
  // generation, where they keep their runs alive until a full collection.
  ["--allocation-site-pretenuring", null, "--no-allocation-site-pretenuring"],
] as const;

/** The same for Node.js 22 to 26. */
const LATER_FLAGS = [
  ["--invocation-count-for-turbofan=3000", "--invocation-count-for-turbofan=30000", null],
  ["--invocation-count-for-maglev=400", "--invocation-count-for-maglev=3000", null],
] as const;

const IS_NODE_20 = process.versions.v8.startsWith("11.3.");
const V8_MAJOR = Number.parseInt(process.versions.v8, 10);

/** The flags of this V8. An unknown version gets none, because V8 prints an error for a flag that it lacks. */
const FLAGS = IS_NODE_20 ? NODE_20_FLAGS : V8_MAJOR >= 12 && V8_MAJOR <= 14 ? LATER_FLAGS : [];

/** The columns of {@link FLAGS}. Null in a column stands for the default. */
const COLUMN = { usual: 0, cluster: 1, protocol: 2 } as const;

let current: keyof typeof COLUMN = "usual";

/** @param isExhaustive whether the suite is explored exhaustively. That search is a few hot loops, and needs the defaults */
export function tuneV8For(
  suite: Pick<Suite, "basedOn" | "manifests" | "binaries" | "isAudited">,
  isExhaustive = false,
): void {
  const { basedOn, manifests, binaries, isAudited } = suite;
  const isProtocol = basedOn === "raft" || basedOn === "store" || (isAudited === true && !isExhaustive);
  // Each start of a Node program has a new realm, which cannot use the optimized code of earlier ones.
  const hasRealms = !isProtocol && binaries === undefined && Boolean(loadedSandbox()?.listMainFiles().length);
  // Cluster suites are the only ones that take manifests.
  setFlags(manifests !== undefined || hasRealms ? "cluster" : isProtocol ? "protocol" : "usual");
  if (binaries !== undefined) limitHeapGrowth(50);
  else if (manifests !== undefined) limitHeapGrowth(30);
}

/**
 * Sets whether V8 spends less effort on optimizing each function. The cluster models have thousands of functions that
 * are only warm, and with V8's defaults, compiling them takes a quarter of the CPU time of a campaign's first minute.
 * Raft has a few hot functions, and loses a third of its speed if they are optimized late, so its suites only compile
 * them in smaller units.
 */
export function setOptimizationLimited(isLimited: boolean): void {
  setFlags(isLimited ? "cluster" : "usual");
}

function setFlags(column: keyof typeof COLUMN): void {
  if (column === current) return;
  current = column;
  for (const row of FLAGS) setV8Flag(row[COLUMN[column]] ?? row[COLUMN.usual]);
}

/**
 * Lets the heap grow by this percentage between two full collections, instead of fourfold. Go programs have hundreds of
 * megabytes of code and memory beside the heap, and a worker would otherwise need more than 1 GB. The runs of a cluster
 * would leave three times as much garbage in the heap as the worker has in use.
 */
function limitHeapGrowth(percent: number): void {
  setV8Flag(`--heap-growing-percent=${percent}`);
}

/** The flags that decide when V8 optimizes a function. Unlike the others, they leave no slower code. */
const DELAYS = IS_NODE_20 ? FLAGS.slice(0, 1) : FLAGS;

/**
 * Says whether V8 waits longer before it optimizes. Corpus files and a few generated runs end before optimized code
 * would repay its compilation.
 */
export function setOptimizationDelayed(delayed: boolean): void {
  // The flags belong to the process, so another thread may have changed them since the last call.
  for (const [usual, late] of DELAYS) setV8Flag(delayed || current === "cluster" ? late! : usual);
  if (!delayed && IS_NODE_20) setV8Flag(BUDGET.usual);
}

/** A campaign of at most this many runs is too short to gain from early optimization. */
export const FEW_RUNS = 20;

/** How much bytecode a function executes before Node.js 20 considers optimizing it. */
const BUDGET = {
  usual: "--interrupt-budget=67584",
  start: "--interrupt-budget=250000",
  late: "--interrupt-budget=1000000",
};

/**
 * Delays optimization from the start of a short campaign, until longer work such as shrinking begins. Node.js 20 would
 * spend a tenth of such a campaign on optimizing code that is hardly needed again, like its module loader.
 *
 * @param runs the number of runs, or undefined if it is that of the profile
 */
export function tuneV8ForRuns(runs: number | undefined, profile?: string): void {
  if (!IS_NODE_20) return;
  if (runs === undefined && profile === "start") setV8Flag(BUDGET.start);
  else if (runs !== undefined && runs <= FEW_RUNS) setV8Flag(BUDGET.late);
}
