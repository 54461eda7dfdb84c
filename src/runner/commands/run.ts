/** Plans a campaign from its options, and runs it on worker threads or on a queue. */

import { existsSync } from "node:fs";
import { availableParallelism } from "node:os";
import { join, resolve } from "node:path";
import { remark } from "../../engine/checkers/remarks.ts";
import { type CampaignPlan, RUNS_UNBOUNDED } from "../../engine/harness/campaign/campaign.ts";
import { decodeVariant, type RealComponents } from "../../engine/harness/edits/variant.ts";
import type { Scenario } from "../../engine/harness/suite/scenario.ts";
import type { AnySuite } from "../../engine/harness/suite/suite.ts";
import { NAMED_SCENARIOS, otherComponents, THE_CORPUS } from "../../engine/harness/verdict/extent.ts";
import { pluralize } from "../../engine/narration/numbers.ts";
import { printable } from "../../engine/narration/text.ts";
import { componentRuns } from "../../engine/searches/component-runs.ts";
import { searchesOf } from "../../engine/searches/strategies.ts";
import { isFile } from "../../os/files.ts";
import { findingsForWorkers, loadFindings } from "../bugs/known-findings.ts";
import { localBackend } from "../campaign/batches.ts";
import { Deadline } from "../campaign/deadline.ts";
import type { CampaignReports, ReportingOptions } from "../campaign/reports.ts";
import { campaignResultOf, runSuites, type SuitePlan } from "../campaign/run-suites.ts";
import type { Session } from "../campaign/suite-run.ts";
import { readCoverageSettings } from "../coverage/settings.ts";
import { readScenarioDocument } from "../files/document.ts";
import { PROJECT_ROOT } from "../files/project.ts";
import { UsageError } from "../files/usage-error.ts";
import { BUILT_IN_NAMES, isBuiltInSuite } from "../loader/built-in.ts";
import { loadVariant } from "../loader/patched-suites.ts";
import { defaultRealSuitesOf, type RealOptions, realComponentsFor, realSuitesOf } from "../loader/real-components.ts";
import { assertSuitesExist, pickSuites, suitesIn } from "../loader/suites.ts";
import type { Coordinator } from "../queue/coordinator.ts";
import { type CorpusEntry, corpusAtPaths, filesAt, isOfComponent, savedFailures } from "../scenarios/corpus.ts";
import { homeOf, type SuiteHome } from "../scenarios/failure-owner.ts";
import { modulesNamedIn } from "../scenarios/named-modules.ts";
import { type PlanOptions, scenarioSettings } from "../scenarios/plan.ts";
import { findScenarios, findScenariosOfComponent, type SuiteModule } from "../scenarios/regressions.ts";
import { isSavedRegression } from "../scenarios/saved-regressions.ts";
import { type LoadedScenario, realOptionsFor } from "../scenarios/scenarios.ts";
import type { CampaignWorkers } from "../workers/campaign-workers.ts";
import { planComparison } from "./comparison.ts";

/** The options of `run`. Durations are in seconds. */
export interface RunOptions extends PlanOptions, RealOptions, ReportingOptions {
  readonly suites?: readonly string[];
  readonly runs?: number;
  readonly seed?: number;
  readonly workers?: number;
  readonly shard?: CampaignPlan["shard"];
  readonly queue?: string;
  readonly time?: number;
  readonly bail?: boolean;
  readonly base?: string;
  readonly pullRequest?: boolean;
  /** Set in the campaigns of the base's test that `pullRequest` makes. */
  readonly isOfBaseTest?: boolean;
  readonly search?: string;
  readonly scenario?: readonly string[];
  readonly findings?: readonly string[];
  readonly corpus: boolean;
  readonly shrink: boolean;
  readonly shrinkTime?: number;
  readonly selfCheck?: boolean;
  readonly html?: boolean;
  readonly coverage?: boolean;
  readonly runTimeout: number;
}

export type PlannedCampaign = Awaited<ReturnType<typeof planCampaign>>;

/**
 * Loads the suites, known findings and corpus files of a campaign.
 *
 * @param given names of suites, and files that define suites; none for all suites
 * @param threads the workers that may start meanwhile
 * @throws UsageError if an option or a file is invalid
 */
