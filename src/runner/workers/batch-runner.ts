import { performance } from "node:perf_hooks";
import { type BatchResult, type CampaignPlan, joinBatches } from "../../engine/harness/campaign/campaign.ts";
import { endsCampaign } from "../../engine/harness/run/condition-error.ts";
import type { PatchedBug } from "../bugs/catalogue.ts";
import { type Activity, createActivity, readActivity } from "../tasks/activity.ts";
import type { BatchTask } from "../tasks/batch.ts";
import type { SharedCache } from "../tasks/shared-cache.ts";
import { WorkerDeath } from "./pool.ts";
import { secondsSince } from "./progress.ts";

/** Executes the batches of a campaign. */
export interface BatchRunner {
  /** How many batches run at once. It may grow during a campaign. */
  readonly places: number;
  /** The number of runs in each batch, or null to adapt it so that a batch takes a fraction of a second. */
  readonly batchRuns: number | null;
  /**
   * Executes the runs with these numbers, given in ascending order. Returns null if `giveUp` is aborted first.
   *
   * @param mayCutRun whether a violation may cut its run short, despite `completesRuns`
   */
  make(runs: readonly number[], giveUp: AbortSignal, mayCutRun?: boolean): Promise<BatchResult | null>;
}

export interface BatchOptions extends Pick<BatchTask, "completesRuns" | "selfCheck" | "untilMs"> {
  /**
   * Whether to stop at the first violation. The result then includes only the runs up to the lowest-numbered one with a
   * violation.
   */
  readonly bail: boolean;
  /** Whether to measure which lines and branches are executed. */
  readonly coverage?: boolean;
  /** The seeded bug to look for. Only violations that occur solely with this bug count and stop the campaign. */
  readonly bug?: PatchedBug;
  /** The time limit for one run, in seconds. A run that takes longer is stopped, together with its worker. */
  readonly runSecondsMax: number;
  /** The cache that the workers give to the suite. It must serve no other suite or variant. */
  readonly cache?: SharedCache | undefined;
  /** Called every second during an exhaustive search, with its run number and its number of states. */
  readonly onStates?: (run: number, states: number) => void;
  /** Called every second during a batch, with the name of its current attempt. That of a usual generated run is empty. */
  readonly onActivity?: (attempt: Activity) => void;
}

/** How long a search may go without a new state once its time is up. */
const OVERTIME_SECONDS = 10;

/** The part of a task runner that batches need. */
export interface BatchPool {
  readonly workers: number;
  run(kind: "batch", task: BatchTask, signal: AbortSignal): Promise<BatchResult>;
}

/** Executes batches in this process. */
export class LocalBatchRunner implements BatchRunner {
  readonly batchRuns: number | null;
  readonly #pool: BatchPool;
  readonly #plan: CampaignPlan;
  readonly #options: BatchOptions;

  constructor(pool: BatchPool, plan: CampaignPlan, options: BatchOptions) {
    this.#pool = pool;
    this.#plan = plan;
    this.batchRuns = plan.verification === undefined ? null : 1;
    this.#options = options;
  }

  get places(): number {
    return this.#pool.workers;
  }

  /** Executes a batch of runs in a worker. If one run kills the worker, the other runs of the batch are repeated. */
  async make(runs: readonly number[], giveUp: AbortSignal, mayCutRun = false): Promise<BatchResult | null> {
    if (runs.length === 0) return joinBatches([]);
    const { bail, completesRuns, selfCheck, bug, untilMs, cache } = this.#options;
    const progress = new SharedArrayBuffer(12);
    const current = new Int32Array(progress).fill(-1);
    const task = {
      suite: this.#plan.suite,
      plan: this.#plan,
      runs,
      stopAtViolation: bail,
      completesRuns: completesRuns && !mayCutRun,
      selfCheck,
      progress,
      activity: createActivity(),
      cacheMemory: cache?.memory,
      bug,
      untilMs,
    };
    const watch = watchRuns(current, task.activity, this.#options, giveUp);
    try {
      return await this.#pool.run("batch", task, watch.signal).finally(watch.stop);
    } catch (error) {
      if (!(error instanceof WorkerDeath)) throw error;
      cache?.close();
      if (giveUp.aborted) return null;
      const at = Math.max(0, runs.indexOf(Atomics.load(current, 0)));
      const death = internalErrorResult(runs[at]!, `the worker died: ${error.message}`, error.name);
      const before = await this.make(runs.slice(0, at), giveUp, mayCutRun);
      if (before === null || (bail && before.violations.length > 0)) return before;
      if (death.faults.some(endsCampaign)) return joinBatches([before, death]);
      const after = await this.make(runs.slice(at + 1), giveUp, mayCutRun);
      return after === null ? null : joinBatches([before, death, after]);
    }
  }
}

/**
 * Creates a watchdog whose signal aborts when the current run takes longer than `runSecondsMax`, or when the whole
 * campaign gives up.
 */
function watchRuns(
  current: Int32Array,
  activity: SharedArrayBuffer,
  { runSecondsMax, untilMs = Number.POSITIVE_INFINITY, onStates, onActivity }: BatchOptions,
  giveUp: AbortSignal,
) {
  const controller = new AbortController();
  const onGiveUp = () => controller.abort("interrupted");
  giveUp.addEventListener("abort", onGiveUp, { once: true });
  let seen = "";
  let since = performance.now();
  const check = () => {
    const run = Atomics.load(current, 0);
    const states = Atomics.load(current, 1);
    // A search may take any time, as long as it finds new states or reports another step.
    const progress = `${run} ${states} ${Atomics.load(current, 2)}`;
    if (progress !== seen) since = performance.now();
    seen = progress;
    if (states >= 0) onStates?.(run, states);
    const attempt = readActivity(activity);
    onActivity?.(attempt);
    const secondsMax = states >= 0 && Date.now() > untilMs ? Math.min(runSecondsMax, OVERTIME_SECONDS) : runSecondsMax;
    if (run < 0 || secondsSince(since) <= secondsMax) return;
    const stuck = `the search found no new state for ${secondsMax} s; a step or a condition probably never returns`;
    const late = `the run took longer than ${secondsMax} s (--run-timeout)${attempt.verbose === "" ? "" : `, at ${attempt.verbose}`}`;
    controller.abort(states >= 0 ? stuck : late);
  };
  const timer = setInterval(check, Math.min(1000, runSecondsMax * 250));
  const stop = () => {
    clearInterval(timer);
    giveUp.removeEventListener("abort", onGiveUp);
  };
  return { signal: controller.signal, stop };
}

/** Returns the batch result for a run that could not be executed because of an internal error. */
export function internalErrorResult(run: number, message: string, errorName = "Error"): BatchResult {
  return { ...joinBatches([]), faults: [{ run, message, errorName }] };
}
