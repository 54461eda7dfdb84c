/** Runs the corpus of a suite: the saved failures before its searches, and the named scenarios between their first runs. */
import { unmetCounts } from "../../engine/checkers/obligations.ts";
import { addRun, emptyTotals, type RunTotals, runCount } from "../../engine/harness/campaign/campaign.ts";
import type { CampaignResult, SuiteResult } from "../../engine/harness/results/result.ts";
import { errorNameOf } from "../../engine/harness/run/condition-error.ts";
import { formatCount, pluralize } from "../../engine/narration/numbers.ts";
import { describeViolation, withPropertyNames } from "../../engine/narration/property-names.ts";
import { type CorpusEntry, lacksOwnFile, type Mismatch, mismatchOf, scenarioOfEntry } from "../scenarios/corpus.ts";
import { ownerOf } from "../scenarios/failure-owner.ts";
import { isSavedRegression } from "../scenarios/saved-regressions.ts";
import { unlessAborted } from "../tasks/abort.ts";
import type { BatchTurn, CampaignOutcome, InterleavedWork, StopReason } from "./batches.ts";
import { type CorpusRun, runCorpusEntry } from "./corpus-run.ts";
import type { SuiteRun } from "./suite-run.ts";

/** The fewest named scenarios that follow each generated run, until none is left. */
const FILES_PER_RUN_MIN = 2;

/**
 * A corpus with fewer files than this share of the default runs goes first as a whole. It hardly delays the searches, and
 * named scenarios make the clearest counterexamples.
 */
const SMALL_SHARE = 0.1;

/** A corpus file whose run has a violation that known findings explain. */
export interface KnownFile {
  readonly findings: readonly string[];
  readonly property: string;
}

export interface JudgedRun extends CorpusRun {
  /** The way in which the run differs from what its file expects. */
  readonly mismatch: Mismatch | null;
  /** Whether the base has that mismatch too. */
  readonly isPreexisting: boolean;
}

/** The batch of generated runs after which some files run. */
export interface FollowedBatch {
  readonly turn: BatchTurn;
  readonly lastRun: number;
}

export class CorpusRunner {
  readonly #run: SuiteRun;
  readonly #first: readonly CorpusEntry[];
  readonly #later: readonly CorpusEntry[];
  readonly #filesPerRun: number;
  readonly #answers = new Map<CorpusEntry, JudgedRun | Error>();
  /** Stops the files that are running or waiting when the time of the command is up. */
  readonly #timeUp: AbortSignal;
  #ended = 0;

  constructor(run: SuiteRun) {
    const runs = runCount(run.plan);
    // With --bail, the work after the first violation is discarded. Coverage and a queue cannot do that for files.
    const mustKeepOrder = run.bail && (run.coverage ?? run.work.threads) !== undefined;
    const isSmall = run.corpus.length < SMALL_SHARE * (run.suite.profiles["quick"] ?? run.plan.profile).runs;
    const interleaves = runs > 0 && !mustKeepOrder && !isSmall;
    // Hundreds of component runs that are directed at a change take less time than a few regressions of a whole system.
    const isDirected = run.plan.change !== undefined && run.suite.componentRuns !== undefined;
    const isLater = (entry: CorpusEntry) =>
      interleaves && entry.kind === "scenario" && (isDirected || !isSavedRegression(entry)) && !lacksOwnFile(entry);
    this.#run = run;
    this.#timeUp = run.deadline.signal();
    this.#first = run.corpus.filter((entry) => !isLater(entry));
    this.#later = run.corpus.filter(isLater);
    this.#filesPerRun = Math.max(FILES_PER_RUN_MIN, Math.ceil(this.#later.length / Math.max(runs, 1)));
  }

