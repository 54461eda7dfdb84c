import { join } from "node:path";
import { performance } from "node:perf_hooks";
import { displayPath } from "../../cluster/manifests/files.ts";
import {
  addRun,
  BatchCollector,
  type CampaignPlan,
  emptyTotals,
  type FoundViolation,
  runCount,
} from "../../harness/campaign.ts";
import { runSeedOf } from "../../harness/fast-check.ts";
import type { CampaignResult, KnownFindingRow, SuiteResult, ViolationRow } from "../../harness/result.ts";
import type { RunResult } from "../../harness/run.ts";
import type { AnySuite } from "../../harness/suite.ts";
import { suiteResultOf } from "../../harness/suite-result.ts";
import { suiteVerdictOf } from "../../harness/verdict.ts";
import { type CorpusEntry, mismatchOf, scenarioOfEntry, violationToExplain } from "../../loader/corpus.ts";
import { unlessAborted } from "../abort.ts";
import { findingRow, type KnownFinding } from "../bugs/known-findings.ts";
import { type FoundRun, failureOf, fileReplayCommand, type OutputFiles } from "../failure-files.ts";
import type { Progress } from "../progress.ts";
import { ReplayCommands, type ReplaySettings } from "../replay/command.ts";
import type { WorkerPool } from "../workers/pool.ts";
import { type CampaignBackend, RUNS_UNBOUNDED, type StopReason } from "./batches.ts";
import { ViolationCollector } from "./violations.ts";

/** Everything that the runs of all suites share. */
export interface RunContext {
  readonly pool: WorkerPool;
  readonly work: CampaignBackend;
  readonly output: OutputFiles;
  readonly progress: Progress;
  readonly signal: AbortSignal;
  /** The directory for results. */
  readonly reports: string;
  /** The directory for failure files. */
  readonly failures: string;
  /** The user's own modules of suites. */
  readonly modules: readonly string[];
  /** Known findings: a violation that they explain does not count as one. */
  readonly findings: readonly KnownFinding[];
  readonly bail: boolean;
  readonly shrink: boolean;
  readonly selfCheck: boolean;
  /** Write a page beside each failure file. */
  readonly html: boolean;
  readonly secondsMax: number;
  readonly runSecondsMax: number;
  /** The options of the command that a replay must repeat. */
  readonly replay?: Omit<ReplaySettings, "modules">;
  /** Measures which code runs. */
  readonly coverage?: CoverageMeter;
}

/** Counts the lines and branches that the runs of a suite execute. */
export interface CoverageMeter {
  /** Forgets what has run until now. */
  reset(): Promise<void>;
  /** What has run since then. */
  take(suite: AnySuite): Promise<SuiteResult["code"]>;
}

/** How many undecided runs and errors of a suite get a replay command. */
const COMMANDS_MAX = 5;

type FaultRow = CampaignResult["faults"][number];

export interface SuiteOutcome {
  readonly result: SuiteResult;
  readonly faults: readonly FaultRow[];
  readonly stoppedBy: StopReason | null;
}

/** Runs the corpus of a suite, then its generated scenarios, and then shrinks the violations. */
export function runSuite(
  setting: RunContext,
  suite: AnySuite,
  plan: CampaignPlan,
  corpus: readonly CorpusEntry[],
  unreadable: readonly string[] = [],
): Promise<SuiteOutcome> {
  return new SuiteRun(setting, suite, plan, corpus, unreadable).execute();
}

class SuiteRun {
  readonly #setting: RunContext;
  readonly #suite: AnySuite;
  readonly #plan: CampaignPlan;
  readonly #corpus: readonly CorpusEntry[];
  readonly #sums = emptyTotals();
  readonly #violations: ViolationCollector;
  readonly #commands: ReplayCommands;
  readonly #unknown: SuiteResult["unknown"][number][] = [];
  readonly #faults: FaultRow[] = [];
  readonly #mended: string[] = [];
  /** Known findings that corpus files have shown, by id: in how many files, and which properties these violate. */
  readonly #knownFiles = new Map<string, { readonly files: number; readonly properties: readonly string[] }>();
  #tally = new BatchCollector();
  #stoppedBy: StopReason | null = null;

  constructor(
    setting: RunContext,
    suite: AnySuite,
    plan: CampaignPlan,
    corpus: readonly CorpusEntry[],
    unreadable: readonly string[],
  ) {
    this.#setting = setting;
    this.#suite = suite;
    this.#plan = plan;
    this.#corpus = corpus;
    this.#commands = new ReplayCommands(suite, { ...setting.replay, modules: setting.modules });
    this.#violations = new ViolationCollector(setting, suite.name, this.#commands);
    for (const file of unreadable) this.#unknown.push({ run: null, reason: `${file}: cannot be read` });
  }

