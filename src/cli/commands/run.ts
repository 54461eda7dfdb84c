import { randomInt } from "node:crypto";
import { statSync } from "node:fs";
import { availableParallelism } from "node:os";
import { join } from "node:path";
import process from "node:process";
import type { KubeObject } from "../../../models/machinery/kinds/index.ts";
import type { CampaignPlan } from "../../harness/campaign.ts";
import { mergeCodeCoverage } from "../../harness/code-coverage.ts";
import type { CampaignResult } from "../../harness/result.ts";
import type { AnySuite } from "../../harness/suite.ts";
import { type CorpusEntry, corpusAtPaths, filesAt, namedScenarios, savedFailures } from "../../loader/corpus.ts";
import { VERSION } from "../../loader/project.ts";
import { modulesNamedIn } from "../../loader/project-modules.ts";
import { loadNamedSuites, pickSuites, suitesIn } from "../../loader/suites.ts";
import { UsageError } from "../../loader/usage-error.ts";
import { assertWritable, isReplaceable, writeAtomically } from "../../loader/writing.ts";
import { printable } from "../../narration/text.ts";
import { pluralize } from "../../reporters/format.ts";
import { type FileFormat, REPORTERS } from "../../reporters/index.ts";
import { findingsForWorkers, loadFindings } from "../../runner/bugs/known-findings.ts";
import { localBackend, RUNS_UNBOUNDED, type StopReason } from "../../runner/campaign/batches.ts";
import { CampaignReports, hasCodeCoverage, type ReportingOptions } from "../../runner/campaign/reports.ts";
import { campaignResultOf } from "../../runner/campaign/run-suites.ts";
import { type CoverageMeter, runSuite, type SuiteOutcome } from "../../runner/campaign/suite-run.ts";
import { OutputFiles, projectPath } from "../../runner/failure-files.ts";
import { type PlanOptions, scenarioSettings } from "../../runner/plan.ts";
import { Progress } from "../../runner/progress.ts";
import type { Coordinator } from "../../runner/queue/coordinator.ts";
import { WorkerPool } from "../../runner/workers/pool.ts";
import { EXIT, type ExitStatus, exitStatusOf } from "../exit.ts";
import { catchInterrupts, INTERRUPTED } from "../interrupt.ts";
import type { Shard } from "../options.ts";
import { colorsFor } from "../paint.ts";

export { profileOf, SCHEDULES } from "../../runner/plan.ts";

/** The options of `run`, as commander gives them. Each file format has an option that takes the file. */
export interface RunCommandOptions
  extends PlanOptions,
    ReportingOptions,
    Readonly<Partial<Record<FileFormat, string>>> {
  readonly suites?: readonly string[];
  readonly runs?: number;
  readonly seed?: number;
  readonly workers?: number;
  readonly shard?: Shard;
  readonly queue?: string;
  readonly time?: number;
  readonly bail?: boolean;
  readonly scenario?: readonly string[];
  readonly findings?: readonly string[];
  readonly corpus: boolean;
  readonly shrink: boolean;
  readonly selfCheck?: boolean;
  readonly html?: boolean;
  readonly coverage?: boolean;
  readonly runTimeout: number;
}

/** One suite with everything that is to be run of it. */
interface Part {
  readonly suite: AnySuite;
  readonly plan: CampaignPlan;
  readonly corpus: readonly CorpusEntry[];
  /** Failure files that cannot be read. They leave the suite undecided. */
  readonly unreadable: readonly string[];
}

