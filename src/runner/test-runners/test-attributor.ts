/** Applies known findings to the violations that a test finds in its own thread. */

import { candidateFindings, suspectedFindingsOf } from "../../engine/harness/edits/known-findings.ts";
import type { Violation } from "../../engine/harness/run/run.ts";
import type { Trial } from "../../engine/harness/shrinking/shrink-trial.ts";
import type { Scenario } from "../../engine/harness/suite/scenario.ts";
import type { AnySuite } from "../../engine/harness/suite/suite.ts";
import { printable } from "../../engine/narration/text.ts";
import type { Attribution } from "../../engine/searches/attributor.ts";
import { findingsForWorkers, type KnownFinding, type PatchedFinding } from "../bugs/known-findings.ts";
import { warn } from "../files/writing.ts";
import { outsidePromiseJobs } from "../scenarios/outside-promises.ts";
import { ViolationAttributor } from "../tasks/attribution.ts";
import { DifferentRunError, type Explanation, PlainWorker, runToEnding, type WorldArguments } from "./plain-worker.ts";

/** Only a worker can load a fix. It may excuse a violation only after it has repeated that very run. */
export class TestAttributor extends ViolationAttributor {
  readonly #suite: AnySuite;
  readonly #fixable: readonly PatchedFinding[];
  readonly #worker: PlainWorker;
  #hasWarned = false;

  constructor(suite: AnySuite, module: string, findings: readonly KnownFinding[]) {
    const own = findingsForWorkers(findings).filter(({ suites }) => suites.includes(suite.name));
    // A failure file that serves as a finding has no fix, and so needs no worker.
    const files = own.filter(({ recorded }) => recorded !== undefined);
    super({ suite: async () => suite }, suite.name, files, null);
    this.#suite = suite;
    this.#fixable = own.filter(({ recorded }) => recorded === undefined);
    this.#worker = new PlainWorker([module]);
  }

  override async attribute(scenario: Scenario, violation: Violation): Promise<Attribution> {
    const findings = (await this.#explain(scenario, violation, false))?.findings;
    return findings ? { kind: "known", findings } : super.attribute(scenario, violation);
  }

  /** The worker has already tried their fixes. */
  protected override async ruleOutSuspects(): Promise<void> {}

  override async attributeInWorld(...[world, counterexample, likely]: WorldArguments): Promise<Attribution> {
    const repeated = this.#fixable.length === 0 ? null : (world.repeat?.(counterexample.steps) ?? null);
    if (repeated === null) return { kind: "new" };
    return this.#worker.explainWorld({
      suite: this.#suite.name,
      world: { name: world.name, bounds: world.bounds },
      counterexample: { steps: counterexample.steps, explanation: counterexample.explanation },
      repeated,
      likely,
      findings: this.#fixable,
    });
  }

  override async violationAfterFixes(scenario: Scenario, violation: Violation): Promise<Violation | null> {
    return (await this.#explain(scenario, violation, true))?.afterFixes ?? null;
  }

  override otherCauseOf(scenario: Scenario, violation: Violation, causes: Trial["otherCauses"]) {
    return super.otherCauseOf(scenario, violation, causes.length === 0 ? causes : "all");
  }

  /** Whether the finding that a scenario expects can be checked. Without any fix, that needs no worker. */
  async isCheckable(scenario: Scenario): Promise<boolean> {
    return this.#fixable.length === 0 || this.#worker.repeats(await this.#run(scenario));
  }

  close(): void {
    this.#worker.close();
  }

  async #explain(scenario: Scenario, violation: Violation, wantsAfterFixes: boolean): Promise<Explanation | null> {
    const findings = this.#fixable;
    if (candidateFindings(findings, violation.property).length + suspectedFindingsOf(violation).length === 0)
      return null;
    try {
      return this.#worker.explain({ ...(await this.#run(scenario)), violation, findings, wantsAfterFixes });
    } catch (error) {
      if (!(error instanceof DifferentRunError)) throw error;
      if (!this.#hasWarned)
        warn(printable(`${this.#suite.summary}: known findings do not apply, because ${error.message}`));
      this.#hasWarned = true;
      return null;
    }
  }

  #run(scenario: Scenario) {
    return outsidePromiseJobs(this.#suite, () => runToEnding(this.#suite, scenario));
  }
}
