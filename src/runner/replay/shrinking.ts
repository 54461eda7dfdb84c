/** Shrinks a counterexample on all workers, with progress and a time limit. */

import { performance } from "node:perf_hooks";
import type { Violation } from "../../engine/harness/run/run.ts";
import { SHRINK_BUDGET } from "../../engine/harness/shrinking/shrink.ts";
import { NO_OUTCOME, type Trial, type TrialOutcome } from "../../engine/harness/shrinking/shrink-trial.ts";
import { type Counterexample, Shrinker, type TrialList } from "../../engine/harness/shrinking/shrinker.ts";
import type { AnySuite } from "../../engine/harness/suite/suite.ts";
import { formatCount, pluralize } from "../../engine/narration/numbers.ts";
import { HIDDEN } from "../../engine/narration/redactor.ts";
import { formatSeconds } from "../../engine/reporters/format.ts";
import type { FinishedViolation } from "../scenarios/failure-files.ts";
import { outsidePromiseJobs } from "../scenarios/outside-promises.ts";
import { timeLimit } from "../tasks/abort.ts";
import type { FinishTask, TaskRunner } from "../tasks/tasks.ts";
import { type Progress, secondsSince } from "../workers/progress.ts";
import { countActions } from "./report.ts";

/** The default time limit of shrinking. */
const SHRINK_SECONDS = 120;

/** Shrinking that ends sooner does not repay the start of more workers. */
const WIDEN_SECONDS = 2;

/** The number of whole runs that may follow the search. They verify the result, audit it, and record it for its file. */
const FINAL_RUNS = 3;

/** How long the verification may go on after the time limit: a share of that limit, but at least some seconds. */
const OVERTIME = { share: 0.5, secondsMin: 5 };

/** How often a running trial is checked against the time limit. */
const CHECK_MS = 200;

export interface ShrinkControl {
  /** The suite as this thread has loaded it. It proposes simpler scenarios, and runs none. */
  readonly suite: AnySuite;
  /** The run that has found the violation. */
  readonly found: { readonly violation: Violation; readonly events: number };
  readonly secondsMax?: number | undefined;
  /** The time limit of one trial. */
  readonly runSecondsMax: number;
  /** Ends shrinking with the best result so far. */
  readonly signal: AbortSignal;
  readonly progress: Pick<Progress, "update">;
}

/** Returns the time limit of shrinking: the given one, or the default of the suite. */
export function shrinkSecondsOf(suite: AnySuite, given: number | undefined): number {
  return given ?? suite.slowShrinking?.secondsMax ?? SHRINK_SECONDS;
}

/** Computes what the failure file of a violation needs. With `control`, shrinking uses all workers. */
export async function finishViolation(
  pool: TaskRunner,
  task: FinishTask,
  control?: ShrinkControl,
): Promise<FinishedViolation> {
  if (!task.shrink || control === undefined) return pool.run("finish", task);
  const { suite, signal, progress } = control;
  const secondsMax = shrinkSecondsOf(suite, control.secondsMax);
  const started = performance.now();
  const found = await unredacted(pool, task, control.found);
  const shrinker = new Shrinker(suite, found, task.budget ?? SHRINK_BUDGET, true);
  let stoppedBy = null as "time" | "interrupt" | null;
  const isOver = () => secondsSince(started) > secondsMax + Math.max(OVERTIME.secondsMin, OVERTIME.share * secondsMax);
  const goesOn = ({ isVerifying }: TrialList) => {
    const seconds = secondsSince(started);
    // The final runs are part of the time, but the search gets at least half of it.
    const finalSeconds = (FINAL_RUNS * found.events * seconds) / Math.max(1, shrinker.events);
    const isLate = seconds > secondsMax - Math.min(finalSeconds, secondsMax / 2);
    if (!shrinker.exhausted && (signal.aborted || isLate)) {
      stoppedBy = signal.aborted ? "interrupt" : "time";
      shrinker.stop();
    }
    progress.update(describe(shrinker, found, isVerifying ? null : secondsMax - seconds));
    return isVerifying ? !isOver() : !shrinker.exhausted;
  };
  const run = (trial: Trial, cancelled: SharedArrayBuffer) => runOnWorker(pool, task, trial, cancelled, control);
  const width = () => (secondsSince(started) > WIDEN_SECONDS ? pool.widen?.() : undefined) ?? pool.workers;
  for (const search of shrinker.searches()) {
    const isDone = await runSearch(suite, search, { run, width, goesOn });
    if (isDone || !search.isVerifying) continue;
    // The result is the last scenario that was verified.
    stoppedBy ??= "time";
    break;
  }
  const { proven, executions, events, exhausted } = shrinker;
  const finished = await pool.run("finish", {
    ...task,
    scenario: proven.scenario,
    shrink: false,
    result: proven.result,
  });
  const seconds = secondsSince(started);
  return { ...finished, shrinking: { executions, events, seconds, exhausted, ...(stoppedBy && { stoppedBy }) } };
}