export async function planCampaign(
  given: readonly string[],
  seed: number,
  options: RunOptions,
  threads?: CampaignWorkers,
) {
  const deadline = Deadline.after(options.time);
  const comparison = await planComparison(given, options, deadline);
  const files = given.filter(isFile);
  const scenarios = filesAt(options.scenario ?? []);
  const wanted = realOptionsFor(scenarios, options);
  const names = wanted.real === true && given.length === 0 ? realSuitesFor(scenarios, wanted) : [];
  const own = [...(options.suites ?? []), ...files];
  const named = own.length > 0 ? own : scenarios.flatMap(modulesNamedIn);
  const modules = [...new Set(named)];
  const real = realComponentsFor(wanted, [...names, ...given]);
  const runsAll = given.length === 0 && (options.scenario ?? options.manifests) === undefined;
  const builtIn = BUILT_IN_NAMES.filter((name) => runsAll || given.includes(name));
  // A mistyped name or path should get its message without the start of workers.
  const areKnown = modules.every(existsSync) && given.every((name) => files.includes(name) || builtIn.includes(name));
  if (areKnown && wanted.real !== true) threads?.startEarly(modules, builtIn, options);
  for (const name of given)
    names.push(...(files.includes(name) ? (await suitesIn(name)).map((suite) => suite.name) : [name]));
  // Load all suites if the user names scenario or finding files, because those may be about any suite.
  const needed = (options.scenario ?? options.findings) === undefined ? names : [];
  await assertSuitesExist(modules, needed);
  const suites = await loadVariant({ modules, real }, needed);
  const findings = loadFindings(suites, options.findings);
  const mustTakeManifests = names.length === 0 && options.manifests !== undefined;
  const picked = pickSuites(suites, names).filter((suite) => !mustTakeManifests || suite.manifests !== undefined);
  const planOf = (suite: AnySuite): CampaignPlan => {
    const settings = scenarioSettings(suite, options);
    // With --time and without --runs, the time alone limits the runs.
    const runs = options.runs ?? (options.time === undefined ? settings.profile.runs : RUNS_UNBOUNDED);
    const plan = { suite: suite.name, seed, runs, shard: options.shard ?? { index: 0, of: 1 }, ...settings };
    return limitedToSearch(suite, plan, options.search);
  };
  const moduleOf = new Map<string, SuiteModule>();
  for (const file of named)
    for (const { name } of await suitesIn(file)) moduleOf.set(name, { file, names: suites.map((one) => one.name) });
  const homes = new Map(picked.map((suite) => [suite.name, homeOf(suite, moduleOf.get(suite.name)?.file, modules)]));
  const planned =
    options.scenario === undefined
      ? picked.map((suite) =>
          withCorpus(suites, suite, planOf(suite), options, moduleOf.get(suite.name), homes.get(suite.name)!),
        )
      : planFiles(corpusAtPaths(suites, options.scenario), picked, planOf);
  const plans = planned.map((plan): SuitePlan => ({ ...plan, home: homes.get(plan.suite.name) }));
  const workers = Math.max(...plans.map((plan) => usefulWorkers(plan, options.workers !== undefined)));
  return {
    plans,
    modules,
    real,
    findings,
    ...comparison,
    deadline,
    workers: Math.min(options.workers ?? availableParallelism(), workers),
  };
}

/** Limits a plan to the search that `--search` names or `--component` implies. Throws UsageError if it cannot be made. */
function limitedToSearch(suite: AnySuite, plan: CampaignPlan, search: string | undefined): CampaignPlan {
  const name = plan.component === undefined ? search : componentRuns.name;
  if (name === undefined) return plan;
  const option = search === undefined ? "--component" : `--search ${search}`;
  if (name !== (search ?? name)) throw new UsageError(`${option}: --component belongs to the search ${name}`);
  // A short campaign has some searches only if it is asked for them.
  const limited = { ...plan, searches: [name] };
  const rows = searchesOf(suite, limited).map(({ row }) => row);
  const row = rows.find((one) => one.name === name);
  if (row === undefined)
    throw new UsageError(
      `${option}: suite ${suite.name} has no such search; expected one of ${rows.map((one) => one.name).join(", ")}`,
    );
  if (row.omitted !== undefined) throw new UsageError(`${option}: there are no ${row.noun}s, because ${row.omitted}`);
  if (!row.isMain && plan.focus !== undefined)
    throw new UsageError(`${option}: --schedule has no effect on ${row.noun}s; leave it out`);
  return limited;
}

/** Makes the verdict name each of these modules if none of its suites is planned. */
async function withIdleModules(plans: readonly SuitePlan[], modules: readonly string[]): Promise<readonly SuitePlan[]> {
  const idle: string[] = [];
  for (const module of modules) {
    const names = (await suitesIn(module)).map(({ name }) => name);
    if (!plans.some(({ suite }) => names.includes(suite.name))) idle.push(`the simulations of ${printable(module)}`);
  }
  if (idle.length === 0) return plans;
  return plans.map((plan) => ({
    ...plan,
    scope: { ...plan.scope, leftOut: [...idle, ...(plan.scope?.leftOut ?? [])] },
  }));
}

