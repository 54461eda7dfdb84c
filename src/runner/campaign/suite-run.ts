import { performance } from "node:perf_hooks";
import { BatchCollector, type NumberedRun, RUNS_UNBOUNDED, runCount } from "../../engine/harness/campaign/campaign.ts";
import { describeRun } from "../../engine/harness/campaign/search-rows.ts";
import type { CampaignResult, SuiteResult } from "../../engine/harness/results/result.ts";
import { type SuiteFacts, suiteResultOf } from "../../engine/harness/results/suite-result.ts";
import { isConditionError, type RunError } from "../../engine/harness/run/condition-error.ts";
import { runSeedOf } from "../../engine/harness/suite/fast-check.ts";
import { decideSuite } from "../../engine/harness/verdict/decisions.ts";
import { skippedPropertiesOf, undeclaredCounts } from "../../engine/searches/skipped-properties.ts";
import { hasSideSearches } from "../../engine/searches/strategies.ts";
import { EARLY_RUNS, walksOfSuite } from "../../engine/searches/walk-budget.ts";
import type { KnownFinding } from "../bugs/known-findings.ts";
import type { Base } from "../change/revision/base.ts";
import type { PlannedChange } from "../change/steps/plan.ts";
import { withCounts } from "../probes/plan.ts";
import { ReplayCommands, type ReplaySettings } from "../replay/command.ts";
import { shrinkSecondsOf } from "../replay/shrinking.ts";
import { foundRunOf, type OutputFiles, originIn } from "../scenarios/failure-files.ts";
import type { SuiteHome } from "../scenarios/failure-owner.ts";
import { timeLimit } from "../tasks/abort.ts";
import type { Activity } from "../tasks/activity.ts";
import { hashOf, obligationsOf, takeFingerprint } from "../tasks/fingerprint.ts";
import type { TaskRunner } from "../tasks/tasks.ts";
import { type Progress, progressOf, secondsSince } from "../workers/progress.ts";
import type { CampaignBackend, CampaignOptions, CampaignOutcome, StopReason } from "./batches.ts";
import { Continuation } from "./continuation.ts";
import { CorpusRunner } from "./corpus-runner.ts";
import type { CoverageMeter } from "./coverage.ts";
import type { Deadline } from "./deadline.ts";
import { findingFactsOf } from "./findings.ts";
import type { SuitePlan } from "./run-suites.ts";
import { SearchProgress } from "./search-progress.ts";
import type { Triage } from "./triage.ts";
import { ViolationCollector } from "./violations.ts";

/**
 * The context of a running command: its output files, its progress display, and the signal that an interrupt aborts.
 */
export interface Session {
  readonly output: OutputFiles;
  readonly progress: Progress;
  readonly signal: AbortSignal;
}

/** Everything that the runs of all suites share. */
export interface RunContext extends Session {
  /**
   * The local task runner. It executes the saved failure files and named scenarios (the corpus), and the replays that
   * produce a violation's event list and HTML page.
   */
  readonly pool: TaskRunner;
  readonly work: CampaignBackend;
  /** The directory for results. */
  readonly reports: string;
  /** The directory for failure files. */
  readonly failures: string;
  /** The user's modules that define suites. */
  readonly modules: readonly string[];
  /** The code that defines the current suite. Without it, every failure file with the suite's name counts as its own. */
  readonly home?: SuiteHome | undefined;
  /** The known findings. A violation that they explain is not reported as a violation. */
  readonly findings: readonly KnownFinding[];
  readonly bail: boolean;
  readonly shrink: boolean;
  /** The time limit for shrinking the violations of one suite. */
  readonly shrinkSecondsMax?: number | undefined;
  readonly selfCheck: boolean;
  /** Whether to write an HTML page next to each failure file. */
  readonly html: boolean;
  /** Whether progress lines name searches and their attempts. */
  readonly verbose?: boolean | undefined;
  /** The end of the whole command. */
  readonly deadline: Deadline;
  readonly runSecondsMax: number;
  /** The options of the command that a replay must repeat. */
  readonly replay?: Omit<ReplaySettings, "modules">;
  readonly coverage?: CoverageMeter | undefined;
  /** The revision before the change. A violation that it has too is pre-existing, and does not fail the campaign. */
  readonly base?: Base | undefined;
  /** Whether to compare steps with the base, and to direct attempts at the change. That needs worker threads. */
  readonly measuresChange?: boolean;
}

