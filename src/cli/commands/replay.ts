import { EventEmitter, once } from "node:events";
import process from "node:process";
import { MessageChannel } from "node:worker_threads";
import { displayPath } from "../../cluster/manifests/files.ts";
import { holdsSecretValues } from "../../cluster/scenario/scenario-secrets.ts";
import { isConditionError } from "../../harness/condition-error.ts";
import { mismatchOf } from "../../loader/corpus.ts";
import { modulesNamedIn } from "../../loader/project-modules.ts";
import { loadSuites, suitesIn } from "../../loader/suites.ts";
import { assertWritable } from "../../loader/writing.ts";
import { printable } from "../../narration/text.ts";
import type { LineFormat } from "../../narration/trace-lines.ts";
import { formatCount, pluralize } from "../../reporters/format.ts";
import { bugNamed, loadCatalogue, patchedBug } from "../../runner/bugs/catalogue.ts";
import { findingsForWorkers, type KnownFinding, loadFindings } from "../../runner/bugs/known-findings.ts";
import { countActions } from "../../runner/campaign/violations.ts";
import { OutputFiles } from "../../runner/failure-files.ts";
import { renderRunPage } from "../../runner/pages/html.ts";
import { Progress } from "../../runner/progress.ts";
import { recordedRunOf } from "../../runner/replay/page.ts";
import { isInCorpus, regressionFile, renderRegression, scenarioDirectory } from "../../runner/replay/regression.ts";
import {
  omittedLinesHint,
  type ReplayedRun,
  type ReplaySource,
  runSummaryLines,
  verdictLines,
} from "../../runner/replay/report.ts";
import { isSeed, type ReplaySourceOptions, resolveReplaySource, suiteNameOf } from "../../runner/replay/subject.ts";
import type { ReplayResult, ReplayTask, StreamTask } from "../../runner/tasks/replay.ts";
import type { ScenarioTask } from "../../runner/tasks/tasks.ts";
import { WorkerDeath, WorkerPool } from "../../runner/workers/pool.ts";
import { isRecording, SERVED_SUITE_MODULE } from "../../tools/serve/server/recording.ts";
import { EXIT, type ExitStatus } from "../exit.ts";
import { colorsFor } from "../paint.ts";

/** The length of a line where the output is not a terminal. */
const WIDTH = 120;

/** The options of `replay`, as commander gives them. */
export interface ReplayCommandOptions extends ReplaySourceOptions {
  readonly suites?: readonly string[];
  readonly trace?: boolean;
  readonly tail?: number;
  readonly all?: boolean;
  readonly json?: boolean;
  readonly traceFile?: string;
  readonly html?: string;
  /** `true`: to the default file. */
  readonly save?: string | true;
  /** Left out: only before a regression test is saved. */
  readonly shrink?: boolean;
  readonly findings?: readonly string[];
  /** In seconds. */
  readonly runTimeout?: number;
}

/** What all steps of a replay share. */
interface Replayer {
  readonly pool: WorkerPool;
  readonly modules: readonly string[];
  readonly findings: readonly KnownFinding[];
  readonly options: ReplayCommandOptions;
  readonly output: OutputFiles;
  /** A signal that ends one run when it takes too long. */
  runTimeout(): AbortSignal | undefined;
}

/** Runs a scenario again, and prints the verdict and what led to it. */
export async function replayCommand(what: string | undefined, options: ReplayCommandOptions): Promise<ExitStatus> {
  const saveFile = typeof options.save === "string" ? options.save : undefined;
  assertWritable({ "--save": saveFile, "--trace-file": options.traceFile, "--html": options.html });
  const isServed = what !== undefined && isRecording(what);
  const named = what === undefined || isSeed(what) || isServed ? [] : modulesNamedIn(what);
  const modules = [...(options.suites ?? named), ...(isServed ? [SERVED_SUITE_MODULE] : [])];
  // Findings that the user names may be about any suite.
  const name = options.findings !== undefined ? undefined : isServed ? "served" : suiteNameOf(what, options);
  const suites = await loadSuites(modules, name === undefined ? [] : [name]);
  const given = resolveReplaySource(what, suites, options);
  const findings = loadFindings(suites, options.findings);
  const pool = new WorkerPool({ workers: 1, suites: modules, findings: findingsForWorkers(findings) });
  const { runTimeout: seconds } = options;
  const runTimeout = () => (seconds === undefined ? undefined : timeoutSignal(seconds));
  const replayer = { pool, modules, findings, options, output: new OutputFiles(), runTimeout };
  try {
    const isJson = saveFile !== undefined && !/\.ya?ml$/.test(saveFile);
    const isRegression = options.save !== undefined && !isJson;
    const isShrunk = (given.failure?.shrinking ?? null) !== null;
    const mustShrink = options.shrink ?? (isRegression && !isShrunk && !isServed);
    const result = mustShrink ? await shrunk(given, replayer) : { subject: given, originalHash: null, lines: [] };
    const { subject } = result;
    if (isJson) replayer.output.write(saveFile!, `${JSON.stringify(subject.scenario, null, 2)}\n`, modeOf(subject));
    return await tell(result, isRegression, replayer);
  } finally {
    await pool.close();
  }
}

