import { performance } from "node:perf_hooks";
import {
  type BatchResult,
  type CampaignPlan,
  type FoundViolation,
  joinBatches,
  type KnownRun,
  runBatch,
  scenarioOf,
} from "../../harness/campaign.ts";
import { eventHashes } from "../../harness/failure.ts";
import { type RunResult, runScenario, type Violation } from "../../harness/run.ts";
import type { Scenario } from "../../harness/scenario.ts";
import { type IsSameCause, SHRINK_BUDGET, type ShrinkBudget, shrink } from "../../harness/shrink.ts";
import type { AnySuite } from "../../harness/suite.ts";
import { firstDifference, renderLine, type TraceLine, TraceRecorder } from "../../simulator/trace.ts";
import type { ExperimentsTask, NumberedResult } from "../../tools/outages/experiment-tasks.ts";
import type { PackedRecording } from "../../web/recording.ts";
import type { PatchedBug, ViolationAttributor } from "./judge.ts";
import { recordForPage } from "./recorded.ts";
import { redactedViolation, redactorFor } from "./redaction.ts";
import {
  type ReplayResult,
  type ReplayTask,
  replayScenario,
  type StreamResult,
  type StreamTask,
  streamTrace,
} from "./replay.ts";

/** The part that all tasks share. */
export interface SuiteTask {
  readonly suite: string;
  /** The seeded bug to plant in the models. */
  readonly bug?: PatchedBug;
}

/** Several runs of a campaign. */
export interface BatchTask extends SuiteTask {
  readonly plan: CampaignPlan;
  readonly runs: readonly number[];
  readonly stopAtViolation: boolean;
  /** Make each run twice, and report those that differ. */
  readonly selfCheck: boolean;
  /** A 32-bit number that the worker sets to the current run. */
  readonly progress: SharedArrayBuffer;
}

/** One scenario of a suite. */
export interface ScenarioTask extends SuiteTask {
  readonly scenario: Scenario;
}

/** A scenario whose violation needs a failure file. */
export interface FinishTask extends ScenarioTask {
  readonly shrink: boolean;
  /** The limits of shrinking. Default: {@link SHRINK_BUDGET}. */
  readonly budget?: ShrinkBudget;
}

/** The contents of a failure file that need another run of the scenario. */
export interface FinishedViolation {
  readonly scenario: Scenario;
  readonly violation: Violation;
  readonly hash: string;
  readonly events: number;
  readonly eventHashes: string;
  /** The cost of shrinking; null if the violation was not shrunk. */
  readonly shrinking: {
    readonly executions: number;
    readonly events: number;
    readonly seconds: number;
    readonly exhausted: boolean;
  } | null;
}

/** The tasks of a worker, with inputs and outputs. All of them survive a structured clone. */
export interface Tasks extends SuiteTasks {
  /** Takes a share of the incidents that strike manifests. */
  readonly ordeals: { readonly input: ExperimentsTask; readonly output: readonly NumberedResult[] };
}

/** The tasks that need a suite. */
export interface SuiteTasks {
  /** Loads the suite. */
  readonly load: { readonly input: SuiteTask; readonly output: null };
  readonly batch: { readonly input: BatchTask; readonly output: BatchResult };
  /** Runs a scenario. With `selfCheck`, runs it twice, and throws an error that names the first difference. */
  readonly scenario: { readonly input: ScenarioTask & { readonly selfCheck: boolean }; readonly output: RunResult };
  /** Runs a scenario again with fixes of known findings. Returns the ids of those that explain its violation, or null. */
  readonly explain: {
    readonly input: ScenarioTask & { readonly violation: Violation };
    readonly output: readonly string[] | null;
  };
  /** Generates the scenario of one run of a campaign. */
  readonly generate: {
    readonly input: SuiteTask & { readonly plan: CampaignPlan; readonly run: number };
    readonly output: Scenario;
  };
  /** Runs a scenario and describes what happened, up to the error if it ends with one. */
  readonly retell: { readonly input: ReplayTask; readonly output: ReplayResult };
  /** Runs a scenario and sends its trace while it runs. */
  readonly stream: { readonly input: StreamTask; readonly output: StreamResult };
  /** Runs a scenario, and keeps what its page shows. */
  readonly record: { readonly input: ScenarioTask; readonly output: PackedRecording };
  /** Shrinks a violation, and computes what its failure file needs. */
  readonly finish: { readonly input: FinishTask; readonly output: FinishedViolation };
}

export type TaskKind = keyof Tasks;

/** Performs a task in this thread. */
export async function performTask<K extends keyof SuiteTasks>(
  kind: K,
  judge: ViolationAttributor,
  input: SuiteTasks[K]["input"],
): Promise<SuiteTasks[K]["output"]> {
  const suite = await judge.suite();
  const performers: {
    [P in keyof SuiteTasks]: (
      input: SuiteTasks[P]["input"],
    ) => SuiteTasks[P]["output"] | Promise<SuiteTasks[P]["output"]>;
  } = {
    load: () => null,
    batch: async (task) => redactedBatch(suite, task.plan, await batch(suite, judge, task)),
    scenario: ({ scenario, selfCheck }) => {
      const result = runScenario(suite, scenario);
      if (selfCheck && runScenario(suite, scenario).hash !== result.hash) throw new Error(difference(suite, scenario));
      const { verdict } = result;
      if (verdict.kind !== "violated") return result;
      return { ...result, verdict: { ...verdict, violation: redacted(suite, { ...verdict, scenario }).violation } };
    },
    explain: async ({ scenario, violation }) => {
      const judgement = await judge.judge(scenario, violation);
      return judgement.kind === "known" ? judgement.findings : null;
    },
    generate: ({ plan, run }) => scenarioOf(suite, plan, run),
    retell: (task) => replayScenario(suite, task),
    stream: (task) => streamTrace(suite, task),
    record: ({ scenario }) => recordForPage(suite, scenario),
    finish: async (task) => redacted(suite, await finish(suite, judge, task)),
  };
  return performers[kind](input);
}

