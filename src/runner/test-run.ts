/**
 * Runs the campaign of a test. It runs in the test's own thread, because a suite that a test file defines exists only
 * there.
 */
import { join } from "node:path";
import type { Bounds } from "../engine/explorer/types.ts";
import { caveatsOf, footnotesOf } from "../engine/harness/caveats.ts";
import { simulationNames } from "../engine/harness/registry.ts";
import type { CampaignResult } from "../engine/harness/result.ts";
import type { AnySuite } from "../engine/harness/suite.ts";
import { printable } from "../engine/narration/text.ts";
import { NO_COLORS, renderText } from "../engine/reporters/text.ts";
import { walkStepsPerRun, walksOfSuite } from "../engine/searches/walk-budget.ts";
import type { Base } from "./base/base.ts";
import { localBackend } from "./campaign/batches.ts";
import { runSuites, type SuitePlan } from "./campaign/run-suites.ts";
import { OutputFiles } from "./failure-files.ts";
import { savedFailures } from "./loader/corpus.ts";
import { findScenarios } from "./loader/regressions.ts";
import type { LoadedScenario } from "./loader/scenarios.ts";
import { UsageError } from "./loader/usage-error.ts";
import { warn } from "./loader/writing.ts";
import { Progress } from "./progress.ts";
import { inThisThread } from "./tasks/tasks.ts";
import { planVerification, SEARCH_BYTES_MAX } from "./verify.ts";
import { tuneV8For } from "./workers/v8-flags.ts";

const TEST_RUNS = 100;
/** The budget of a test of a machine, in the steps of its runs and walks, and the most runs that this may give. */
const [TEST_STEPS, TEST_RUNS_MAX] = [2_500_000, 1000];

/** Returns the number of generated runs of a test that names none. It depends only on the suite. */
export function defaultTestRuns(suite: AnySuite): number {
  const walks = walksOfSuite(suite);
  if (walks === undefined) return TEST_RUNS;
  const runs = TEST_STEPS / (walks.runEvents() + walkStepsPerRun(walks));
  return Math.max(TEST_RUNS, Math.min(TEST_RUNS_MAX, 100 * Math.round(runs / 100)));
}

export interface TestRun {
  readonly runs: number;
  readonly seed: number;
  /** The file that defines the suite. */
  readonly module: string;
  /** The directory for results. */
  readonly reports: string;
  /** The Git revision or the folder whose violations do not fail the test. */
  readonly base?: string | undefined;
}

/** Runs the corpus and the generated scenarios of a suite, up to the first violation. */
export async function runTest(suite: AnySuite, test: TestRun): Promise<CampaignResult> {
  const base = test.base ? (await import("./base/base.ts")).findBase(test.base, "SEATRIAL_BASE") : undefined;
  return runPlanned(planTest(suite, test, simulationNames()), test, base);
}

/** Explores a suite exhaustively, up to the first violation. */
export function verifyInTest(
  suite: AnySuite,
  test: Pick<TestRun, "module" | "reports"> & {
    readonly bounds: readonly Partial<Bounds>[] | undefined;
    readonly seconds: number | undefined;
  },
): Promise<CampaignResult> {
  if (suite.smallWorlds !== undefined)
    throw new UsageError(`${suite.name}: a test cannot explore the built-in small worlds; use seatrial verify`);
  const planned = planVerification(planTest(suite, { ...test, runs: 1, seed: 1 }), test.bounds, SEARCH_BYTES_MAX);
  return runPlanned(
    { ...planned, secondsMax: test.seconds ?? (planned.plan.verification!.given.length === 0 ? 10 : 600) },
    test,
  );
}

function runPlanned(
  planned: SuitePlan,
  test: Pick<TestRun, "module" | "reports">,
  base?: Base,
): Promise<CampaignResult> {
  if (planned.suite.walks !== undefined) tuneV8For(planned.suite, planned.plan.verification !== undefined);
  const pool = inThisThread(planned.suite);
  return runSuites([planned], {
    pool,
    work: localBackend(pool),
    output: new OutputFiles(),
    progress: new Progress(),
    signal: new AbortController().signal,
    reports: test.reports,
    failures: join(test.reports, "failures"),
    modules: [test.module],
    findings: [],
    bail: true,
    shrink: true,
    selfCheck: false,
    html: false,
    secondsMax: Number.POSITIVE_INFINITY,
    runSecondsMax: 600,
    base,
  });
}

/** @param names the names of all suites of the test's file, if they are known */
export function planTest(
  suite: AnySuite,
  { runs, seed, reports, module }: TestRun,
  names: readonly string[] | null = null,
): SuitePlan {
  // Use the default profile of `seatrial run`, so that a seed gives the same runs in both. Lower its run count, so that
  // even a short test must reach every required property: nobody reads the notes of a test that passes.
  const profile = { ...(suite.profiles["quick"] ?? suite.profiles["smoke"]!), runs: Math.min(runs, TEST_RUNS) };
  const failures = savedFailures([suite], suite, reports);
  const named = findScenarios([suite], suite, { file: module, names });
  const corpus = [...failures.entries, ...named.entries.map(withoutExpectedFinding)];
  const unreadable = [...failures.unreadable, ...named.dropped];
  return { suite, plan: { suite: suite.name, profile, seed, runs, shard: { index: 0, of: 1 } }, corpus, unreadable };
}

/**
 * Removes `expect.finding` from a scenario, because this thread cannot load the fix of a finding. The violation is
 * still checked, but not which finding explains it.
 */
function withoutExpectedFinding(entry: LoadedScenario): LoadedScenario {
  if (entry.scenario.expect === undefined) return entry;
  const { finding: _finding, ...expect } = entry.scenario.expect;
  return { ...entry, scenario: { ...entry.scenario, expect } };
}

/**
 * Throws an error with the report if the campaign is violated or undecided. If it holds, prints the caveats of the
 * verdict.
 */
export function assertHolds({ summary }: AnySuite, result: CampaignResult): void {
  if (result.verdict !== "holds")
    throw reportError(
      `${printable(summary)}\n${renderText(result, NO_COLORS, { verbose: result.verdict === "violated" })}`,
    );
  for (const caveat of [...caveatsOf(result), ...footnotesOf(result)]) warn(printable(`${summary}: ${caveat}`));
  for (const { property, explanation, replay } of result.preexisting ?? [])
    warn(
      printable(`${summary}: pre-existing: ${property}: ${explanation}${replay === null ? "" : `. Replay: ${replay}`}`),
    );
}

/**
 * Creates an error whose message is a report. It has no stack frames, because they would only show seatrial's own code.
 */
export function reportError(report: string): Error {
  return Object.assign(new Error(report), { stack: `Error: ${report}` });
}
