/** Runs a single scenario as an assertion, for tests in which fast-check generates and shrinks the scenarios. */

import { referenceLines } from "../../engine/checkers/decide.ts";
import { BRIEF, remarkLinesOfRun } from "../../engine/checkers/remark-lines.ts";
import { judgeChangedInputs } from "../../engine/harness/campaign/dead-regressions.ts";
import { shrunkFrom } from "../../engine/harness/campaign/scenario-arbitrary.ts";
import { candidateFindings } from "../../engine/harness/edits/known-findings.ts";
import { runAudited } from "../../engine/harness/run/audit.ts";
import type { RunResult, Violation } from "../../engine/harness/run/run.ts";
import { fc } from "../../engine/harness/suite/fast-check.ts";
import type { Scenario } from "../../engine/harness/suite/scenario.ts";
import type { AnySuite } from "../../engine/harness/suite/suite.ts";
import { causesOfRun } from "../../engine/harness/verdict/decisions.ts";
import { describeSingleRun } from "../../engine/harness/verdict/statement.ts";
import { propertyNameIn, withoutName, withPropertyNames } from "../../engine/narration/property-names.ts";
import { printable } from "../../engine/narration/text.ts";
import { NO_COLORS } from "../../engine/reporters/colors.ts";
import { stepLine, verdictLine } from "../../engine/reporters/screen/layout.ts";
import type { PatchedFinding } from "../bugs/known-findings.ts";
import { findingsForWorkers, loadFindings } from "../bugs/known-findings.ts";
import { learnEnvFiles } from "../files/env-files.ts";
import { manualPath } from "../files/project.ts";
import { warn } from "../files/writing.ts";
import { isBuiltInSuite } from "../loader/built-in.ts";
import { refuseIgnoredEdits } from "../loader/edited-sources.ts";
import { ReplayCommands } from "../replay/command.ts";
import { storyLines } from "../replay/report.ts";
import { mustCheckInputs } from "../scenarios/corpus.ts";
import { redacted, redactedError } from "../tasks/redaction.ts";
import { replayScenario, STORY_FORMAT } from "../tasks/replay.ts";
import { commandLineWorker, endingOf, PlainWorker, runToEnding, type TestedRun } from "./plain-worker.ts";
import { reportError } from "./test-run.ts";

/** The workers that try replay commands, by their modules. The suites of a test file share one. */
const commandLines = new Map<string, PlainWorker | null>();

function commandLineOf(modules: readonly string[]): PlainWorker | null {
  return commandLines.getOrInsertComputed(modules.join(), () => commandLineWorker(modules));
}

export class ScenarioAsserter {
  readonly #suite: AnySuite;
  readonly #modules: readonly string[];
  /** The property that each failed scenario has violated. */
  readonly #violated = new WeakMap<Scenario, string>();
  readonly #printed = new Set<string>();
  #findings: readonly PatchedFinding[] | undefined;
  #worker: PlainWorker | undefined;

