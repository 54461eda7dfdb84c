import { setMaxListeners } from "node:events";
import { performance } from "node:perf_hooks";
import {
  BatchCollector,
  type BatchResult,
  type CampaignPlan,
  joinBatches,
  runCount,
  runNumbersOf,
} from "../../engine/harness/campaign/campaign.ts";
import { endsCampaign, isConditionError } from "../../engine/harness/run/condition-error.ts";
import { finishViolation, type ShrinkControl } from "../replay/shrinking.ts";
import type { FinishedViolation } from "../scenarios/failure-files.ts";
import type { FinishTask, TaskRunner } from "../tasks/tasks.ts";
import { type BatchOptions, type BatchRunner, LocalBatchRunner } from "../workers/batch-runner.ts";
import { secondsSince } from "../workers/progress.ts";
import { runSearches } from "./searches.ts";

/** Why a campaign has fewer runs than planned. */
export type StopReason = "interrupt" | "time" | "bail";

/** Options that stop a campaign or check its runs, but never change what a run does. */
export interface CampaignOptions extends BatchOptions {
  /** The campaign's time limit in seconds, after which no further runs start. The first batch always starts. */
  readonly secondsMax: number;
  /** Returns the part of `secondsMax` that the caller needs for the results so far. */
  readonly reservedSeconds?: (tally: BatchCollector) => number;
  /** The signal that is aborted when the user interrupts the command. */
  readonly signal: AbortSignal;
  readonly screen?: Screen | undefined;
  readonly interleaved?: InterleavedWork;
  /** Called whenever all runs so far have ended. Returns the number of further runs to make. */
  readonly furtherRuns?: (tally: BatchCollector) => Promise<number>;
  /** Called for each batch when it is done. */
  readonly onBatch?: (batch: BatchResult, tally: BatchCollector) => void;
}

/**
 * Resolves when all batches with lower run numbers have ended, together with their screening and interleaved work. A
 * decision that depends on earlier ones waits for this, so that it does not depend on the speed of the workers.
 */
export type BatchTurn = Promise<void>;

/** Decides which violations count, before the campaign sees them. */
export interface Screen {
  /** Whether the first violation of a batch counts. Call it only once the batch has its turn. */
  isNew(batch: BatchResult): Promise<boolean>;
  /** Returns a batch without the violations that do not count, and records those. */
  screenBatch(batch: BatchResult, turn: BatchTurn): Promise<BatchResult>;
}

/** Other work that alternates with the first runs of a campaign. */
export interface InterleavedWork {
  /** The number of runs that are followed by such work. */
  readonly runs: number;
  /** Does the work that follows these runs. Returns whether it has found a violation. */
  make(runs: readonly number[], turn: BatchTurn): Promise<boolean>;
}

export interface CampaignOutcome {
  /** If a violation has stopped the campaign: the last run that counts. */
  readonly lastRun?: number;
  readonly tally: BatchCollector;
  readonly stoppedBy: StopReason | null;
}

/** The backend that executes generated runs and shrinking: this process, or a queue. */
export interface CampaignBackend {
  /** The peak number of threads that have worked at once. Set only if they are not threads of this process. */
  readonly threads?: number;
  campaign(plan: CampaignPlan, options: CampaignOptions): Promise<CampaignOutcome>;
  /** Shrinks a violation, and computes what its failure file needs. */
  finish(task: FinishTask, control?: ShrinkControl): Promise<FinishedViolation>;
}

export function localBackend(pool: TaskRunner): CampaignBackend {
  return {
    campaign: (plan, options) => runCampaign(new LocalBatchRunner(pool, plan, options), plan, options),
    finish: (task, control) => finishViolation(pool, task, control),
  };
}

/** How long a batch should take: short enough to show progress, and to stop soon after an interrupt. */
const BATCH_SECONDS = 0.3;
const BATCH_RUNS_MAX = 500;
/** How long to wait for the current batches after an interrupt. */
const GRACE_SECONDS = 3;