function timeoutSignal(seconds: number): AbortSignal {
  const controller = new AbortController();
  const reason = `the run took longer than ${seconds} s (--run-timeout)`;
  setTimeout(() => controller.abort(reason), Math.min(seconds * 1000, 2 ** 31 - 1)).unref();
  return controller.signal;
}

/** The task that runs a scenario, with the seeded bug of its failure file. */
function taskOf({ suite, scenario, failure }: ReplaySource): ScenarioTask {
  const bug = failure?.bug ?? null;
  return { suite: suite.name, scenario, ...(bug !== null && { bug: patchedBug(bugNamed(loadCatalogue(), bug)) }) };
}

function pageFor(
  subject: ReplaySource,
  { outcome, story }: ReplayResult,
  modules: readonly string[],
  pool: WorkerPool,
): Promise<string> {
  const { name, suite, scenario, failure } = subject;
  const { bug = null } = taskOf(subject);
  const verdict = outcome.kind === "ended" ? outcome.result.verdict : null;
  const found = verdict?.kind === "violated" ? { violation: verdict.violation } : {};
  const known = failure?.scenario === scenario ? recordedRunOf(failure) : found;
  return renderRunPage(
    { title: name, suite, scenario, modules, bug, ...known },
    { record: () => pool.run("record", taskOf(subject)), story: async () => story },
  );
}

async function tell(
  { subject, originalHash, lines }: Shrunk,
  isRegression: boolean,
  replayer: Replayer,
): Promise<ExitStatus> {
  const { pool, modules, findings, options, output } = replayer;
  const { json = false, all = false, trace = false, tail, traceFile = null } = options;
  const format: LineFormat = { json, all, width: process.stdout.columns ?? WIDTH };
  const printsLines = trace || tail !== undefined || (json && traceFile === null);
  const isWhole = trace || tail === undefined;
  const task = { ...taskOf(subject), format };
  const kept = {
    recorded: subject.failure?.eventHashes ?? "",
    tail: printsLines && !isWhole ? tail! : 0,
    file: traceFile,
  };
  const retold = await retell(replayer, { ...task, ...kept });
  const result = retold.outcome.kind === "ended" ? retold.outcome.result : null;
  const hasDied = retold.outcome.kind === "fault" && retold.outcome.message.startsWith(WORKER_DIED);
  const hasPage =
    options.html !== undefined && !hasDied && output.write(options.html, await pageFor(subject, retold, modules, pool));
  const violation = result?.verdict.kind === "violated" && task.bug === undefined ? result.verdict.violation : null;
  const ids = violation === null ? null : await pool.run("explain", { ...task, violation });
  const known = findings.filter(({ id }) => ids?.includes(id)).map(({ finding }) => finding);
  // With --json, standard output has events only, so that a program can read it.
  const report = json && printsLines ? process.stderr : process.stdout;
  const write = (texts: readonly string[]) => void report.write(texts.map((line) => `${line}\n`).join(""));
  const replayed = { ...subject, retold, known, width: format.width, paint: colorsFor(report) };
  write(verdictLines(replayed));
  if (printsLines) {
    write([""]);
    if (isWhole) await printTrace(pool, task, hasDied ? replayer.runTimeout() : undefined);
    else for (const line of retold.tail) process.stdout.write(`${line}\n`);
    write([...omittedLinesHint(retold), ""]);
  }
  write([...runSummaryLines(replayed), ...lines]);
  if (result !== null) write(comparedWithReport(options, originalHash ?? result.hash));
  if (isRegression) write(await saveRegression(replayed, replayer));
  else if (violation !== null && ids === null && options.save === undefined && subject.scenario.expect === undefined)
    write([replayed.paint.faint("  Add --save to shrink it and keep it as a regression test.")]);
  if (hasPage) write([`  Open it in a browser: ${displayPath(options.html!)}`]);
  if (retold.fileFault !== null)
    process.stderr.write(`seatrial: ${displayPath(traceFile!)}: cannot be written: ${retold.fileFault}\n`);
  return statusOf(replayed, ids, output);
}

/** @param ids the known findings that explain the violation; null if none does */
function statusOf({ retold, loaded }: ReplayedRun, ids: readonly string[] | null, output: OutputFiles): ExitStatus {
  const { outcome } = retold;
  if (outcome.kind === "fault") return isConditionError(outcome.message) ? EXIT.usage : EXIT.fault;
  const { verdict } = outcome.result;
  const mismatch = loaded === null ? null : mismatchOf(loaded, outcome.result, ids);
  const asExpected = loaded?.scenario.expect !== undefined && mismatch === null;
  if (mismatch !== null || (verdict.kind === "violated" && !asExpected && ids === null)) return EXIT.violated;
  if (!output.complete || retold.fileFault !== null) return EXIT.fault;
  return verdict.kind === "unknown" ? EXIT.undecided : EXIT.holds;
}

