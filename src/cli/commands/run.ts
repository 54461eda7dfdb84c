import { randomInt } from "node:crypto";
import { existsSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import type { KubeObject } from "../../../models/machinery/kinds/index.ts";
import { RUNS_UNBOUNDED } from "../../engine/harness/campaign/campaign.ts";
import { pluralize } from "../../engine/narration/numbers.ts";
import { printable } from "../../engine/narration/text.ts";
import { renderAnnotations } from "../../engine/reporters/annotations.ts";
import { REPORTERS } from "../../engine/reporters/index.ts";
import type { Commands } from "../../engine/reporters/screen/layout.ts";
import { isInCi, isOnGitHub } from "../../os/ci.ts";
import { CampaignReports } from "../../runner/campaign/reports.ts";
import { hasCodeCoverage } from "../../runner/campaign/results.ts";
import type { SuitePlan } from "../../runner/campaign/run-suites.ts";
import { type PlannedCampaign, planCampaign, type RunOptions, runOnWorkers } from "../../runner/commands/run.ts";
import { pathInRepository } from "../../runner/files/git.ts";
import { UsageError } from "../../runner/files/usage-error.ts";
import { assertWritable, warn } from "../../runner/files/writing.ts";
import { DEFAULT_SIMULATION_FILE, isSimulationFile } from "../../runner/loader/simulation-file.ts";
import type { OutputFiles } from "../../runner/scenarios/failure-files.ts";
import { CampaignWorkers } from "../../runner/workers/campaign-workers.ts";
import { announce } from "../announce.ts";
import { EXIT, type ExitStatus, exitStatusOf } from "../exit.ts";
import { withSession } from "../interrupt.ts";
import { commandsAfterRun } from "../next-commands.ts";
import { colorsFor } from "../paint.ts";
import type { TypedCommand } from "../typed-command.ts";

/** Runs suites, and reports the result. */
export async function runCommand(
  given: readonly string[],
  options: RunOptions,
  typed: TypedCommand,
): Promise<ExitStatus> {
  const reports = prepareReports(options);
  const { seed, how, isDrawn } = chooseSeed(options);
  const isNamed = given.length > 0 || (options.scenario ?? options.suites ?? options.real) !== undefined;
  const names = isNamed || !existsSync(DEFAULT_SIMULATION_FILE) ? given : [DEFAULT_SIMULATION_FILE];
  announce("running", options.scenario ?? (names.length === 0 && options.real === true ? ["real components"] : names));
  return CampaignWorkers.use(async (threads) => {
    const campaign = await planCampaign(names, seed, options, threads);
    await warnOfManifests(campaign.plans);
    // If the command is killed, only this line has the seed.
    if (isDrawn && options.verbose !== true && campaign.plans.some(({ plan }) => plan.runs > 0))
      warn(`Seed ${seed} (${how})`);
    const commands = commandsAfterRun(typed, campaign, options);
    return runAndReport(campaign, options, reports, { plan: describePlans(campaign.plans, how), commands }, threads);
  });
}

/** Checks the options about reports, before anything runs. */
export function prepareReports(options: RunOptions): CampaignReports {
  assertWritable(Object.fromEntries(REPORTERS.map(({ name }) => [`--${name}`, options[name]])));
  const reports = new CampaignReports(options);
  if (reports.hasGate && (options.shard?.of ?? 1) > 1)
    throw new UsageError(
      "--min-coverage and --baseline are about the whole campaign: give them to seatrial report, with all shards",
    );
  if (reports.needsCode && options.coverage !== true)
    throw new UsageError("--min-coverage: lines, branches and functions are only measured with --coverage");
  return reports;
}

interface Wording {
  /** Says what the campaign is about to do, for `--verbose`. */
  readonly plan: string;
  readonly commands: Commands;
}

export function runAndReport(
  campaign: PlannedCampaign,
  options: RunOptions,
  reports: CampaignReports,
  { plan, commands }: Wording,
  threads: CampaignWorkers,
): Promise<ExitStatus> {
  return withSession(async (session) => {
    // A project with a simulation file should need no other change, not even of its own .gitignore.
    if (!existsSync(options.reports) && options.reports === "reports" && campaign.modules.some(isSimulationFile))
      session.output.write(join(options.reports, ".gitignore"), "*\n");
    session.output.prepare(join(options.reports, "failures"));
    const where = options.queue === undefined ? pluralize(campaign.workers, "worker") : "on other machines";
    if (options.verbose === true) session.progress.say(`Plan: ${plan}, ${where}`);
    const { result, page } = await runOnWorkers(campaign, options, reports, session, threads);
    const shown = hasCodeCoverage(result) || reports.hasGate ? result : null;
    if (isOnGitHub()) process.stderr.write(renderAnnotations(result, pathInRepository));
    process.stdout.write(reports.text(result, shown, colorsFor(process.stdout), { page, commands }));
    const status = exitStatusOf(result);
    const isMissing = lacksWantedFile(options, session.output);
    return isMissing && (status === EXIT.holds || status === EXIT.undecided) ? EXIT.fault : status;
  });
}

/** Whether a file that an option has asked for could not be written. The files that every campaign leaves do not count. */
function lacksWantedFile(options: RunOptions, output: OutputFiles): boolean {
  if (options.reports !== "reports" || options.coverage === true || options.shard !== undefined)
    return !output.complete;
  return REPORTERS.some(({ name }) => options[name] !== undefined && output.hasFailed(options[name]));
}

function chooseSeed({ seed, shard }: RunOptions) {
  if (seed !== undefined) return { seed, how: "from --seed" };
  if (isInCi()) return { seed: 1, how: "the default where CI is set" };
  if ((shard?.of ?? 1) > 1) throw new UsageError("--shard needs --seed: all shards must use the same seed");
  const drawn = randomInt(2 ** 32);
  return { seed: drawn, how: `random; repeat these runs with --seed ${drawn}`, isDrawn: true };
}

/**
 * Warns about objects in the user's manifests that are not ready even without faults. Such an object fails in every
 * run, whatever faults are injected.
 */
async function warnOfManifests(plans: readonly SuitePlan[]): Promise<void> {
  const given = plans.find(({ suite }) => suite.name === "control-plane")?.plan.given;
  if (given === undefined) return;
  const { steadyStateProblems } = await import("../../kubernetes/check/index.ts");
  for (const text of steadyStateProblems(given as readonly KubeObject[])) warn(`without any fault: ${printable(text)}`);
}

/**
 * Describes the planned campaign for the user: its suites, profile and seed.
 *
 * @param how where the seed comes from
 */
function describePlans(plans: readonly SuitePlan[], how: string): string {
  const { profile, seed } = plans[0]!.plan;
  const shownSeed = plans.some(({ plan }) => plan.runs > 0) ? `, seed ${seed} (${how})` : "";
  if (plans.length > 2) return `${pluralize(plans.length, "suite")}, profile ${profile.name}${shownSeed}`;
  const suites = plans.map(({ suite, plan, corpus }) => {
    const only = (plan.searches ?? []).map((search) => `only ${printable(plan.component ?? search)}`);
    const runs = plan.runs === 0 ? [] : [describeSize({ suite, plan }), ...only, `profile ${plan.profile.name}`];
    const shard = plan.shard.of > 1 ? [`shard ${plan.shard.index + 1} of ${plan.shard.of}`] : [];
    const files = corpus.length === 0 ? [] : [pluralize(corpus.length, "saved scenario")];
    return `${suite.name} (${[...files, ...runs, ...shard].join(", ")})`;
  });
  return suites.join("; ") + shownSeed;
}

function describeSize({ suite, plan }: Pick<SuitePlan, "suite" | "plan">): string {
  const { runs, searches, component, profile } = plan;
  if (runs === RUNS_UNBOUNDED) return "as many runs as fit into the time";
  if (component !== undefined) return pluralize(runs * suite.componentRuns!.count(profile), "component run");
  return searches === undefined
    ? pluralize(runs, "generated run")
    : `a part of a campaign of ${pluralize(runs, "run")}`;
}