/** Divides the runs of a plan into batches, and collects their results. */
export async function runCampaign(
  runner: BatchRunner,
  plan: CampaignPlan,
  options: CampaignOptions,
): Promise<CampaignOutcome> {
  if (plan.verification !== undefined) return runSearches(runner, plan.verification, options);
  const { signal, bail, secondsMax, reservedSeconds, onBatch, interleaved, furtherRuns } = options;
  let count = runCount(plan);
  const started = performance.now();
  const tally = new BatchCollector({ causesOnly: true });
  /** The results of all batches. Kept only with `bail`, which may have to discard the runs after a violation. */
  const batches: BatchResult[] = [];
  let stoppedBy = null as StopReason | null;
  /** The number of lanes, each of which executes one batch at a time. */
  let lanes = runner.places;
  let next = 0;
  let batchRuns = 1;
  let nextTurn: BatchTurn = Promise.resolve();
  let lastRun = Number.POSITIVE_INFINITY;
  const stopAfter = (run: number) => {
    lastRun = Math.min(lastRun, run);
    stoppedBy ??= "bail";
  };

  const giveUp = new AbortController();
  // Lift the listener limit: each running batch adds a listener, and Node.js warns above ten.
  setMaxListeners(0, giveUp.signal);
  const onInterrupt = () => {
    stoppedBy = "interrupt";
    setTimeout(() => giveUp.abort("interrupted"), GRACE_SECONDS * 1000).unref();
  };

  function takeRuns(): readonly number[] {
    const first = next;
    const left = count - next;
    const isLate = secondsSince(started) > secondsMax - (reservedSeconds?.(tally) ?? 0);
    if (first > 0 && left > 0 && isLate) stoppedBy ??= "time";
    if (stoppedBy !== null) return [];
    const fitting = first < (interleaved?.runs ?? 0) ? 1 : Math.min(batchRuns, Math.ceil(left / (2 * runner.places)));
    next += Math.min(left, runner.batchRuns ?? fitting);
    return runNumbersOf(plan, first, next - first);
  }

  async function runBatch(runs: readonly number[], turn: BatchTurn): Promise<void> {
    const batchStarted = performance.now();
    const batch = await makeScreened(runner, runs, options, giveUp.signal, turn, () => runs[0]! > lastRun);
    if (batch === null) return;
    tally.add(batch);
    if (bail) batches.push(batch);
    const failure = batch.violations[0] ?? batch.faults.find(isConditionError);
    if (bail && failure !== undefined) stopAfter(failure.run);
    // Only a campaign that cannot pass any more leaves out its remaining runs.
    if (batch.isFinal && batch.violations.length + batch.unknown.length > 0) next = count;
    if (batch.faults.some(endsCampaign)) next = count;
    onBatch?.(batch, tally);
    const fitting = Math.round((runs.length * BATCH_SECONDS) / Math.max(secondsSince(batchStarted), 0.001));
    batchRuns = Math.max(1, Math.min(fitting, batchRuns * 4, BATCH_RUNS_MAX));
    if (runs.at(-1)! < lastRun && (await interleaved?.make(runs, turn)) && bail) stopAfter(runs.at(-1)!);
  }

  /** Executes batches one after the other, and starts another lane when the runner gains capacity. */
  async function runLane(): Promise<void> {
    const more: Promise<void>[] = [];
    for (let runs = takeRuns(); runs.length > 0; runs = takeRuns()) {
      const turn = nextTurn;
      const ended = Promise.withResolvers<void>();
      nextTurn = turn.then(() => ended.promise);
      await runBatch(runs, turn).finally(ended.resolve);
      if (lanes >= runner.places) continue;
      lanes++;
      const lane = runLane();
      // Avoid an unhandled rejection. The lane's error is rethrown below.
      lane.catch(() => {});
      more.push(lane);
    }
    await Promise.all(more);
  }

  if (signal.aborted) onInterrupt();
  else signal.addEventListener("abort", onInterrupt, { once: true });
  while (next < count && stoppedBy === null) {
    await Promise.all(Array.from({ length: lanes }, runLane));
    if (stoppedBy === null) count += (await furtherRuns?.(tally)) ?? 0;
  }
  signal.removeEventListener("abort", onInterrupt);
  if (stoppedBy !== "bail") return { tally, stoppedBy };
  // Only the runs up to the first violation count, so that the result does not depend on the number of workers.
  const upToFirst = new BatchCollector({ causesOnly: true });
  for (const batch of batches) if (lowestRun(batch) <= lastRun) upToFirst.add(batch);
  return { tally: upToFirst, stoppedBy, lastRun };
}

/**
 * Executes a batch. With `bail`, goes on after each violation that the campaign's `screen` removes.
 *
 * @param isDiscarded returns whether an earlier run has stopped the campaign
 */
async function makeScreened(
  runner: BatchRunner,
  runs: readonly number[],
  { screen, bail }: CampaignOptions,
  giveUp: AbortSignal,
  turn: BatchTurn,
  isDiscarded: () => boolean,
): Promise<BatchResult | null> {
  if (screen === undefined) return runner.make(runs, giveUp);
  const parts: BatchResult[] = [];
  for (let left = runs; left.length > 0;) {
    // A new violation needs none of the later attempts of its run. After any other, the batch is made again with them.
    let made = await runner.make(left, giveUp, bail);
    if (bail && made !== null && made.violations.length > 0) {
      await turn;
      if (isDiscarded()) return null;
      if (!(await screen.isNew(made))) made = await runner.make(left, giveUp);
    }
    if (made === null) break;
    parts.push(await screen.screenBatch(made, turn));
    if (!bail || made.violations.length === 0 || parts.at(-1)!.violations.length > 0) break;
    left = left.filter((run) => run > made.violations.at(-1)!.run);
  }
  return parts.length === 0 ? null : joinBatches(parts);
}

function lowestRun({ hashes, faults, violations }: BatchResult): number {
  // A violation in a side search may have ended the batch before its first generated run.
  return Math.min(...[...hashes, ...faults, ...violations].map(({ run }) => run));
}