/** Returns the suites with real components that these files name, or the default ones if there is no file. */
function realSuitesFor(files: readonly string[], options: RealOptions): string[] {
  const named = files.map((file) => (readScenarioDocument(file).value as Partial<Scenario> | null)?.suite);
  const needed = realSuitesOf(options).filter((name) => named.includes(name));
  return needed.length > 0 ? needed : [...defaultRealSuitesOf(options)];
}

/**
 * The cost of starting a worker thread, as a share of the runs in a built-in suite's profile `quick`. It determines how
 * many saved failures and named scenarios justify starting another worker.
 */
const START_SHARE = 1 / 100;

/**
 * Returns the number of workers that a suite can keep busy. Unless the user asks for more, a few short corpus files
 * share a worker, because they take less time than the start of another one.
 */
function usefulWorkers({ suite, plan, corpus }: SuitePlan, isAsked: boolean): number {
  const quickRuns = isAsked || !isBuiltInSuite(suite) ? 0 : (suite.profiles["quick"]?.runs ?? 0);
  const filesPerWorker = Math.max(1, quickRuns * START_SHARE);
  return Math.ceil(Math.max(1, plan.runs / plan.shard.of, corpus.length / filesPerWorker));
}

/**
 * Adds earlier failures and named scenarios to a plan. In a sharded campaign, only the first shard
 * runs them.
 */
function withCorpus(
  suites: readonly AnySuite[],
  suite: AnySuite,
  plan: CampaignPlan,
  options: RunOptions,
  module: SuiteModule | undefined,
  home: SuiteHome,
): SuitePlan {
  const { runs, shard, profile, component } = plan;
  if (runs > 0 && runs <= shard.index)
    throw new UsageError(
      `--shard ${shard.index + 1}/${shard.of}: ${suite.name} has only ${pluralize(runs, "run")}, none of them in this part`,
    );
  const bare = { suite, plan, corpus: [], unreadable: [] };
  if (shard.index > 0) return bare;
  const scope = { leftOut: [THE_CORPUS, ...otherComponents(component)] };
  const isWhole = component === undefined;
  if (!options.corpus || (isWhole && plan.searches !== undefined)) return { ...bare, scope };

  const named = isWhole
    ? findScenarios(suites, suite, module, profile.regressionsOnly || options.manifests !== undefined)
    : findScenariosOfComponent(suites, suite, module, component);
  if (isWhole && options.manifests !== undefined)
    return { ...bare, unreadable: [...named.dropped, ...named.entries.flatMap(droppedByManifests)], scope };

  const failures = savedFailures(suites, suite, options.reports, home);
  const all = [...failures.entries.filter((entry) => isWhole || isOfComponent(entry, component)), ...named.entries];
  const corpus = all.filter((entry) => isFor(options, entry));
  const planned = { suite, plan, corpus, unreadable: [...failures.unreadable, ...named.dropped] };
  if (!isWhole) return { ...planned, scope };

  const left = all.filter((entry) => realComponentsIn(entry) !== null && !isFor(options, entry));
  if (left.length === 0)
    return profile.regressionsOnly ? { ...planned, scope: { leftOut: [NAMED_SCENARIOS] } } : planned;
  const files = left.map(({ file }) => file);
  const campaign = [...(suite.campaign ?? []), remark("scenarios/need-real", files)];
  const leftOut = [`${pluralize(left.length, "file")} for real components`];
  return { ...planned, suite: { ...suite, campaign }, scope: { leftOut } };
}

/**
 * The scenarios of the corpus have objects of their own, and would say nothing about the user's manifests. Returns the
 * message for a regression of the user that is therefore left out.
 */
function droppedByManifests(entry: LoadedScenario): readonly string[] {
  if (!isSavedRegression(entry) || resolve(entry.file, "../../..") === PROJECT_ROOT) return [];
  return [`${entry.file}: does not run with --manifests. Run it with --scenario, and add --no-corpus to this command`];
}

function realComponentsIn(entry: CorpusEntry): RealComponents | null {
  const modules = entry.kind === "failure" ? entry.failure.modules : [entry.scenario.module];
  return decodeVariant(modules ?? []).real.find((one) => one.suite === entry.suite.name) ?? null;
}

/**
 * Whether a corpus file belongs in a campaign. A file that was written for the models says nothing about real
 * components, and the other way round. A difference between the two shows only in a comparison.
 */
function isFor({ real = false, compare = false }: RealOptions, entry: CorpusEntry): boolean {
  const written = realComponentsIn(entry);
  return written === null ? !real : real && (compare || written.compare !== true);
}