/** The maximum number of undecided runs, of their reasons, and of errors per suite that get a replay command. */
const COMMANDS_MAX = 5;

type FaultRow = CampaignResult["faults"][number];

/** The facts about the extent of a campaign that only its planner knows. */
export type Scope = Pick<SuiteFacts, "defaultRuns" | "leftOut">;

export interface SuiteOutcome {
  readonly result: SuiteResult;
  readonly faults: readonly FaultRow[];
  readonly stoppedBy: StopReason | null;
}

/** Runs the corpus and the searches of a loaded suite, and then shrinks the violations. */
export async function runSuite(shared: RunContext, planned: SuitePlan): Promise<SuiteOutcome> {
  const { suite, plan: given, home } = planned;
  const context = { ...shared, home };
  const { modules, base, measuresChange } = context;
  const change =
    base && measuresChange && given.runs > 0 && !context.deadline.isOver
      ? await (await import("../change/steps/plan.ts")).planChange(base, context, suite, given)
      : undefined;
  const plan = change?.plan === undefined ? given : { ...given, change: change.plan };
  const commands = new ReplayCommands(suite, { ...context.replay, modules, component: plan.component });
  const collector = new ViolationCollector(context, suite, commands);
  const triage = base && new (await import("./triage.ts")).Triage(base, context, suite, plan, commands);
  try {
    const run = { ...context, ...planned, plan, commands, collector, triage, change };
    return await withFingerprint(run, await runPhases(run));
  } finally {
    await triage?.close();
  }
}

/** Lets `report` check that the shards of a campaign have tested the same system. Sources identify a built-in one. */
async function withFingerprint(run: SuiteRun, outcome: SuiteOutcome): Promise<SuiteOutcome> {
  const { pool, plan, modules, runSecondsMax, signal } = run;
  if (plan.shard.of === 1 || modules.length === 0 || signal.aborted) return outcome;
  const taken = await takeFingerprint(pool, plan, runSecondsMax, signal);
  const fingerprint = hashOf(taken);
  const result = withCounts({ ...outcome.result, ...(fingerprint && { fingerprint }) }, obligationsOf(taken));
  return { ...outcome, result: { ...result, verdict: decideSuite(result, { ...outcome, shard: plan.shard }).verdict } };
}

