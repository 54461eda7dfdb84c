import { workerData } from "node:worker_threads";
import { enterScope } from "../../engine/simulator/scope/index.ts";
import type { ThreadCoverage } from "../coverage/meter.ts";
import type { CoverageSettings } from "../coverage/settings.ts";
import type { ShortAttempts } from "../coverage/short-attempts.ts";
import { PatchedSuites } from "../loader/patched-suites.ts";
import { claimThread } from "../story/inspector.ts";
import { ViolationAttributor } from "../tasks/attribution.ts";
import type { BatchTask } from "../tasks/batch.ts";
import { type CallTask, performTask, type SuiteTasks, type TaskKind, type Tasks } from "../tasks/tasks.ts";
import type { PoolOptions } from "./pool.ts";
import { FEW_RUNS, setOptimizationDelayed, tuneV8For } from "./v8-flags.ts";

export type WorkerData = Required<Pick<PoolOptions, "suites" | "findings">> & {
  readonly real?: PoolOptions["real"];
  readonly coverage?: CoverageSettings;
};

const { suites, real, findings } = workerData as WorkerData;
const patchedSuites = new PatchedSuites(suites, real);
claimThread();
// The thread runs nothing else, so it never leaves the scope.
enterScope();

/** Performs a task. The first task with a suite loads it. */
async function performInWorker(kind: TaskKind, input: Tasks[TaskKind]["input"]): Promise<unknown> {
  if (kind === "call") {
    const { module, name, argument } = input as CallTask;
    return (await import(module))[name](argument);
  }
  if (kind === "loadingHits" || kind === "measuredBatch") throw new Error("this worker does not measure coverage");
  const task = input as SuiteTasks[typeof kind]["input"];
  if (kind === "batch")
    tuneV8For(await patchedSuites.suite(task.suite), (task as BatchTask).plan.verification !== undefined);
  if (kind !== "load")
    setOptimizationDelayed(kind === "scenario" || (kind === "batch" && (task as BatchTask).plan.runs <= FEW_RUNS));
  const known = (task as Partial<WorkerData>).findings ?? findings;
  return performTask(kind, new ViolationAttributor(patchedSuites, task.suite, known, task.bug ?? null), task);
}

/**
 * Performs a worker task, and also returns its coverage hits if `meter`, which measures this thread's code coverage, is
 * given. Only the runs of a campaign and of its corpus (saved failures and named scenarios) are measured.
 */
export async function performAndMeasure(kind: TaskKind, input: Tasks[TaskKind]["input"], meter?: ThreadCoverage) {
  if (meter !== undefined && kind !== "call") {
    const task = input as Tasks[typeof kind]["input"];
    await meter.begin(() => patchedSuites.suite(task.suite));
    if (kind === "loadingHits") return { output: meter.loadingHits };
    if (kind === "measuredBatch") {
      const { measuringAttempts } = await import("../coverage/short-attempts.ts");
      const short: ShortAttempts[] = [];
      const batch = await performTask("batch", new MeasuringAttributor(task.suite, meter), {
        ...(task as BatchTask),
        wrap: (strategy) => measuringAttempts(strategy, meter, short),
      });
      return { output: { batch, short }, hits: meter.end() };
    }
    if ((kind === "batch" || kind === "scenario") && task.bug === undefined) {
      const output = await performTask<keyof SuiteTasks>(kind, new MeasuringAttributor(task.suite, meter), task);
      return { output, hits: meter.end() };
    }
  }
  return { output: await performInWorker(kind, input) };
}

/**
 * Finds the origin of a violation by rerunning its scenario with the fixes of known findings, and keeps those reruns
 * out of the code coverage. They would otherwise count, because a suite with fixes shares most of its modules with the
 * original.
 */
class MeasuringAttributor extends ViolationAttributor {
  readonly #meter: ThreadCoverage;

  constructor(suite: string, meter: ThreadCoverage) {
    super(patchedSuites, suite, findings, null);
    this.#meter = meter;
  }

  override async suite(): ReturnType<ViolationAttributor["suite"]> {
    return this.#meter.watch(await super.suite());
  }

  override async generator(): ReturnType<ViolationAttributor["generator"]> {
    const suite = await super.suite();
    return (work) => this.#meter.uncounted(() => work(suite));
  }

  override edition(...given: Parameters<ViolationAttributor["edition"]>): ReturnType<ViolationAttributor["edition"]> {
    return this.#meter.skip(() => super.edition(...given));
  }

  override attribute(
    ...found: Parameters<ViolationAttributor["attribute"]>
  ): ReturnType<ViolationAttributor["attribute"]> {
    return this.#meter.skip(() => super.attribute(...found));
  }
}
