import { performance } from "node:perf_hooks";
import { confirmViolation, runAudited } from "../../engine/harness/audit.ts";
import { type RunBatchOptions, runBatch, runComponents } from "../../engine/harness/batch.ts";
import {
  addNotes,
  type BatchResult,
  type CampaignPlan,
  describeError,
  emptyTotals,
  type FoundViolation,
  joinBatches,
  type KnownRun,
  scenarioOf,
} from "../../engine/harness/campaign.ts";
import type { Outcome } from "../../engine/harness/comparison.ts";
import { componentScenariosAfter } from "../../engine/harness/component-runs.ts";
import { errorNameOf, TaskError } from "../../engine/harness/condition-error.ts";
import { eventHashes, type Failure } from "../../engine/harness/failure.ts";
import { runRemainingWalks } from "../../engine/harness/remaining-walks.ts";
import { type RunResult, runScenario, type Violation } from "../../engine/harness/run.ts";
import type { Scenario } from "../../engine/harness/scenario.ts";
import { type IsSameCause, SHRINK_BUDGET, type ShrinkBudget, shrink } from "../../engine/harness/shrink.ts";
import { runTrial, type Trial, type TrialOutcome } from "../../engine/harness/shrink-trial.ts";
import { withoutSideSearches } from "../../engine/harness/side-searches.ts";
import { worldsAfter } from "../../engine/harness/small-worlds.ts";
import type { AnySuite } from "../../engine/harness/suite.ts";
import { walkStepsAfter } from "../../engine/harness/walk-budget.ts";
import { hashTexts } from "../../engine/simulator/hash.ts";
import { firstDifference, renderLine, type TraceLine, TraceRecorder } from "../../engine/simulator/trace.ts";
import type { FileHits } from "../../instrumentation/counters.ts";
import { outsidePromiseJobs } from "../outside-promises.ts";
import { type PatchedBug, ViolationAttributor } from "./attribution.ts";
import { compareOutputs, isKill, runMutant, runOriginal } from "./mutant.ts";
import { recordForPage } from "./recorded.ts";
import { redactBatch, redactCounterexample, redactError, redactorFor, redactResult } from "./redaction.ts";
import { replayScenario, streamTrace } from "./replay.ts";

export interface SuiteTask {
  readonly suite: string;
  /** The seeded bug to apply to the models. */
  readonly bug?: PatchedBug | undefined;
}

export interface BatchTask extends SuiteTask {
  readonly plan: CampaignPlan;
  readonly runs: readonly number[];
  readonly stopAtViolation: boolean;
  /** Whether to run each scenario twice, and report those whose two runs differ. */
  readonly selfCheck: boolean;
  /** Shared 32-bit integers that the worker sets: its current run, the states of its search, and a count of its walks. */
  readonly progress: SharedArrayBuffer;
  /** The time at which walks and exhaustive searches stop, in milliseconds since 1970. */
  readonly untilMs?: number | undefined;
}

export interface ScenarioTask extends SuiteTask {
  readonly scenario: Scenario;
}

/** A task that prepares the failure file for a violating scenario, and optionally shrinks it. */
export interface FinishTask extends ScenarioTask {
  readonly shrink: boolean;
  /** The limits of shrinking. Default: {@link SHRINK_BUDGET}. */
  readonly budget?: ShrinkBudget;
  /** The result of the scenario's run, if it is known. */
  readonly result?: RunResult | undefined;
}

export interface TrialTask extends SuiteTask, Trial {
  /** A shared 32-bit integer that is set once the outcome is no longer needed. */
  readonly cancelled: SharedArrayBuffer;
}

/**
 * The data for a failure file that can only be computed by running the scenario again, such as the result of shrinking.
 */
export interface FinishedViolation {
  readonly scenario: Scenario;
  readonly violation: Violation;
  readonly hash: string;
  readonly events: number;
  readonly eventHashes: string;
  /** The cost of shrinking; null if the violation was not shrunk. */
  readonly shrinking: Failure["shrinking"];
}

/**
 * The implementation of each task that needs a suite. No output may contain the value of a Secret, because outputs go
 * into logs, reports and pages. The exceptions are `trial` and `violation`, whose outputs only the shrinker reads.
 */