/** Runs suites, and reports the result. */
export async function runCommand(given: readonly string[], options: RunCommandOptions): Promise<ExitStatus> {
  assertWritable(Object.fromEntries(REPORTERS.map(({ name }) => [`--${name}`, options[name]])));
  const reports = reportsFor(options);
  const files = given.filter((name) => statSync(name, { throwIfNoEntry: false })?.isFile());
  const own = [...(options.suites ?? []), ...files];
  const modules = [...new Set(own.length > 0 ? own : filesAt(options.scenario ?? []).flatMap(modulesNamedIn))];
  const names = await namesOf(given, files);
  // Files that the user names may be about any suite.
  const suites = await loadNamedSuites(modules, (options.scenario ?? options.findings) === undefined ? names : []);
  const findings = loadFindings(suites, options.findings);
  const { seed, how } = seedFor(options);
  const parts = partsOf(suites, pickedBy(suites, names, options), seed, options);
  await warnOfManifests(parts);
  const output = new OutputFiles();
  output.prepare(join(options.reports, "failures"));
  const progress = new Progress(options.time);
  const workers = Math.min(options.workers ?? availableParallelism(), Math.max(...parts.map(workersFor)));
  progress.say(opening(parts, seed, how, options.queue === undefined ? workers : null));
  const interrupts = catchInterrupts(() => progress.say(INTERRUPTED));
  const coverage = options.coverage === true;
  const pool = new WorkerPool({ workers, suites: modules, findings: findingsForWorkers(findings), coverage });
  let foreman: Coordinator | null = null;
  let isDone = false;
  try {
    if (options.queue !== undefined) {
      const results = [options.reports, ...REPORTERS.flatMap(({ name }) => options[name] ?? [])];
      const own = { modules, findings: findingsForWorkers(findings), results };
      const { openCoordinator: openForeman } = await import("../../runner/queue/coordinator.ts");
      foreman = await openForeman(options.queue, pool, parts, own, (line) => progress.say(line));
    }
    writeUnfinished(resultOf(parts, [], workers, true, options), reports, output, options);
    const outcomes: SuiteOutcome[] = [];
    for (const { suite, plan, corpus, unreadable } of parts) {
      if (interrupts.signal.aborted) break;
      const setting = {
        pool,
        work: foreman ?? localBackend(pool),
        output,
        progress,
        signal: interrupts.signal,
        failures: join(options.reports, "failures"),
        modules,
        findings: findings.filter((finding) => finding.suites.includes(suite.name)),
        reports: options.reports,
        bail: options.bail ?? false,
        shrink: options.shrink,
        selfCheck: options.selfCheck ?? false,
        html: options.html ?? false,
        secondsMax: options.time ?? Number.POSITIVE_INFINITY,
        runSecondsMax: options.runTimeout,
        replay: { findings: options.findings, schedule: options.schedule, manifests: options.manifests },
        ...(coverage && { coverage: await meterOf(pool, foreman, modules) }),
      };
      const outcome = await runSuite(setting, suite, plan, corpus, unreadable);
      outcomes.push(outcome);
      if (outcome.stoppedBy === "bail") break;
    }
    progress.clear();
    const made = resultOf(parts, outcomes, foreman?.threads ?? workers, interrupts.signal.aborted, options);
    const result = reports.judge(await withUnusedCode(made, parts, modules));
    report(result, reports, output, options);
    isDone = !result.interrupted;
    if (foreman !== null && !isDone) progress.say(`The queue keeps these runs for a week: go on with --seed ${seed}`);
    const status = exitStatusOf(result);
    return !output.complete && (status === EXIT.holds || status === EXIT.undecided) ? EXIT.fault : status;
  } finally {
    progress.clear();
    interrupts.release();
    await foreman?.close(isDone);
    await pool.close();
  }
}

// ---- Coverage

function reportsFor(options: RunCommandOptions): CampaignReports {
  const reports = new CampaignReports(options);
  if (reports.hasGate && (options.shard?.of ?? 1) > 1)
    throw new UsageError(
      "--min-coverage and --baseline are about the whole campaign: give them to seatrial report, with all parts",
    );
  if (reports.needsCode && options.coverage !== true)
    throw new UsageError("--min-coverage: lines, branches and functions are only measured with --coverage");
  return reports;
}

/** With a queue, this machine runs the corpus, and others make the generated runs. */
async function meterOf(
  pool: WorkerPool,
  foreman: Coordinator | null,
  modules: readonly string[],
): Promise<CoverageMeter> {
  // Its parser takes a while to load.
  const { collectCoverage, discardCoverage } = await import("../../runner/campaign/coverage.ts");
  return {
    reset: async () => discardCoverage(pool),
    take: async (suite) =>
      mergeCodeCoverage([await collectCoverage(pool, suite, modules), foreman?.takeCoverage(suite.name) ?? []]),
  };
}