async function runPhases(run: SuiteRun): Promise<SuiteOutcome> {
  const { suite, plan, collector, coverage, triage } = run;
  coverage?.reset();
  // `verify` does not run the saved failures, so it has no reason to replace one.
  if (plan.verification !== undefined) run.output.preserve(run.failures);
  const started = performance.now();
  const files = new CorpusRunner(run);
  const continuation = new Continuation(run, files);
  // The searches of `verify` stop by themselves when the time is up, and say how far they got.
  const isLate = () => plan.runs > 0 && plan.verification === undefined && run.deadline.isOver;
  const stoppedAtOnce = (await files.runFirst()) ?? (isLate() ? "time" : null);
  const generated =
    plan.runs === 0 || stoppedAtOnce !== null
      ? { tally: new BatchCollector(), stoppedBy: stoppedAtOnce }
      : await runGenerated(run, files, continuation);
  const { tally } = generated;
  const stoppedBy = await files.runRest(generated);
  const corpus = files.finish();
  const faults = [...corpus.faults];
  for (const [i, fault] of tally.faults.entries()) {
    const { scenario: _scenario, ...error } = fault;
    const replay = i < COMMANDS_MAX ? await replayCommandOf(run, fault) : null;
    faults.push({ suite: suite.name, ...error, seed: runSeedOf(plan.seed, fault.run) >>> 0, replay });
  }
  const wallSeconds = secondsSince(started);
  // Take the coverage before shrinking, whose runs are not part of the campaign.
  const code = await coverage?.take(suite);
  let violations = await collector.finish(tally.causes(), (found) => foundRunOf(run, found));
  if (run.html && violations.length > 0)
    violations = await (await import("../replay/page.ts")).writeFailurePages(violations, suite, run);
  const mayPass = violations.length + faults.length + tally.unknown.length === 0 && tally.sums.runs > 0;
  const ineffectiveFaults = mayPass ? await continuation.tryMissedFaults(tally) : {};
  // An interrupt also ends the trial of the faults, which a pass needs.
  const isInterrupted = stoppedBy === "interrupt" || (mayPass && run.signal.aborted);
  // After a violation, --bail asks for the report without delay.
  const shrinksStep = run.shrink && stoppedBy !== "bail";
  const change =
    run.change &&
    (await (
      await import("../change/steps/plan.ts")
    ).changeResultOf(run, run.change, tally.sums.changeTally, shrinksStep));
  // A report must not list a property as passed if no search has checked it.
  const violated = violations.map(({ property }) => property);
  const skipped = skippedPropertiesOf(suite, plan, violated);
  const properties = suite.properties.filter((property) => !skipped.includes(property));
  const result = suiteResultOf({ ...suite, properties }, plan, {
    ...run.scope,
    ...(skipped.length > 0 && { skippedProperties: skipped.map(({ id, kind }) => ({ id, kind })) }),
    obligations: { ...corpus.obligations, ...ineffectiveFaults, ...undeclaredCounts(suite, plan, skipped) },
    plannedFiles: run.corpus.length,
    tally,
    corpus: files.totals,
    ...continuation.facts,
    violations,
    ...(await triage?.finish()),
    ...(change && { change }),
    wallSeconds,
    mended: corpus.fixed,
    unknown: [
      ...run.unreadable.map((reason) => ({ run: null, reason, isDropped: true })),
      ...corpus.unknown,
      ...continuation.unknown,
    ],
    ...(await findingFactsOf(run, tally, corpus.known, mayPass && !isInterrupted)),
    ...(isInterrupted && { interrupted: true }),
    ...(code !== undefined && { code }),
  });
  // Reports show the first run of each reason.
  const shown = [...Map.groupBy(result.unknown, ({ reason }) => reason).values()].slice(0, COMMANDS_MAX);
  const unknown = await Promise.all(
    result.unknown.map(async (row, i) => {
      if (row.run === null || (i >= COMMANDS_MAX && !shown.some(([first]) => first === row))) return row;
      const source = tally.unknown.find((one) => one.run === row.run && one.reason === row.reason);
      const replay = await replayCommandOf(run, source!);
      return replay === null ? row : { ...row, replay };
    }),
  );
  const { verdict } = decideSuite(result, { faults, shard: plan.shard, stoppedBy });
  return { result: { ...result, unknown, verdict }, faults, stoppedBy };
}

export interface SuiteRun extends RunContext, SuitePlan {
  readonly commands: ReplayCommands;
  readonly collector: ViolationCollector;
  readonly triage: Triage | undefined;
  readonly change: PlannedChange | undefined;
}

/**
 * Creates the cache that the workers of a campaign share, if its suite uses one. There is none with coverage, because
 * the hits of a shared computation would be lost with a batch that `--bail` discards.
 */
async function sharedCacheFor({ suite, pool, coverage }: SuiteRun): Promise<CampaignOptions["cache"]> {
  if (suite.useSharedCache === undefined || pool.workers === 1 || coverage !== undefined) return undefined;
  const { SharedCache } = await import("../tasks/shared-cache.ts");
  return new SharedCache();
}

