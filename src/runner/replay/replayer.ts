/** The steps of `replay`. They run in a worker, so that the command can report a run that kills its thread. */

import { EventEmitter, once } from "node:events";
import { MessageChannel } from "node:worker_threads";
import { countOf } from "../../engine/checkers/obligations.ts";
import type { AttemptAddress } from "../../engine/harness/campaign/search-rows.ts";
import { encodeVariant, realOf, type Variant } from "../../engine/harness/edits/variant.ts";
import type { RunResult, Violation } from "../../engine/harness/run/run.ts";
import type { Scenario } from "../../engine/harness/suite/scenario.ts";
import type { AnySuite } from "../../engine/harness/suite/suite.ts";
import { withDecision } from "../../engine/harness/verdict/decisions.ts";
import { printable } from "../../engine/narration/text.ts";
import type { LineFormat } from "../../engine/narration/trace-lines.ts";
import { setStatus } from "../../os/heartbeat.ts";
import { bugOfFailure, patchedBug } from "../bugs/catalogue.ts";
import { findingsForWorkers, type KnownFinding } from "../bugs/known-findings.ts";
import { suitesIn } from "../loader/suites.ts";
import { propertiesToProbe, withCounts } from "../probes/plan.ts";
import { formerPropertyOf, mustCheckInputs } from "../scenarios/corpus.ts";
import { withMissedActions } from "../scenarios/missed-actions.ts";
import { type Recheck, resultOfOtherRelease } from "../tasks/recheck.ts";
import { type ReplayResult, type ReplayTask, violationOf } from "../tasks/replay.ts";
import type { ScenarioTask, TaskRunner } from "../tasks/tasks.ts";
import { WorkerDeath, WorkerPool } from "../workers/pool.ts";
import type { Progress } from "../workers/progress.ts";
import type { CampaignRun } from "./attempts.ts";
import { ReplayCommands } from "./command.ts";
import type { Recording } from "./known-bug.ts";
import { recordedRunOf, renderReplayPage } from "./page.ts";
import type { Regression } from "./regression.ts";
import type { ReplayedRun, ReplaySource } from "./report.ts";
import { finishViolation, type ShrinkControl } from "./shrinking.ts";

/** Whether a run has killed its worker, or was stopped. */
export function hasDied({ outcome }: ReplayResult): boolean {
  return outcome.kind === "fault" && outcome.errorName === "WorkerDeath";
}

/** The user's code, as a replay names it in files and commands. */
interface NamedCode {
  /** Returns the module that defines a suite, unless that is the `implied` one. */
  moduleOf(suite: AnySuite, implied?: string): Promise<string | undefined>;
  /** The modules with which the command line repeats a run. Undefined if it may not, as in a test. */
  readonly modules?: readonly string[];
}

/** The steps of a replay that any task runner can make, also the thread of a test. */
export class ScenarioReplayer {
  readonly #pool: TaskRunner;
  readonly #code: NamedCode;
  #findings: readonly KnownFinding[] = [];
  protected readonly runSecondsMax: number;
  /** The result of shrinking, which has already verified that no known finding explains it. */
  #shrunk: Scenario | null = null;

  constructor(pool: TaskRunner, code: NamedCode, runSecondsMax = Number.POSITIVE_INFINITY) {
    this.#pool = pool;
    this.#code = code;
    this.runSecondsMax = runSecondsMax;
  }

  setFindings(findings: readonly KnownFinding[]): void {
    this.#findings = findings;
  }

