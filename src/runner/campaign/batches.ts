import { setMaxListeners } from "node:events";
import { performance } from "node:perf_hooks";
import { BatchCollector, type BatchResult, type CampaignPlan, runCount, runNumbersOf } from "../../harness/campaign.ts";
import type { FinishedViolation, FinishTask } from "../tasks/tasks.ts";
import type { WorkerPool } from "../workers/pool.ts";
import { type BatchOptions, type BatchRunner, LocalBatchRunner } from "./batch-runner.ts";

/** Why a campaign made fewer runs than planned. */
export type StopReason = "interrupt" | "time" | "bail";

/** Options that stop a campaign or check its runs, but never change what a run does. */
export interface CampaignOptions extends BatchOptions {
  /** After this time, no further runs start. */
  readonly secondsMax: number;
  /** Aborted by an interrupt. */
  readonly signal: AbortSignal;
  /** Called for each batch when it is done. */
  readonly onBatch?: (batch: BatchResult, tally: BatchCollector) => void;
}

export interface CampaignOutcome {
  readonly tally: BatchCollector;
  readonly stoppedBy: StopReason | null;
}

/** Where the work of a command is done. */
export interface CampaignBackend {
  /** Makes the runs of a plan. */
  campaign(plan: CampaignPlan, options: CampaignOptions): Promise<CampaignOutcome>;
  /** Shrinks a violation, and computes what its failure file needs. */
  finish(task: FinishTask): Promise<FinishedViolation>;
}

/** Work on the threads of this process. */
export function localBackend(pool: WorkerPool): CampaignBackend {
  return {
    campaign: (plan, options) => runCampaign(new LocalBatchRunner(pool, plan, options), plan, options),
    finish: (task) => pool.run("finish", task),
  };
}

/** The number of runs of a campaign that only time limits. */
export const RUNS_UNBOUNDED = 1_000_000_000;

/** How long a batch should take: short enough to show progress, and to stop soon after an interrupt. */
const BATCH_SECONDS = 0.3;
const BATCH_RUNS_MAX = 500;
/** How long to wait for the current batches after an interrupt. */
const GRACE_SECONDS = 3;

/** Has a crew make the runs of a plan. */
export function runCampaign(crew: BatchRunner, plan: CampaignPlan, options: CampaignOptions): Promise<CampaignOutcome> {
  return new Campaign(crew, plan, options).execute();
}

class Campaign {
  readonly #crew: BatchRunner;
  readonly #plan: CampaignPlan;
  readonly #options: CampaignOptions;
  readonly #count: number;
  readonly #started = performance.now();
  #tally = new BatchCollector({ causesOnly: true });
  /** Kept only with `bail`, which may have to remove the runs after a violation. */
  readonly #batches: BatchResult[] = [];
  /** How many batches are under way. */
  #lanes: number;
  #next = 0;
  #batchRuns = 1;
  #stoppedBy: StopReason | null = null;

  constructor(crew: BatchRunner, plan: CampaignPlan, options: CampaignOptions) {
    this.#crew = crew;
    this.#lanes = crew.places;
    this.#plan = plan;
    this.#options = options;
    this.#count = runCount(plan);
  }

  async execute(): Promise<CampaignOutcome> {
    const giveUp = new AbortController();
    // Each batch under way adds a listener, and Node.js would warn from the eleventh on.
    setMaxListeners(0, giveUp.signal);
    const onInterrupt = () => {
      this.#stoppedBy = "interrupt";
      setTimeout(() => giveUp.abort("interrupted"), GRACE_SECONDS * 1000).unref();
    };
    const { signal } = this.#options;
    if (signal.aborted) onInterrupt();
    else signal.addEventListener("abort", onInterrupt, { once: true });
    await Promise.all(Array.from({ length: this.#lanes }, () => this.#work(giveUp.signal)));
    signal.removeEventListener("abort", onInterrupt);
    if (this.#stoppedBy === "bail") this.#forgetLaterRuns();
    return { tally: this.#tally, stoppedBy: this.#stoppedBy };
  }

  /** Gives one batch after the other to the crew, and more at once when it has grown. */
  async #work(giveUp: AbortSignal): Promise<void> {
    const more: Promise<void>[] = [];
    for (let runs = this.#take(); runs.length > 0; runs = this.#take()) {
      const started = performance.now();
      const batch = await this.#crew.make(runs, giveUp);
      if (batch === null) continue;
      this.#receive(batch);
      const seconds = (performance.now() - started) / 1000;
      const fitting = Math.round((runs.length * BATCH_SECONDS) / Math.max(seconds, 0.001));
      this.#batchRuns = Math.max(1, Math.min(fitting, this.#batchRuns * 4, BATCH_RUNS_MAX));
      if (this.#lanes >= this.#crew.places) continue;
      this.#lanes++;
      const lane = this.#work(giveUp);
      // Its error is thrown below.
      lane.catch(() => {});
      more.push(lane);
    }
    await Promise.all(more);
  }

  #take(): readonly number[] {
    if (this.#stoppedBy !== null) return [];
    const left = this.#count - this.#next;
    if (left > 0 && (performance.now() - this.#started) / 1000 > this.#options.secondsMax) {
      this.#stoppedBy = "time";
      return [];
    }
    const { batchRuns, places } = this.#crew;
    const first = this.#next;
    this.#next += Math.min(left, batchRuns ?? Math.min(this.#batchRuns, Math.ceil(left / (2 * places))));
    return runNumbersOf(this.#plan, first, this.#next - first);
  }

  #receive(batch: BatchResult): void {
    this.#tally.add(batch);
    if (this.#options.bail) {
      this.#batches.push(batch);
      if (batch.violations.length > 0) this.#stoppedBy ??= "bail";
    }
    this.#options.onBatch?.(batch, this.#tally);
  }

  /** Only the runs up to the first violation count, so that the result does not depend on the number of workers. */
  #forgetLaterRuns(): void {
    const first = this.#tally.violations[0]!.run;
    this.#tally = new BatchCollector({ causesOnly: true });
    for (const batch of this.#batches) if (lowestRun(batch) <= first) this.#tally.add(batch);
  }
}

function lowestRun({ hashes, faults }: BatchResult): number {
  return Math.min(...[...hashes, ...faults].map(({ run }) => run));
}
