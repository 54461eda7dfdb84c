import { existsSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import { pathToFileURL } from "node:url";
import { type MutationVerdict, mutationVerdictOf } from "../../engine/harness/results/mutation.ts";
import { pluralize } from "../../engine/narration/numbers.ts";
import { printable } from "../../engine/narration/text.ts";
import { renderMutationScreen } from "../../engine/reporters/mutation/screen.ts";
import { renderStrykerReport } from "../../engine/reporters/mutation/stryker.ts";
import { describeMutant } from "../../engine/reporters/mutation/text.ts";
import type { Commands } from "../../engine/reporters/screen/layout.ts";
import { renderFindings } from "../../engine/reporters/text.ts";
import { sumBy } from "../../engine/simulator/collections.ts";
import { displayPath } from "../../os/files.ts";
import { CampaignReports } from "../../runner/campaign/reports.ts";
import { measuredSourceOf } from "../../runner/coverage/sources.ts";
import { manualPath, VERSION } from "../../runner/files/project.ts";
import { UsageError } from "../../runner/files/usage-error.ts";
import { assertWritable } from "../../runner/files/writing.ts";
import { runBaseline } from "../../runner/mutation/baseline.ts";
import { testMutants } from "../../runner/mutation/mutate.ts";
import { renderBugFile } from "../../runner/mutation/patches.ts";
import { type MutateOptions, type MutationPlan, planMutation } from "../../runner/mutation/plan.ts";
import { RETRIAL_RUNS } from "../../runner/mutation/retrial.ts";
import { replayOption } from "../../runner/replay/file-command.ts";
import { OutputFiles, suitesOptions } from "../../runner/scenarios/failure-files.ts";
import { renderCampaignPage } from "../../runner/web/campaign/index.ts";
import { announce } from "../announce.ts";
import { EXIT, type ExitStatus, exitStatusOf } from "../exit.ts";
import { withSession } from "../interrupt.ts";
import { commandsAfterMutate } from "../next-commands.ts";
import { colorsFor } from "../paint.ts";
import type { TypedCommand } from "../typed-command.ts";

const STATUS: Readonly<Record<MutationVerdict, ExitStatus>> = {
  passed: EXIT.holds,
  belowThreshold: EXIT.violated,
  weaker: EXIT.undecided,
  nothingTested: EXIT.undecided,
  interrupted: EXIT.interrupted,
};

const print = (...lines: readonly string[]) => void process.stdout.write(lines.map((line) => `${line}\n`).join(""));

/**
 * Runs mutation testing: makes small changes to the code of the given suites' state machines, and prints the changes
 * (mutants) that no property noticed.
 */
export async function mutateCommand(
  given: readonly string[],
  flags: MutateOptions,
  typed: TypedCommand,
): Promise<ExitStatus> {
  const options = flags.baseline !== undefined && flags.bounds === undefined ? { runs: RETRIAL_RUNS, ...flags } : flags;
  if (options.save === true && options.mutant === undefined)
    throw new UsageError("--save: name the mutants to save with --mutant");
  if ((options.list ?? options.save) === true && (options.minScore ?? options.json) !== undefined)
    throw new UsageError("--list and --save test no mutant: leave out --min-score and --json");
  assertWritable({ "--json": options.json });
  if ((options.list ?? options.save) !== true) announce("testing mutants of", given);
  const plan = await planMutation(given, options);
  if (options.save === true) return saveAsBugs(plan);
  if (options.list !== true) return testAndReport(given, plan, options, commandsAfterMutate(typed, flags));
  print(...plan.mutants.map(describeMutant), ...plan.skipped.map(printable));
  return EXIT.holds;
}

function testAndReport(
  given: readonly string[],
  plan: MutationPlan,
  options: MutateOptions,
  commands: Commands,
): Promise<ExitStatus> {
  const directory = join(options.reports, "mutation");
  const json = options.json ?? join(directory, "mutation.json");
  const page = join(directory, "campaign.html");
  const reports = new CampaignReports({
    reports: options.reports,
    verbose: options.verbose ?? false,
    findings: options.findings,
  });
  const linkTo = (path: string) => pathToFileURL(path).href;
  const paint = colorsFor(process.stdout);
  return withSession(async (session) => {
    const { output, progress } = session;
    output.prepare(directory);
    const campaigns = plan.plans.map(({ plan: { suite, runs } }) => `${pluralize(runs, "run")} of ${suite}`).join(", ");
    const mutants = plan.retrials?.flatMap((retrial) => retrial.mutants) ?? plan.mutants;
    if (options.verbose === true)
      progress.say(`Plan: ${pluralize(mutants.length, "mutant")} against ${campaigns}, seed ${options.seed}`);
    const baseline = await runBaseline(plan, options, session);
    const isViolated = exitStatusOf(baseline.result) === EXIT.violated && !baseline.result.interrupted;
    const holding = sumBy([...baseline.reach.values()], ({ runCount }) => runCount);
    if (baseline.result.verdict !== "holds" && (!isViolated || holding === 0)) {
      const reason = isViolated ? "no run holds" : "the campaign has to be decided";
      print(paint.bad(`No mutant was tested: ${reason} without them.`), "");
      process.stdout.write(reports.text(baseline.result, null, paint, { commands }));
      return exitStatusOf(baseline.result);
    }
    const text = {
      verbose: options.verbose,
      width: process.stdout.columns,
      manual: manualPath(),
      commands,
      ...replayOption(options.findings),
    };
    if (isViolated) {
      print(renderFindings(baseline.result, paint, text));
      progress.say(`Continuing with the ${pluralize(holding, "run")} in which all properties hold.`);
    }
    const result = await testMutants(given, plan, baseline, { ...session, options, directory });
    progress.clear();
    const { comparison } = result;
    const verdict = mutationVerdictOf(result);
    // Stryker's format cannot say that mutants are missing.
    const isWhole = verdict !== "interrupted" && comparison === undefined;
    const html = renderCampaignPage(baseline.result, { mutation: result, sourceOf: measuredSourceOf, linkTo });
    const written = [
      output.write(page, html) && page,
      isWhole && output.write(json, renderStrykerReport(result, VERSION, baseline.result)) && json,
    ].flatMap((file) => (file === false ? [] : displayPath(file)));
    const screen = { mutation: result, campaign: baseline.result, skipped: plan.skipped, written };
    process.stdout.write(renderMutationScreen(screen, paint, text));
    if (isViolated && verdict !== "interrupted") return EXIT.violated;
    return verdict === "passed" && !output.complete ? EXIT.fault : STATUS[verdict];
  });
}

function saveAsBugs({ mutants, suitesOf, modules }: MutationPlan): ExitStatus {
  const fileOf = (id: string) => join("scenarios", "bugs", `${id}.yaml`);
  const taken = mutants.map(({ id }) => fileOf(id)).find(existsSync);
  if (taken !== undefined) throw new UsageError(`--save: ${taken} exists already`);
  const output = new OutputFiles();
  for (const mutant of mutants)
    if (output.write(fileOf(mutant.id), renderBugFile(mutant, suitesOf(mutant)[0]!, [])))
      print(`Saved: ${fileOf(mutant.id)}`);
  if (!output.complete) return EXIT.fault;
  print(printable(`Search with: npx seatrial bugs ${mutants.map(({ id }) => id).join(" ")}${suitesOptions(modules)}`));
  return EXIT.holds;
}