const PERFORMERS = {
  load: (suite: AnySuite, _task: SuiteTask) => suite.engines ?? null,
  batch: async (suite: AnySuite, task: BatchTask, attributor: ViolationAttributor) =>
    redactBatch(suite, task.plan, await runBatchTask(suite, task, attributor)),
  /** With `selfCheck`, runs the scenario twice, and throws an error that names the first difference. */
  scenario: (suite: AnySuite, { scenario, selfCheck }: ScenarioTask & { readonly selfCheck?: boolean }) => {
    const result = runAudited(suite, scenario);
    if (selfCheck && runScenario(suite, scenario).hash !== result.hash) throw new Error(difference(suite, scenario));
    return result.verdict.kind === "holds" ? result : redactResult(result, redactorFor(suite, scenario));
  },
  /** Runs the scenario with fixes of known findings. Returns the ids of those that explain its violation, or null. */
  explain: async (_suite: AnySuite, task: ScenarioTask & { violation: Violation }, attributor: ViolationAttributor) => {
    const attribution = await attributor.attribute(task.scenario, task.violation);
    return attribution.kind === "known" ? attribution.findings : null;
  },
  /** Runs a scenario for a comparison. With `isExplained`, also tries the fixes of known findings. */
  outcome: async (
    suite: AnySuite,
    { scenario, isExplained }: ScenarioTask & { readonly isExplained: boolean },
    attributor: ViolationAttributor,
  ): Promise<Outcome> => {
    const result = runScenario(suite, scenario);
    const { verdict, hash } =
      result.verdict.kind === "holds" ? result : redactResult(result, redactorFor(suite, scenario));
    if (verdict.kind === "holds") return verdict;
    if (verdict.kind === "unknown") return { kind: "undecided", reason: verdict.reason };
    const isKnown = isExplained && (await attributor.attribute(scenario, verdict.violation)).kind === "known";
    const { property, explanation } = verdict.violation;
    return { kind: isKnown ? "known" : "violated", hash, property, explanation };
  },
  remainingWalks: async (
    suite: AnySuite,
    { plan, run }: SuiteTask & { readonly plan: CampaignPlan; readonly run: number },
    attributor: ViolationAttributor,
  ) => redactBatch(suite, plan, await attribute(runRemainingWalks(suite, plan, run), attributor, () => {})),
  afterFixes: async (
    suite: AnySuite,
    { scenario, violation }: ScenarioTask & { violation: Violation },
    attributor: ViolationAttributor,
  ) => {
    const other = await attributor.violationAfterFixes(scenario, violation);
    return other && redactCounterexample(suite, { scenario, violation: other }).violation;
  },
  generate: (suite: AnySuite, task: SuiteTask & { readonly plan: CampaignPlan; readonly run: number }) =>
    scenarioOf(suite, task.plan, task.run),
  retell: replayScenario,
  stream: streamTrace,
  record: (suite: AnySuite, { scenario }: ScenarioTask) => recordForPage(suite, scenario),
  finish: async (suite: AnySuite, task: FinishTask, attributor: ViolationAttributor) =>
    redactCounterexample(suite, await finish(suite, task, attributor)),
  trial: performTrial,
  violation: (suite: AnySuite, { scenario }: ScenarioTask) => violationIn(runScenario(suite, scenario)),
  runMutant,
  runOriginal,
  isKill,
  compareOutputs,
};

export type SuiteTasks = {
  readonly [K in keyof typeof PERFORMERS]: {
    readonly input: Parameters<(typeof PERFORMERS)[K]>[1];
    readonly output: Awaited<ReturnType<(typeof PERFORMERS)[K]>>;
  };
};

/** A call of a function that a module exports. */
export interface CallTask {
  /** The URL of the module. */
  readonly module: string;
  readonly name: string;
  readonly argument: unknown;
}

/** The input and output types of each worker task. All of them can be passed by structured clone. */
export interface Tasks extends SuiteTasks {
  /** Work that needs no suite, such as a share of the experiments of `check`. */
  readonly call: { readonly input: CallTask; readonly output: unknown };
  /** In a worker that measures coverage: the code that ran while it loaded the suite. */
  readonly loadingHits: { readonly input: SuiteTask; readonly output: readonly FileHits[] };
}

export type TaskKind = keyof Tasks;

/** Executes tasks, either in a pool of worker threads or in this thread. */
export interface TaskRunner {
  /** How many tasks run at once. */
  readonly workers: number;
  /** Allows the workers that were not worth starting so far. Returns the new number of tasks that run at once. */
  widen?(): number;
  /** Waits until all workers have loaded the suite. */
  load(suite: string): Promise<void>;
  /**
   * Runs a task and returns its output.
   *
   * @throws Error with the text of `describeError` if the task throws
   */
  run<K extends keyof SuiteTasks>(kind: K, input: Tasks[K]["input"], signal?: AbortSignal): Promise<Tasks[K]["output"]>;
}

/**
 * Returns a task runner for a suite that exists only in this thread. It cannot stop a task, nor load the fixes of known
 * findings.
 */
