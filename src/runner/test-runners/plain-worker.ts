/**
 * A worker that loads a test's simulation as the command line does, without the aliases, mocks and setup files of a
 * test runner. Its answers count only for a run that ends there as it does in the test.
 */

import { existsSync, readFileSync, realpathSync } from "node:fs";
import process from "node:process";
import { workerData } from "node:worker_threads";
import { deepEqual } from "../../../models/kernel/equality.ts";
import type { CampaignPlan } from "../../engine/harness/campaign/campaign.ts";
import type { AttemptAddress } from "../../engine/harness/campaign/search-rows.ts";
import { runAudited } from "../../engine/harness/run/audit.ts";
import { errorNameOf, FixError } from "../../engine/harness/run/condition-error.ts";
import type { RunResult, Violation } from "../../engine/harness/run/run.ts";
import type { Scenario } from "../../engine/harness/suite/scenario.ts";
import type { AnySuite } from "../../engine/harness/suite/suite.ts";
import type { Attribution } from "../../engine/searches/attributor.ts";
import { inScope } from "../../engine/simulator/scope/index.ts";
import type { PatchedFinding } from "../bugs/known-findings.ts";
import { PatchedSuites } from "../loader/patched-suites.ts";
import { withOnlyProperties } from "../loader/suites.ts";
import { scenarioDigest } from "../scenarios/compact.ts";
import { outsidePromiseJobs } from "../scenarios/outside-promises.ts";
import { ViolationAttributor } from "../tasks/attribution.ts";
import { inThisThread } from "../tasks/tasks.ts";
import { BlockingWorker } from "../workers/blocking.ts";

import { variablesOfShell } from "./vitest-process.ts";

/** Without its mocks, a module may wait for ever while it is loaded, for example for a database. */
const LOAD_MS_MAX = 60_000;

/** A run of a test. */
export interface TestedRun {
  readonly suite: string;
  readonly scenario: Scenario;
  /** The way in which it has ended; see {@link endingOf}. */
  readonly ending: string;
  /** The ids of the only properties that it has checked. */
  readonly properties?: readonly string[] | null;
}

/** An attempt of a campaign, whose scenario a replay by seed generates again. */
export interface GeneratedRun {
  readonly plan: CampaignPlan;
  readonly run: number;
  readonly attempt?: AttemptAddress | undefined;
}

/** What the fixes of known findings say about a violation. */
export interface Explanation {
  /** The ids of the findings that explain it, or null. */
  readonly findings: readonly string[] | null;
  /** The violation that remains with the fixes, if it was asked for and is another one. */
  readonly afterFixes: Violation | null;
}

/** The error for a run that the worker does not repeat. Its message is the reason. */
export class DifferentRunError extends Error {}

export function endingOf({ hash, verdict }: RunResult): string {
  return `${hash} ${verdict.kind === "violated" ? verdict.violation.property : verdict.kind}`;
}

/** Runs a scenario. An error counts only with its name, because its message has paths that depend on the loader. */
export function runToEnding(suite: AnySuite, scenario: Scenario): TestedRun {
  try {
    return { suite: suite.name, scenario, ending: endingOf(runAudited(suite, scenario)) };
  } catch (error) {
    return { suite: suite.name, scenario, ending: errorNameOf(error) };
  }
}

/** Generates the scenario of an attempt. Returns the name of the error if that fails. */
export async function generate(suite: AnySuite, { plan, run, attempt }: GeneratedRun): Promise<Scenario | string> {
  const runner = inThisThread(suite);
  const task = { suite: suite.name, plan, run };
  const scenario = attempt ? runner.run("scenarioOfAttempt", { ...task, attempt }) : runner.run("generate", task);
  return (await scenario.catch(errorNameOf)) ?? "no scenario";
}

export function digestOf(suite: AnySuite, generated: Scenario | string): string {
  return typeof generated === "string" ? generated : scenarioDigest(suite, generated);
}

export class PlainWorker {
  readonly #modules: readonly string[];
  readonly #variables: NodeJS.ProcessEnv | undefined;
  #worker: BlockingWorker | undefined;
  /** Whether the worker could load each suite, by its name. */
  readonly #hasLoaded = new Map<string, boolean>();

  /** @param variables the environment of the worker. Defaults to that of the test */
  constructor(modules: readonly string[], variables?: NodeJS.ProcessEnv) {
    this.#modules = modules;
    this.#variables = variables;
  }

  /** Whether the worker can load the suite, and the run ends there in the same way. */
  repeats(run: TestedRun): boolean {
    return this.#ask(run.suite, endingInWorker, run) === run.ending;
  }

  /** Whether the worker generates the scenario with this digest. */
  generates(generated: GeneratedRun, digest: string): boolean {
    return this.#ask(generated.plan.suite, digestInWorker, generated) === digest;
  }

