/** `seatrial/vitest`: a simulation that is also a test. */
import { join, relative } from "node:path";
import process from "node:process";
import type { MachineTypes } from "../../models/kernel/index.ts";
import type { ProgramSimulation } from "../api/program.ts";
import { simulate as define, type Simulation, type SimulationSuite } from "../api/simulate.ts";
import {
  addRun,
  BatchCollector,
  type CampaignPlan,
  emptyTotals,
  type FoundViolation,
  runBatch,
  scenarioOf,
} from "../harness/campaign.ts";
import { runSeedOf } from "../harness/fast-check.ts";
import type { CampaignResult, SuiteResult } from "../harness/result.ts";
import { runScenario } from "../harness/run.ts";
import type { Scenario } from "../harness/scenario.ts";
import type { AnySuite } from "../harness/suite.ts";
import { type SuiteFacts, suiteResultOf } from "../harness/suite-result.ts";
import { caveatsOf } from "../harness/verdict.ts";
import { mismatchOf, namedScenarios, savedFailures, scenarioOfEntry } from "../loader/corpus.ts";
import { printable } from "../narration/text.ts";
import * as text from "../reporters/text.ts";
import type { ProgramTypes } from "../sandbox/node/machine.ts";
import { campaignResultOf } from "./campaign/run-suites.ts";
import { failureFileName, failureOf, fileReplayCommand, OutputFiles } from "./failure-files.ts";
import { ReplayCommands } from "./replay/command.ts";
import { verdictLines } from "./replay/report.ts";
import { replayScenario } from "./tasks/replay.ts";
import { shrinkViolation } from "./tasks/tasks.ts";

export {
  always,
  type Condition,
  type ConditionResult,
  eventually,
  type RunningProcess,
  sometimes,
} from "../api/properties.ts";

/** Vitest, if it runs this file; null if the command line does. */
const vitest = process.env["VITEST"] === undefined ? null : await import("vitest");

const WIDTH = 110;
const RUNS = 100;

/** The options of a simulation that runs as a test. */
export interface TestOptions {
  /** Generated runs [100]. `npx seatrial run FILE` makes more. */
  readonly runs?: number;
  /** The seed of the first run [1]. */
  readonly seed?: number;
}

/**
 * Defines a simulation, and a test of it. The test tries earlier failures and named scenarios first, and then generated
 * runs. It passes only if `seatrial run` would. It shrinks the first
 * run that fails, tells what led to the violation, and saves the scenario in `reports/failures`.
 */
export function simulate(
  name: string,
  simulation: ProgramSimulation,
  options?: TestOptions,
): SimulationSuite<ProgramTypes>;
export function simulate<T extends MachineTypes>(
  name: string,
  simulation: Simulation<T>,
  options?: TestOptions,
): SimulationSuite<T>;
export function simulate(
  name: string,
  simulation: Simulation<MachineTypes> | ProgramSimulation,
  { runs = RUNS, seed = 1 }: TestOptions = {},
): AnySuite {
  const suite: AnySuite = "program" in simulation ? define(name, simulation) : define(name, simulation);
  vitest?.test(name, { timeout: 600_000 }, () => {
    const module = relative(process.cwd(), vitest.expect.getState().testPath ?? "");
    mustHold(suite, { runs, seed, module, reports: "reports" });
  });
  return suite;
}

/** The runs of a test, and the directory for its failures. */
interface Trial {
  readonly runs: number;
  readonly seed: number;
  /** The file that defines it. */
  readonly module: string;
  readonly reports: string;
}

/**
 * Runs the corpus and the generated runs of a suite, up to the first violation.
 *
 * @throws Error that tells the story of a violation, or why the campaign is undecided
 */