async function withUnusedCode(
  result: CampaignResult,
  parts: readonly Part[],
  modules: readonly string[],
): Promise<CampaignResult> {
  if (!hasCodeCoverage(result)) return result;
  const { unusedCode } = await import("../../runner/campaign/coverage.ts");
  const measured = result.suites.flatMap(({ code = [] }) => code);
  const suites = parts.map(({ suite }) => suite);
  return { ...result, unusedCode: await unusedCode(suites, measured, modules) };
}

// ---- Choosing what to run

/** The names of the given suites, and of all suites in the given files. */
async function namesOf(given: readonly string[], files: readonly string[]): Promise<readonly string[]> {
  const names: string[] = [];
  for (const name of given)
    if (files.includes(name)) names.push(...(await suitesIn(name)).map((suite) => suite.name));
    else names.push(name);
  return names;
}

function seedFor({ seed, shard }: RunCommandOptions): { readonly seed: number; readonly how: string } {
  if (seed !== undefined) return { seed, how: "from --seed" };
  const { CI: ci = "" } = process.env;
  if (shard !== undefined && shard.of > 1 && ["", "0", "false"].includes(ci))
    throw new UsageError("--shard needs --seed: all parts must use the same seed");
  if (!["", "0", "false"].includes(ci)) return { seed: 1, how: "the default where CI is set" };
  const drawn = randomInt(2 ** 32);
  return { seed: drawn, how: `random; repeat these runs with --seed ${drawn}` };
}

/** The named suites. Without names: all suites, or with `--manifests` all that take manifests. */
function pickedBy(
  suites: readonly AnySuite[],
  names: readonly string[],
  { manifests }: RunCommandOptions,
): readonly AnySuite[] {
  const all = pickSuites(suites, names);
  return names.length > 0 || manifests === undefined ? all : all.filter((suite) => suite.manifests !== undefined);
}

function partsOf(
  suites: readonly AnySuite[],
  picked: readonly AnySuite[],
  seed: number,
  options: RunCommandOptions,
): readonly Part[] {
  const shard = options.shard ?? { index: 0, of: 1 };
  const given = options.scenario === undefined ? null : corpusAtPaths(suites, options.scenario);
  const parts = picked.map((suite): Part => {
    const settings = scenarioSettings(suite, options);
    // With --time and without --runs, the time alone limits the runs.
    const unbounded = options.time === undefined ? settings.profile.runs : RUNS_UNBOUNDED;
    const runs = given === null ? (options.runs ?? unbounded) : 0;
    const plan: CampaignPlan = { suite: suite.name, seed, runs, shard, ...settings };
    if (given !== null) return { suite, plan, corpus: given.filter((entry) => entry.suite === suite), unreadable: [] };
    return { suite, plan, ...corpusOf(suites, suite, plan, options) };
  });
  if (given === null) {
    for (const { plan } of parts)
      if (plan.runs > 0 && plan.runs <= shard.index)
        throw new UsageError(
          `--shard ${shard.index + 1}/${shard.of}: ${plan.suite} has only ${pluralize(plan.runs, "run")}, none of them in this part`,
        );
    return parts;
  }
  const ofOthers = given.filter((entry) => !picked.includes(entry.suite));
  if (ofOthers.length > 0)
    throw new UsageError(
      ...ofOthers.map(({ file, suite }) => `${file}: is for the suite ${suite.name}, which you have not selected`),
    );
  const ofBug = given.find((entry) => entry.kind === "failure" && entry.failure.bug !== null);
  if (ofBug !== undefined)
    throw new UsageError(`${ofBug.file}: only fails with a seeded bug; run it with seatrial replay`);
  return parts.filter(({ corpus }) => corpus.length > 0);
}

/** What does not start in a cluster without faults fails in every run, and faults have nothing to do with it. */
async function warnOfManifests(parts: readonly Part[]): Promise<void> {
  const given = parts.find(({ suite }) => suite.name === "control-plane")?.plan.given;
  if (given === undefined) return;
  const { steadyStateProblems: wrongWithoutFaults } = await import("../../tools/outages/index.ts");
  for (const text of wrongWithoutFaults(given as readonly KubeObject[]))
    process.stderr.write(`without any fault: ${printable(text)}\n`);
}