  /**
   * Runs a violating scenario with the fixes of known findings.
   *
   * @throws DifferentRunError if the worker does not repeat the run
   * @throws FixError if no finding explains the violation, but one whose fix is broken might
   */
  explain(task: ExplainTask): Explanation {
    if (!this.repeats(task))
      throw new DifferentRunError("a worker without the test's aliases and mocks does not repeat the run");
    return unlessBroken(this.#call(explainInWorker, task));
  }

  /**
   * Repeats the counterexample of a small world with the fixes of known findings. It is new if the worker does not repeat it.
   *
   * @throws FixError if no finding explains it, but one whose fix is broken might
   */
  explainWorld(task: WorldTask): Attribution {
    if (this.#ask(task.suite, loadInWorker, { suite: task.suite }) === null) return { kind: "new" };
    return unlessBroken(this.#call(explainWorldInWorker, task));
  }

  close(): void {
    this.#worker?.close();
    this.#worker = undefined;
  }

  #ask<Task>(suite: string, perform: (task: Task & InModules) => Promise<string>, task: Task): string | null {
    if (!this.#hasLoaded.has(suite))
      this.#hasLoaded.set(suite, this.#try(loadInWorker, { suite }, LOAD_MS_MAX) !== null);
    return this.#hasLoaded.get(suite) ? this.#try(perform, task) : null;
  }

  #try<Task>(perform: (task: Task & InModules) => Promise<string>, task: Task, waitMs?: number): string | null {
    // A module that asserts while it is loaded would otherwise start one worker from another, without end.
    if (workerData?.isBlocking || !this.#modules.every(existsSync)) return null;
    try {
      return this.#call(perform, task, waitMs);
    } catch {
      return null;
    }
  }

  #call<Task, Output>(perform: (task: Task & InModules) => Promise<Output>, task: Task, waitMs?: number): Output {
    const argument = { ...task, modules: this.#modules };
    // A worker cannot set its own time zone, so the process must have that of the scope while the worker runs.
    return inScope(() => {
      this.#worker ??= new BlockingWorker(this.#modules, this.#variables);
      return this.#worker.call({ module: import.meta.url, name: perform.name, argument }, waitMs) as Output;
    });
  }
}

/** Returns a worker that tries replay commands, or null if loading the modules would run the user's script or tests again. */
export function commandLineWorker(modules: readonly string[]): PlainWorker | null {
  return modules.filter(existsSync).some(runsWhenLoaded) ? null : new PlainWorker(modules, variablesOfShell());
}

function runsWhenLoaded(module: string): boolean {
  const main = process.argv[1] ?? "";
  const isMain = existsSync(main) && realpathSync(main) === realpathSync(module);
  return isMain || /["']node:test["']/.test(readFileSync(module, "utf8"));
}

interface InModules {
  readonly modules: readonly string[];
}

interface ExplainTask extends TestedRun {
  readonly violation: Violation;
  readonly findings: readonly PatchedFinding[];
  readonly wantsAfterFixes?: boolean;
}

export type WorldArguments = Parameters<ViolationAttributor["attributeInWorld"]>;

interface WorldTask {
  readonly suite: string;
  readonly world: Pick<WorldArguments[0], "name" | "bounds">;
  readonly counterexample: Pick<WorldArguments[1], "steps" | "explanation">;
  /** The result of repeating the steps of the counterexample in the test. */
  readonly repeated: string | null;
  readonly likely: readonly string[];
  readonly findings: readonly PatchedFinding[];
}

let patched: PatchedSuites | undefined;

function loaderOf({ modules, properties = null }: InModules & Pick<TestedRun, "properties">): PatchedSuites["suite"] {
  patched ??= new PatchedSuites(modules);
  return async (...variant) => withOnlyProperties(await patched!.suite(...variant), properties);
}

/** @public */
export async function loadInWorker(task: Pick<TestedRun, "suite"> & InModules): Promise<string> {
  return (await loaderOf(task)(task.suite)).name;
}

/** @public */
export async function endingInWorker(run: TestedRun & InModules): Promise<string> {
  const suite = await loaderOf(run)(run.suite);
  return (await outsidePromiseJobs(suite, () => runToEnding(suite, run.scenario))).ending;
}

/** @public */
export async function digestInWorker(generated: GeneratedRun & InModules): Promise<string> {
  const suite = await loaderOf(generated)(generated.plan.suite);
  return digestOf(suite, await generate(suite, generated));
}

/** The message of a `FixError`. A worker passes on other errors only as text. */
interface BrokenFix {
  readonly brokenFix: string;
}

function asBrokenFix(error: unknown): BrokenFix {
  if (error instanceof FixError) return { brokenFix: error.message };
  throw error;
}

function unlessBroken<Answer extends object>(answer: Answer | BrokenFix): Answer {
  if ("brokenFix" in answer) throw new FixError(answer.brokenFix);
  return answer;
}

/** @public */
export async function explainWorldInWorker(task: WorldTask & InModules): Promise<Attribution | BrokenFix> {
  const { name, bounds } = task.world;
  const suite = loaderOf(task);
  const { smallWorlds } = await suite(task.suite);
  const world = smallWorlds?.worlds.find((one) => one.name === name && deepEqual(one.bounds, bounds));
  if (world?.repeat === undefined || world.repeat(task.counterexample.steps) !== task.repeated) return { kind: "new" };
  const attributor = new ViolationAttributor({ suite }, task.suite, task.findings, null);
  return attributor.attributeInWorld(world, task.counterexample, task.likely).catch(asBrokenFix);
}

/** @public */
export async function explainInWorker(task: ExplainTask & InModules): Promise<Explanation | BrokenFix> {
  const { scenario, violation } = task;
  const attributor = new ViolationAttributor({ suite: loaderOf(task) }, task.suite, task.findings, null);
  if (task.wantsAfterFixes)
    return { findings: null, afterFixes: await attributor.violationAfterFixes(scenario, violation) };
  const explain = (found: Attribution) => ({
    findings: found.kind === "known" ? found.findings : null,
    afterFixes: null,
  });
  return attributor.attribute(scenario, violation).then(explain, asBrokenFix);
}