async function runGenerated(run: SuiteRun, files: CorpusRunner, continuation: Continuation): Promise<CampaignOutcome> {
  const { work, plan, progress, signal, bail, selfCheck, deadline, runSecondsMax, verbose = false } = run;
  const secondsMax = Math.min(run.secondsMax ?? Number.POSITIVE_INFINITY, deadline.searchSeconds);
  const reserved = run.shrink ? deadline.reserveForShrinking(shrinkSecondsOf(run.suite, run.shrinkSecondsMax)) : 0;
  let total = plan.runs === RUNS_UNBOUNDED ? null : runCount(plan);
  const searching = plan.verification && new SearchProgress(progress, plan.verification);
  let errors = 0;
  let state = progressOf(new BatchCollector(), total);
  const unusualRuns = walksOfSuite(run.suite)?.screening === undefined ? 0 : EARLY_RUNS;
  // The number of runs may stand still for a long time, while corpus files and side searches take their turns.
  const show = (activity?: Activity) => {
    const attempt = activity?.[verbose ? "verbose" : "brief"] ?? "";
    const others = [files.describeProgress(), attempt === "" ? null : `now at ${attempt}`];
    progress.update({ ...state, unusualRuns, others: others.filter((text) => text !== null) });
  };
  const onBatch: CampaignOptions["onBatch"] = (batch, tally) => {
    // A violation or an error ends the searches at once, so the report follows without delay.
    if (searching) return searching.finish(batch);
    for (const found of batch.violations) run.collector.saveEarly(foundRunOf(run, found), found.run);
    // Print only the first few errors. A user's mistake repeats itself, and with --bail its report follows at once.
    const errorsMax = batch.faults.every(isConditionError) ? Number(!bail) : COMMANDS_MAX;
    for (const { run: number, attempt, message } of batch.faults)
      if (errors++ < errorsMax) {
        const seed = verbose ? `, scenario seed ${runSeedOf(plan.seed, number) >>> 0}` : "";
        progress.say(`! error in ${describeRun({ run: number, attempt }, verbose)}${seed}: ${message.split("\n")[0]}`);
      }
    state = progressOf(tally, total);
    show();
  };
  const furtherRuns = async (tally: BatchCollector) => {
    const count = await continuation.furtherRuns(tally);
    if (total !== null) total += count;
    return count;
  };
  progress.begin(plan.suite, secondsMax);
  if (searching) progress.update("starting the searches");
  else show();
  const coverage = run.coverage !== undefined;
  const untilMs = Number.isFinite(secondsMax) ? Date.now() + secondsMax * 1000 : undefined;
  const ofSearches = searching && { onStates: (number: number, states: number) => searching.update(number, states) };
  const limits = { secondsMax, untilMs, runSecondsMax };
  const screening = run.triage && { screen: run.triage, completesRuns: true };
  return work.campaign(plan, {
    bail,
    selfCheck,
    ...limits,
    reservedSeconds: (tally) => (tally.violationCount > 0 || files.hasFailed ? reserved : 0),
    signal,
    coverage,
    cache: await sharedCacheFor(run),
    onBatch,
    furtherRuns,
    interleaved: files.interleaved(show),
    ...screening,
    ...(ofSearches ?? { onActivity: show }),
  });
}

/**
 * Returns the command that replays an undecided attempt, or one with an error. The scenario of a run is generated in a
 * worker task, because generating it may be what fails.
 */
async function replayCommandOf(
  { pool, suite, plan, commands, runSecondsMax, signal }: SuiteRun,
  failed: NumberedRun & Partial<RunError>,
): Promise<string | null> {
  const { run, attempt, scenario } = failed;
  const origin = originIn(plan, scenario === undefined ? { run } : failed);
  if (origin === null) return scenario === undefined ? null : commands.forScenario({ scenario }, false);
  if (scenario !== undefined) return commands.forRun(origin, { scenario });
  // Without a scenario, the command repeats all attempts of the run. Any of them may have ended a worker.
  if (attempt !== undefined || (failed.errorName === "WorkerDeath" && hasSideSearches(suite, plan)))
    return commands.forRun(origin, null);
  const limit = AbortSignal.any([signal, timeLimit(Math.max(runSecondsMax, 30))]);
  const generated = await pool.run("generate", { suite: plan.suite, plan, run }, limit).catch(() => null);
  return commands.forRun(origin, generated && { scenario: generated });
}
