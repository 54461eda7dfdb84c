import { join } from "node:path";
import {
  CAUSES_MAX,
  type FoundViolation,
  REPORTED_CAUSES_MAX,
  type ViolationGroup,
} from "../../engine/harness/campaign/campaign.ts";
import { realOf } from "../../engine/harness/edits/variant.ts";
import type { ViolationRow } from "../../engine/harness/results/result.ts";
import { causeKeyOfRow, joinRows, withOtherRuns } from "../../engine/harness/results/violation-rows.ts";
import { causeKeyOf, detailsOf } from "../../engine/harness/run/cause.ts";
import type { RunResult, Violation } from "../../engine/harness/run/run.ts";
import type { Scenario } from "../../engine/harness/suite/scenario.ts";
import type { AnySuite } from "../../engine/harness/suite/suite.ts";
import { pluralize } from "../../engine/narration/numbers.ts";
import { describeViolation } from "../../engine/narration/property-names.ts";
import { isInCi } from "../../os/ci.ts";
import { displayPath } from "../../os/files.ts";
import type { ReplayCommands } from "../replay/command.ts";
import { isUnshrunk } from "../replay/file-command.ts";
import { afterFixesText, countActions, storyLines } from "../replay/report.ts";
import { shrinkSecondsOf } from "../replay/shrinking.ts";
import { type CorpusEntry, lacksOwnFile, type Mismatch, scenarioOfEntry } from "../scenarios/corpus.ts";
import type { FinishedViolation } from "../scenarios/failure-files.ts";
import { type FoundRun, failureFileName, failureOf, fileReplayCommand } from "../scenarios/failure-files.ts";
import { ownPathFor } from "../scenarios/failure-owner.ts";
import { TERMINATED, unlessAborted } from "../tasks/abort.ts";
import { STORY_FORMAT, violationOf } from "../tasks/replay.ts";
import type { RunContext, Session } from "./suite-run.ts";

/**
 * A saved failure file or named scenario whose run did not end as the file expects, with the number of such files that
 * have the same cause.
 */
interface FailingFile {
  readonly entry: CorpusEntry;
  readonly mismatch: Mismatch;
  readonly result: RunResult;
  occurrences: number;
}

/**
 * A violation after shrinking and writing its failure file: its row in the campaign result, and the keys by which
 * duplicate violations are merged.
 */
interface Finished {
  readonly row: ViolationRow;
  /** The key of its cause before shrinking, and those of the violations that were merged into it. */
  readonly causes: readonly string[];
  /** The kinds of faults and operations left after shrinking (see {@link shapeOf}); null if it was not shrunk. */
  readonly shape: string | null;
  readonly scenario: Scenario;
}

/** Collects the violations of a suite: one row of the result and one failure file for each cause. */
export class ViolationCollector {
  readonly #context: RunContext;
  readonly #suite: AnySuite;
  readonly #commands: ReplayCommands;
  /** For each cause, the lowest-numbered run found so far, and its preliminary failure file. */
  readonly #early = new Map<string, { readonly property: string; readonly run: number; readonly file: string }>();
  /** The violations that were printed while the campaign ran. */
  readonly #announced: { readonly run: number; readonly violation: Violation }[] = [];
  /** The failure files of the final result. */
  readonly #written = new Set<string>();
  /** The corpus files whose run was not as expected, by cause. */
  readonly #files = new Map<string, FailingFile>();

  constructor(context: RunContext, suite: AnySuite, commands: ReplayCommands) {
    this.#context = context;
    this.#suite = suite;
    this.#commands = commands;
  }

  /**
   * Records a saved failure file or named scenario whose run did not end as the file expects. If an earlier file has
   * the same cause, only that file's count of occurrences is raised.
   */
  addFile(entry: CorpusEntry, mismatch: Mismatch, result: RunResult): void {
    const cause = causeKeyOf(result.verdict.kind === "violated" ? result.verdict.violation : mismatch);
    const same = this.#files.get(cause);
    if (same === undefined) this.#files.set(cause, { entry, mismatch, result, occurrences: 1 });
    else same.occurrences++;
  }