export function inThisThread(suite: AnySuite): TaskRunner {
  const own = withoutSideSearches(suite);
  const attributor = new ViolationAttributor({ suite: async () => own }, suite.name, [], null);
  return {
    workers: 1,
    load: async () => {},
    run: (kind, input) =>
      performTask(kind, attributor, input).catch((error) =>
        Promise.reject(new TaskError(describeError(error), errorNameOf(error))),
      ),
  };
}

export async function performTask<K extends keyof SuiteTasks>(
  kind: K,
  attributor: ViolationAttributor,
  input: SuiteTasks[K]["input"],
): Promise<SuiteTasks[K]["output"]> {
  const suite = await attributor.suite();
  try {
    return (await outsidePromiseJobs(suite, () =>
      PERFORMERS[kind](suite, input as never, attributor),
    )) as SuiteTasks[K]["output"];
  } catch (error) {
    throw "scenario" in input ? redactError(error, redactorFor(suite, input.scenario)) : error;
  }
}

async function runBatchTask(suite: AnySuite, task: BatchTask, attributor: ViolationAttributor): Promise<BatchResult> {
  const { plan, runs, stopAtViolation, selfCheck, progress, untilMs = Number.POSITIVE_INFINITY } = task;
  const current = new Int32Array(progress);
  const onRun = (run: number) => void Atomics.store(current, 0, run);
  const goesOn = (states: number) => {
    Atomics.store(current, 1, states);
    return Date.now() < untilMs;
  };
  const afterWalk = () => {
    Atomics.add(current, 2, 1);
    return Date.now() < untilMs;
  };
  const searches = plan.verification && (await import("../../engine/harness/searches.ts"));
  const search: RunBatchOptions["search"] = (verification, run, base) =>
    searches!.runSearch(suite, verification, run, base, goesOn);
  const parts: BatchResult[] = [];
  // A known finding does not stop a campaign.
  const isStopped = () => stopAtViolation && parts.some(({ violations }) => violations.length > 0);
  for (let made = 0; made < runs.length && !isStopped(); ) {
    const components =
      plan.makesComponentsFirst && stopAtViolation && !selfCheck
        ? await makeComponentRuns(suite, plan, runs[made]!, attributor, onRun)
        : null;
    if (components !== null) parts.push(components);
    if (isStopped()) break;
    const last = components ? made : runs.findIndex((run, i) => i >= made && worldsAfter(suite, plan, run).length > 0);
    const next = runs.slice(made, last < 0 ? undefined : last + 1);
    const options = { onRun, stopAtViolation, search, afterWalk, omitsComponents: components !== null };
    const part = await outsidePromiseJobs(suite, () =>
      plan.verification?.worlds === undefined ? runBatch(suite, plan, next, options) : emptyRuns(next),
    );
    made += new Set([...part.hashes, ...part.faults].map(({ run }) => run)).size;
    parts.push(withRemarkOnWalks(await attribute(part, attributor, onRun), suite, plan));
    const run = runs[made - 1]!;
    for (const world of worldsAfter(suite, plan, run)) {
      if (isStopped()) break;
      onRun(run);
      const { exploreWorld } = await import("./small-worlds.ts");
      const explored = await exploreWorld({ suite, plan, run, world, attributor, goesOn, onProgress: afterWalk });
      Atomics.store(current, 1, -1);
      parts.push(explored);
    }
  }
  const result = joinBatches(parts);
  if (plan.verification?.worlds !== undefined) return withHashesOfWorlds(result);
  return selfCheck ? outsidePromiseJobs(suite, () => withSelfCheck(suite, plan, result, onRun)) : result;
}

/**
 * Makes the component runs of a generated run, up to the first violation that no known finding explains. Returns null
 * if the run has none.
 */
async function makeComponentRuns(
  suite: AnySuite,
  plan: CampaignPlan,
  run: number,
  attributor: ViolationAttributor,
  onRun: (run: number) => void,
): Promise<BatchResult | null> {
  onRun(run);
  // If the generator throws, the batch meets that error again, and reports it as one of this run.
  let left = await outsidePromiseJobs(suite, () => componentScenariosAfter(suite, plan, run)).catch(() => []);
  if (left.length === 0) return null;
  const parts: BatchResult[] = [];
  while (left.length > 0) {
    const { batch, hashes } = await outsidePromiseJobs(suite, () => runComponents(suite, left, run));
    const part = await attribute(batch, attributor, onRun);
    parts.push(part);
    left = part.violations.length + part.faults.length > 0 ? [] : left.slice(hashes.length);
  }
  return joinBatches(parts);
}

/** In `verify`, a run consists only of the search of the small world that follows it. */
function emptyRuns(runs: readonly number[]): BatchResult {
  const hashes = runs.map((run) => ({ run, hash: "" }));
  return { ...joinBatches([]), hashes, sums: { ...emptyTotals(), runs: runs.length } };
}

