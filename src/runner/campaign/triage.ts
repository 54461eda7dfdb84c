/** Separates the pre-existing violations of a suite's campaign from the new ones. */

import { join } from "node:path";
import {
  BatchCollector,
  type BatchResult,
  byRun,
  type CampaignPlan,
  type FoundViolation,
  joinBatches,
  type KnownRun,
  REPORTED_CAUSES_MAX,
} from "../../engine/harness/campaign/campaign.ts";
import { type ComparedRun, type Comparison, newBecause } from "../../engine/harness/campaign/comparison.ts";
import { describeRun } from "../../engine/harness/campaign/search-rows.ts";
import type { SuiteResult } from "../../engine/harness/results/result.ts";
import { causeKeyOf } from "../../engine/harness/run/cause.ts";
import type { RunResult } from "../../engine/harness/run/run.ts";
import type { AnySuite } from "../../engine/harness/suite/suite.ts";
import { describeViolation, propertyNameIn } from "../../engine/narration/property-names.ts";
import { isFindingOfSeatrial, type KnownFinding } from "../bugs/known-findings.ts";
import type { Base } from "../change/revision/base.ts";
import { BaseComparer } from "../change/violations/base-comparer.ts";
import type { ReplayCommands } from "../replay/command.ts";
import { type CorpusEntry, lacksOwnFile, type Mismatch, mismatchOf, scenarioOfEntry } from "../scenarios/corpus.ts";
import { foundRunOf } from "../scenarios/failure-files.ts";
import type { BatchTurn, Screen } from "./batches.ts";
import type { FollowedBatch, JudgedRun } from "./corpus-runner.ts";
import type { RunContext } from "./suite-run.ts";
import { ViolationCollector } from "./violations.ts";

interface Subject {
  /** The file of a scenario that is a test. */
  readonly file?: string | undefined;
  /** The known findings that explain the violation. */
  readonly findings?: readonly string[] | undefined;
}

/**
 * Compares every violating run with the base, before the campaign groups violations by cause or stops at one. So a
 * pre-existing violation never stands in for a new one. Comparisons share a budget and their evidence, so they are made
 * one at a time, in the order of the runs.
 */
export class Triage implements Screen {
  readonly #context: RunContext;
  readonly #suite: AnySuite;
  readonly #plan: CampaignPlan;
  readonly #comparer: BaseComparer;
  readonly #collector: ViolationCollector;
  readonly #tally = new BatchCollector({ causesOnly: true });
  /** The number of generated runs that could not go on past a pre-existing violation. Side searches do not count. */
  #endedRuns = 0;
  /** For each property, the lowest run with a new violation of each cause. */
  readonly #newRuns = new Map<string, Map<string, number>>();
  readonly #announced = new Set<string>();
  readonly #accepted = new Map<string, boolean>();
  /** The comparisons that {@link isNew} has made, until their batches are screened. */
  readonly #early = new Map<string, Comparison>();

  constructor(base: Base, context: RunContext, suite: AnySuite, plan: CampaignPlan, commands: ReplayCommands) {
    this.#context = context;
    this.#suite = suite;
    this.#plan = plan;
    this.#comparer = new BaseComparer(base, context, suite, plan);
    // Do not save these in `failures`, where later campaigns would run them first.
    const failures = join(context.reports, "pre-existing");
    // Shrinking can take longer than the campaign, and an old bug is not what the change must fix.
    this.#collector = new ViolationCollector({ ...context, failures, shrink: false }, suite, commands);
  }