/** The corpus of a suite. In a sharded campaign, only the first part has one. */
function corpusOf(
  suites: readonly AnySuite[],
  suite: AnySuite,
  { profile }: CampaignPlan,
  options: RunCommandOptions,
): Pick<Part, "corpus" | "unreadable"> {
  // The scenarios of the corpus have objects of their own, and would say nothing about the user's manifests.
  if (!options.corpus || options.manifests !== undefined || (options.shard?.index ?? 0) > 0)
    return { corpus: [], unreadable: [] };
  const { entries, unreadable } = savedFailures(suites, suite, options.reports);
  return { corpus: [...entries, ...namedScenarios(suites, suite, profile.regressionsOnly)], unreadable };
}

/** How many workers a part can keep busy. */
function workersFor({ plan, corpus }: Part): number {
  return Math.max(1, Math.ceil(plan.runs / plan.shard.of), corpus.length);
}

/** @param workers how many there are; null: those of a queue */
function opening(parts: readonly Part[], seed: number, how: string, workers: number | null): string {
  const what = parts.map(({ suite, plan, corpus }) => {
    const number =
      plan.runs === RUNS_UNBOUNDED ? "as many runs as fit into the time" : pluralize(plan.runs, "generated run");
    const runs = plan.runs === 0 ? [] : [number, `profile ${plan.profile.name}`];
    const part = plan.shard.of > 1 ? [`part ${plan.shard.index + 1} of ${plan.shard.of}`] : [];
    const files = corpus.length === 0 ? [] : [pluralize(corpus.length, "corpus file")];
    return `${suite.name} (${[...files, ...runs, ...part].join(", ")})`;
  });
  const shown = parts.some(({ plan }) => plan.runs > 0) ? `, seed ${seed} (${how})` : "";
  const subject =
    parts.length > 2 ? `${pluralize(parts.length, "suite")}, profile ${parts[0]!.plan.profile.name}` : what.join("; ");
  return `seatrial ${VERSION}: ${subject}${shown}, ${workers === null ? "on other machines" : pluralize(workers, "worker")}`;
}

// ---- The result

function resultOf(
  parts: readonly Part[],
  outcomes: readonly SuiteOutcome[],
  workers: number,
  interrupted: boolean,
  { profile, shard = { index: 0, of: 1 }, schedule, manifests }: RunCommandOptions,
): CampaignResult {
  const reasons = outcomes.map(({ stoppedBy }) => stoppedBy);
  const stoppedBy =
    (["interrupt", "bail", "time"] as const).find((reason: StopReason) => reasons.includes(reason)) ?? null;
  return campaignResultOf({
    profile,
    seed: parts[0]!.plan.seed,
    shard,
    ...(schedule !== undefined && { schedule }),
    ...(manifests !== undefined && { manifests: projectPath(manifests) }),
    plannedSuites: parts.map(({ suite }) => suite.name),
    workers,
    interrupted,
    stoppedBy: interrupted ? "interrupt" : stoppedBy,
    suites: outcomes.map(({ result }) => result),
    faults: outcomes.flatMap(({ faults }) => faults),
  });
}

/** Writes an undecided result first: if the process is killed, that of an earlier campaign must not stand for this one. */
function writeUnfinished(
  result: CampaignResult,
  reports: CampaignReports,
  output: OutputFiles,
  options: RunCommandOptions,
): void {
  for (const [format, file] of resultFiles(options))
    output.attempt(file, () => isReplaceable(file) && writeAtomically(file, reports.file(format, result)));
}

function report(
  result: CampaignResult,
  reports: CampaignReports,
  output: OutputFiles,
  options: RunCommandOptions,
): void {
  for (const [format, file] of resultFiles(options)) output.write(file, reports.file(format, result));
  const page = reports.writeArtifacts(result, output);
  const shown = hasCodeCoverage(result) || reports.hasGate ? result : null;
  process.stdout.write(reports.text(result, shown, colorsFor(process.stdout), page));
}

function resultFiles(options: RunCommandOptions): readonly (readonly [FileFormat, string])[] {
  const named = REPORTERS.flatMap(({ name }) => (options[name] === undefined ? [] : [[name, options[name]] as const]));
  return [
    ["json", join(options.reports, "last-run.json")],
    ["markdown", join(options.reports, "last-run.md")],
    ...named,
  ];
}