/** Whether the run is the one of the report whose command this is. */
function comparedWithReport({ check }: ReplayCommandOptions, hash: string): string[] {
  if (check === undefined) return [];
  if (check.trace === undefined) return ["  This is the scenario of the report."];
  return hash.startsWith(check.trace)
    ? ["  This is the scenario of the report, and its run is the same."]
    : ["  This is the scenario of the report. Its run differs, so the code has changed since."];
}

// ---- Shrinking and saving

/** A scenario after shrinking. */
interface Shrunk {
  readonly subject: ReplaySource;
  /** The trace hash before shrinking; null if the scenario is the given one. */
  readonly originalHash: string | null;
  readonly lines: readonly string[];
}

/** Shrinks a scenario that has a new violation. Any other one stays as it is. */
async function shrunk(subject: ReplaySource, { pool, runTimeout }: Replayer): Promise<Shrunk> {
  const unchanged = { subject, originalHash: null, lines: [] };
  const task = taskOf(subject);
  // If the run ends with an error, the replay that follows reports it.
  const result = await pool.run("scenario", { ...task, selfCheck: false }, runTimeout()).catch(() => null);
  if (result?.verdict.kind !== "violated" || subject.scenario.expect?.verdict === "violated") return unchanged;
  if (task.bug === undefined && (await pool.run("explain", { ...task, violation: result.verdict.violation })) !== null)
    return unchanged;
  const progress = new Progress();
  progress.begin("shrinking");
  const finished = await pool.run("finish", { ...task, shrink: true }).finally(() => progress.clear());
  const { expect: _expect, title: _title, ...scenario } = finished.scenario;
  const actions = pluralize(countActions(scenario), "fault or operation", "faults and operations");
  const events = `${formatCount(result.events)} to ${pluralize(finished.events, "event")}`;
  const { failure } = subject;
  const recorded = { traceHash: finished.hash, eventHashes: finished.eventHashes };
  return {
    subject: { ...subject, scenario, loaded: null, failure: failure === null ? null : { ...failure, ...recorded } },
    originalHash: result.hash,
    lines: [`  Shrunk from ${countActions(subject.scenario)} to ${actions}, ${events}.`],
  };
}

/** Writes the scenario as a regression test, and returns the lines that say so. */
async function saveRegression(replayed: ReplayedRun, { modules, options, output }: Replayer): Promise<string[]> {
  const { suite, scenario, retold, known, failure } = replayed;
  const verdict = retold.outcome.kind === "ended" ? retold.outcome.result.verdict : null;
  let module: string | undefined;
  for (const candidate of modules)
    if (candidate !== SERVED_SUITE_MODULE && (await suitesIn(candidate)).includes(suite)) module = candidate;
  const regression = { suite, scenario, verdict, finding: known[0]?.id, module, formerly: failure?.property };
  const file = typeof options.save === "string" ? options.save : regressionFile(regression);
  if (!output.write(file, renderRegression(regression), modeOf(replayed))) return [];
  const use = isInCorpus(suite, file)
    ? "Commit it: every later run tries it first."
    : `Later runs only try the files in ${scenarioDirectory(suite)}.`;
  const warning = holdsSecretValues(scenario) ? ["  It has values of Secrets. Replace them before you share it."] : [];
  return [`  Saved: ${printable(displayPath(file))}`, ...warning, `  ${use}`];
}

/** Only its owner may read a file with values of Secrets. */
function modeOf({ scenario }: ReplaySource): { readonly mode?: number } {
  return holdsSecretValues(scenario) ? { mode: 0o600 } : {};
}

// ---- Running it

const WORKER_DIED = "the worker died: ";

/** Runs it in a worker, so that the command can report it if the run kills the process. */
async function retell({ pool, runTimeout }: Replayer, task: ReplayTask): Promise<ReplayResult> {
  try {
    return await pool.run("retell", task, runTimeout());
  } catch (error) {
    if (!(error instanceof WorkerDeath)) throw error;
    const outcome = { kind: "fault", message: `${WORKER_DIED}${error.message}` } as const;
    return { outcome, story: [], tail: [], lines: 0, leftOut: 0, changed: null, fileFault: null };
  }
}

/** Prints a whole trace while the run goes on. A slow reader slows the run down, so that no lines pile up in memory. */
async function printTrace(
  pool: WorkerPool,
  task: Omit<StreamTask, "port" | "taken">,
  signal?: AbortSignal,
): Promise<void> {
  const { port1, port2 } = new MessageChannel();
  const taken = new SharedArrayBuffer(4);
  const counter = new Int32Array(taken);
  let printed = 0;
  const arrived = new EventEmitter();
  port1.on("message", async (chunk: string) => {
    // The callback also comes if the reader has closed the pipe; the event `drain` does not.
    await new Promise<void>((resolve) => {
      if (process.stdout.write(chunk, () => resolve())) resolve();
    });
    printed++;
    Atomics.add(counter, 0, 1);
    Atomics.notify(counter, 0);
    arrived.emit("chunk");
  });
  try {
    const { chunks } = await pool.run("stream", { ...task, port: port2, taken }, signal, [port2]);
    while (printed < chunks) await once(arrived, "chunk");
  } catch (error) {
    // The first run has already reported this.
    if (!(error instanceof WorkerDeath)) throw error;
  } finally {
    port1.close();
  }
}