export function mustHold(suite: AnySuite, trial: Trial): void {
  const { runs, seed, module, reports } = trial;
  const commands = new ReplayCommands(suite, { modules: [module] });
  const { entries, unreadable } = savedFailures([suite], suite, reports);
  const corpus = emptyTotals();
  const unknown: SuiteResult["unknown"][number][] = unreadable.map((file) => ({
    run: null,
    reason: `${file}: cannot be read`,
  }));
  for (const entry of [...entries, ...namedScenarios([suite], suite)]) {
    const result = runScenario(suite, scenarioOfEntry(entry));
    addRun(corpus, result);
    const mismatch = mismatchOf(entry, result);
    if (mismatch !== null)
      throw storyOf(
        suite,
        scenarioOfEntry(entry),
        commands.forEntry(entry, result.hash),
        `${suite.summary}, ${entry.file}${mismatch.property.startsWith("scenario/") ? `: ${mismatch.explanation}` : ""}`,
      );
    if (result.verdict.kind === "unknown")
      unknown.push({ run: null, reason: `${entry.file}: ${result.verdict.reason}` });
  }
  // The profile that `seatrial run` has by default, so that a seed gives the same runs in both.
  const profile = { ...(suite.profiles["quick"] ?? suite.profiles["smoke"]!), runs: RUNS };
  const plan = { suite: suite.name, profile, seed, runs, shard: { index: 0, of: 1 } };
  const tally = new BatchCollector();
  for (let run = 0; run < runs && tally.violationCount + tally.faults.length === 0; run++)
    tally.add(runBatch(suite, plan, [run]));
  const [found] = tally.violations;
  if (found !== undefined) throw savedFailure(suite, found, { ...trial, profile: profile.name }, commands);
  const result = resultOf(
    suite,
    plan,
    { tally, corpus, unknown, plannedRuns: runs, violations: [], wallSeconds: 0 },
    commands,
  );
  if (result.verdict !== "holds") throw plainError(text.renderText(result, text.NO_COLORS, { width: WIDTH }));
  for (const caveat of caveatsOf(result)) process.stderr.write(`${printable(`${suite.summary}: ${caveat}`)}\n`);
}

function resultOf(suite: AnySuite, plan: CampaignPlan, facts: SuiteFacts, commands: ReplayCommands): CampaignResult {
  const { seed, profile, shard } = plan;
  const replayOf = (run: number) => commands.forRun({ seed, profile: profile.name, run }, generated(suite, plan, run));
  const result = suiteResultOf(suite, plan, facts);
  const unknown = result.unknown.map((row, i) =>
    row.run === null || i > 0 ? row : { ...row, replay: replayOf(row.run) },
  );
  const faults = facts.tally.faults.map(({ run, message }) => {
    return { suite: suite.name, run, seed: runSeedOf(seed, run) >>> 0, message, replay: replayOf(run) };
  });
  const how = { profile: profile.name, seed, shard, workers: 1, interrupted: false, stoppedBy: null };
  return campaignResultOf({ ...how, suites: [{ ...result, unknown }], faults });
}

/** The scenario of a run; null if generating it is what fails. */
function generated(suite: AnySuite, plan: CampaignPlan, run: number): { readonly scenario: Scenario } | null {
  try {
    return { scenario: scenarioOf(suite, plan, run) };
  } catch {
    return null;
  }
}

/** Shrinks and saves a violation, and returns the error that tells it. */
function savedFailure(
  suite: AnySuite,
  run: FoundViolation,
  { seed, profile, module, reports }: Trial & { readonly profile: string },
  commands: ReplayCommands,
): Error {
  const origin = { seed, profile, run: run.run };
  const found = { ...run, suite: suite.name, bug: null, origin, modules: [module] };
  const finished = shrinkViolation(suite, run.scenario);
  const path = join(reports, "failures", failureFileName(found));
  const byFile = fileReplayCommand(path, [module]);
  new OutputFiles().writeFailure(path, failureOf(found, finished, byFile));
  return storyOf(suite, finished.scenario, commands.forViolation(found, finished) ?? byFile);
}

/** An error whose message shows what led to a violation. */
function storyOf(suite: AnySuite, scenario: Scenario, command: string, name = suite.summary): Error {
  const format = { json: false, all: false, width: WIDTH };
  const retold = replayScenario(suite, { suite: suite.name, scenario, recorded: "", format, tail: 0, file: null });
  const subject = { name, suite, scenario, failure: null, loaded: null };
  const story = verdictLines({ ...subject, retold, known: [], width: WIDTH, paint: text.NO_COLORS });
  return plainError([...story, "", `  Replay: ${command}`].join("\n"));
}

/** An error without a stack, which would only show seatrial's own code. */
function plainError(message: string): Error {
  const error = new Error(message);
  error.stack = `${error.name}: ${error.message}`;
  return error;
}