  /** @param module the file from which the command line can load a suite that is not built in */
  constructor(suite: AnySuite, module: string | undefined) {
    refuseIgnoredEdits();
    this.#suite = suite;
    this.#modules = module === undefined || isBuiltInSuite(suite) ? [] : [module];
    for (const file of this.#modules) learnEnvFiles(file);
  }

  /** Throws unless the properties with these ids hold, or known findings explain their violation. */
  assert(given: Scenario, properties: readonly string[] | null): RunResult {
    const parent = shrunkFrom(given);
    const wanted = parent && this.#violated.get(parent);
    // The copy lacks the method with which fast-check prints a scenario.
    const scenario = { ...given };
    let result: RunResult;
    try {
      result = runAudited(this.#suite, scenario, properties === null ? {} : { properties });
    } catch (error) {
      fc.pre(wanted === undefined);
      throw redactedError(this.#suite, scenario, error);
    }
    const tested = { suite: this.#suite.name, scenario, properties, ending: endingOf(result) };
    const dead = mustCheckInputs(scenario, result) ? judgeChangedInputs(this.#suite, scenario, 0) : null;
    if (dead !== null) result = { ...result, verdict: dead };
    result = redacted(this.#suite, { scenario }, result);
    const { verdict, hash } = result;
    if (verdict.kind === "holds") {
      if (parent === undefined) this.#printOnce(remarkLinesOfRun(this.#suite, result));
      return result;
    }
    // Shrinking must not turn a violation into that of another property, or into an undecided run.
    fc.pre(wanted === undefined || (verdict.kind === "violated" && verdict.violation.property === wanted));
    // A replay checks all properties, and so may end earlier, with another hash.
    const run = { scenario, hash: properties === null ? hash : undefined };
    const whole = properties === null ? tested : runToEnding(this.#suite, scenario);
    if (verdict.kind === "unknown") {
      const reason = `? ${withPropertyNames([this.#suite], verdict.reason)}`;
      const references = referenceLines(manualPath(), "unknown", causesOfRun(result));
      throw this.#failure("unknown", [reason, ...references], run, whole);
    }
    const { property, explanation } = verdict.violation;
    const name = propertyNameIn(this.#suite, property);
    const reason = withoutName(explanation, name);
    const lines = [`✗ ${name}`, ...(reason === "" ? [] : [`  ${reason}`])];
    try {
      const known = this.#explain(tested, verdict.violation);
      if (known !== null) {
        this.#printOnce(known.map((id) => `known finding ${id} violates "${name}"`));
        return result;
      }
    } catch (error) {
      lines.push(`  Known findings were not applied: ${(error as Error).message.split("\n")[0]}`);
    }
    this.#violated.set(given, property);
    const recorded = this.#suite.inputs?.record(this.#suite, scenario, property) ?? scenario;
    throw this.#failure("violated", lines, { ...run, scenario: recorded }, whole);
  }

  #explain(run: TestedRun, violation: Violation): readonly string[] | null {
    this.#findings ??= findingsForWorkers(loadFindings([this.#suite]));
    if (candidateFindings(this.#findings, violation.property).length === 0) return null;
    this.#worker ??= new PlainWorker(this.#modules);
    return this.#worker.explain({ ...run, violation, findings: this.#findings }).findings;
  }

  /** @param whole the run with all properties, which a replay must repeat */
  #failure(
    verdict: "violated" | "unknown",
    lines: readonly string[],
    run: Parameters<ReplayCommands["forScenario"]>[0],
    whole: TestedRun,
  ): Error {
    const next = commandLineOf(this.#modules)?.repeats(whole) ? this.#replayLines(run) : this.#storyLines(whole);
    const last = verdictLine(verdict, `in ${describeSingleRun(this.#suite)}`, NO_COLORS);
    return reportError([...lines.map(printable), ...next, last].join("\n"));
  }

  #replayLines(run: Parameters<ReplayCommands["forScenario"]>[0]): readonly string[] {
    const command = new ReplayCommands(this.#suite, { modules: this.#modules }).forScenario(run, false);
    return command === null ? [] : [stepLine({ label: "Replay", command })];
  }

  /** Shows the events that no command could show. */
  #storyLines(run: TestedRun): readonly string[] {
    const story = storyLines(replayScenario(this.#suite, run), STORY_FORMAT.width);
    return [
      ...story,
      "Only the test repeats this run, because the command line cannot load the same simulation by itself.",
    ];
  }

  /** Prints the lines that no earlier run has had, until they fill a screen's room for remarks. */
  #printOnce(lines: readonly string[]): void {
    for (const line of lines) {
      if (this.#printed.has(line) || this.#printed.size > BRIEF.lines) continue;
      const text = this.#printed.size < BRIEF.lines ? line : "Further remarks are not shown.";
      warn(printable(`${this.#suite.name}: ${text}`));
      this.#printed.add(line);
    }
  }
}