/** Trials compare explanations as runs give them, so a redacted one is fetched again. It is never printed. */
async function unredacted(pool: TaskRunner, task: FinishTask, found: ShrinkControl["found"]): Promise<Counterexample> {
  const { violation, events } = found;
  const isRedacted = violation.explanation.includes(HIDDEN);
  return { scenario: task.scenario, events, violation: isRedacted ? await pool.run("violation", task) : violation };
}

interface Lanes {
  run(trial: Trial, cancelled: SharedArrayBuffer): Promise<TrialOutcome>;
  /** The number of trials to run at once. */
  width(): number;
  goesOn(search: TrialList): boolean;
}

/**
 * Runs several trials at once, but takes their outcomes in order, and cancels those after the first that fails. So the
 * number of workers changes only the time. Returns false if the search was ended early, with its running trials.
 */
async function runSearch(suite: AnySuite, search: TrialList, { run, width, goesOn }: Lanes): Promise<boolean> {
  const trials = search.trials[Symbol.iterator]();
  const cancelled = new SharedArrayBuffer(4);
  const running: { readonly trial: Trial; readonly outcome: Promise<TrialOutcome> }[] = [];
  const cancel = () => Atomics.store(new Int32Array(cancelled), 0, 1);
  const timer = setInterval(() => goesOn(search) || cancel(), CHECK_MS);
  try {
    while (goesOn(search)) {
      while (running.length < width()) {
        const { done, value: trial } = await outsidePromiseJobs(suite, () => trials.next());
        if (done === true) break;
        const outcome = run(trial, cancelled);
        // The error of a cancelled trial does not matter. That of any other is thrown below.
        outcome.catch(() => {});
        running.push({ trial, outcome });
      }
      const next = running.shift();
      if (next === undefined) return true;
      const outcome = await next.outcome;
      if (outcome.result === null && !goesOn(search)) break;
      if (search.take(next.trial, outcome)) return true;
    }
    return false;
  } finally {
    clearInterval(timer);
    cancel();
  }
}

/** Runs a trial. A candidate that hangs or kills its worker does not count as failing. */
async function runOnWorker(
  pool: TaskRunner,
  { suite, bug }: FinishTask,
  trial: Trial,
  cancelled: SharedArrayBuffer,
  { runSecondsMax }: ShrinkControl,
): Promise<TrialOutcome> {
  // The search for another cause repeats the run with many fixes, so the limit of one run does not apply to it.
  const limit = timeLimit(trial.otherCauses === "all" ? Number.POSITIVE_INFINITY : runSecondsMax);
  try {
    return await pool.run("trial", { suite, bug, ...trial, cancelled }, limit);
  } catch (error) {
    if ((error as Error).name !== "WorkerDeath") throw error;
    return NO_OUTCOME;
  }
}

/** @param secondsLeft null while the result is verified */
function describe({ best, executions }: Shrinker, found: Counterexample, secondsLeft: number | null): string {
  const actions = `${countActions(best.scenario)} of ${formatCount(countActions(found.scenario))} faults and operations left`;
  const state = secondsLeft === null ? "verifying" : `at most ${formatSeconds(Math.max(0, secondsLeft))} more`;
  return `${actions}, ${pluralize(executions, "execution")}, ${state}`;
}