/** Plans for the files of `--scenario`, without generated runs. */
function planFiles(
  entries: readonly CorpusEntry[],
  picked: readonly AnySuite[],
  planOf: (suite: AnySuite) => CampaignPlan,
): readonly SuitePlan[] {
  const ofOthers = entries.filter((entry) => !picked.includes(entry.suite));
  if (ofOthers.length > 0)
    throw new UsageError(
      ...ofOthers.map(({ file, suite }) => `${file}: is for the suite ${suite.name}, which you have not selected`),
    );
  const ofBug = entries.find((entry) => entry.kind === "failure" && entry.failure.bug !== null);
  if (ofBug !== undefined)
    throw new UsageError(`${ofBug.file}: only fails with a seeded bug; run it with seatrial replay`);
  return picked.flatMap((suite) => {
    const corpus = entries.filter((entry) => entry.suite === suite);
    return corpus.length === 0 ? [] : { suite, plan: { ...planOf(suite), runs: 0 }, corpus, unreadable: [] };
  });
}

/** Returns the field `sources` for a result that is kept or merged. Other campaigns save the time to read all sources. */
async function codeOfResult(modules: readonly string[], { json, shard, manifests }: RunOptions) {
  if (json === undefined && shard === undefined) return {};
  return { sources: await (await import("../loader/code-identity.ts")).identifyCode(modules, manifests) };
}

/** Runs a campaign, and writes its reports. Returns its result, and the path of its page if that was written. */
export async function runOnWorkers(
  campaign: PlannedCampaign,
  options: RunOptions,
  reports: CampaignReports,
  session: Session,
  threads: CampaignWorkers,
) {
  const { plans, modules, real, findings, deadline, workers, base, comparesTests, campaignsAfter, review } = campaign;
  const { output, progress } = session;
  const own = { modules, findings: findingsForWorkers(findings), results: [options.reports, ...reports.paths] };
  const skipsModels = !plans.some(({ suite }) => isBuiltInSuite(suite));
  const settings = (comparesTests || options.coverage === true) && readCoverageSettings();
  const pool = threads.open({
    workers,
    workersMax: options.workers ?? availableParallelism(),
    suites: modules,
    real,
    findings: own.findings,
    coverage: settings && { ...settings, skipsModels, countsExcluded: comparesTests },
  });
  let coordinator: Coordinator | undefined;
  let isDone = false;
  try {
    if (options.queue !== undefined) {
      const { openCoordinator } = await import("../queue/coordinator.ts");
      coordinator = await openCoordinator(options.queue, pool, plans, own, (line) => progress.say(line));
    }
    const replay = { findings: options.findings, schedule: options.schedule, manifests: options.manifests };
    const unfinished = campaignResultOf(plans, [], { ...replay, workers, interrupted: true, base: base?.label });
    // Read the sources while the workers start, because the user may edit them during the campaign.
    const code = await codeOfResult(modules, options);
    reports.writeUnfinished({ ...unfinished, ...code }, output);
    // Import the coverage module only when needed, because its parser takes a while to load.
    const coverage = options.coverage === true ? await import("../campaign/coverage.ts") : undefined;
    const meter = coverage?.createCoverageMeter(pool, modules, (suite) => coordinator?.takeCoverage(suite) ?? []);
    const ungated = await runSuites(await withIdleModules(plans, options.suites ?? []), {
      ...session,
      pool,
      work: coordinator ?? localBackend(pool),
      reports: options.reports,
      failures: join(options.reports, "failures"),
      modules,
      findings,
      bail: options.bail ?? false,
      shrink: options.shrink,
      shrinkSecondsMax: options.shrinkTime,
      selfCheck: options.selfCheck ?? false,
      html: options.html ?? false,
      verbose: options.verbose,
      deadline: deadline.followedBy(campaignsAfter * plans.length),
      runSecondsMax: options.runTimeout,
      replay,
      base,
      measuresChange: !comparesTests,
      coverage: meter,
    });
    const explained =
      ungated.violations.length === 0 || skipsModels
        ? ungated
        : await (await import("../campaign/unchanged.ts")).withCauses(ungated, { plans, modules, real, base });
    const reviewed = (await review?.(explained, session, meter!.loadedCode)) ?? explained;
    const result = reports.applyGates({ ...reviewed, ...code });
    reports.writeFiles(result, output);
    isDone = !result.interrupted;
    if (coordinator !== undefined && !isDone && plans[0]!.plan.verification === undefined)
      progress.say(`The queue keeps these runs for a week: go on with --seed ${result.seed}`);
    return { result, page: await reports.writeArtifacts(result, output) };
  } finally {
    await coordinator?.close(isDone);
  }
}