  async execute(): Promise<SuiteOutcome> {
    this.#setting.progress.begin(`${this.#suite.name}: starting`);
    await this.#setting.pool.load(this.#suite.name);
    await this.#setting.coverage?.reset();
    const started = performance.now();
    await this.#tryCorpus();
    await this.#makeRuns();
    const seconds = (performance.now() - started) / 1000;
    // Before shrinking, whose runs are no part of the campaign.
    const code = await this.#setting.coverage?.take(this.#suite);
    const rows = await this.#violations.finish(this.#tally.causes(), (found) => this.#foundBy(found));
    const needsPages = this.#setting.html && rows.length > 0;
    const violations = needsPages
      ? await (await import("../replay/page.ts")).writeFailurePages(rows, this.#suite, this.#setting)
      : rows;
    const result = { ...(await this.#result(violations, seconds)), ...(code !== undefined && { code }) };
    return { result, faults: this.#faults, stoppedBy: this.#stoppedBy };
  }

  // ---- The corpus

  async #tryCorpus(): Promise<void> {
    const { pool, progress, signal, selfCheck } = this.#setting;
    if (this.#corpus.length === 0) return;
    progress.begin(`${this.#suite.name}: the corpus`);
    const run = async (entry: CorpusEntry) => {
      const task = { suite: this.#suite.name, scenario: scenarioOfEntry(entry) };
      const result = await pool.run("scenario", { ...task, selfCheck });
      const violation = violationToExplain(entry, result);
      return { result, findings: violation === null ? null : await pool.run("explain", { ...task, violation }) };
    };
    const ask = (entry: CorpusEntry) => unlessAborted(run(entry), signal).catch((error: Error) => error);
    const answers = await Promise.all(this.#corpus.map(ask));
    // Results are taken in the order of the files, so that they do not depend on the speed of the workers.
    for (const [i, entry] of this.#corpus.entries()) {
      const answer = answers[i]!;
      if (answer === null) this.#stoppedBy = "interrupt";
      else if (answer instanceof Error) this.#corpusFault(entry, answer);
      else this.#takeCorpusResult(entry, answer.result, answer.findings);
    }
    if (this.#setting.bail && this.#violations.isAnyOfFile) this.#stoppedBy ??= "bail";
  }

  #corpusFault(entry: CorpusEntry, error: Error): void {
    // A recorded list of choices may not fit a model that has changed since. That is not an internal error.
    if (error.message.startsWith("ChoiceError"))
      this.#unknown.push({ run: null, reason: `${entry.file}: ${error.message.split("\n")[0]}` });
    else
      this.#faults.push({
        suite: this.#suite.name,
        run: null,
        seed: scenarioOfEntry(entry).seed,
        message: `${entry.file}: ${error.message}`,
        replay: this.#commands.forEntry(entry, undefined),
      });
  }

  /** @param findings the known findings that explain its violation, or null if none does */
  #takeCorpusResult(entry: CorpusEntry, result: RunResult, findings: readonly string[] | null): void {
    addRun(this.#sums, result);
    if (result.verdict.kind === "unknown")
      this.#unknown.push({
        run: null,
        reason: `${entry.file}: ${result.verdict.reason}`,
        replay: this.#commands.forEntry(entry, result.hash),
      });
    const mismatch = mismatchOf(entry, result, findings);
    if (mismatch === null) {
      if (findings !== null && result.verdict.kind === "violated")
        this.#addKnownFile(findings, result.verdict.violation.property);
      if (entry.kind === "failure" && result.verdict.kind === "holds") this.#mended.push(entry.file);
      return;
    }
    this.#setting.progress.say(`✗ ${mismatch.property}: ${mismatch.explanation}  (${entry.file})`);
    this.#violations.addFile(entry, mismatch, result);
  }

  #addKnownFile(findings: readonly string[], property: string): void {
    for (const id of findings) {
      const { files, properties } = this.#knownFiles.get(id) ?? { files: 0, properties: [] };
      this.#knownFiles.set(id, { files: files + 1, properties: [...properties, property] });
    }
  }

  // ---- Generated runs

  async #makeRuns(): Promise<void> {
    if (this.#plan.runs === 0 || this.#stoppedBy !== null) return;
    const { work, progress, signal, bail, selfCheck, secondsMax, runSecondsMax } = this.#setting;
    const total = this.#plan.runs === RUNS_UNBOUNDED ? null : runCount(this.#plan);
    progress.begin(this.#suite.name);
    const { tally, stoppedBy } = await work.campaign(this.#plan, {
      bail,
      selfCheck,
      secondsMax,
      runSecondsMax,
      signal,
      ...(this.#setting.coverage !== undefined && { coverage: true }),
      onBatch: (batch, { sums, violationCount, faults }) => {
        for (const found of batch.violations) this.#violations.saveEarly(this.#foundBy(found), found.run);
        // One mistake can end every run with an error.
        for (const { run, message } of batch.faults.slice(
          0,
          Math.max(0, COMMANDS_MAX - faults.length + batch.faults.length),
        ))
          progress.say(`! error in run ${run}, scenario seed ${this.#seedOf(run)}: ${message.split("\n")[0]}`);
        progress.update({
          done: sums.runs + faults.length,
          total,
          events: sums.events,
          virtualSeconds: sums.virtualUs / 1e6,
          violations: violationCount,
          faults: faults.length,
        });
      },
    });
    this.#tally = tally;
    this.#stoppedBy = stoppedBy;
    for (const [i, { run, message }] of tally.faults.entries()) {
      const replay = i < COMMANDS_MAX ? await this.#replayOf(run) : null;
      this.#faults.push({ suite: this.#suite.name, run, seed: this.#seedOf(run), message, replay });
    }
  }

  /** The command that replays a generated run. A worker generates its scenario, because that may be what fails. */
  async #replayOf(run: number): Promise<string> {
    const { pool, runSecondsMax, signal } = this.#setting;
    const plan = this.#plan;
    const limit = AbortSignal.any([signal, AbortSignal.timeout(Math.ceil(Math.max(runSecondsMax, 30) * 1000))]);
    const scenario = await pool.run("generate", { suite: plan.suite, plan, run }, limit).catch(() => null);
    const origin = { seed: plan.seed, profile: plan.profile.name, run };
    return this.#commands.forRun(origin, scenario === null ? null : { scenario });
  }

  #seedOf(run: number): number {
    return runSeedOf(this.#plan.seed, run) >>> 0;
  }

  #foundBy(found: FoundViolation): FoundRun {
    const origin = { seed: this.#plan.seed, profile: this.#plan.profile.name, run: found.run };
    return { suite: this.#suite.name, bug: null, origin, modules: this.#setting.modules, ...found };
  }

  // ---- The result

  async #result(violations: readonly ViolationRow[], wallSeconds: number): Promise<SuiteResult> {
    const result = suiteResultOf(this.#suite, this.#plan, {
      tally: this.#tally,
      corpus: this.#sums,
      plannedRuns: this.#plan.runs === RUNS_UNBOUNDED ? null : this.#plan.runs,
      violations,
      wallSeconds,
      mended: this.#mended,
      unknown: this.#unknown,
      knownFindings: this.#knownFindings(),
      ...(this.#stoppedBy === "interrupt" && { interrupted: true }),
    });
    const unknown = await Promise.all(
      result.unknown.map(async (row, i) =>
        row.run === null || i >= COMMANDS_MAX ? row : { ...row, replay: await this.#replayOf(row.run) },
      ),
    );
    return { ...result, unknown, verdict: suiteVerdictOf(result, { faults: this.#faults, shard: this.#plan.shard }) };
  }

  /** The known findings that this run has shown. Saves an example of each one that a generated run has shown. */
  #knownFindings(): readonly KnownFindingRow[] {
    const { findings, modules } = this.#setting;
    return findings.flatMap((finding) => {
      const inRuns = this.#tally.known.get(finding.id);
      const inFiles = this.#knownFiles.get(finding.id);
      if (inRuns === undefined && inFiles === undefined) return [];
      const properties = [...new Set([...(inRuns?.properties ?? []), ...(inFiles?.properties ?? [])])].sort();
      const example = inRuns === undefined ? null : this.#saveExample(finding, inRuns.first);
      const seen = { properties, runs: inRuns?.runs ?? 0, files: inFiles?.files ?? 0, example };
      const row = findingRow(finding, seen, modules);
      if (row.scenario !== null || inRuns === undefined) return [row];
      return [{ ...row, replay: this.#commands.forRun(this.#foundBy(inRuns.first).origin!, inRuns.first) }];
    });
  }

  /** Saves a run that shows a known finding, in a directory that later runs do not take for failures. */
  #saveExample({ id }: KnownFinding, found: FoundViolation): string | null {
    const { reports, output, modules } = this.#setting;
    const file = join(reports, "findings", `${this.#suite.name}-${id}.json`);
    const failure = failureOf(this.#foundBy(found), null, fileReplayCommand(file, modules));
    return output.writeFailure(file, failure) ? displayPath(file) : null;
  }
}
