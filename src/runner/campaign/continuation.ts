/** Lets a campaign go on until it has the evidence that a pass needs. */
import { reasonOf } from "../../engine/checkers/decide.ts";
import { type ObligationCounts, unmetCounts } from "../../engine/checkers/obligations.ts";
import { type BatchCollector, RUNS_UNBOUNDED } from "../../engine/harness/campaign/campaign.ts";
import { missedFaultsOf, TRIALS_MAX, unexploredFaults } from "../../engine/harness/campaign/fault-trials.ts";
import type { SuiteResult } from "../../engine/harness/results/result.ts";
import { defaultRunsOf, suiteResultOf } from "../../engine/harness/results/suite-result.ts";
import { decideSuite } from "../../engine/harness/verdict/decisions.ts";
import { skippedPropertiesOf } from "../../engine/searches/skipped-properties.ts";
import { isBuiltInSuite } from "../loader/built-in.ts";
import { timeLimit, unlessAborted } from "../tasks/abort.ts";
import type { CorpusRunner } from "./corpus-runner.ts";
import type { SuiteRun } from "./suite-run.ts";

/**
 * The share by which a campaign grows before it is judged again. It is judged only when all its runs have ended, so its
 * size does not depend on the number of workers.
 */
const GROWTH = 0.25;
/** A campaign grows to at most this multiple of its planned runs, or to `runs` if that is more. */
const BOUND = { factor: 10, runs: 100 };
/** The runs of a built-in suite are known to reach its situations, so it may grow to this multiple of its default size. */
const BUILT_IN_FACTOR = 4;

export class Continuation {
  /** Has a row if the trial of the listed faults has ended with an error. */
  readonly unknown: SuiteResult["unknown"][number][] = [];
  readonly #run: SuiteRun;
  readonly #files: CorpusRunner;
  #runs: number;
  #continued: SuiteResult["continued"];
  #triedPoints = 0;
  #trial: Promise<ObligationCounts> | undefined;

  constructor(run: SuiteRun, files: CorpusRunner) {
    this.#run = run;
    this.#files = files;
    this.#runs = run.plan.runs;
  }

  get facts(): Pick<SuiteResult, "plannedRuns" | "continued"> {
    const continued = this.#continued;
    return { plannedRuns: this.#runs === RUNS_UNBOUNDED ? null : this.#runs, ...(continued && { continued }) };
  }

  /** Returns the number of runs to make next. Only untried fault points take a user's simulation beyond its default size. */
  async furtherRuns(tally: BatchCollector): Promise<number> {
    const { suite, plan, scope } = this.#run;
    const defaultRuns = scope?.defaultRuns ?? defaultRunsOf(suite, plan);
    const owesPoints = plan.runs >= defaultRuns && this.#triesNewPoints(tally);
    const runsMax = isBuiltInSuite(suite) ? BUILT_IN_FACTOR * defaultRuns : defaultRuns;
    const bound = Math.min(Math.max(BOUND.factor * plan.runs, BOUND.runs), runsMax);
    const left = owesPoints ? Number.POSITIVE_INFINITY : bound - this.#runs;
    const hasFailed = tally.violationCount + tally.faults.length + tally.unknown.length > 0 || this.#files.hasFailed;
    if (left <= 0 || hasFailed || plan.shard.of > 1) return 0;
    const reasons = this.#reasonsToGoOn(tally, owesPoints);
    if (reasons.length === 0) return 0;
    const impossible = await this.tryMissedFaults(tally);
    if (Object.keys(impossible).length + this.unknown.length > 0) return 0;
    this.#continued ??= { afterRuns: this.#runs, reasons };
    const count = Math.min(left, Math.ceil(GROWTH * this.#runs));
    this.#runs += count;
    return count;
  }

  /** Declares the kinds of fault that the user has listed, and that no larger campaign would inject either. */
  tryMissedFaults(tally: BatchCollector): Promise<ObligationCounts> {
    this.#trial ??= ineffectiveFaultsOf(this.#run, tally).catch(({ message }: Error) => {
      this.unknown.push({ run: null, reason: `a trial of the listed faults has failed: ${message.split("\n")[0]}` });
      return {};
    });
    return this.#trial;
  }

  /** Whether the runs since the last call have tried a fault point for the first time. */
  #triesNewPoints({ sums }: BatchCollector): boolean {
    const before = this.#triedPoints;
    this.#triedPoints = Object.values(sums.faultPoints ?? {}).filter((tries) => tries > 0).length;
    return this.#triedPoints > before;
  }

  /** Words the unmet obligations that more runs may meet. Returns none if another one rules out a pass. */
  #reasonsToGoOn(tally: BatchCollector, owesPoints: boolean): readonly string[] {
    const { suite, plan } = this.#run;
    const { breadth: _breadth, ...judged } = suite;
    const skipped = skippedPropertiesOf(suite, plan, []);
    const properties = suite.properties.filter((property) => !skipped.includes(property));
    const facts = { tally, corpus: this.#files.totals, violations: [], wallSeconds: 0 };
    const { unmet } = decideSuite(suiteResultOf({ ...judged, properties }, plan, facts), plan);
    // Some obligations of every part are only met after the runs, by the trial of the conditions.
    const owed = unmet.filter(({ preventsPass, row }) => preventsPass && row.sizeMin !== "part");
    const mayBeMet = owed.every(({ id, row }) => row.mayNeedMoreRuns || (owesPoints && id === "fault-points/all"));
    return mayBeMet ? owed.map((one) => reasonOf(one, tally.sums.runs)) : [];
  }
}

async function ineffectiveFaultsOf(
  { pool, suite, plan, signal, progress, runSecondsMax }: SuiteRun,
  { sums, searches }: BatchCollector,
): Promise<ObligationCounts> {
  const kinds = missedFaultsOf(suite, sums);
  const unexplored = plan.verification === undefined ? [] : unexploredFaults(kinds, searches);
  if (unexplored.length > 0) return unmetCounts("fault/explorable", unexplored);
  if (kinds.length === 0 || signal.aborted) return {};
  progress.update("trying the listed faults that no run had");
  const trials = pool.run(
    "ineffectiveFaults",
    { suite: suite.name, plan, kinds },
    timeLimit(TRIALS_MAX * runSecondsMax),
  );
  return unmetCounts("fault/possible", (await unlessAborted(trials, signal)) ?? []);
}