async function batch(suite: AnySuite, judge: ViolationAttributor, task: BatchTask): Promise<BatchResult> {
  const { plan, runs, stopAtViolation, selfCheck, progress } = task;
  const current = new Int32Array(progress);
  const onRun = (run: number) => void Atomics.store(current, 0, run);
  const parts: BatchResult[] = [];
  for (let made = 0; made < runs.length; ) {
    const part = runBatch(suite, plan, runs.slice(made), { onRun, stopAtViolation });
    made += part.hashes.length + part.faults.length;
    parts.push(await judged(part, judge, onRun));
    // A known finding does not stop a campaign.
    if (stopAtViolation && parts.at(-1)!.violations.length > 0) break;
  }
  const result = joinBatches(parts);
  if (!selfCheck) return result;
  const made = result.hashes.map(({ run }) => run);
  const again = runBatch(suite, plan, made, { onRun });
  const hashOf = new Map(again.hashes.map(({ run, hash }) => [run, hash]));
  const faults = result.hashes
    .filter(({ run, hash }) => hashOf.get(run) !== hash)
    .map(({ run }) => ({ run, message: difference(suite, scenarioOf(suite, plan, run)) }));
  return { ...result, faults: [...result.faults, ...faults] };
}

/** Explanations and errors go into logs, reports and pages, so no value of a Secret leaves the worker in them. */
function redactedBatch(suite: AnySuite, plan: CampaignPlan, result: BatchResult): BatchResult {
  const faults = result.faults.map(({ run, message }) => {
    try {
      return { run, message: redactorFor(suite, scenarioOf(suite, plan, run)).text(message) };
    } catch {
      // The run failed before it began, and has seen no Secret.
      return { run, message };
    }
  });
  const violations = result.violations.map((found) => redacted(suite, found));
  return { ...result, faults, violations, known: result.known.map((found) => redacted(suite, found)) };
}

function redacted<T extends { readonly scenario: Scenario; readonly violation: Violation }>(
  suite: AnySuite,
  found: T,
): T {
  return { ...found, violation: redactedViolation(found.violation, redactorFor(suite, found.scenario)) };
}

/** Separates new violations from known findings. */
async function judged(
  batch: BatchResult,
  judge: ViolationAttributor,
  onRun: (run: number) => void,
): Promise<BatchResult> {
  if (batch.violations.length === 0) return batch;
  const violations: FoundViolation[] = [];
  const known: KnownRun[] = [];
  for (const found of batch.violations) {
    onRun(found.run);
    const judgement = await judge.judge(found.scenario, found.violation);
    if (judgement.kind === "new") violations.push(found);
    if (judgement.kind === "known") known.push({ ...found, findings: judgement.findings });
  }
  return { ...batch, violations, known };
}

/** How often to repeat a run that was not deterministic, until it differs again and shows where. */
const DIFFERENCE_TRIES = 8;

/** A message with the first difference between two runs of the same scenario. */
function difference(suite: AnySuite, scenario: Scenario): string {
  const opening = "not deterministic: the same scenario, run twice, gave two hashes";
  const first = linesOf(suite, scenario);
  for (let i = 0; i < DIFFERENCE_TRIES; i++) {
    const found = firstDifference(first, linesOf(suite, scenario));
    if (found === null) continue;
    const { left, right } = found;
    return [
      `${opening}. The first difference is event ${(left ?? right)!.event}:`,
      `  once:  ${left === undefined ? "(the run had ended)" : renderLine(left).trim()}`,
      `  again: ${right === undefined ? "(the run had ended)" : renderLine(right).trim()}`,
    ].join("\n");
  }
  return `${opening}. ${DIFFERENCE_TRIES} more runs were the same: the difference is rare, or depends on the runs before`;
}

function linesOf(suite: AnySuite, scenario: Scenario): readonly TraceLine[] {
  const trace = new TraceRecorder();
  try {
    runScenario(suite, scenario, { trace });
  } catch {
    // The lines before the error can still be compared.
  }
  return trace.lines;
}

async function finish(suite: AnySuite, judge: ViolationAttributor, input: FinishTask): Promise<FinishedViolation> {
  if (!input.shrink) {
    const { verdict, hash, events } = runScenario(suite, input.scenario);
    if (verdict.kind !== "violated") throw new Error("the scenario violated a property, but not when it ran again");
    const { scenario } = input;
    const { violation } = verdict;
    return { scenario, violation, hash, events, eventHashes: eventHashes(suite, scenario), shrinking: null };
  }
  const { verdict } = runScenario(suite, input.scenario);
  const isSameCause = verdict.kind === "violated" ? await judge.isSameCause(verdict.violation) : undefined;
  return shrinkViolation(suite, input.scenario, input.budget, isSameCause);
}

/** Shrinks a scenario that violates a property. */
export function shrinkViolation(
  suite: AnySuite,
  scenario: Scenario,
  budget: ShrinkBudget = SHRINK_BUDGET,
  isSameCause?: IsSameCause,
): FinishedViolation {
  const started = performance.now();
  const { result, violation, executions, events, exhausted, ...shrunk } = shrink(suite, scenario, budget, isSameCause);
  const seconds = (performance.now() - started) / 1000;
  return {
    scenario: shrunk.scenario,
    violation,
    hash: result.hash,
    events: result.events,
    eventHashes: eventHashes(suite, shrunk.scenario),
    shrinking: { executions, events, seconds, exhausted },
  };
}