  /** Whether a file has failed so far. */
  get hasFailed(): boolean {
    return [...this.#answers.values()].some((answer) => !(answer instanceof Error) && answer.mismatch !== null);
  }

  /** The totals of the files that have run so far. */
  get totals(): RunTotals {
    const totals = emptyTotals();
    for (const entry of [...this.#first, ...this.#later]) {
      const answer = this.#answers.get(entry);
      if (answer !== undefined && !(answer instanceof Error)) addRun(totals, answer.result);
    }
    return totals;
  }

  /** Runs the files that go first. Returns the reason why the campaign must stop, or null. */
  runFirst(): Promise<StopReason | null> {
    return this.#runAlone(this.#first);
  }

  /** Says how many files have run, or returns null if all have. */
  describeProgress(): string | null {
    const total = this.#run.corpus.length;
    return this.#ended < total ? `${this.#ended} of ${pluralize(total, "saved scenario")}` : null;
  }

  /** @param onFile is called whenever a file has run */
  interleaved(onFile: () => void): InterleavedWork {
    return {
      runs: Math.ceil(this.#later.length / this.#filesPerRun),
      make: (runs, turn) =>
        this.#runFiles(
          this.#later.slice(this.#filesBefore(runs[0]!), this.#filesBefore(runs.at(-1)!) + this.#filesPerRun),
          onFile,
          { turn, lastRun: runs.at(-1)! },
        ),
    };
  }

  /** Runs the files that are left when the searches have ended. Returns the reason why the campaign has stopped, or null. */
  async runRest({ stoppedBy, lastRun }: CampaignOutcome): Promise<StopReason | null> {
    // Files after the first violation do not count, so that the result does not depend on the number of workers.
    if (lastRun !== undefined)
      for (const entry of this.#later.slice(this.#filesBefore(lastRun) + this.#filesPerRun))
        this.#answers.delete(entry);
    if (stoppedBy === "bail" || stoppedBy === "interrupt") return stoppedBy;
    return (await this.#runAlone(this.#later.filter((entry) => !this.#answers.has(entry)))) ?? stoppedBy;
  }

  /** Gives the failing files to the collector of violations, and returns the other results, in the order of the files. */
  finish() {
    const { plan, commands, collector, triage, home } = this.#run;
    const unknown: SuiteResult["unknown"][number][] = [];
    const faults: CampaignResult["faults"][number][] = [];
    const fixed: string[] = [];
    const known: KnownFile[] = [];
    for (const given of [...this.#first, ...this.#later]) {
      const answer = this.#answers.get(given);
      if (answer === undefined) continue;
      if (answer instanceof Error) {
        const error = { run: null, message: `${given.file}: ${answer.message}`, errorName: errorNameOf(answer) };
        // A recorded list of choices, or a fix, may not fit a model that has changed since. That is not an internal error.
        if (error.errorName === "ChoiceError" || error.errorName === "FixError")
          unknown.push({ run: null, reason: error.message.split("\n")[0]!.replace("FixError: ", "") });
        else
          faults.push({
            suite: plan.suite,
            seed: scenarioOfEntry(given).seed,
            ...error,
            replay: commands.forEntry(given, undefined),
          });
        continue;
      }
      const { entry, result, findings, mismatch, isPreexisting } = answer;
      const { verdict, hash } = result;
      if (mismatch !== null) (isPreexisting ? triage! : collector).addFile(entry, mismatch, result);
      else if (verdict.kind === "unknown") {
        const replay = commands.forEntry(entry, hash);
        // Saving a failure as a regression test would leave its own file as it is.
        const isAcceptable = verdict.change !== undefined && entry.kind === "scenario";
        const remedy = isAcceptable && { remedy: commands.forAccepting(entry.file) };
        unknown.push({
          run: null,
          reason: `${entry.file}: ${verdict.reason}`,
          ...(replay !== null && { replay }),
          ...remedy,
        });
      } else if (verdict.kind === "violated")
        known.push({ findings: findings ?? [], property: verdict.violation.property });
      // A failure that holds in another module than its own may still have its bug.
      else if (entry.kind === "failure" && (home === undefined || ownerOf(entry.file, home) === "own"))
        fixed.push(entry.file);
    }
    const total = this.#run.corpus.length;
    const left = this.#timeUp.aborted ? total - this.#answers.size : 0;
    const late = left > 0 ? [`${formatCount(left)} of ${pluralize(total, "saved scenario")} had run`] : [];
    return { unknown, faults, fixed, known, obligations: unmetCounts("runs/in-time", late) };
  }

  #filesBefore(run: number): number {
    return Math.floor(run / this.#run.plan.shard.of) * this.#filesPerRun;
  }

  /** Runs files while no search is running, and shows their progress. */
  async #runAlone(entries: readonly CorpusEntry[]): Promise<StopReason | null> {
    const { progress, plan, bail } = this.#run;
    if (entries.length === 0) return null;
    const show = () => progress.update(this.describeProgress() ?? "all saved scenarios have run");
    progress.begin(plan.suite);
    show();
    const hasFailed = await this.#runFiles(entries, show);
    if (entries.some((entry) => !this.#answers.has(entry))) return this.#run.signal.aborted ? "interrupt" : "time";
    return bail && hasFailed ? "bail" : null;
  }

  /** Returns whether one of the files fails. A file that an interrupt or the deadline has cut off gets no answer. */
  async #runFiles(entries: readonly CorpusEntry[], onFile: () => void, after?: FollowedBatch): Promise<boolean> {
    const { pool, signal, selfCheck, triage, progress } = this.#run;
    if (this.#timeUp.aborted) return false;
    const answers = await Promise.all(
      entries.map((entry) =>
        unlessAborted(runCorpusEntry(pool, entry, selfCheck, this.#timeUp), signal)
          .catch((error: Error) => (this.#timeUp.aborted && error.name === "WorkerDeath" ? null : error))
          .finally(() => {
            this.#ended++;
            onFile();
          }),
      ),
    );
    let hasFailed = false;
    for (const [i, answer] of answers.entries()) {
      if (answer instanceof Error) this.#answers.set(entries[i]!, answer);
      if (answer instanceof Error || answer === null) continue;
      const { entry, result, findings } = answer;
      const own = { ...answer, mismatch: mismatchOf(entry, result, findings), isPreexisting: false };
      const judged = (await triage?.judgeFile(own, after)) ?? own;
      this.#answers.set(entries[i]!, judged);
      const { mismatch, isPreexisting } = judged;
      if (mismatch === null || isPreexisting) continue;
      // The report says only that a saved scenario is violated, so this line names it.
      progress.say(describeMismatch(answer, mismatch));
      hasFailed = true;
    }
    return hasFailed;
  }
}

function describeMismatch({ entry: { suite, file }, result: { verdict } }: CorpusRun, mismatch: Mismatch): string {
  return verdict.kind === "violated" && verdict.violation.property === mismatch.property
    ? `Found a violation of ${describeViolation(suite, verdict.violation, `the saved scenario ${file}`)}`
    : `The saved scenario ${file} does not end as its file expects: ${withPropertyNames([suite], mismatch.explanation)}`;
}
