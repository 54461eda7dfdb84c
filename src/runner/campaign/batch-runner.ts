import { performance } from "node:perf_hooks";
import { type BatchResult, type CampaignPlan, emptyTotals, joinBatches } from "../../harness/campaign.ts";
import type { PatchedBug } from "../tasks/judge.ts";
import { WorkerDeath, type WorkerPool } from "../workers/pool.ts";

/** Who makes the runs of a campaign. */
export interface BatchRunner {
  /** How many batches it makes at once. It may grow during a campaign. */
  readonly places: number;
  /** The number of runs in each batch; null: as many as take a moment. */
  readonly batchRuns: number | null;
  /** Makes some runs, which are in ascending order. Returns null if `giveUp` comes first. */
  make(runs: readonly number[], giveUp: AbortSignal): Promise<BatchResult | null>;
}

/** How runs are made and checked. */
export interface BatchOptions {
  /** Stop at the first violation. Only the runs up to the lowest one with a violation then count. */
  readonly bail: boolean;
  readonly selfCheck: boolean;
  /** Count which lines and branches run. */
  readonly coverage?: boolean;
  /** The seeded bug to look for. Only violations that need it count and stop the campaign. */
  readonly bug?: PatchedBug;
  /** A run that takes longer is stopped, together with its worker. */
  readonly runSecondsMax: number;
}

/** Makes runs in the worker threads of this process. */
export class LocalBatchRunner implements BatchRunner {
  readonly batchRuns = null;
  readonly #pool: WorkerPool;
  readonly #plan: CampaignPlan;
  readonly #making: BatchOptions;

  constructor(pool: WorkerPool, plan: CampaignPlan, making: BatchOptions) {
    this.#pool = pool;
    this.#plan = plan;
    this.#making = making;
  }

  get places(): number {
    return this.#pool.workers;
  }

  /** If a run kills its worker, the others are made again. */
  async make(runs: readonly number[], giveUp: AbortSignal): Promise<BatchResult | null> {
    if (runs.length === 0) return NOTHING;
    const made = await this.#try(runs, giveUp);
    if (!("killer" in made)) return made;
    if (giveUp.aborted) return null;
    const at = Math.max(0, runs.indexOf(made.killer));
    const fault = internalErrorResult(runs[at]!, `the worker died: ${made.message}`);
    const before = await this.make(runs.slice(0, at), giveUp);
    if (before === null || (this.#making.bail && before.violations.length > 0)) return before;
    const after = await this.make(runs.slice(at + 1), giveUp);
    return after === null ? null : joinBatches([before, fault, after]);
  }

  async #try(
    runs: readonly number[],
    giveUp: AbortSignal,
  ): Promise<BatchResult | { readonly killer: number; readonly message: string }> {
    const { bail, selfCheck, bug } = this.#making;
    const progress = new SharedArrayBuffer(4);
    const current = new Int32Array(progress).fill(-1);
    const watch = this.#watch(current, giveUp);
    try {
      const how = { stopAtViolation: bail, selfCheck, progress, ...(bug === undefined ? {} : { bug }) };
      return await this.#pool.run("batch", { suite: this.#plan.suite, plan: this.#plan, runs, ...how }, watch.signal);
    } catch (error) {
      if (!(error instanceof WorkerDeath)) throw error;
      return { killer: Atomics.load(current, 0), message: error.message };
    } finally {
      watch.stop();
    }
  }

  /** A signal that aborts when one run takes too long, or when the whole campaign gives up. */
  #watch(current: Int32Array, giveUp: AbortSignal): { readonly signal: AbortSignal; stop(): void } {
    const { runSecondsMax } = this.#making;
    const controller = new AbortController();
    const onGiveUp = () => controller.abort("interrupted");
    giveUp.addEventListener("abort", onGiveUp, { once: true });
    let seen = -1;
    let since = performance.now();
    const timer = setInterval(
      () => {
        const run = Atomics.load(current, 0);
        if (run !== seen) since = performance.now();
        seen = run;
        const seconds = (performance.now() - since) / 1000;
        if (run >= 0 && seconds > runSecondsMax) controller.abort(`the run took longer than ${runSecondsMax} s`);
      },
      Math.min(1000, runSecondsMax * 250),
    );
    const stop = () => {
      clearInterval(timer);
      giveUp.removeEventListener("abort", onGiveUp);
    };
    return { signal: controller.signal, stop };
  }
}

const NOTHING: BatchResult = { hashes: [], sums: emptyTotals(), violations: [], known: [], unknown: [], faults: [] };

/** The result of a run that could not be made. */
export function internalErrorResult(run: number, message: string): BatchResult {
  return { ...NOTHING, faults: [{ run, message }] };
}
