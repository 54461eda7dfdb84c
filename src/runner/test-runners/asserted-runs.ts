/** Collects the runs that one test makes with `assertScenario`, and judges them as a campaign's. */

import { limitsOf, reasonOf, referenceLines, type UnmetObligation } from "../../engine/checkers/decide.ts";
import {
  addRun,
  addTotals,
  BatchCollector,
  emptyTotals,
  type RunTotals,
} from "../../engine/harness/campaign/campaign.ts";
import { tryMissedFaults } from "../../engine/harness/campaign/fault-trials.ts";
import { shrunkFrom } from "../../engine/harness/campaign/scenario-arbitrary.ts";
import type { SuiteResult } from "../../engine/harness/results/result.ts";
import { suiteResultOf } from "../../engine/harness/results/suite-result.ts";
import type { RunResult } from "../../engine/harness/run/run.ts";
import type { Scenario } from "../../engine/harness/suite/scenario.ts";
import type { AnySuite } from "../../engine/harness/suite/suite.ts";
import { decideSuite } from "../../engine/harness/verdict/decisions.ts";
import { describeVerdict } from "../../engine/harness/verdict/statement.ts";
import { withPropertyNames } from "../../engine/narration/property-names.ts";
import { printable } from "../../engine/narration/text.ts";
import { NO_COLORS } from "../../engine/reporters/colors.ts";
import { verdictLine } from "../../engine/reporters/screen/layout.ts";
import { sumBy } from "../../engine/simulator/collections.ts";
import { manualPath } from "../files/project.ts";
import { warn } from "../files/writing.ts";
import { withOnlyProperties } from "../loader/suites.ts";
import { withProbe } from "../probes/probe.ts";
import { reportError } from "./test-run.ts";

/** From this number on, scenarios are a sample even if the test has built or changed them itself. */
const SAMPLE_MIN = 10;

const WHOLE = { index: 0, of: 1 };

/** The calls of `assertScenario` that belong together, such as those of one `fc.assert`. */
export interface Assertion {
  /** The position of the call in the test's code. */
  readonly place: string | null;
  /** The arbitrary of the scenarios, unless the test has built or changed them itself. */
  readonly generator: object | undefined;
  /** The ids of the properties that it checks, or null for all. */
  readonly properties: readonly string[] | null;
}

/** The runs of one assertion. */
interface Runs {
  readonly properties: Assertion["properties"];
  readonly isGenerated: boolean;
  readonly sums: RunTotals;
  /** The number of runs before the latest call that has thrown. */
  runsAtThrow: number;
}

export class AssertedRuns {
  readonly #suite: AnySuite;
  readonly #place: string | null;
  /** The runs by their generator, and then by their place and their properties. */
  readonly #runs = new Map<Assertion["generator"], Map<string, Runs>>();

  /** @param place the position that an error names, if the test runner cannot name the test */
  constructor(suite: AnySuite, place: string | null) {
    this.#suite = suite;
    this.#place = place;
  }

  /** Calls `assert`, and counts its run. */
  add(assertion: Assertion, scenario: Scenario, assert: () => RunResult): void {
    const runs = this.#runsOf(assertion);
    try {
      const result = assert();
      if (shrunkFrom(scenario) === undefined) addRun(runs.sums, result);
    } catch (error) {
      runs.runsAtThrow = runs.sums.runs;
      throw error;
    }
  }

  #runsOf({ place, generator, properties }: Assertion): Runs {
    const isGenerated = generator !== undefined;
    const create = () => ({ properties, isGenerated, sums: emptyTotals(), runsAtThrow: Number.NEGATIVE_INFINITY });
    return this.#runs
      .getOrInsert(generator, new Map())
      .getOrInsertComputed(JSON.stringify([place, properties]), create);
  }

  /** Throws if the runs leave the test undecided, and otherwise prints the limits of its pass. */
  assertDecided(): void {
    // A test that passes although an assertion has thrown has expected that failure, which has cut its runs short.
    const judged = [...this.#runs.values()]
      .flatMap((byKey) => [...byKey.values()])
      .filter(({ sums, runsAtThrow }) => sums.runs > 0 && sums.runs - runsAtThrow >= SAMPLE_MIN);
    if (judged.length === 0) return;
    const runs = countOf(judged);
    const result = this.#result(judged);
    const { verdict, unmet } = decideSuite(result, { shard: WHOLE });
    const words = describeVerdict({ suites: [result], shard: WHOLE, verdict });
    const { name } = this.#suite;
    const describe = (one: UnmetObligation) => `${name}: ${withPropertyNames([result], reasonOf(one, runs))}`;
    if (verdict !== "holds") {
      const causes = unmet.filter(({ preventsPass }) => preventsPass);
      const lines = causes.flatMap((one) => [`? ${describe(one)}`, `  ${one.row.remedy}`]);
      lines.push(...referenceLines(manualPath(), verdict, causes));
      if (this.#place !== null)
        lines.unshift(`The scenarios that are asserted at ${this.#place} leave a test undecided.`);
      throw reportError([...lines.map(printable), verdictLine(verdict, words, NO_COLORS)].join("\n"));
    }
    for (const one of unmet) if (one.row.remark) warn(printable(describe(one)));
    if (limitsOf(unmet).length > 0) warn(printable(`${name}: HOLDS ${words}`));
  }

  /** A single scenario, or a few that the test has written, are judged like corpus files. */
  #result(judged: readonly Runs[]): SuiteResult {
    const suite = this.#suite;
    const tally = new BatchCollector();
    const { sums } = tally;
    for (const one of judged) addTotals(sums, one.sums);
    const profile = suite.profiles["quick"] ?? Object.values(suite.profiles)[0]!;
    const plan = { suite: suite.name, profile, seed: 1, runs: sums.runs, shard: WHOLE };
    const isSample = countOf(judged.filter(({ isGenerated }) => isGenerated)) > 1 || sums.runs >= SAMPLE_MIN;
    const facts = isSample
      ? { tally, corpus: emptyTotals(), obligations: tryMissedFaults(suite, plan, sums) }
      : { tally: new BatchCollector(), corpus: sums };
    const ids = judged.flatMap(({ properties }) => properties ?? suite.properties.map(({ id }) => id));
    const checked = withOnlyProperties(suite, [...new Set(ids)]);
    return withProbe(checked, suiteResultOf(checked, plan, { ...facts, violations: [], wallSeconds: 0 }));
  }
}

function countOf(all: readonly Runs[]): number {
  return sumBy(all, ({ sums }) => sums.runs);
}