  /**
   * Saves a generated run's failure file at once, before shrinking, if it is the lowest-numbered run with its cause so
   * far.
   */
  saveEarly(found: FoundRun, run: number): void {
    const { output, progress, modules, bail } = this.#context;
    const { property } = found.violation;
    const cause = causeKeyOf(found.violation);
    const before = this.#early.get(cause);
    if (before !== undefined && before.run <= run) return;
    const causes = [...this.#early.values()].filter((other) => other.property === property);
    if (before === undefined && causes.length >= REPORTED_CAUSES_MAX) return;
    const file = this.#fileOf(found);
    if (before === undefined) {
      const { injectedFaults } = detailsOf(found.violation);
      const faults = injectedFaults === undefined ? "" : ` (injected: ${injectedFaults})`;
      const text = describeViolation(this.#suite, found.violation);
      // A campaign that stops at its first violation is about to print it in full.
      if (!bail) progress.say(`Found a violation of ${text}${faults}`);
      this.#announced.push({ run, violation: found.violation });
    } else output.remove(before.file);
    this.#early.set(cause, { property, run, file });
    output.writeFailure(file, failureOf(found, null, fileReplayCommand(file, modules, found.real), this.#suite));
  }

  /**
   * Shrinks all violations, and writes their failure files.
   *
   * @param foundBy adds the origin to a violation of a generated run
   */
  async finish(
    causes: readonly ViolationGroup[],
    foundBy: (found: FoundViolation) => FoundRun,
  ): Promise<readonly ViolationRow[]> {
    const { shrink, progress, output } = this.#context;
    const asTheyAre: Finished[] = [];
    const shrinking = causes.map(async ({ first, occurrences, ofOtherCauses = 0, isAbridged }) => {
      const found = foundBy(isAbridged ? await this.#withInputs(first) : first);
      const one = await this.#finishRun(found, first.run, occurrences, isAbridged);
      return { ...one, row: { ...one.row, ...(ofOtherCauses > 0 && { ofOtherCauses }) } };
    });
    for (const [cause, file] of this.#files) {
      const { verdict } = file.result;
      // A scenario without a file of its own gets a failure file even without shrinking.
      if ((shrink || lacksOwnFile(file.entry)) && file.entry.kind === "scenario" && verdict.kind === "violated")
        shrinking.push(this.#shrinkFile(file, verdict.violation));
      else {
        const earlier = asTheyAre.filter(({ row }) => row.property === file.mismatch.property);
        asTheyAre.push(this.#keepFile(file, cause, file.entry.kind === "failure" && earlier.length >= CAUSES_MAX));
      }
    }
    const count = shrinking.length - causes.filter(({ isAbridged }) => isAbridged).length;
    if (shrink && count > 0) progress.begin(`${this.#suite.name}: shrinking ${pluralize(count, "counterexample")}`);
    const finished: Finished[] = [];
    for (const one of [...asTheyAre, ...(await Promise.all(shrinking))]) {
      // Two causes may turn out to be the same after shrinking.
      const i = finished.findIndex((other) => hasSameCause(one, other));
      const same = finished[i];
      if (same === undefined) finished.push(one);
      else {
        // A generated run replaces a corpus file that fails for the same cause.
        const [kept, other] = same.row.run === null ? [one, same] : [same, one];
        const row = joinRows([kept.row, other.row]);
        finished[i] = { ...kept, causes: [...same.causes, ...one.causes], row };
        // A run with another explanation or place may have another cause, so the row names its failure file, and that file stays.
        const file = kept === same && one.row.run !== null ? one.row.scenarioFile : null;
        if (file !== null && !row.otherRuns?.some(({ scenarioFile }) => scenarioFile === file)) output.remove(file);
      }
    }
    for (const { file } of this.#early.values()) if (!this.#written.has(file)) output.remove(file);
    const stories = finished.filter(({ row }) => !row.isAbridged).length;
    if (stories > 0) progress.begin(`${this.#suite.name}: writing ${pluralize(stories, "story", "stories")}`);
    const rows = await Promise.all(
      finished.map(async (one) => ({ ...this.#withAnnounced(one, finished), ...(await this.#storyOf(one)) })),
    );
    // After Ctrl-C, the user has the files at hand. A cancelled CI job may leave only its log.
    const { aborted, reason } = this.#context.signal;
    return aborted && reason !== TERMINATED && !isInCi() ? rows.map((row) => this.#withFileCommand(row)) : rows;
  }

  /** Records the inputs of a counterexample that is saved as it was found. */
  async #withInputs(found: FoundViolation): Promise<FoundViolation> {
    const { pool, signal } = this.#context;
    if (this.#suite.inputs === undefined || signal.aborted) return found;
    const task = { suite: this.#suite.name, scenario: found.scenario, property: found.violation.property };
    const recording = pool.run("recordInputs", task);
    const scenario = await orNull(recording, "the inputs of a run could not be saved", this.#context);
    return { ...found, scenario: scenario ?? found.scenario };
  }

  /** Returns a row whose command replays its failure file, and goes on shrinking if the interrupt has stopped that. */
  #withFileCommand(row: ViolationRow): ViolationRow {
    if (row.scenarioFile === null) return row;
    return { ...row, replay: this.#commands.forFailureFile(row.scenarioFile, isUnshrunk(row)) };
  }

  /** Returns a row with the words of the announced violations that it counts, so that the user can find each of them. */
  #withAnnounced(own: Finished, all: readonly Finished[]): ViolationRow {
    const counted = this.#announced.filter(({ violation }) => {
      const ofCause = all.find(({ causes }) => causes.includes(causeKeyOf(violation)));
      return own === (ofCause ?? all.find(({ row }) => row.property === violation.property));
    });
    return withOtherRuns(
      own.row,
      counted.map(({ run, violation }) => {
        const { injectedFaults } = detailsOf(violation);
        return { run, explanation: violation.explanation, ...(injectedFaults && { injectedFaults }) };
      }),
    );
  }

  async #storyOf({ scenario, row }: Finished): Promise<Partial<ViolationRow>> {
    const { pool, signal } = this.#context;
    if (signal.aborted || row.isAbridged) return {};
    const replaying = pool.run("retell", { suite: this.#suite.name, scenario });
    const replayed = await orNull(replaying, "the story of a violation could not be made", this.#context);
    if (replayed === null) return {};
    const story = storyLines(replayed, STORY_FORMAT.width);
    // The row of a file that expects something else is not about the property that its run violates.
    const { checkedAt, decided } = violationOf(replayed.outcome)?.property === row.property ? replayed : {};
    return { ...(story.length > 0 && { story }), ...(checkedAt !== undefined && { checkedAt }), ...decided };
  }

  #keepFile({ entry, mismatch, result, occurrences }: FailingFile, cause: string, isAbridged: boolean): Finished {
    const scenario = scenarioOfEntry(entry);
    const run = { scenario, hash: result.hash, events: result.events };
    const [scenarioFile, original] = entry.kind === "failure" ? [entry.file, entry.failure.original] : [null, null];
    const replay = this.#commands.forEntry(entry, result.hash);
    const row = { ...mismatch, scenarioFile, run: null, occurrences, ...figuresOf(original ?? run, run), replay };
    const details = result.verdict.kind === "violated" && detailsOf(result.verdict.violation);
    return { causes: [cause], shape: null, scenario, row: { ...row, ...details, ...(isAbridged && { isAbridged }) } };
  }

  async #shrinkFile({ entry, mismatch, result, occurrences }: FailingFile, violation: Violation): Promise<Finished> {
    const run = { scenario: scenarioOfEntry(entry), violation, hash: result.hash, events: result.events };
    const { modules } = this.#context;
    const { name, binaries } = this.#suite;
    const found = { suite: name, bug: null, origin: null, modules, real: realOf(this.#suite), binaries, ...run };
    const { comparison } = mismatch;
    const { row, ...rest } = await this.#finishRun({ ...found, ...(comparison && { comparison }) }, null, occurrences);
    const isOfProperty = mismatch.property === violation.property;
    const shrunk = isOfProperty && rest.shape !== null ? { scenario: rest.scenario, hash: row.traceHash } : null;
    const replay =
      (shrunk && this.#commands.forShrunkEntry(entry, shrunk)) ??
      this.#commands.forEntry(entry, result.hash, isOfProperty) ??
      row.replay;
    return { ...rest, row: { ...row, ...(mismatch.property !== row.property && mismatch), replay } };
  }

  async #finishRun(found: FoundRun, run: number | null, occurrences: number, isAbridged = false): Promise<Finished> {
    const { work, shrink, modules, signal, progress, runSecondsMax, shrinkSecondsMax, deadline } = this.#context;
    const file = this.#fileOf(found);
    this.#written.add(file);
    const suite = this.#suite;
    const isControlled = shrink && !signal.aborted;
    const secondsMax = Math.min(shrinkSecondsOf(suite, shrinkSecondsMax), deadline.shrinkSeconds);
    const control = isControlled ? { suite, found, secondsMax, runSecondsMax, signal, progress } : undefined;
    const shrinking = isAbridged
      ? Promise.resolve(null)
      : work.finish({ suite: suite.name, scenario: found.scenario, shrink }, control);
    const context = { ...this.#context, suite };
    const { finished, saved } = await saveCounterexample(found, shrinking, file, context, isControlled);
    const { violation, scenario } = finished ?? found;
    const details = detailsOf(violation);
    const remaining = await this.#violationAfterFixes(scenario, violation);
    const row: ViolationRow = {
      property: violation.property,
      explanation: violation.explanation,
      scenarioFile: saved,
      run,
      ...(found.attempt !== undefined && { attempt: found.attempt }),
      occurrences,
      ...(found.comparison !== undefined && { comparison: found.comparison }),
      ...details,
      ...(remaining && { notes: [afterFixesText(remaining), ...(details.notes ?? [])] }),
      ...figuresOf(found, finished ?? found),
      ...(isAbridged && { isAbridged }),
      replay: this.#commands.forViolation(found, finished) ?? (saved && fileReplayCommand(file, modules, found.real)),
    };
    const shape = finished?.shrinking ? shapeOf(scenario, violation) : null;
    return { causes: [causeKeyOf(found.violation)], shape, scenario, row };
  }

  async #violationAfterFixes(scenario: Scenario, violation: Violation): Promise<Violation | null> {
    const { pool, signal } = this.#context;
    if (signal.aborted) return null;
    const rerun = pool.run("afterFixes", { suite: this.#suite.name, scenario, violation });
    return orNull(rerun, "a violation could not be run with the fixes of known findings", this.#context);
  }

  #fileOf(found: FoundRun): string {
    return ownPathFor(join(this.#context.failures, failureFileName(found)), this.#context.home);
  }
}

/**
 * Waits for the shrunk counterexample, and writes its failure file. After an error, writes the unshrunk counterexample.
 *
 * @param heedsInterrupt whether shrinking ends with its best result after an interrupt. If not, it is abandoned
 * @returns in `saved`, the path that reports show; null if the file cannot be written
 */
export async function saveCounterexample(
  found: FoundRun,
  shrinking: Promise<FinishedViolation | null>,
  file: string,
  context: Session & Pick<RunContext, "modules"> & { readonly suite?: AnySuite },
  heedsInterrupt = false,
): Promise<{ readonly finished: FinishedViolation | null; readonly saved: string | null }> {
  const signal = heedsInterrupt ? new AbortController().signal : context.signal;
  const finished = await orNull(shrinking, `${found.violation.property} could not be shrunk`, { ...context, signal });
  const replay = fileReplayCommand(file, context.modules, found.real);
  const failure = failureOf(found, finished, replay, context.suite ?? null);
  return { finished, saved: context.output.writeFailure(file, failure) ? displayPath(file) : null };
}

/** Waits for work that the verdict does not depend on. Returns null after an interrupt, or after printing its error. */
function orNull<T>(work: Promise<T>, failure: string, { signal, progress }: Session): Promise<T | null> {
  return unlessAborted(work, signal).catch((error: Error) => {
    progress.say(`! ${failure}: ${error.message}`);
    return null;
  });
}

function hasSameCause(one: Finished, other: Finished): boolean {
  return (
    other.causes.includes(one.causes[0]!) ||
    (one.shape !== null && one.shape === other.shape) ||
    (one.row.place !== undefined && causeKeyOfRow(one.row) === causeKeyOfRow(other.row))
  );
}

/** The size of a counterexample before and after shrinking. */
function figuresOf(
  before: Pick<FoundRun, "scenario" | "events">,
  after: Pick<FoundRun, "scenario" | "events" | "hash"> & Partial<FinishedViolation>,
) {
  return {
    traceHash: after.hash,
    eventsBefore: before.events,
    eventsAfter: after.events,
    actionsBefore: countActions(before.scenario),
    actionsAfter: countActions(after.scenario),
    shrinkExecutions: after.shrinking?.executions ?? 0,
    shrinkSeconds: after.shrinking?.seconds ?? 0,
    ...(after.shrinking?.exhausted && { shrinkStoppedBy: after.shrinking.stoppedBy ?? ("budget" as const) }),
  };
}

/** Returns a key made of a violation's cause and the kinds of faults and operations in its scenario. */
function shapeOf({ faults, workload }: Scenario, violation: Violation): string {
  const kinds = [...faults, ...workload].map(({ kind }) => kind).sort();
  return [causeKeyOf(violation), ...kinds].join("\n");
}