/** Gives each run of `verify` the hash of the size of its search. */
function withHashesOfWorlds(result: BatchResult): BatchResult {
  const hashes = result.hashes.map(({ run }) => {
    const search = result.worlds?.find((one) => one.run === run);
    return { run, hash: hashTexts([run, search?.states, search?.transitions].map(String)) };
  });
  return { ...result, hashes };
}

/** Repeats the runs of a batch, and adds an error for each that differs. */
function withSelfCheck(
  suite: AnySuite,
  plan: CampaignPlan,
  result: BatchResult,
  onRun: (run: number) => void,
): BatchResult {
  const made = result.hashes.map(({ run }) => run);
  const again = runBatch(suite, plan, made, { onRun, afterWalk: () => false });
  const repeated = new Map(again.hashes.map((one) => [one.run, one]));
  const faults = result.hashes.flatMap(({ run, hash, components }) => {
    const error = (message: string) => [{ run, message, errorName: "Error" }];
    if (repeated.get(run)?.hash !== hash) return error(difference(suite, scenarioOf(suite, plan, run)));
    if (repeated.get(run)!.components === components) return [];
    const differs = (one: Scenario) => new Set([one, one].map((same) => runScenario(suite, same).hash)).size > 1;
    const scenario = componentScenariosAfter(suite, plan, run).find(differs);
    if (scenario === undefined)
      return error("not deterministic: the component runs after this run, made twice, gave two hashes");
    return [{ run, scenario, message: `in a component run: ${difference(suite, scenario)}`, errorName: "Error" }];
  });
  return { ...result, faults: [...result.faults, ...faults] };
}

/** A known finding ends the walks after its run, as a violation does. This names that gap beside the verdict. */
function withRemarkOnWalks(batch: BatchResult, suite: AnySuite, plan: CampaignPlan): BatchResult {
  const count = batch.known.filter(({ run }) => walkStepsAfter(suite, plan, run) > 0).length;
  if (count > 0) addNotes(batch.sums, { remarks: { "a known finding has ended a group of walks early": count } });
  return batch;
}

/** Separates new violations from known findings. */
async function attribute(
  batch: BatchResult,
  attributor: ViolationAttributor,
  onRun: (run: number) => void,
): Promise<BatchResult> {
  const violations: FoundViolation[] = [];
  const known: KnownRun[] = [];
  for (const found of batch.violations) {
    onRun(found.run);
    const attribution = await attributor.attribute(found.scenario, found.violation);
    if (attribution.kind === "new" && !(await attributor.hidesBug(found.scenario, found.violation)))
      violations.push(found);
    if (attribution.kind === "known") known.push({ ...found, findings: attribution.findings });
  }
  return { ...batch, violations, known };
}

/** The maximum number of times to repeat a nondeterministic run in order to find where it differs. */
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
    // Ignore the error, because the lines before it can still be compared.
  }
  return trace.lines;
}

function violationIn({ verdict }: RunResult): Violation {
  if (verdict.kind !== "violated") throw new Error("the scenario violated a property, but not when it ran again");
  return verdict.violation;
}

async function performTrial(suite: AnySuite, task: TrialTask, attributor: ViolationAttributor): Promise<TrialOutcome> {
  const cancelled = new Int32Array(task.cancelled);
  const outcome = runTrial(suite, task, () => Atomics.load(cancelled, 0) !== 0);
  if (!outcome.fails) return outcome;
  const before = attributor.cost;
  const otherCause = await attributor.otherCauseOf(task.scenario, violationIn(outcome.result!), task.otherCauses);
  const executions = outcome.executions + attributor.cost.executions - before.executions;
  const events = outcome.events + attributor.cost.events - before.events;
  return { ...outcome, executions, events, ...(otherCause !== null && { fails: false, otherCause }) };
}

async function finish(suite: AnySuite, task: FinishTask, attributor: ViolationAttributor): Promise<FinishedViolation> {
  const { scenario } = task;
  const result = task.result ? confirmViolation(suite, scenario, task.result) : runAudited(suite, scenario);
  const { hash, events } = result;
  const violation = violationIn(result);
  if (!task.shrink)
    return { scenario, violation, hash, events, eventHashes: eventHashes(suite, scenario), shrinking: null };
  const isSameCause = await attributor.isSameCause(violation);
  return outsidePromiseJobs(suite, () => shrinkViolation(suite, scenario, task.budget, isSameCause));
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
  confirmViolation(suite, shrunk.scenario, result);
  return {
    scenario: shrunk.scenario,
    violation,
    hash: result.hash,
    events: result.events,
    eventHashes: eventHashes(suite, shrunk.scenario),
    shrinking: { executions, events, seconds, exhausted },
  };
}