  /**
   * Shrinks a scenario that has a new violation. Returns null if it has none, or if the violation is expected or a
   * known finding.
   */
  async shrink(
    source: ReplaySource,
    control: Pick<ShrinkControl, "signal" | "secondsMax"> & { readonly progress: Progress },
  ) {
    const task = taskOf(source);
    control.progress.begin("running the scenario before shrinking");
    // If the run ends with an error, the replay that follows reports it.
    const before = await this.#pool.run("scenario", task, this.timeout()).catch(() => null);
    if (before?.verdict.kind !== "violated" || source.scenario.expect?.verdict === "violated") return null;
    control.progress.begin("trying the fixes of known findings before shrinking");
    if ((await this.#explain(task, before.verdict.violation)).length > 0) return null;
    control.progress.begin("shrinking");
    const found = { violation: before.verdict.violation, events: before.events };
    const limits = { ...control, suite: source.suite, found, runSecondsMax: this.runSecondsMax };
    const after = await finishViolation(this.#pool, { ...task, shrink: true }, limits);
    const { expect: _expect, title: _title, ...scenario } = after.scenario;
    this.#shrunk = scenario;
    const failure = source.failure && { ...source.failure, traceHash: after.hash, eventHashes: after.eventHashes };
    return { source: { ...source, scenario, loaded: null, failure }, before, after };
  }

  /**
   * Runs a scenario, and finds the known findings that explain its violation. If it is a saved failure that holds now,
   * but one of its variations does not, returns the run of that variation.
   *
   * @param replayHere makes the run for a debugger, instead of the worker
   * @param onRun gets the run before the search for findings, which may take longer than the run
   */
  async run(
    source: ReplaySource,
    kept: Pick<ReplayTask, "format" | "tail" | "file" | "namesCalls">,
    replayHere?: (task: ReplayTask) => Promise<ReplayResult>,
    onRun?: (replay: ReplayResult) => void,
  ): Promise<Omit<ReplayedRun, "width" | "paint">> {
    const replayTask = replayHere ?? ((task) => this.#pool.run("retell", task, this.timeout()));
    const task = { ...taskOf(source), ...kept, recorded: source.failure?.eventHashes };
    const replay = await replayTask(task).catch((error): ReplayResult => {
      if (!(error instanceof WorkerDeath)) throw error;
      const outcome = { kind: "fault", message: `the worker died: ${error.message}`, errorName: error.name } as const;
      return { outcome, story: [], tail: [], lines: 0, leftOut: 0, changed: null, fileFault: null };
    });
    const { outcome } = replay;
    const own = outcome.kind === "ended" ? withMissedActions(source.loaded, outcome.result) : null;
    const checked = own === null || replayHere !== undefined ? null : await this.#recheck(source, own);
    if (checked?.failing) return this.run(this.#variationOf(source, checked.failing, checked), kept, undefined, onRun);
    const decided: ReplayResult =
      own === null
        ? replay
        : { ...replay, outcome: { kind: "ended", result: await this.#decide(source, checked?.result ?? own) } };
    onRun?.(decided);
    const violation = violationOf(replay.outcome);
    if (violation !== null)
      setStatus(`${printable(violation.property)} is violated; trying the fixes of known findings`);
    const known = source.scenario === this.#shrunk ? [] : await this.#explain(task, violation);
    const isUnexplained = violation !== null && task.bug === undefined && known.length === 0;
    const afterFixes = isUnexplained ? await this.#pool.run("afterFixes", { ...task, violation }) : null;
    return { ...source, retold: decided, known, afterFixes, ...(checked && { variations: checked.variations }) };
  }

  /** Judges the obligations of a run. It passes only if the user's conditions can fail. */
  async #decide(source: ReplaySource, own: RunResult): Promise<RunResult> {
    const result = source.isOfOtherRelease ? resultOfOtherRelease(own) : own;
    const ids = result.verdict.kind === "holds" ? propertiesToProbe(source.suite) : [];
    if (ids.length === 0) return withDecision(result);
    const counts = await this.#pool
      .run("probe", { ...taskOf(source), ids }, this.timeout())
      .catch(({ message }: Error) => countOf("property/probed", message.split("\n")[0]));
    return withDecision(withCounts(result, counts));
  }

  /** Runs the variations of a saved failure that holds. Returns null for any other scenario. */
  async #recheck(source: ReplaySource, result: RunResult): Promise<Recheck | null> {
    const { name: file, suite, failure, loaded, variation } = source;
    const entry = failure === null ? loaded : ({ kind: "failure", file, suite, failure } as const);
    const property = entry && formerPropertyOf(entry, result);
    if ((property === null && !mustCheckInputs(source.scenario, result)) || variation !== undefined) return null;
    setStatus("the scenario holds; trying other timings and orders");
    try {
      return await this.#pool.run("recheck", { ...taskOf(source), property, result }, this.timeout());
    } catch (error) {
      const reason = `it holds, but its variations could not be run: ${(error as Error).message.split("\n")[0]}`;
      return { variations: 0, failing: null, result: { ...result, verdict: { kind: "unknown", reason } } };
    }
  }

  #variationOf(source: ReplaySource, scenario: Scenario, { variations, result }: Recheck): ReplaySource {
    const { modules } = this.#code;
    // A command with a scenario cannot name a seeded bug.
    const commands = modules && !source.failure?.bug ? new ReplayCommands(source.suite, { modules }) : null;
    const replay = commands?.forScenario({ scenario, hash: result.hash }, false) ?? null;
    return {
      ...source,
      name: `${source.name}, variation ${variations}`,
      shortName: source.shortName && `${source.shortName}, variation ${variations}`,
      scenario,
      loaded: null,
      variation: { replay },
    };
  }

  /** @param implied a module that `replay` loads without being told, so that the file need not name it */
  async regressionOf(replayed: ReplayedRun, implied?: string): Promise<Regression> {
    const { suite, retold: replay, known, failure } = replayed;
    const scenario = await this.scenarioToSave(replayed);
    const verdict = replay.outcome.kind === "ended" ? replay.outcome.result.verdict : null;
    const module = await this.#code.moduleOf(suite, implied);
    return {
      suite,
      scenario,
      verdict,
      finding: known[0]?.id,
      module,
      formerly: failure?.property ?? scenario.inputs?.property,
    };
  }

  /**
   * Returns a replayed scenario with its inputs. Saved inputs are replaced only if the run shows the saved bug, because
   * nothing else proves that the scenario tests that bug with today's inputs.
   */
  async scenarioToSave(replayed: ReplayedRun): Promise<Scenario> {
    const { suite, scenario, failure, retold: replay } = replayed;
    if (suite.inputs === undefined || replay.outcome.kind === "fault") return scenario;
    const violation = violationOf(replay.outcome);
    const guarded = scenario.expect?.regressionOf;
    const showsBug = violation !== null && (guarded === undefined || guarded === violation.property);
    if (scenario.inputs !== undefined && !showsBug) return scenario;
    const property = violation?.property ?? failure?.property ?? scenario.expect?.regressionOf;
    return this.#pool.run("recordInputs", { ...taskOf(replayed), property }, this.timeout());
  }

  /** Returns the known findings that explain a violation. Returns none for a run with a seeded bug. */
  async #explain(task: ScenarioTask, violation: Violation | null) {
    const ids = violation === null || task.bug ? null : await this.#pool.run("explain", { ...task, violation });
    return this.#findings.filter(({ id }) => ids?.includes(id)).map(({ finding }) => finding);
  }

  protected timeout(): AbortSignal {
    const controller = new AbortController();
    const reason = `the run took longer than ${this.runSecondsMax} s (--run-timeout)`;
    setTimeout(() => controller.abort(reason), Math.min(this.runSecondsMax * 1000, 2 ** 31 - 1)).unref();
    return controller.signal;
  }
}

/** Replays on worker threads, as the command does. */
export class Replayer extends ScenarioReplayer {
  readonly #pool: WorkerPool;
  readonly #modules: readonly string[];

  /** @param workersMax the number of workers that shrinking may use */
  constructor({ modules, real }: Variant, runSecondsMax = Number.POSITIVE_INFINITY, workersMax = 1) {
    const pool = new WorkerPool({ workers: 1, workersMax, suites: modules, real });
    super(pool, { modules, moduleOf: (suite, implied) => moduleOf(suite, modules, implied) }, runSecondsMax);
    this.#pool = pool;
    this.#modules = modules;
  }

  /** Lets the worker load a suite while this thread does the same. A later task reports any error. */
  preload(suite: string): void {
    this.#pool.load(suite).catch(() => {});
  }

  override setFindings(findings: readonly KnownFinding[]): void {
    super.setFindings(findings);
    this.#pool.setFindings(findingsForWorkers(findings));
  }

  /** Returns the attempt of a run that has this address, or else the first one that fails. */
  async attemptOf(run: CampaignRun, address: AttemptAddress | undefined): Promise<ReplaySource> {
    const { attemptAt, firstFailingAttempt } = await import("./attempts.ts");
    return address === undefined
      ? firstFailingAttempt(this.#pool, run, this.runSecondsMax)
      : attemptAt(this.#pool, run, address, this.timeout());
  }

  /** Runs a scenario again, and writes its trace. A slow reader slows the run down, so that no lines pile up. */
  async streamTrace(replayed: ReplayedRun, format: LineFormat, stream: NodeJS.WritableStream): Promise<void> {
    const { port1, port2 } = new MessageChannel();
    const taken = new SharedArrayBuffer(4);
    const counter = new Int32Array(taken);
    const arrived = new EventEmitter();
    port1.on("message", async (chunk: string) => {
      // Wait for the write callback, which is called even if the reader has closed the pipe, unlike the `drain` event.
      await new Promise<void>((resolve) => {
        if (stream.write(chunk, () => resolve())) resolve();
      });
      Atomics.add(counter, 0, 1);
      Atomics.notify(counter, 0);
      arrived.emit("chunk");
    });
    try {
      const task = { ...taskOf(replayed), format, port: port2, taken };
      const signal = hasDied(replayed.retold) ? this.timeout() : undefined;
      const { chunks } = await this.#pool.run("stream", task, signal, [port2]);
      while (Atomics.load(counter, 0) < chunks) await once(arrived, "chunk");
    } catch (error) {
      // Ignore a worker's death, because the first run has already reported it.
      if (!(error instanceof WorkerDeath)) throw error;
    } finally {
      port1.close();
    }
  }

  /** Records a replayed violation as a known bug. Returns the sentences that tell the user about it. */
  async recordAsKnown(replayed: ReplayedRun, recording: Pick<Recording, "reason" | "findings" | "output">) {
    const { recordKnownBug } = await import("./known-bug.ts");
    const own = { pool: this.#pool, modules: this.#modules, runSecondsMax: this.runSecondsMax };
    return recordKnownBug(replayed, { ...recording, ...own });
  }

  renderPage(replayed: ReplayedRun): Promise<string> {
    const { name: title, suite, scenario, failure, retold: replay } = replayed;
    const { bug = null } = taskOf(replayed);
    const hash = replay.outcome.kind === "ended" ? replay.outcome.result.hash : undefined;
    const modules = this.#modules;
    // A command with a scenario cannot name a seeded bug.
    const inline = bug ? null : new ReplayCommands(suite, { modules }).forScenario({ scenario, hash }, false);
    const saved = failure?.scenario === scenario ? failure : null;
    const known = { ...(saved && recordedRunOf(saved)), command: inline ?? saved?.replay };
    return renderReplayPage(this.#pool, { title, suite, scenario, modules, bug, ...known }, replay);
  }

  close(): Promise<void> {
    return this.#pool.close();
  }
}

async function moduleOf(suite: AnySuite, modules: readonly string[], implied?: string): Promise<string | undefined> {
  let [module] = encodeVariant([], realOf(suite));
  for (const candidate of modules)
    if (candidate !== implied && (await suitesIn(candidate)).includes(suite)) module = candidate;
  return module;
}

/** The task that runs a scenario, with the seeded bug of its failure file. */
function taskOf({ name, suite, scenario, failure, bug: named }: ReplaySource): ScenarioTask {
  const bug = failure?.bug ? patchedBug(bugOfFailure(name, failure.bug)) : named;
  return { suite: suite.name, scenario, bug };
}
