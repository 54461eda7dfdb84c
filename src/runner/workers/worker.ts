import { workerData } from "node:worker_threads";
import { Editions } from "../../loader/patched-suites.ts";
import type { FileHits } from "../../sandbox/node/counters.ts";
import type { OrdealsTask } from "../../tools/outages/experiment-tasks.ts";
import type { Meter } from "../coverage/meter.ts";
import type { CoverageSettings } from "../coverage/settings.ts";
import { Judge, type PatchedFinding } from "../tasks/judge.ts";
import { perform, type SuiteTasks, type TaskKind, type Tasks } from "../tasks/tasks.ts";

export interface WorkerData {
  /** The user's own modules of suites. */
  readonly suites: readonly string[];
  /** Known findings: a violation that they explain does not count as one. */
  readonly findings: readonly PatchedFinding[];
  /** Left out: coverage is not measured. */
  readonly coverage?: CoverageSettings;
}

const { suites, findings } = workerData as WorkerData;
const editions = new Editions(suites);

/** Performs a task. The first task with a suite loads it. */
export async function performInWorker(kind: TaskKind, input: Tasks[TaskKind]["input"]): Promise<unknown> {
  if (kind === "ordeals")
    return (await import("../../tools/outages/experiment-tasks.ts")).takeShare(input as OrdealsTask);
  const task = input as SuiteTasks[typeof kind]["input"];
  return perform(kind, new Judge(editions, task.suite, findings, task.bug ?? null), task);
}

/** Performs a task in a worker that measures coverage. Only runs of a campaign and of its corpus have hits. */
export async function performAndMeasure(
  kind: TaskKind,
  input: Tasks[TaskKind]["input"],
  meter: Meter,
): Promise<{ readonly output: unknown; readonly hits?: readonly FileHits[] }> {
  if (kind === "ordeals") return { output: await performInWorker(kind, input) };
  const task = input as SuiteTasks[typeof kind]["input"];
  await meter.begin(() => editions.suite(task.suite));
  if ((kind !== "batch" && kind !== "scenario") || task.bug !== undefined)
    return { output: await performInWorker(kind, input) };
  const output = await perform<keyof SuiteTasks>(kind, new MeasuringJudge(task.suite, meter), task);
  return { output, hits: meter.end() };
}

/** A judge whose own runs do not count: an edition with fixes shares most of its modules with the suite. */
class MeasuringJudge extends Judge {
  readonly #meter: Meter;

  constructor(suite: string, meter: Meter) {
    super(editions, suite, findings, null);
    this.#meter = meter;
  }

  override async suite(): ReturnType<Judge["suite"]> {
    return this.#meter.watch(await super.suite());
  }

  override judge(...found: Parameters<Judge["judge"]>): ReturnType<Judge["judge"]> {
    return this.#meter.skip(() => super.judge(...found));
  }
}
