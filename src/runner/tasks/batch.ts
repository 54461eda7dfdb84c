/** The tasks that make the attempts of a campaign's searches. */

import { performance } from "node:perf_hooks";
import type { BatchResult, CampaignPlan } from "../../engine/harness/campaign/campaign.ts";
import type { AttemptAddress } from "../../engine/harness/campaign/search-rows.ts";
import type { Scenario } from "../../engine/harness/suite/scenario.ts";
import type { AnySuite } from "../../engine/harness/suite/suite.ts";
import { runAttributedBatch } from "../../engine/searches/batch.ts";
import { jobOf, type PipelineOptions } from "../../engine/searches/pipeline.ts";
import { searchesOf } from "../../engine/searches/strategies.ts";
import type { Job, Strategy } from "../../engine/searches/strategy.ts";
import { isCounting } from "../../instrumentation/counters.ts";
import { outsidePromiseJobs } from "../scenarios/outside-promises.ts";
import { writeActivity } from "./activity.ts";
import type { ViolationAttributor } from "./attribution.ts";
import { loadVersions } from "./change.ts";
import type { SuiteTask } from "./tasks.ts";

export interface PlanTask extends SuiteTask {
  readonly plan: CampaignPlan;
}

export interface BatchTask extends PlanTask {
  readonly runs: readonly number[];
  readonly stopAtViolation: boolean;
  /** Set if the caller may still excuse a violation, so that none may cut its own run short. */
  readonly completesRuns?: boolean | undefined;
  /** Whether to make each attempt twice, and report those that differ. */
  readonly selfCheck: boolean;
  /** Shared 32-bit integers that the worker sets: its current run, the states of its search, and a count of its steps. */
  readonly progress: SharedArrayBuffer;
  /** The memory in which the worker names its current attempt of a side search. */
  readonly activity?: SharedArrayBuffer;
  /** The memory of the campaign's shared cache. */
  readonly cacheMemory?: SharedArrayBuffer | undefined;
  /** The time at which long searches stop, in milliseconds since 1970. */
  readonly untilMs?: number | undefined;
  /** Wraps each search. Only the thread that performs the task can set it. */
  readonly wrap?: (strategy: Strategy) => Strategy;
}

/** How long a run that is slow for a known reason may go on after the time limit of its campaign. */
const SLOW_RUN_OVERTIME_MS = 15_000;

export function resumerOf(suite: AnySuite): Job["resume"] {
  return (work) => outsidePromiseJobs(suite, work);
}

export async function performBatch(
  suite: AnySuite,
  task: BatchTask,
  attributor: ViolationAttributor,
): Promise<BatchResult> {
  const { plan, runs, stopAtViolation, completesRuns, selfCheck, untilMs = Number.POSITIVE_INFINITY } = task;
  const current = new Int32Array(task.progress);
  const onRun = (run: number) => void Atomics.store(current, 0, run);
  const goesOn = (states?: number) => {
    Atomics.store(current, 1, states ?? -1);
    if (states === undefined) Atomics.add(current, 2, 1);
    return Date.now() < untilMs;
  };
  const onAttempt: PipelineOptions["onAttempt"] = (run, { isMain, noun }, index) => {
    if (task.activity === undefined) return;
    if (isMain) writeActivity(task.activity, "");
    else writeActivity(task.activity, `attempt ${index + 1} of run ${run}`, `${noun} ${index + 1} of run ${run}`);
  };
  const toleratesSlowness = (run: number, reason: string) => {
    if (task.activity !== undefined) writeActivity(task.activity, `run ${run}, which is slow because ${reason}`);
    // Two passes that stop at different events would seem to differ.
    return selfCheck || Date.now() < untilMs + SLOW_RUN_OVERTIME_MS;
  };
  const generate = await attributor.generator();
  const ofChange = plan.change && {
    versions: (await loadVersions(plan.change, attributor)).versions,
    isMeasured: isCounting(),
  };
  const hooks = { attributor, generate, onRun, goesOn, resume: resumerOf(suite), nowMs: () => performance.now() };
  const { wrap = (strategy: Strategy) => strategy } = task;
  const searches = generate((own) => searchesOf(own, plan)).map(({ strategy, row }) => ({
    strategy: wrap(strategy),
    row,
  }));
  if (task.cacheMemory !== undefined) {
    const { SharedCache } = await import("./shared-cache.ts");
    suite.useSharedCache?.(new SharedCache(task.cacheMemory));
  }
  return runAttributedBatch(
    suite,
    plan,
    runs,
    { ...hooks, ...ofChange, onAttempt, toleratesSlowness, stopAtViolation, completesRuns, selfCheck },
    searches,
  ).finally(() => suite.useSharedCache?.(null));
}

/** Returns the scenario of the attempt with an address. Returns null if there is no such attempt, or it has no scenario. */
export async function scenarioOfAttempt(
  suite: AnySuite,
  { plan, run, attempt: { search, index } }: PlanTask & { readonly run: number; readonly attempt: AttemptAddress },
  attributor: ViolationAttributor,
): Promise<Scenario | null> {
  const chosen = searchesOf(suite, plan).find(({ row }) => row.name === search && row.omitted === undefined);
  const job = jobOf(suite, plan, run, { attributor, resume: resumerOf(suite) });
  let position = 0;
  for (const attempt of chosen?.strategy.attempts(job) ?? []) {
    if (position++ < index) continue;
    if (attempt.scenario !== undefined) return attempt.scenario;
    const { scenario } = await attempt.make();
    return scenario === undefined ? null : job.resume(scenario);
  }
  return null;
}