  async isNew(batch: BatchResult): Promise<boolean> {
    this.#comparer.budget.record(batch.hashes);
    for (const { findings, ...found } of inOrder(batch)) {
      if (findings !== undefined && !this.#mustCompare(findings)) continue;
      const comparison = await this.#compareRun(found, findings);
      this.#early.set(keyOf(found), comparison);
      if (findings === undefined || counts(comparison)) return counts(comparison);
    }
    return false;
  }

  async screenBatch(batch: BatchResult, turn: BatchTurn): Promise<BatchResult> {
    this.#comparer.budget.record(batch.hashes);
    const violations: FoundViolation[] = [];
    const known: KnownRun[] = [];
    const unknown = [...batch.unknown];
    for (const { findings, ...found } of inOrder(batch)) {
      // The earlier violation of its run fails the campaign anyway.
      if (found.mayFollow && violations.some(({ run }) => run === found.run)) continue;
      if (findings !== undefined && !this.#mustCompare(findings)) {
        known.push({ ...found, findings });
        continue;
      }
      await turn;
      const comparison = await this.#compareRun(found, findings);
      this.#early.delete(keyOf(found));
      const compared = { ...found, comparison: comparison.reason };
      if (comparison.kind === "undecided") {
        const { run, attempt, scenario } = found;
        unknown.push({ run, ...(attempt && { attempt }), scenario, reason: this.#describeDoubt(found, comparison) });
      } else if (counts(comparison)) {
        violations.push(compared);
        if (this.#context.bail) break;
        this.#rememberNew(found);
      } else if (findings === undefined) this.#addPreexisting(compared);
      else known.push({ ...found, findings });
    }
    return { ...batch, violations, known, unknown };
  }

  /**
   * Compares the mismatch of a corpus file with the base, or else a violation that only known findings excuse.
   *
   * @param after the batch that the file follows, if the campaign's runs are under way
   */
  async judgeFile(run: JudgedRun, after?: FollowedBatch): Promise<JudgedRun> {
    const { entry, result } = run;
    const findings = run.findings !== null && this.#mustCompare(run.findings) ? run.findings : undefined;
    const mismatch = run.mismatch ?? (findings === undefined ? null : mismatchOf(entry, result, null));
    if (mismatch === null) return run;
    const judged = ({ kind, reason }: Comparison) => ({
      ...run,
      mismatch: { ...mismatch, comparison: reason },
      isPreexisting: kind === "preexisting",
    });
    const { verdict, hash, events } = result;
    if (verdict.kind !== "violated" || verdict.violation.property !== mismatch.property)
      return run.mismatch === null
        ? run
        : judged(newBecause("The expectations of scenario files are not compared with the base."));
    if (entry.kind === "scenario" && entry.variesTest === true)
      return judged(newBecause("The variations of regression tests are not compared with the base."));
    const found = { scenario: scenarioOfEntry(entry), violation: verdict.violation, hash, events };
    const isTest = entry.kind === "scenario" && !lacksOwnFile(entry) && findings === undefined;
    await after?.turn;
    this.#comparer.budget.earnUpTo(after?.lastRun ?? Number.POSITIVE_INFINITY);
    const comparison = await this.#compare(found, { file: isTest ? entry.file : undefined, findings });
    if (comparison.kind === "undecided") {
      const reason = this.#describeDoubt(found, comparison);
      return { ...run, mismatch: null, result: { ...result, verdict: { kind: "unknown", reason } } };
    }
    if (counts(comparison)) return judged(comparison);
    if (run.mismatch === null) return run;
    this.#announce(found, `the saved scenario ${entry.file}`);
    return judged(comparison);
  }

  /** Records a corpus file whose mismatch is pre-existing. */
  addFile(entry: CorpusEntry, mismatch: Mismatch, result: RunResult): void {
    this.#collector.addFile(entry, mismatch, result);
  }

  /** Saves the pre-existing violations, and returns their part of the suite's result. */
  async finish(): Promise<Pick<SuiteResult, "preexisting" | "preexistingRuns">> {
    await this.close();
    const context = this.#context;
    const suite = this.#suite;
    const campaign = { plan: this.#plan, modules: context.modules, suite };
    let preexisting = await this.#collector.finish(this.#tally.causes(), (found) => foundRunOf(campaign, found));
    if (context.html && preexisting.length > 0)
      preexisting = await (await import("../replay/page.ts")).writeFailurePages(preexisting, suite, context);
    return { preexisting, preexistingRuns: this.#endedRuns };
  }

  close(): Promise<void> {
    return this.#comparer.close();
  }

  /** Compares a generated run, with the budget of the runs up to it. The comparisons of earlier runs must have ended. */
  async #compareRun(found: FoundViolation, findings: Subject["findings"]): Promise<Comparison> {
    this.#comparer.budget.earnUpTo(found.run);
    return this.#early.get(keyOf(found)) ?? this.#settled(found) ?? this.#compare(found, { findings });
  }

  /** Skips the comparison of a violation that could change neither the verdict nor the reported counterexamples. */
  #settled({ run, violation }: FoundViolation): Comparison | null {
    const earlier = [...(this.#newRuns.get(violation.property) ?? [])].filter(([, first]) => first <= run);
    const isSettled =
      earlier.length >= REPORTED_CAUSES_MAX || earlier.some(([cause]) => cause === causeKeyOf(violation));
    return isSettled ? newBecause("An earlier run already has a new violation of this property.") : null;
  }

  #rememberNew({ run, violation }: FoundViolation): void {
    const causes = this.#newRuns.getOrInsert(violation.property, new Map());
    const cause = causeKeyOf(violation);
    causes.set(cause, Math.min(causes.get(cause) ?? run, run));
  }

  #addPreexisting(found: FoundViolation): void {
    if (found.endsRun) this.#endedRuns++;
    // A run that goes on past an old bug mostly shows that bug again.
    if (found.isFurther && this.#announced.has(found.violation.property)) return;
    this.#announce(found, describeRun(found, this.#context.verbose === true));
    this.#tally.add({ ...joinBatches([]), violations: [found] });
  }

  /**
   * Whether the base must show a violation although these findings explain it. A record without a fix may also cover a
   * new bug, and the change may have brought a finding together with its bug.
   */
  #mustCompare(ids: readonly string[]): boolean {
    return this.#findingsOf(ids).some(({ recorded, file }) => recorded !== undefined || !this.#isAccepted(file));
  }

  /** Whether the file of a finding is one of seatrial's own, or is older than the change. */
  #isAccepted(file: string): boolean {
    const accepts = () => isFindingOfSeatrial(file) || this.#comparer.hasSameFile(file);
    return this.#accepted.getOrInsertComputed(file, accepts);
  }

  #findingsOf(ids: readonly string[]): readonly KnownFinding[] {
    return this.#context.findings.filter(({ id }) => ids.includes(id));
  }

  async #compare(found: ComparedRun, { file, findings = [] }: Subject = {}): Promise<Comparison> {
    const isKnown = findings.length > 0;
    const added = this.#findingsOf(findings).find((finding) => !this.#isAccepted(finding.file));
    const isAccepted = isKnown && added === undefined;
    const { kind, reason } = await this.#comparer.compare(found, { file, isKnown, isAccepted });
    if (!isKnown || kind === "preexisting") return { kind, reason };
    if (added !== undefined)
      return {
        kind,
        reason: `${reason} Your change adds or edits ${added.file}, which excuses only a bug that the base has too.`,
      };
    // Without evidence against it, an accepted record counts as it does without a base.
    if (kind !== "new") return { kind: "preexisting", reason };
    return {
      kind,
      reason: `${reason} So it is either not the known bug ${findings[0]}, or that bug has become more frequent.`,
    };
  }

  #describeDoubt({ violation }: ComparedRun, { reason }: Comparison): string {
    return `it is not clear whether a violation of ${propertyNameIn(this.#suite, violation.property)} is new. ${reason.replace(/\.$/, "")}`;
  }

  #announce({ violation }: ComparedRun, where: string): void {
    if (this.#announced.has(violation.property)) return;
    this.#announced.add(violation.property);
    this.#context.progress.say(`Pre-existing: ${describeViolation(this.#suite, violation, where)}`);
  }
}

/** Whether a violation fails the campaign. */
function counts({ kind }: Comparison): boolean {
  return kind === "new" || kind === "uncompared";
}

/** Returns the new and the known violations of a batch, each run's first violation before its further ones. */
function inOrder({ violations, known }: BatchResult): readonly (FoundViolation & Pick<Subject, "findings">)[] {
  return [...violations, ...known].sort((a, b) => byRun(a, b) || Number(a.isFurther ?? 0) - Number(b.isFurther ?? 0));
}

function keyOf(found: FoundViolation): string {
  return `${describeRun(found)} ${found.hash} ${causeKeyOf(found.violation)}`;
}
